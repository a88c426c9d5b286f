package dev.regent.protocol.values;

/**
 * Derives the number of a promotion's timeline from its epoch, so that two promotions never start
 * timelines with the same number, even if one of them was never recorded (S13).
 *
 * <p>The last recorded promotion is the base: each later epoch of its generation adds one. All
 * promotions of a generation therefore keep the same distance between epoch and timeline, and it
 * does not matter which of them a member uses as the base.
 */
public final class TimelineNumbers {
  /**
   * The minimum number of timelines that a forced promotion skips. The lost members may have used
   * those numbers already, or may still be running behind a broken network link and use them later.
   * The gap is small, because each skipped number needs an empty history file in the WAL archive.
   */
  private static final int GAP = 50;

  private TimelineNumbers() {}

  /**
   * Returns the timeline that a promotion in the epoch of this cluster state starts.
   *
   * @param current the newest timeline that the data directory knows; PostgreSQL never uses a lower
   *     number
   */
  public static int next(ClusterState state, int current) {
    Epoch epoch = state.epoch();
    if (state.history().isEmpty()) {
      return Math.toIntExact(Math.max(current, epoch.place()) + 1);
    }
    PromotionRecord base = state.history().getLast();
    if (state.isForcedPromotionPending()) {
      // The generation varies the gap, because two isolated sites may both be promoted by force.
      long gap = GAP + epoch.generation() % 10;
      return Math.toIntExact(Math.max(current, base.timeline()) + gap + epoch.place());
    }
    long elections = epoch.number() - base.epoch().number();
    return Math.toIntExact(Math.max(current + 1L, base.timeline() + elections));
  }

  /**
   * Returns the epoch of a forced promotion. The epochs that have passed since the last recorded
   * promotion are carried over into the new generation, so that the gap begins above every timeline
   * that those epochs may have started.
   *
   * @param promise the highest epoch that a witness is known to have promised
   * @param generation a lower bound for the new generation
   */
  public static Epoch forcedEpoch(ClusterState last, Epoch promise, long generation) {
    Epoch newest = Epoch.max(promise, last.epoch());
    Epoch base = last.history().isEmpty() ? newest : last.history().getLast().epoch();
    long unused =
        base.generation() == newest.generation() ? newest.place() - base.place() : newest.place();
    return new Epoch(newest.nextGeneration(generation).number() + unused);
  }
}
