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

  private final List<Check> checks;
  private CompletableFuture<Void> ended = CompletableFuture.completedFuture(null);
  private CompletableFuture<Void> answerable = ended;
  private List<Running> running = List.of();
  private final Deadline cacheExpiry = Deadline.expired(CACHE_LIFETIME);

  public Examination(List<Check> checks) {
    this.checks = List.copyOf(checks);
  }

  private record Running(Check check, CompletableFuture<List<Finding>> findings) {
    static Running start(Check check) {
      try {
        return new Running(check, CompletableFuture.supplyAsync(() -> findings(check), THREADS));
      } catch (OutOfMemoryError e) { // No thread can be created.
        return new Running(
            check,
            CompletableFuture.completedFuture(List.of(unknown(check, Failures.describe(e)))));
      }
    }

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
      running = checks.stream().map(Running::start).toList();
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
}
