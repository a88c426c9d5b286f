package dev.regent.node.instance.process;

import dev.regent.node.postgres.values.PostgresException;
import dev.regent.node.runtime.Deadline;
import java.time.Duration;
import java.util.List;
import java.util.function.Predicate;

/** Waits for the exit of the WAL receiver of a standby that has no upstream any more (S5). */
public final class ReceiverExit {
  private static final Duration POLL_INTERVAL = Duration.ofMillis(10);

  private final ProcessWatch receiver;
  private final Duration timeout;
  private final Deadline grace;
  private final Deadline limit;

  private ReceiverExit(ProcessWatch receiver, Duration grace, Duration timeout) {
    this.receiver = receiver;
    this.timeout = timeout;
    this.grace = Deadline.after(grace);
    this.limit = Deadline.after(timeout);
  }

  /**
   * Blocks until two consecutive checks find no WAL receiver. A single check could fall between the
   * exit of one WAL receiver and the start of the next.
   *
   * @param grace the time after which a WAL receiver is terminated
   */
  public static void await(ProcessWatch receiver, Duration grace, Duration timeout)
      throws InterruptedException {
    ReceiverExit exit = new ReceiverExit(receiver, grace, timeout);
    int silentChecks = exit.findsReceiver() ? 0 : 1;
    while (silentChecks < 2) {
      Deadline.pause(POLL_INTERVAL);
      silentChecks = exit.findsReceiver() ? 0 : silentChecks + 1;
    }
  }

  /**
   * Waits for the titles of the processes that exist now, but not for those of later ones, because
   * clients may connect continuously.
   */
  private boolean findsReceiver() throws InterruptedException {
    Predicate<ProcessHandle> isAwaited = any -> true;
    while (true) {
      // The clock is read first, so that a slow check does not count against the receiver.
      boolean isLate = limit.hasPassed();
      boolean isGraceOver = grace.hasPassed();
      List<ProcessHandle> all = receiver.candidates();
      boolean receives = all.stream().anyMatch(receiver::isTitled);
      List<ProcessHandle> found = receives ? all : all.stream().filter(isAwaited).toList();
      if (isLate && !found.isEmpty()) {
        throw new PostgresException(
            "the WAL receiver has not stopped within " + timeout.toSeconds() + " s");
      }
      if (isGraceOver) {
        found.forEach(ProcessHandle::destroy);
      }
      if (receives || found.isEmpty()) {
        return receives;
      }
      isAwaited = found::contains;
      Deadline.pause(POLL_INTERVAL);
    }
  }
}
