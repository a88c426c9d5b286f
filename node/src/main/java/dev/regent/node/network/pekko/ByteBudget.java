package dev.regent.node.network.pekko;

/**
 * The rate limit of one port: 1,000 frames or 500 kB per second, with bursts of up to one second's
 * allowance. A cluster uses about a tenth of that during an election.
 */
final class ByteBudget {
  private static final long NANOS_PER_BYTE = 2000;

  /**
   * A frame that is shorter than this still counts as this many bytes, because processing it takes
   * about as long.
   */
  private static final int MIN_FRAME_BYTES = 500;

  private static final long BURST_NANOS = 1_000_000_000;

  private long paidUntil;

  ByteBudget(long now) {
    paidUntil = now - BURST_NANOS;
  }

  /**
   * Charges a frame against the limit. Returns how many nanoseconds to pause before reading more.
   */
  long spend(int bytes, long now) {
    long owed =
        Math.max(paidUntil - now, -BURST_NANOS) + Math.max(bytes, MIN_FRAME_BYTES) * NANOS_PER_BYTE;
    paidUntil = now + owed;
    return Math.max(0, owed);
  }
}
