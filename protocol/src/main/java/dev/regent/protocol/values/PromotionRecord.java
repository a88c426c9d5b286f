package dev.regent.protocol.values;

import com.fasterxml.jackson.annotation.JsonInclude;
import io.soabase.recordbuilder.core.RecordBuilder;

/**
 * A promotion: which member begins which timeline, and at which LSN (S13).
 *
 * @param unverified whether this promotion was a failover that may have lost acknowledged commits
 *     without any member noticing (S18). The flag is set if the elected member, or a member that
 *     voted for it, had restarted, and the old primary had not confirmed its state since. A member
 *     that has restarted may have been restored from a snapshot
 */
@RecordBuilder
public record PromotionRecord(
    Epoch epoch,
    MemberId primary,
    int timeline,
    Lsn switchLsn,
    @JsonInclude(JsonInclude.Include.NON_DEFAULT) boolean unverified)
    implements PromotionRecordBuilder.With {
  public PromotionRecord(Epoch epoch, MemberId primary, int timeline, Lsn switchLsn) {
    this(epoch, primary, timeline, switchLsn, false);
  }

  public PromotionRecord asUnverified() {
    return withUnverified(true);
  }

  /** Whether this promotion left the position behind: its timeline branched off before it. */
  public boolean abandons(Position position) {
    return timeline > position.timeline() && position.lsn().isAfter(switchLsn);
  }

  @Override
  public String toString() {
    return "epoch %s: %s began timeline %d at %s".formatted(epoch, primary, timeline, switchLsn);
  }
}
