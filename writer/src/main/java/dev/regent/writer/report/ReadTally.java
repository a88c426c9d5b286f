package dev.regent.writer.report;

import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;

/** Accumulates read statistics: counts per host and role, gaps, and periods without a server. */
public final class ReadTally {
  private final int readers;
  private final Gaps gaps = new Gaps();
  private final ReadFaults faults = new ReadFaults();
  private final Map<String, HostReads> hosts = new TreeMap<>();
  private long fromStandbys;
  private long fromPrimary;
  private long failed;
  private boolean over;

  /**
   * @param readers the number of readers; may be 0
   */
  ReadTally(int readers) {
    this.readers = readers;
  }

  /**
   * Adds a successful read. If it ends a {@link ReadFault}, because all readers now have a server
   * again, returns how long that fault lasted. A read that completes after the end of the run is
   * ignored.
   */
  Optional<Duration> served(int reader, Served read) {
    if (over) {
      return Optional.empty();
    }
    if (read.inRecovery()) {
      fromStandbys++;
    } else {
      fromPrimary++;
    }
    HostReads one = HostReads.of(read);
    hosts.merge(one.host() + " " + one.role(), one, HostReads::plus);
    gaps.acknowledged(one.firstServedAt(), read.nanos());
    return faults.served(reader, mark(one.firstServedAt(), read.nanos())).map(ReadFault::length);
  }

  /** Adds a failed read. Returns whether it starts a {@link ReadFault}. */
  boolean failed(int reader, Instant at, long nanos) {
    if (over) {
      return false;
    }
    failed++;
    return faults.failed(reader, mark(at, nanos));
  }

  /** Records that a reader could not open a session. Returns whether that starts a fault. */
  boolean unserved(int reader, Instant at, long nanos) {
    return !over && faults.unserved(reader, mark(at, nanos));
  }

  void ended(Instant at, long nanos) {
    gaps.ended(nanos);
    faults.ended(mark(at, nanos));
    over = true;
  }

  private ReadFaults.Mark mark(Instant at, long nanos) {
    return new ReadFaults.Mark(at, nanos, fromStandbys + fromPrimary);
  }

  /** The number of reads so far, by role. */
  Counts counts() {
    return new Counts(fromStandbys, fromPrimary);
  }

  /** Returns the statistics, or empty if the run has no readers. */
  Optional<Reads> reads() {
    return readers == 0
        ? Optional.empty()
        : Optional.of(
            new Reads(
                readers,
                failed,
                List.copyOf(hosts.values()),
                gaps.outages(),
                faults.count(),
                faults.listed()));
  }

  /** Reads by the role of the server that served them. */
  record Counts(long fromStandbys, long fromPrimary) {}
}
