package dev.regent.node.doctor;

import dev.regent.protocol.status.Finding;
import dev.regent.protocol.status.ProblemCode;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;

/**
 * All checks of a member, side by side. They run only when somebody asks, and once for all who ask
 * at the same time.
 */
public final class Examination {
  private static final Duration DEADLINE = Duration.ofSeconds(5);

  /** An answer is reused for this time, because a request costs its sender nothing. */
  private static final Duration FRESH = Duration.ofSeconds(1);

  /** No virtual ones: a disk or a name server that hangs would keep PostgreSQL's probes waiting. */
  private static final Executor THREADS =
      work -> Thread.ofPlatform().daemon().name("doctor").start(work);

  private final List<Check> checks;
  private CompletableFuture<Void> ended = CompletableFuture.completedFuture(null);
  private CompletableFuture<List<Finding>> answer = CompletableFuture.completedFuture(List.of());
  private long begun = System.nanoTime() - FRESH.toNanos();

  /** Runs nothing yet. */
  public Examination(List<Check> checks) {
    this.checks = List.copyOf(checks);
  }

  private record Running(Check check, CompletableFuture<List<Finding>> findings) {
    static Running start(Check check) {
      return new Running(
          check, CompletableFuture.supplyAsync(() -> Running.findings(check), THREADS));
    }

    private static List<Finding> findings(Check check) {
      try {
        return check.findings();
      } catch (Exception e) {
        Throwable cause = e instanceof CompletionException ? e.getCause() : e;
        return List.of(unknown(check, String.valueOf(cause)));
      }
    }

    List<Finding> soFar() {
      return findings.getNow(
          List.of(unknown(check, "no result within %d s".formatted(DEADLINE.toSeconds()))));
    }

    private static Finding unknown(Check check, String reason) {
      return Finding.warning(
          ProblemCode.CHECK_FAILED,
          "cannot examine %s: %s".formatted(check.concern(), reason),
          "see whether this member's PostgreSQL, disk and name server answer, then ask again");
    }
  }

  /** What is wrong now; complete within a few seconds, whatever hangs. */
  public synchronized CompletableFuture<List<Finding>> findings() {
    long now = System.nanoTime();
    if (ended.isDone() && now - begun >= FRESH.toNanos()) {
      begun = now;
      List<Running> all = checks.stream().map(Running::start).toList();
      ended =
          CompletableFuture.allOf(
              all.stream().map(Running::findings).toArray(CompletableFuture[]::new));
      answer =
          ended
              .copy()
              .completeOnTimeout(null, DEADLINE.toMillis(), TimeUnit.MILLISECONDS)
              .thenApply(
                  done -> all.stream().flatMap(each -> each.soFar().stream()).distinct().toList());
    }
    return answer.copy();
  }
}
