package dev.regent.node.fencing;

import java.io.IOException;

/**
 * The guard is a second process that suspends PostgreSQL when the lease expires, and kills it
 * shortly afterwards. It does so even if the node's process is suspended, hangs or has died.
 *
 * <p>All methods block until the guard has answered, and fail if it does not answer.
 */
public interface Guard {

  /**
   * Sets when the lease ends. At that time the guard suspends PostgreSQL. It resumes PostgreSQL if
   * the lease is renewed promptly, and kills it otherwise.
   *
   * @param untilNanos the end of the lease, by {@link System#nanoTime}
   * @return false if that time has already passed, in which case nothing has changed
   */
  boolean lease(long untilNanos) throws IOException, InterruptedException;

  /**
   * Lets later calls wait for an answer until this time, by {@link System#nanoTime}, because the
   * guard is slow on an overloaded machine. A call always waits for half a second.
   */
  default void waitUntil(long nanos) {}

  /** Ends the lease without killing PostgreSQL, because client access is blocked. */
  void release() throws IOException, InterruptedException;

  /** Whether the guard has suspended PostgreSQL. */
  boolean suspends() throws IOException, InterruptedException;

  /**
   * Whether the guard has kept PostgreSQL suspended at or after this time, by {@link
   * System#nanoTime}.
   */
  boolean hasSuspendedSince(long nanos) throws IOException, InterruptedException;

  /** Whether the guard runs and answers. */
  boolean answers() throws InterruptedException;

  /** Kills PostgreSQL now; the guard then exits. Fails if PostgreSQL may still be running. */
  void killServer() throws IOException, InterruptedException;

  /** Stops the guard, even if it hangs, without killing PostgreSQL. */
  void stop() throws InterruptedException;

  /** Starts guards. */
  @FunctionalInterface
  interface Starter {
    /**
     * Starts a guard, without a lease, and returns when it answers.
     *
     * @param killed runs whenever the guard has killed PostgreSQL
     */
    Guard start(Runnable killed) throws IOException, InterruptedException;
  }
}
