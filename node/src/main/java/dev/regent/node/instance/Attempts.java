package dev.regent.node.instance;

import dev.regent.node.instance.copy.Attempt;
import dev.regent.node.jobs.Job;
import dev.regent.node.jobs.PeriodicJob;
import dev.regent.protocol.status.Finding;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.Callable;
import java.util.concurrent.CopyOnWriteArrayList;

/** The attempts that are running, of which the status shows the newest. */
final class Attempts {
  private final List<Attempt> running = new CopyOnWriteArrayList<>();

  /** Runs the work. If the attempt was cancelled, the reason replaces the work's error. */
  <T> T run(Attempt attempt, Callable<T> work) throws Exception {
    running.addFirst(attempt);
    try {
      return work.call();
    } catch (Exception e) {
      attempt.requireWanted();
      throw e;
    } finally {
      running.remove(attempt);
    }
  }

  void cancel() {
    running.forEach(Attempt::cancel);
  }

  String progress() {
    return running.stream().findFirst().map(Attempt::describe).orElse("");
  }

  Optional<Finding> problem() {
    return running.stream().findFirst().flatMap(Attempt::problem);
  }

  /** Returns the job that measures the progress. */
  PeriodicJob.Plan job() {
    Job job = new Job("measuring the progress", () -> running.forEach(Attempt::measure));
    return new PeriodicJob.Plan(
        "clone-progress",
        job,
        Duration.ofSeconds(2),
        Duration.ofMinutes(10),
        () -> !running.isEmpty());
  }
}
