package dev.regent.protocol.values;

/** A promotion: which member begins which timeline, and at which LSN (S13). */
public record PromotionRecord(Epoch epoch, MemberId primary, int timeline, Lsn switchLsn) {
  private static final int FORCED = 1_000;

  /**
   * The minimum number of timelines that a forced promotion skips. The lost members may have used
   * those numbers already, or may still be running behind a broken network link and use them later.
   */
  private static final int GAP = 50;

  /**
   * Returns the number of the timeline that a promotion in this epoch starts. The number is derived
   * from the epoch, so two promotions never start timelines with the same number, even if one of
   * them never reached the cluster state.
   *
   * <p>After a forced promotion, the numbers start above 1000, 1100 and so on up to 1900, depending
   * on the last digit of the epoch's generation. They cannot jump into the millions as the epochs
   * do, because PostgreSQL looks for the history file of every lower number in turn.
   *
   * @param current the newest timeline that the data directory knows; PostgreSQL never uses a lower
   *     number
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
