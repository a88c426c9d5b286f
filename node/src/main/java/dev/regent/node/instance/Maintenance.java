package dev.regent.node.instance;

import dev.regent.node.instance.process.Calls;
import dev.regent.node.jobs.Job;
import dev.regent.node.jobs.JobHealth;
import dev.regent.node.postgres.values.PostgresException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;

/**
 * Runs the periodic jobs of a running server in order. Each job has its own deadline, and a job
 * that fails causes only the jobs that depend on it to be skipped.
 */
final class Maintenance {
  /**
   * Jobs fail briefly during every restart and failover, so only repeated failures cause a warning.
   */
  static final int FAILURES_BEFORE_WARNING = 4;

  /** A job, and the earlier steps that must have succeeded in the same round. */
  record Step(Job job, List<Step> prerequisites) {
    static Step of(String name, Job.Action action, Step... prerequisites) {
      return new Step(new Job(name, action), List.of(prerequisites));
    }
  }

  private final List<Step> steps;
  private final Duration deadline;
  private final BooleanSupplier serverRuns;
  private final Consumer<String> warnings;
  private final JobHealth health;

  Maintenance(
      List<Step> steps,
      Duration deadline,
      BooleanSupplier serverRuns,
      Consumer<String> warnings,
      JobHealth health) {
    this.steps = List.copyOf(steps);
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
    for (Step step : steps) {
      previous = previous.thenCompose(done -> round.run(step));
    }
    return previous.thenRun(round::throwIfFailed);
  }

  private void report(Job job, Throwable failure) {
    if (health.failed(job.name(), String.valueOf(failure.getMessage()))
        == FAILURES_BEFORE_WARNING) {
      warnings.accept(
          "a maintenance job has failed %d times in a row, and Regent keeps retrying it: %s"
              .formatted(FAILURES_BEFORE_WARNING, failure.getMessage()));
    }
  }

  /** The results of one round. Its jobs never overlap, so it needs no lock. */
  private final class Round {
    private final Set<Step> succeeded = new HashSet<>();
    private final List<Throwable> failures = new ArrayList<>();

    CompletionStage<Void> run(Step step) {
      Job job = step.job();
      if (!serverRuns.getAsBoolean() || !succeeded.containsAll(step.prerequisites())) {
        health.skipped(job.name()); // The status names the cause, and not its consequences.
        return CompletableFuture.completedFuture(null);
      }
      return Calls.run(job.name(), deadline, job.action()::run)
          .handle(
              (done, failure) -> {
                if (failure == null) {
                  succeeded.add(step);
                  health.succeeded(job.name());
                } else {
                  failures.add(failure);
                  report(job, failure);
                }
                return null;
              });
    }

    void throwIfFailed() {
      if (!failures.isEmpty()) {
        List<String> reasons = failures.stream().map(Throwable::getMessage).toList();
        throw new PostgresException(String.join("; ", reasons), failures.getFirst());
      }
    }
  }
}
