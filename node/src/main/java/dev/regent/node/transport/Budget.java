package dev.regent.node.transport;

/**
 * How much the members of a cluster may send to one port: a thousand frames or half a megabyte a
 * second, and a second's worth at once. In an election they send a tenth of that.
 */
final class Budget {
  private static final long NANOS_A_BYTE = 2000;

  /** A shorter frame is as much work as one of this length. */
  private static final int LEAST_BYTES = 500;

  private static final long SAVED_NANOS = 1_000_000_000;

  private long paidUntil;

  Budget(long now) {
    paidUntil = now - SAVED_NANOS;
  }

  /** Counts a frame, and returns for how many nanoseconds to read no further ones. */
  long spend(int bytes, long now) {
    long owed =
        Math.max(paidUntil - now, -SAVED_NANOS) + Math.max(bytes, LEAST_BYTES) * NANOS_A_BYTE;
    paidUntil = now + owed;
    return Math.max(0, owed);
  }
}
