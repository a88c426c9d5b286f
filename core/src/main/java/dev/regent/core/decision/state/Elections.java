package dev.regent.core.decision.state;

import dev.regent.protocol.values.Epoch;
import io.soabase.recordbuilder.core.RecordBuilder;
import java.util.Optional;

/**
 * What this member remembers of recent elections, so that it does not start a needless one. Safety
 * does not depend on it.
 *
 * @param requested the highest epoch for which this member has requested votes
 * @param yieldedAt when this member learned of another member's election; empty if it has requested
 *     votes or received a heartbeat since
 * @param yields how often this member has yielded since the last heartbeat
 * @param probe the probes of the primary since its last heartbeat
 * @param promotionTimeouts how many of this member's promotions have timed out since it was last
 *     the primary
 */
@RecordBuilder
public record Elections(
    Epoch requested,
    Optional<Moment> yieldedAt,
    int yields,
    Optional<PrimaryProbe> probe,
    int promotionTimeouts)
    implements ElectionsBuilder.With {
  public static final Elections NONE =
      new Elections(Epoch.NONE, Optional.empty(), 0, Optional.empty(), 0);

  Elections requesting(Epoch epoch) {
    return ElectionsBuilder.from(this).requested(epoch).yieldedAt(Optional.empty()).build();
  }

  /**
   * Starts to yield to another candidate. A member yields only once between two of its own
   * candidacies, so that a rival that is elected again and again, but never promoted, cannot keep
   * it out.
   */
  public Elections yielding(Moment now) {
    return yieldedAt.isPresent()
        ? this
        : ElectionsBuilder.from(this).yieldedAt(Optional.of(now)).yields(yields + 1).build();
  }

  Elections heartbeatHeard() {
    return NONE.withPromotionTimeouts(promotionTimeouts);
  }
}
