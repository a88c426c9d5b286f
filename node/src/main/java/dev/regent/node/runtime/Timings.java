package dev.regent.node.runtime;

/**
 * Passes timings from the code that takes them to the one listener of this process, so that this
 * code does not depend on the metrics or the doctor.
 */
public final class Timings {
  /** The methods run on the event loop and on disk threads, so they must not block or throw. */
  public interface Listener {
    /** The event loop starts a task, which has been due for this many nanoseconds. */
    default void taskStarts(long lateNanos) {}

    /** A small write has reached the disk after this many nanoseconds. */
    default void synced(long nanos) {}
  }

  private static volatile Listener listener = new Listener() {};

  private Timings() {}

  /** Replaces the listener. */
  public static void sendTo(Listener next) {
    listener = next;
  }

  static void taskStarts(long lateNanos) {
    listener.taskStarts(lateNanos);
  }

  /** Reports a small synchronous write that began at this value of {@code System.nanoTime()}. */
  public static void syncedSince(long begin) {
    listener.synced(System.nanoTime() - begin);
  }
}
