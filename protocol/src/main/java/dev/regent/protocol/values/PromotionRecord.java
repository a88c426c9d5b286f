package dev.regent.protocol.values;

/** A promotion: which member begins which timeline, and at which LSN (S13). */
public record PromotionRecord(Epoch epoch, MemberId primary, int timeline, Lsn switchLsn) {
  private static final int FORCED = 1_000;

  /**
   * The least number of timelines that a forced promotion skips. The lost members may have used
   * them, or may use them behind a broken network link.
   */
  private static final int GAP = 50;

  /**
   * Returns the number of the timeline that a promotion in this epoch starts. It is derived from
   * the epoch, so that two promotions never start timelines with the same number, even if one was
   * never recorded. After a forced promotion the numbers start above 1000, at a different multiple
   * of 100 for each of ten consecutive generations. They cannot jump as far as the epochs do,
   * because PostgreSQL probes every lower number in turn.
   *
   * @param current the newest timeline that the copy knows; PostgreSQL never uses a lower number
   */
  public static int timelineOf(Epoch epoch, int current) {
    long generation = epoch.generation();
    long base = generation == 0 ? 0 : FORCED + generation % 10 * FORCED / 10;
    long gap = epoch.beganByForce() ? GAP + generation % 10 : 0;
    return (int) Math.max(current + gap, base + epoch.place()) + 1;
  }

  @Override
  public String toString() {
    return "epoch %s: %s began timeline %d at %s".formatted(epoch, primary, timeline, switchLsn);
  }
}
