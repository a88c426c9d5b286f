package dev.regent.protocol.values;

/** A promotion: which member begins which timeline, and at which LSN (S13). */
public record PromotionRecord(Epoch epoch, MemberId primary, int timeline, Lsn switchLsn) {
  @Override
  public String toString() {
    return "epoch %s: %s began timeline %d at %s".formatted(epoch, primary, timeline, switchLsn);
  }
}
