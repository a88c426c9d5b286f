package dev.regent.node.fencing;

import dev.regent.core.values.Marking;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;

/**
 * Blocks client access to PostgreSQL unless there is a lease (S10). Access is blocked initially.
 *
 * <p>No method blocks. A method that changes the fence returns a {@code CompletionStage}, which
 * completes when the change has taken effect. The caller must wait for that stage before it makes
 * the next call.
 */
public interface Fence {

  /** Installs the fence with client access blocked, and replaces an existing one. */
  CompletionStage<Void> install();

  /**
   * Opens client access until the given time. If access is already open, extends it to that time.
   *
   * @param untilNanos the end of the lease, by {@link System#nanoTime}
   * @return whether client access is open now
   */
  CompletionStage<Boolean> open(long untilNanos);

  /**
   * Informs the fence of a renewed lease immediately, even while an earlier call is still running.
   * The caller then calls {@link #open} as usual. Only a fence that kills PostgreSQL needs this
   * early notice.
   */
  default void renewed(long untilNanos) {}

  /** The times of a hold; empty if this fence ends sessions as soon as the lease expires. */
  default Optional<HoldTimes> holdTimes() {
    return Optional.empty();
  }

  /**
   * When a hold is armed, and how long it lasts.
   *
   * @param notice a renewal is overdue when no more than this remains of the lease
   * @param limit how long sessions are held after the lease has expired
   */
  record HoldTimes(Duration notice, Duration limit) {}

  /**
   * Arms the hold: until the given time, established sessions receive no data while there is no
   * lease, but are not reset. New connections are still refused. A time in the past ends the hold.
   *
   * @param untilNanos the end of the hold, by {@link System#nanoTime}
   */
  default CompletionStage<Void> hold(long untilNanos) {
    return CompletableFuture.completedStage(null);
  }

  /**
   * Blocks client access at once, and resets client sessions, including held ones. The other
   * members still have access.
   */
  CompletionStage<Void> close();

  /** Opens or blocks the access of a standby's read-only clients (S9). */
  CompletionStage<Void> readers(boolean admitted);

  /**
   * Blocks this member's outgoing connections to the old primary's PostgreSQL, so that this member
   * can no longer confirm the old primary's commits (S5). Replaces an earlier block.
   *
   * @param oldPrimary the old primary's IP addresses; empty to block nothing
   */
  CompletionStage<Void> block(List<String> oldPrimary);

  /** Sets the members that always have access to PostgreSQL. */
  CompletionStage<Void> peers(List<Peer> others);

  /** Another data member, with its IP addresses. It has none if its name has never resolved. */
  record Peer(List<String> addresses, Marking marking) {}

  /**
   * Returns the destination port for a connection to another member's PostgreSQL. The firewall
   * marks a connection to that port as a member's, and sends it to the real port. If this fence
   * cannot do that, returns {@code port} unchanged.
   *
   * @param port the port of the other member's PostgreSQL
   */
  default int portTo(int port) {
    return port;
  }

  /**
   * Replaces the port of {@link #portTo} in an error, because no firewall needs to open that one.
   */
  default String withRealPort(String error, int port) {
    return error.replaceAll("(?<=port |:)%d\\b".formatted(portTo(port)), Integer.toString(port));
  }

  /**
   * Checks that the fence is still in force. If the fence was removed, this method installs it
   * again without a lease, and the result is false. A standby's readers stay admitted.
   */
  CompletionStage<Boolean> verify();

  /**
   * How long ago {@link #verify} last found that the fence had been removed or changed; empty if
   * that never happened.
   */
  default Optional<Duration> lastBroken() {
    return Optional.empty();
  }

  /** Whether another program can remove this fence, for example with {@code nft flush ruleset}. */
  default boolean isRemovable() {
    return false;
  }

  /**
   * Whether this fence may have kept the postmaster suspended at or after this time, by {@link
   * System#nanoTime}. Any thread may call this at any time.
   */
  default CompletionStage<Boolean> mayHaveSuspendedSince(long nanos) {
    return CompletableFuture.completedStage(false);
  }

  /** Runs the listener whenever this fence has killed PostgreSQL. */
  default void onKill(Runnable listener) {}

  /**
   * Runs the listener whenever client access was interrupted although it should have stayed open.
   * By the time the listener runs, {@link #open} may already have reopened access.
   */
  default void onCut(Runnable listener) {}

  /**
   * Uses a reloaded {@code timing.lease} and {@code timing.hold} from the next renewal on. Any
   * thread may call this at any time.
   */
  default void setTiming(Duration lease, Duration hold) {}

  /** Describes the fence for the status. */
  Description describe();

  /** The kind of the fence, and what it does and does not cover. */
  record Description(String kind, String note) {}
}
