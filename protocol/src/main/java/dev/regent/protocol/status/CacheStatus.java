package dev.regent.protocol.status;

/**
 * A member's part in cache warming. The primary publishes its hot set, the blocks that it has in
 * memory, and a standby reads them into its page cache.
 *
 * @param state {@link #PUBLISHING} on the primary; {@link #LEARNING}, {@link #WARMING}, {@link
 *     #WARM} or {@link #STALLED} on a standby
 * @param version identifies the hot set that the figures describe; 0 if there is none yet
 * @param hotBytes the size of the hot set
 * @param targetBytes how much of the hot set fits into this member's memory
 * @param cachedBytes how much of the hot set this member has in memory, up to {@code targetBytes}
 */
public record CacheStatus(
    String state, long version, long hotBytes, long targetBytes, long cachedBytes) {
  public static final String PUBLISHING = "publishing";

  /** The standby has not compared its cache with the primary's hot set yet. */
  public static final String LEARNING = "learning";

  public static final String WARMING = "warming";
  public static final String WARM = "warm";

  /** Warming has failed, or the blocks that it reads do not stay in the page cache. */
  public static final String STALLED = "stalled";

  /** Returns the share of the hot set that this member has in memory, from 0 to 100. */
  public long percent() {
    return hotBytes == 0 ? 0 : Math.round(100.0 * cachedBytes / hotBytes);
  }

  /** Whether waiting would make the cache noticeably warmer. */
  public boolean improves() {
    return LEARNING.equals(state) || WARMING.equals(state);
  }
}
