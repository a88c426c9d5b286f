package dev.regent.node.fencing;

import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletionStage;

/**
 * Blocks client access to PostgreSQL unless there is a lease (S10). Access is blocked initially.
 *
 * <p>No method blocks. Each result is complete when the change is in force. Callers must wait for
 * it before the next call.
 */
public interface Fence {

  /** Installs the fence with client access blocked, and replaces an existing one. */
  CompletionStage<Void> install();

  /**
   * Opens client access until this time, or keeps it open.
   *
   * @param untilNanos the end of the lease, by {@link System#nanoTime}
   * @return whether client access is open now
   */
  CompletionStage<Boolean> open(long untilNanos);

  /**
   * Announces a renewed lease, possibly while an earlier call is still running. A call of {@link
   * #open} follows. Only a fence that kills PostgreSQL needs this.
   */
  default void renewed(long untilNanos) {}

  /** Blocks client access at once, and resets client sessions. Peers still have access. */
  CompletionStage<Void> close();

  /** Opens or blocks the access of a standby's read-only clients (S9). */
  CompletionStage<Void> readers(boolean admitted);

  /**
   * Blocks this member's outgoing connections to the old primary's PostgreSQL, so that this member
   * can no longer confirm its commits (S5). Replaces an earlier block.
   *
   * @param oldPrimaryAddress its address or host name; empty to block nothing
   */
  CompletionStage<Void> block(Optional<String> oldPrimaryAddress);

  /**
   * Sets the members that always have access to PostgreSQL. Fails if a member's name cannot be
   * resolved, but still admits the other members.
   */
  CompletionStage<Void> peers(List<Peer> others);

  /**
   * Another member with a PostgreSQL.
   *
   * @param host address or name
   * @param reservedPorts whether it connects from reserved ports, so that all other connections
   *     from its machine count as client connections
   */
  record Peer(String host, boolean reservedPorts) {}

  /**
   * The port to use for a connection to another member's PostgreSQL, so that the connection comes
   * from a reserved port. It is the same port if this fence does not support that.
   *
   * @param port the port of the other member's PostgreSQL
   */
  default int portTo(int port) {
    return port;
  }

  /**
   * Checks that the fence is still in force. If it was removed, it is installed again with client
   * access blocked, and the result is false.
   */
  CompletionStage<Boolean> verify();

  /**
   * How long ago {@link #verify} last found that the fence had been removed or changed; empty if
   * that never happened.
   */
  default Optional<Duration> lastBroken() {
    return Optional.empty();
  }

  /** Runs the listener whenever this fence has killed PostgreSQL. */
  default void onKill(Runnable listener) {}

  /**
   * Runs the listener whenever client access was interrupted although it should have stayed open.
   * {@link #open} may have opened it again since.
   */
  default void onCut(Runnable listener) {}

  /** Describes the fence for the status. */
  Description describe();

  /** The kind of the fence, and what it does and does not cover. */
  record Description(String kind, String note) {}
}
