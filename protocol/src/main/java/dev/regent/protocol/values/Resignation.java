package dev.regent.protocol.values;

import java.util.Optional;

/**
 * A primary's statement that it no longer serves clients in this epoch (S14). Normally the primary
 * resigns after its PostgreSQL server has shut down or crashed, when no client session is left. An
 * early resignation is sent while PostgreSQL is still shutting down. It has a {@code target} but no
 * {@code finalPosition}.
 *
 * @param finalPosition the end of its WAL; empty after a crash, when it is unknown
 * @param target the member that should take over; empty if there is none
 * @param afterSlowShutdown whether a planned shutdown has ended without a final position, usually
 *     because it took too long. The safety rules treat that as a crash. Witnesses do not store it,
 *     and versions before 0.7.0 do not send it
 */
public record Resignation(
    Epoch epoch,
    MemberId primary,
    Optional<Position> finalPosition,
    Optional<MemberId> target,
    boolean afterSlowShutdown) {
  public Resignation(
      Epoch epoch, MemberId primary, Optional<Position> finalPosition, Optional<MemberId> target) {
    this(epoch, primary, finalPosition, target, false);
  }

  /**
   * Creates an early resignation: PostgreSQL is shutting down and sending its remaining WAL to the
   * target.
   */
  public static Resignation ahead(Epoch epoch, MemberId primary, MemberId target) {
    return new Resignation(epoch, primary, Optional.empty(), Optional.of(target));
  }

  /** Whether PostgreSQL was or is being shut down; false if it crashed. */
  public boolean isPlanned() {
    return finalPosition.isPresent() || target.isPresent();
  }

  /** Whether this is an early resignation, so that PostgreSQL may still be running. */
  public boolean isAhead() {
    return finalPosition.isEmpty() && target.isPresent();
  }

  /**
   * Whether this resignation is newer than the other. A resignation of a later epoch is newer.
   * Within one epoch, the final resignation is newer than the early resignation.
   */
  public boolean isNewerThan(Resignation other) {
    return epoch.isAfter(other.epoch)
        || (epoch.equals(other.epoch) && other.isAhead() && !isAhead());
  }

  /** The newer of two resignations. */
  public static Resignation newer(Resignation one, Resignation other) {
    return other.isNewerThan(one) ? other : one;
  }

  @Override
  public String toString() {
    return "%s resigned as primary of epoch %s%s%s"
        .formatted(
            primary,
            epoch,
            finalPosition.map(at -> ", WAL ends at " + at).orElse(""),
            target.map(to -> ", hands over to " + to).orElse(""));
  }
}
