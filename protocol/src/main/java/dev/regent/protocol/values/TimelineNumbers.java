package dev.regent.protocol.values;

/**
 * Derives the number of a promotion's timeline from its epoch (S13). Two promotions therefore never
 * start timelines with the same number, even if one of them was never recorded in the cluster
 * state.
 *
 * <p>The calculation starts from the last promotion in the history, and adds one to its timeline
 * for each later epoch. Within a generation of epochs, the difference between epoch and timeline is
 * therefore constant. Members get the same result even if they start from different promotions.
 */
public final class TimelineNumbers {
  /**
   * The minimum number of timeline numbers that a forced promotion skips. The lost members may have
   * used the next numbers already. They may also still be running behind a broken network link, and
   * use those numbers later. The gap is kept small, because each skipped number needs an empty
   * history file in the WAL archive.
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
      // The size of the gap depends on the generation, so that two isolated sites that are both
      // promoted by force are unlikely to choose the same timeline.
      long gap = GAP + epoch.generation() % 10;
      return Math.toIntExact(Math.max(current, base.timeline()) + gap + epoch.place());
    }
    long elections = epoch.number() - base.epoch().number();
    return Math.toIntExact(Math.max(current + 1L, base.timeline() + elections));
  }

  /**
   * Returns the epoch of a forced promotion. The result is the first epoch of the new generation,
   * plus the number of epochs since the last promotion in the history. Each of those epochs may
   * have started a timeline that is missing from the history. Because {@code next} derives the
   * timeline from the epoch, a higher epoch skips those timelines too.
   *
   * @param promise the highest epoch that a witness is known to have promised
   * @param generation a lower bound for the number of the new generation
   */
  public static Epoch forcedEpoch(ClusterState last, Epoch promise, long generation) {
    Epoch newest = Epoch.max(promise, last.epoch());
    Epoch base = last.history().isEmpty() ? newest : last.history().getLast().epoch();
    long unused =
        base.generation() == newest.generation() ? newest.place() - base.place() : newest.place();
    return new Epoch(newest.nextGeneration(generation).number() + unused);
  }
}
