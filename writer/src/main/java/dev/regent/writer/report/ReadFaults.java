package dev.regent.writer.report;

import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;

/** Finds the periods in which readers had no server. The caller passes the time. */
final class ReadFaults {
  private static final int LISTED = 10;

  /** A point in time and the number of reads served up to and including it. */
  record Mark(Instant at, long nanos, long reads) {
    private Duration since(Mark earlier) {
      return Duration.ofNanos(Math.max(0, nanos - earlier.nanos));
    }
  }

  /** A fault that is still in progress. */
  private record Open(Mark began, Mark latest, long failed, Duration outage) {
    Open served(Mark now) {
      return new Open(began, now, failed, longer(now.since(latest)));
    }

    Open failure() {
      return new Open(began, latest, failed + 1, outage);
    }

    ReadFault ended(Mark now, long reads) {
      return new ReadFault(began.at(), now.since(began), reads, failed, longer(now.since(latest)));
    }

    private Duration longer(Duration silence) {
      return silence.compareTo(outage) > 0 ? silence : outage;
    }
  }

  private final List<ReadFault> listed = new ArrayList<>();
  private final Map<Integer, Mark> served = new HashMap<>();
  private final Set<Integer> unserved = new HashSet<>();
  private Optional<Mark> latest = Optional.empty();
  private Optional<Open> open = Optional.empty();
  private long count;

  /** Adds a read, and returns the fault that this read ends, if any. */
  Optional<ReadFault> served(int reader, Mark now) {
    served.put(reader, now);
    unserved.remove(reader);
    latest = Optional.of(now);
    Optional<ReadFault> over =
        open.filter(fault -> unserved.isEmpty())
            .map(fault -> fault.ended(now, now.reads() - fault.began().reads() - 1));
    open = unserved.isEmpty() ? Optional.empty() : open.map(fault -> fault.served(now));
    over.ifPresent(this::list);
    return over;
  }

  /** Adds a failed read. Returns whether a fault begins with it. */
  boolean failed(int reader, Mark now) {
    boolean begins = unserved(reader, now);
    open = open.map(Open::failure);
    return begins;
  }

  /** Notes that a reader could open no session. Returns whether a fault begins with it. */
  boolean unserved(int reader, Mark now) {
    unserved.add(reader);
    if (open.isPresent()) {
      return false;
    }
    Mark began = served.getOrDefault(reader, now);
    open = Optional.of(new Open(began, latest.orElse(began), 0, Duration.ZERO));
    return true;
  }

  /** Closes the fault in progress, if any, at the end of the run. */
  void ended(Mark now) {
    open.map(fault -> fault.ended(now, now.reads() - fault.began().reads())).ifPresent(this::list);
    open = Optional.empty();
  }

  private void list(ReadFault fault) {
    count++;
    listed.add(fault);
    if (listed.size() > LISTED) {
      listed.remove(listed.stream().min(Comparator.comparing(ReadFault::length)).orElseThrow());
    }
  }

  /** The number of faults. */
  long count() {
    return count;
  }

  /** Returns the longest faults in chronological order. */
  List<ReadFault> listed() {
    return List.copyOf(listed);
  }
}
