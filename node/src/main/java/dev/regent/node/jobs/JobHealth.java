package dev.regent.node.jobs;

import dev.regent.node.runtime.Deadline;
import dev.regent.protocol.status.Finding;
import dev.regent.protocol.status.ProblemCode;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.function.LongSupplier;

/** The jobs of a member that hang or keep failing, for its status. Thread-safe. */
public final class JobHealth {
  /** Jobs fail for a while during every restart and failover, which needs no operator. */
  private static final Duration TOLERANCE = Duration.ofMinutes(5);

  private record Trouble(Deadline tolerance, boolean isReported, String problem) {}

  private final Map<String, Trouble> troubles = new ConcurrentSkipListMap<>();
  private final Map<String, Integer> consecutiveFailures = new ConcurrentHashMap<>();
  private final LongSupplier nanoTime;

  public JobHealth() {
    this(System::nanoTime);
  }

  public JobHealth(LongSupplier nanoTime) {
    this.nanoTime = nanoTime;
  }

  public void succeeded(String job) {
    troubles.remove(job);
    consecutiveFailures.remove(job);
  }

  /** Removes a job from the status because it cannot run or is not needed at present. */
  public void skipped(String job) {
    troubles.remove(job);
  }

  /**
   * Records a failed run. The message must name the job.
   *
   * @return the number of failures since the job last succeeded
   */
  public int failed(String job, String message) {
    troubles.compute(
        job,
        (same, before) ->
            before == null
                ? new Trouble(Deadline.after(TOLERANCE, nanoTime), false, message)
                : new Trouble(
                    before.tolerance(),
                    before.isReported() || before.tolerance().hasPassed(),
                    "a background job keeps failing: " + message));
    return consecutiveFailures.merge(job, 1, Integer::sum);
  }

  /** Records a run that has not ended by its deadline. */
  void overdue(String job, Duration deadline) {
    String problem =
        "a background job hangs: %s did not finish within %d minutes"
            .formatted(job, deadline.toMinutes());
    troubles.put(job, new Trouble(Deadline.none(), true, problem));
  }

  public List<Finding> findings() {
    return troubles.values().stream()
        .filter(Trouble::isReported)
        .map(
            it ->
                Finding.warning(
                    ProblemCode.BACKGROUND_JOB_FAILED,
                    it.problem(),
                    "read this member's log, and fix the cause; Regent keeps retrying the job"))
        .toList();
  }
}
