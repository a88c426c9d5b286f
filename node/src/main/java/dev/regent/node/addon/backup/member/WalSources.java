package dev.regent.node.addon.backup.member;

import dev.regent.node.addon.backup.catalog.ArchivedSystem;
import dev.regent.node.addon.backup.catalog.BackupException;
import dev.regent.node.addon.backup.catalog.BackupException.Kind;
import dev.regent.node.addon.backup.catalog.TimelineHistory;
import dev.regent.node.addon.backup.catalog.WalFiles;
import dev.regent.node.addon.backup.repository.Repository;
import dev.regent.node.addon.backup.repository.Scratch;
import dev.regent.node.disk.Folders;
import dev.regent.node.postgres.wal.WalSegment;
import dev.regent.node.runtime.Failures;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Supplier;
import java.util.stream.LongStream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Supplies the complete segments of one timeline history to the {@link WalRelay}: from {@code
 * pg_wal} if they are still there, and otherwise from the first repository. Not thread-safe.
 */
final class WalSources {
  private static final Logger LOG = LoggerFactory.getLogger(WalSources.class);
  private static final int MAX_DOWNLOADS = 2;

  private final Path wal;
  private final ArchivedSystem system;
  private final TimelineHistory history;
  private final int segmentSize;
  private final Supplier<Optional<Repository>> first;
  private final Backoff firstFailures = new Backoff(Duration.ofSeconds(10), Duration.ofMinutes(10));

  /** How often the download of each segment has failed. */
  private final Map<Long, Integer> failedDownloads = new HashMap<>();

  private WalFiles inFirst = new WalFiles();

  /** The segments below this number had left {@code pg_wal} before {@link #inFirst} was listed. */
  private long listedBelow;

  /** Where a segment is. */
  enum Place {
    LOCAL,
    FIRST_REPOSITORY,
    NOWHERE,
    /** The segment has left {@code pg_wal}, and the first repository cannot be read. */
    UNKNOWN
  }

  /** Creates the sources. {@code first} returns empty while that repository is unavailable. */
  WalSources(
      Path data,
      ArchivedSystem system,
      TimelineHistory history,
      int segmentSize,
      Supplier<Optional<Repository>> first) {
    this.wal = data.resolve("pg_wal");
    this.system = system;
    this.history = history;
    this.segmentSize = segmentSize;
    this.first = first;
  }

  /** Returns the segment that a recovery along this history reads. */
  WalSegment segment(long number) {
    return new WalSegment(history.timelineOfSegment(number, segmentSize), number, segmentSize);
  }

  boolean mayAskFirst() {
    return firstFailures.mayTry() && first.get().isPresent();
  }

  /** Finds a segment. {@code end} is the number of the first incomplete one. */
  Place find(WalSegment segment, long end) throws InterruptedException {
    if (isLocal(segment.number())) {
      return Place.LOCAL;
    }
    Optional<Repository> repository = first.get().filter(it -> firstFailures.mayTry());
    if (repository.isEmpty()) {
      return Place.UNKNOWN;
    }
    if (segment.number() >= listedBelow) {
      long local =
          LongStream.range(segment.number(), end).filter(this::isLocal).findFirst().orElse(end);
      try {
        inFirst = repository.get().files(repository.get().stanza(), system);
        listedBelow = local;
      } catch (IOException e) {
        fail(e);
        return Place.UNKNOWN;
      }
    }
    // A segment that fails again after a new listing is damaged, and must not hold back the others.
    return inFirst.has(segment.timeline(), segment.number())
            && failedDownloads.getOrDefault(segment.number(), 0) < MAX_DOWNLOADS
        ? Place.FIRST_REPOSITORY
        : Place.NOWHERE;
  }

  /** Copies a segment into an unused scratch directory. Returns empty if it must be found again. */
  Optional<Path> copy(WalSegment segment, Place place, Scratch scratch)
      throws IOException, InterruptedException {
    if (place == Place.LOCAL) {
      try {
        Path copy = Files.copy(wal.resolve(segment.name()), scratch.path.resolve(segment.name()));
        // PostgreSQL renames a segment before it overwrites the file with newer WAL.
        return Optional.of(copy).filter(it -> isLocal(segment.number()));
      } catch (NoSuchFileException e) {
        return Optional.empty();
      }
    }
    try {
      Optional<Repository> repository = first.get();
      if (repository.isEmpty()) {
        return Optional.empty();
      }
      Path copy = repository.get().fetch(system, segment.name(), scratch);
      firstFailures.reset();
      return Optional.of(copy);
    } catch (BackupException e) {
      if (!Kind.ENVIRONMENT.matches(e) && !Kind.STALLED.matches(e)) {
        failedDownloads.merge(segment.number(), 1, Integer::sum);
      }
      fail(e);
      return Optional.empty();
    }
  }

  /**
   * Returns the history files from this timeline on that an archive needs. An empty file only
   * reserves a timeline number, so it never replaces a file. The others are sent again, because the
   * archive may have such an empty file instead.
   */
  List<Path> histories(int oldestTimeline, WalFiles archived, boolean mayRepeat)
      throws IOException {
    List<Path> files = new ArrayList<>();
    for (Path file : Folders.list(wal, "[0-7]" + "[0-9A-F]".repeat(7) + ".history")) {
      int timeline = Integer.parseInt(file.toFile().getName(), 0, 8, 16);
      boolean isAncestor = history.starts().containsKey(timeline) && Files.size(file) > 0;
      if (timeline >= oldestTimeline
          && timeline <= history.timeline()
          && (!archived.hasHistory(timeline) || (isAncestor && mayRepeat))) {
        files.add(file);
      }
    }
    return files;
  }

  private boolean isLocal(long number) {
    return Files.exists(wal.resolve(segment(number).name()));
  }

  private void fail(IOException failure) {
    firstFailures.postpone();
    listedBelow = 0; // The segment may have expired.
    LOG.info(
        "the second repository needs WAL that cannot be read from the first one now: {}",
        Failures.describe(failure));
  }
}
