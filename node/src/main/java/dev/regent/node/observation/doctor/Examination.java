package dev.regent.node.observation.doctor;

import dev.regent.core.report.Remedies;
import dev.regent.node.api.Check;
import dev.regent.node.runtime.Deadline;
import dev.regent.node.runtime.Failures;
import dev.regent.node.runtime.Threads;
import dev.regent.protocol.status.Finding;
import dev.regent.protocol.status.ProblemCode;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;

/** Runs all of a member's checks on request. Concurrent requests share one run. */
public final class Examination {
  private static final Duration DEADLINE = Duration.ofSeconds(5);

  /** A result is reused for this long, so that a flood of requests cannot overload the member. */
  private static final Duration CACHE_LIFETIME = Duration.ofSeconds(1);

  /**
   * Runs each check on a platform thread. On virtual threads, a hung disk or DNS lookup would pin
   * the carrier threads, and so delay the health probes of PostgreSQL.
   */
  private static final Executor THREADS = Threads.platformPerTask("doctor");

  /** Dozens of running checks would take the CPU from the threads that renew the lease. */
  static final int CONCURRENCY = 2;

  /** A check that has run for this long no longer counts as running, because it may hang. */
  private static final Duration PATIENCE = Duration.ofMillis(300);

  /** After this many times the patience, all remaining checks start, to meet the deadline. */
  private static final int MAX_WAITS = 12;

  private final List<Check> checks;
  private final Duration patience;
  private CompletableFuture<Void> ended = CompletableFuture.completedFuture(null);
  private CompletableFuture<Void> answerable = ended;
  private List<Running> running = List.of();
  private final Deadline cacheExpiry = Deadline.expired(CACHE_LIFETIME);

  public Examination(List<Check> checks) {
    this(checks, PATIENCE);
  }

  Examination(List<Check> checks, Duration patience) {
    this.checks = List.copyOf(checks);
    this.patience = patience;
  }

  private record Running(Check check, CompletableFuture<List<Finding>> findings) {
    private static List<Finding> findings(Check check) {
      try {
        return check.findings();
      } catch (Exception e) {
        return List.of(unknown(check, Failures.describe(e)));
      }
    }

    List<Finding> soFar() {
      return findings.getNow(
          List.of(unknown(check, "no result within %d s".formatted(DEADLINE.toSeconds()))));
    }

    private static Finding unknown(Check check, String reason) {
      return Finding.warning(
              ProblemCode.CHECK_FAILED,
              "cannot check %s: %s".formatted(check.name(), reason),
              Remedies.forMachine(reason)
                  .orElse("check that this member's PostgreSQL, disk and DNS server respond"))
          .withDetails(Map.of("check", check.name()));
    }
  }

  /** Returns the current problems within a few seconds, even if a check hangs. */
  public synchronized CompletableFuture<List<Finding>> findings() {
    if (ended.isDone() && cacheExpiry.hasPassed()) {
      cacheExpiry.renew();
      Deadline limit = Deadline.after(DEADLINE);
      List<Running> next =
          checks.stream().map(check -> new Running(check, new CompletableFuture<>())).toList();
      THREADS.execute(() -> startInTurn(next));
      running = next;
      ended =
          CompletableFuture.allOf(
                  running.stream().map(Running::findings).toArray(CompletableFuture[]::new))
              .thenRun(
                  () -> {
                    if (limit.hasPassed()) {
                      cacheExpiry.renew(); // A client that asks again gets the late results.
                    }
                  });
      answerable = ended.copy().completeOnTimeout(null, DEADLINE.toMillis(), TimeUnit.MILLISECONDS);
    }
    List<Running> all = running;
    return answerable.thenApply(
        done -> all.stream().flatMap(each -> each.soFar().stream()).distinct().toList());
  }

  private void startInTurn(List<Running> all) {
    Semaphore turns = new Semaphore(CONCURRENCY);
    Deadline allStarted = Deadline.after(patience.multipliedBy(MAX_WAITS));
    try {
      for (Running each : all) {
        long wait = allStarted.remaining().toNanos();
        int taken = turns.tryAcquire(wait, TimeUnit.NANOSECONDS) ? 1 : 0;
        var unused =
            each.findings()
                .completeAsync(() -> Running.findings(each.check()), THREADS)
                .copy()
                .completeOnTimeout(List.of(), patience.toNanos(), TimeUnit.NANOSECONDS)
                .whenComplete((findings, failure) -> turns.release(taken));
      }
    } catch (InterruptedException | OutOfMemoryError e) { // Also if no thread can be created.
      all.forEach(each -> each.findings().completeExceptionally(e));
    }
  }
}
