package dev.regent.node.jobs;

import java.time.Duration;
import java.util.concurrent.atomic.AtomicBoolean;

/**
 * Work that may take hours, and that a {@link PeriodicJob} runs on request. A request during a run
 * causes one more run, so the action must check whether anything is left to do.
 */
public final class LongJob {
  private static final Duration PAUSE = Duration.ofSeconds(2);
  private static final Duration DEADLINE = Duration.ofDays(7);

  private final AtomicBoolean isRequested = new AtomicBoolean();
  private final PeriodicJob.Plan plan;

  /** Creates the job for the actor with this name. */
  public LongJob(String actor, Job job) {
    Job.Action action =
        () -> {
          isRequested.set(false);
          try {
            job.action().run();
          } catch (Exception e) {
            request();
            throw e;
          }
        };
    plan =
        new PeriodicJob.Plan(actor, new Job(job.name(), action), PAUSE, DEADLINE, isRequested::get);
  }

  /** Lets the job run within seconds. Any thread may call this. */
  public void request() {
    isRequested.set(true);
  }

  public PeriodicJob.Plan plan() {
    return plan;
  }
}
