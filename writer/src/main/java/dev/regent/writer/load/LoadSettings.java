package dev.regent.writer.load;

import java.time.Duration;
import java.util.UUID;

/**
 * How much to write and to read.
 *
 * @param rows the maximum number of rows in total
 * @param rate rows per second over all writers; 0 for no limit
 * @param pinned whether each writer uses only one server, and waits until that server is the
 *     primary
 * @param settle how long to wait for a primary, at the beginning and at the end
 */
public record LoadSettings(
    UUID run,
    int writers,
    boolean pinned,
    long rows,
    double rate,
    Readers readers,
    Duration duration,
    Duration socketTimeout,
    Duration settle) {

  /**
   * The readers that run alongside the writers.
   *
   * @param rate reads per second over all readers; 0 for no limit
   */
  public record Readers(int count, double rate) {
    /** No readers. */
    public static final Readers NONE = new Readers(0, 0);
  }

  /** Returns the settings for a run that only verifies. */
  public static LoadSettings verifying(UUID run, Duration socketTimeout, Duration settle) {
    return new LoadSettings(
        run, 0, false, 0, 0, Readers.NONE, Duration.ZERO, socketTimeout, settle);
  }

  /**
   * Returns a writer's share of the load. With n writers, each gets every n-th id, so no id is used
   * twice.
   */
  LoadShare share(int writer) {
    return new LoadShare(writer, writers, rows, interval(writers, rate));
  }

  /** The share of a reader. Reads are numbered like rows, but without a limit. */
  LoadShare readShare(int reader) {
    int count = readers.count();
    return new LoadShare(reader, count, Long.MAX_VALUE, interval(count, readers.rate()));
  }

  private static Duration interval(int sharers, double rate) {
    return rate > 0 ? Duration.ofNanos((long) (sharers * 1e9 / rate)) : Duration.ZERO;
  }
}
