package dev.regent.node.addon.backup.catalog;

import dev.regent.protocol.values.Lsn;
import java.io.IOException;
import java.time.Instant;
import java.util.Optional;
import java.util.function.Function;

/**
 * Finds the last transaction that ended at or before a target time, by a binary search over the WAL
 * segments. PostgreSQL's own time target replays everything up to the next commit, but some
 * commands, such as {@code DROP DATABASE}, take effect before their commit record.
 *
 * @param first the number of the first segment to search
 * @param last the number of the last segment to search
 */
record TargetSearch(Segments segments, long first, long last, Instant target) {

  /** Summarizes a segment up to the target time. */
  interface Segments {
    SegmentSummary read(long number) throws IOException, InterruptedException;
  }

  /** The transaction ends whose records are completed in one segment, up to the target time. */
  private record Ends(Optional<Lsn> lastEnd, Optional<Instant> lastCommit, boolean passesTarget) {}

  /** Returns the position of the last record that recovery must replay. */
  Optional<Lsn> lastEnd() throws IOException, InterruptedException {
    return findLast(Ends::lastEnd, first, last);
  }

  Optional<Instant> lastCommit() throws IOException, InterruptedException {
    return findLast(Ends::lastCommit, first, last);
  }

  private <T> Optional<T> findLast(Function<Ends, Optional<T>> kind, long low, long high)
      throws IOException, InterruptedException {
    if (low > high) {
      return Optional.empty();
    }
    long middle = (low + high + 1) / 2;
    Ends ends = ends(middle);
    Optional<T> found = ends.passesTarget() ? Optional.empty() : findLast(kind, middle + 1, high);
    found = found.or(() -> kind.apply(ends));
    return found.isPresent() ? found : findLast(kind, low, middle - 1);
  }

  private Ends ends(long number) throws IOException, InterruptedException {
    SegmentSummary own = segments.read(number);
    if (number == first) {
      return new Ends(own.lastEnd(), own.lastCommit(), own.passesTarget());
    }
    SegmentSummary earlier = segments.read(number - 1);
    Optional<SegmentReader.TransactionEnd> spanning = SegmentReader.endBetween(earlier, own);
    if (earlier.passesTarget() || spanning.filter(it -> it.time().isAfter(target)).isPresent()) {
      return new Ends(Optional.empty(), Optional.empty(), true);
    }
    return new Ends(
        own.lastEnd().or(() -> spanning.map(it -> it.position())),
        own.lastCommit().or(() -> spanning.filter(it -> it.isCommit()).map(it -> it.time())),
        own.passesTarget());
  }
}
