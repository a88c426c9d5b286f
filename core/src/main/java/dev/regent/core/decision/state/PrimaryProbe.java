package dev.regent.core.decision.state;

import dev.regent.core.values.PortState;
import dev.regent.protocol.values.Epoch;
import java.time.Duration;
import java.util.Optional;

/**
 * The connections that a standby has made to the primary's port since the last heartbeat.
 *
 * @param askedAt when the last probe began
 * @param result the result of the last probe that has ended
 * @param since when the probes first had that result
 */
public record PrimaryProbe(
    Epoch epoch, Moment askedAt, boolean isPending, Optional<PortState> result, Moment since) {
  /** The machine of a stalled primary may still die. */
  private static final Duration OPEN_INTERVAL = Duration.ofMillis(500);

  /** After a network outage, a probe should succeed before a pre-vote does. */
  private static final Duration SILENT_INTERVAL = Duration.ofMillis(50);

  public static PrimaryProbe first(Epoch epoch, Moment now) {
    return new PrimaryProbe(epoch, now, true, Optional.empty(), now);
  }

  public PrimaryProbe repeated(Moment now) {
    return new PrimaryProbe(epoch, now, true, result, since);
  }

  public PrimaryProbe answered(PortState state, Moment now) {
    return new PrimaryProbe(epoch, askedAt, false, Optional.of(state), is(state) ? since : now);
  }

  /**
   * A closed port is final, because a restarted node listens again but is no longer the primary.
   */
  public boolean isDue(Moment now) {
    return !isPending
        && !is(PortState.CLOSED)
        && askedAt.isOlderThan(is(PortState.OPEN) ? OPEN_INTERVAL : SILENT_INTERVAL, now);
  }

  /** A missing result is not a timeout, because this member may be the slow one. */
  public boolean mayBeAlive() {
    return result.isEmpty() || is(PortState.OPEN);
  }

  private boolean is(PortState state) {
    return result.equals(Optional.of(state));
  }
}
