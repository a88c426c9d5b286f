package dev.regent.protocol.values;

import com.fasterxml.jackson.annotation.JsonInclude;
import io.soabase.recordbuilder.core.RecordBuilder;

/**
 * A promotion: which member begins which timeline, and at which LSN (S13).
 *
 * @param unverified whether this was a failover in which the elected member or one of its voters
 *     had restarted since the old primary was last heard. A restore from a snapshot would then not
 *     have been noticed, so the failover does not prove that no commit was left behind (S16)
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

  @Override
  public String toString() {
    return "epoch %s: %s began timeline %d at %s".formatted(epoch, primary, timeline, switchLsn);
  }
}
