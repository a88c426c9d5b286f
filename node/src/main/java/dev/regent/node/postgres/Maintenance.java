package dev.regent.node.postgres;

import dev.regent.node.database.values.PostgresException;
import dev.regent.node.jobs.JobHealth;
import dev.regent.node.postgres.process.Calls;
import java.time.Duration;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Runs the periodic jobs of a running server in order. Each job has its own deadline, and a job
 * that fails causes only the jobs that depend on it to be skipped.
 */
final class Maintenance {
  /**
   * Jobs fail briefly during every restart and failover, so only repeated failures cause a warning.
   */
  static final int FAILURES_BEFORE_WARNING = 4;

  /**
   * One maintenance job.
   *
   * @param name the description with which the job's error messages begin
   * @param prerequisites earlier jobs that must have succeeded in the same round
   */
  record Job(String name, Calls.Action action, List<Job> prerequisites) {
    static Job of(String name, Calls.Action action, Job... prerequisites) {
      return new Job(name, action, List.of(prerequisites));
    }
  }

  private final List<Job> jobs;
  private final Duration deadline;
  private final BooleanSupplier serverRuns;
  private final Consumer<String> warnings;
  private final JobHealth health;
  private final Map<Job, Integer> consecutiveFailures = new HashMap<>();

  Maintenance(
      List<Job> jobs,
      Duration deadline,
      BooleanSupplier serverRuns,
      Consumer<String> warnings,
      JobHealth health) {
    this.jobs = List.copyOf(jobs);
    this.deadline = deadline;
    this.serverRuns = serverRuns;
    this.warnings = warnings;
    this.health = health;
  }

  /**
   * Runs each job once. If any job fails, the result fails with a message that names each failed
   * job and its reason.
   */
  CompletionStage<Void> run() {
    Round round = new Round();
    CompletionStage<Void> previous = CompletableFuture.completedFuture(null);
    for (Job job : jobs) {
      previous = previous.thenCompose(done -> round.run(job));
    }
    return previous.thenRun(round::throwIfFailed);
  }

  private synchronized void count(Job job, @Nullable Throwable failure) {
    if (failure == null) {
      consecutiveFailures.remove(job);
    } else if (consecutiveFailures.merge(job, 1, Integer::sum) == FAILURES_BEFORE_WARNING) {
      warnings.accept(
          "a maintenance job has failed %d times in a row, and Regent keeps retrying it: %s"
              .formatted(FAILURES_BEFORE_WARNING, failure.getMessage()));
    }
  }

  /** The results of one round. Its jobs never overlap, so it needs no lock. */
  private final class Round {
    private final Set<Job> succeeded = new HashSet<>();
    private final Map<Job, Throwable> failed = new LinkedHashMap<>();

    CompletionStage<Void> run(Job job) {
      if (!serverRuns.getAsBoolean() || !succeeded.containsAll(job.prerequisites())) {
        health.clear(job.name()); // The status names the cause, and not its consequences.
        return CompletableFuture.completedFuture(null);
      }
      return Calls.run(job.name(), deadline, job.action())
          .handle(
              (done, failure) -> {
                if (failure == null) {
                  succeeded.add(job);
                  health.clear(job.name());
                } else {
                  failed.put(job, failure);
                  health.failed(job.name(), String.valueOf(failure.getMessage()));
                }
                count(job, failure);
                return null;
              });
    }

    void throwIfFailed() {
      if (!failed.isEmpty()) {
        List<String> reasons = failed.values().stream().map(Throwable::getMessage).toList();
        throw new PostgresException(String.join("; ", reasons), failed.values().iterator().next());
      }
    }
  }
}
