package dev.regent.node.instance.server;

import dev.regent.node.instance.process.ProcessWatch;
import dev.regent.node.postgres.values.PostgresException;
import dev.regent.node.runtime.Deadline;
import java.time.Duration;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Watches the progress of a server process and logs it regularly. It is used instead of a fixed
 * timeout for work whose duration depends on the size of the database.
 */
public final class ProcessProgress {
  private static final Logger LOG = LoggerFactory.getLogger("postgresql");
  private static final Duration REPORT = Duration.ofSeconds(30);

  private final String what;
  private final ProcessWatch process;
  private final Duration timeout;
  private final long start = System.nanoTime();
  private final Deadline nextReport = Deadline.after(REPORT);

  /**
   * Starts watching.
   *
   * @param what the name of the work, for the log
   * @param timeout how long the process may use neither CPU nor disk
   */
  public ProcessProgress(String what, ProcessWatch process, Duration timeout) {
    this.what = what;
    this.process = process;
    this.timeout = timeout;
    process.begin();
  }

  /** Fails if there was no progress for too long. Must be called repeatedly. */
  public void require() {
    if (process.idleFor().compareTo(timeout) > 0) {
      throw new PostgresException(
          "%s has made no progress for %d s (%s)"
              .formatted(what, timeout.toSeconds(), process.at().orElse("its process has exited")));
    }
    if (nextReport.hasPassed()) {
      nextReport.renew();
      long seconds = Duration.ofNanos(System.nanoTime() - start).toSeconds();
      LOG.info("{} has taken {} s so far: {}", what, seconds, process.at().orElse(""));
    }
  }
}
