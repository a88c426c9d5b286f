package dev.regent.core.decision.state;

import dev.regent.protocol.values.ClusterState;
import dev.regent.protocol.values.Epoch;
import dev.regent.protocol.values.MemberId;
import io.soabase.recordbuilder.core.RecordBuilder;
import java.util.Optional;

/**
 * Whether this member may replace a failed primary without a command. Safety does not depend on it.
 *
 * @param planned the last epoch that a planned handover or a rollback has ended
 * @param permit the last request to replace a primary
 * @param withheld the epoch whose primary this member would be replacing now if failover were
 *     automatic
 */
@RecordBuilder
public record FailoverMode(
    boolean manual, Optional<Epoch> planned, Optional<Permit> permit, Optional<Epoch> withheld)
    implements FailoverModeBuilder.With {
  public static final FailoverMode AUTOMATIC =
      new FailoverMode(false, Optional.empty(), Optional.empty(), Optional.empty());

  /** Allows the replacement of this epoch's primary until the given time. */
  public record Permit(Epoch epoch, Moment until) {}

  /** Whether the member may request votes against this state's primary only after a command. */
  public boolean needsCommand(ClusterState known, MemberId me, Moment now) {
    return manual
        && !known.primary().equals(me)
        && !planned.equals(Optional.of(known.epoch()))
        && permit
            .filter(it -> it.epoch().equals(known.epoch()) && now.isBefore(it.until()))
            .isEmpty();
  }

  /** Whether only the missing command keeps this member from requesting votes. */
  public boolean awaitsCommand() {
    return withheld.isPresent();
  }
}
