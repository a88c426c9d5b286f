package dev.regent.node.addon.backup.member;

import dev.regent.node.disk.Folders;
import dev.regent.node.postgres.config.ArchiveCommand;
import dev.regent.node.postgres.wal.ArchiveStatus;
import dev.regent.node.postgres.wal.WalSegment;
import dev.regent.protocol.values.Lsn;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.nio.file.attribute.BasicFileAttributes;
import java.time.Instant;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;

/** What the primary's data directory shows about archiving, and about what a backup needs. */
record LiveFiles(Path data) {
  private static final String READY = ".ready";
  private static final String DONE = ".done";

  /** Returns the name of the oldest segment that waits to be archived. */
  Optional<String> oldestWaiting() {
    return segments(READY).min(Comparator.comparing(name -> name.substring(8) + name));
  }

  /**
   * Returns the position up to which {@code archive_command} has reported success, which PostgreSQL
   * calls for one segment after the other. Returns empty if no file shows that position.
   */
  Optional<Lsn> archivedUntil(int timeline, int segmentSize) {
    // List the archived segments first, so that none can move between the lists unseen.
    Optional<Lsn> afterLast =
        archived(timeline, segmentSize).map(WalSegment::end).max(Comparator.comparing(Lsn::value));
    return oldestWaiting().map(it -> WalSegment.named(it, segmentSize).start()).or(() -> afterLast);
  }

  /**
   * Has PostgreSQL archive its WAL again from this position on, if it still has all of that WAL.
   * Returns whether it does.
   */
  boolean archiveAgain(int timeline, Lsn from, int segmentSize) throws IOException {
    long first = from.value() / segmentSize;
    List<WalSegment> segments =
        archived(timeline, segmentSize)
            .filter(it -> it.number() >= first)
            .sorted(Comparator.comparing(WalSegment::number))
            .toList();
    if (segments.isEmpty() || segments.getFirst().number() != first) {
      return false;
    }
    for (WalSegment segment : segments) {
      new ArchiveStatus(data).archiveAgain(segment.name());
    }
    return true;
  }

  /**
   * Returns the number of the segment after the last one that this timeline has completed; 0 if no
   * file shows it.
   */
  long completeSegments(int timeline, int segmentSize) {
    return Stream.concat(segments(READY), segments(DONE))
        .map(name -> WalSegment.named(name, segmentSize))
        .filter(it -> it.timeline() == timeline)
        .mapToLong(it -> it.number() + 1)
        .max()
        .orElse(0);
  }

  /** Older timelines are ignored, because a standby marks the WAL that it receives as archived. */
  private Stream<WalSegment> archived(int timeline, int segmentSize) {
    return segments(DONE)
        .map(name -> WalSegment.named(name, segmentSize))
        .filter(it -> it.timeline() == timeline);
  }

  private Stream<String> segments(String suffix) {
    return names("pg_wal/archive_status")
        .filter(name -> name.matches("[0-9A-F]{24}\\" + suffix))
        .map(name -> name.substring(0, 24));
  }

  /** Returns a number that changes whenever pgBackRest discards WAL; 0 if it has never done so. */
  long lastDiscard() {
    return data.resolve(ArchiveCommand.DISCARDED).toFile().lastModified();
  }

  /** Returns when the link of each tablespace outside the data directory was created, by OID. */
  Map<String, Instant> tablespaces() {
    Map<String, Instant> links = new HashMap<>();
    for (String name : names("pg_tblspc").toList()) {
      try {
        BasicFileAttributes link =
            Files.readAttributes(
                data.resolve("pg_tblspc").resolve(name),
                BasicFileAttributes.class,
                LinkOption.NOFOLLOW_LINKS);
        if (link.isSymbolicLink()) {
          links.put(name, link.lastModifiedTime().toInstant());
        }
      } catch (IOException e) {
        // The tablespace has just been dropped.
      }
    }
    return links;
  }

  private Stream<String> names(String folder) {
    return Folders.names(data.resolve(folder));
  }
}
