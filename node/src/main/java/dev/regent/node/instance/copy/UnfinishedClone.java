package dev.regent.node.instance.copy;

import dev.regent.node.disk.Folders;
import dev.regent.node.disk.Mark;
import dev.regent.node.instance.wal.IncomingWal;
import dev.regent.node.postgres.directory.BackupLabel;
import dev.regent.node.postgres.directory.CopyFile;
import dev.regent.node.postgres.directory.SideFolder;
import dev.regent.node.postgres.sql.Session;
import dev.regent.node.postgres.values.PostgresException;
import dev.regent.node.postgres.values.Upstream;
import dev.regent.node.postgres.wal.ArchiveStatus;
import dev.regent.node.postgres.wal.Timelines;
import dev.regent.node.postgres.wal.WalSegment;
import dev.regent.protocol.values.MemberId;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.sql.SQLException;
import java.util.Arrays;
import java.util.Comparator;
import java.util.HexFormat;
import java.util.List;
import java.util.Optional;

/**
 * Knows whether the files of an interrupted clone can be used without reading them again. A base
 * backup may read each page at any time, as long as all WAL since its start is replayed. So a clone
 * can continue with the missing files if its WAL continues without a gap.
 */
public final class UnfinishedClone {
  /** Takes the place of the boot id once everything is on disk. */
  private static final String COMPLETE = "complete";

  /** The offsets of the database's system identifier in a segment. */
  private static final int SYSTEM_ID = 24;

  private static final int SEGMENT_HEADER = 32;
  private static final int MAX_HISTORY = 256 << 10;

  private final Path clone;
  private final Mark mark;
  private final FlushedFiles flushed;
  private final IncomingWal incoming;
  private Optional<WalSegment> next = Optional.empty();

  UnfinishedClone(SideFolder side) {
    this.clone = side.clone;
    this.mark = side.cloneState;
    this.flushed = new FlushedFiles(side);
    this.incoming = new IncomingWal(side.incomingWal);
  }

  /** Notes that all files come from one backup. A reboot may lose those that are not flushed. */
  void begin(MemberId source) throws IOException {
    mark.set(source + " " + CopyFile.boot());
  }

  /** Notes that the clone is consistent, checked and on disk. */
  void complete(MemberId source) throws IOException {
    mark.set(source + " " + COMPLETE);
  }

  /** Keeps the next attempt from trusting the files. */
  void distrust() throws IOException {
    mark.remove();
  }

  boolean isComplete() throws IOException {
    return next.isPresent() && mark.text().orElse("").endsWith(COMPLETE);
  }

  /** The segment with which the WAL continues; empty unless {@link #examine} has found one. */
  Optional<WalSegment> next() {
    return next;
  }

  /**
   * Finds out whether the clone can continue from this source, and returns the answer. Throws if
   * only the primary could continue it, because the next attempt is made with the primary.
   */
  boolean examine(Upstream source, Session session, int timeline) throws SQLException, IOException {
    List<String> state = List.of(mark.text().orElse("").split(" ", -1));
    boolean isIntact =
        state.getLast().equals(COMPLETE)
            || (mark.isSet()
                && beganOn(timeline)
                && (state.getLast().equals(CopyFile.boot()) || flushed.discardUnflushed(session)));
    int size = segmentSize(session);
    Optional<WalSegment> newest = isIntact ? newestSegment(size) : Optional.empty();
    String history = Timelines.nameOf(timeline);
    if (newest.isEmpty()
        || newest.get().timeline() != timeline
        || !Arrays.equals(remote(session, history, MAX_HISTORY), local(history, MAX_HISTORY))) {
      return false;
    }
    // Another standby may be behind the pages that were copied, and would end the backup too early.
    if (!state.getFirst().equals(source.member().name()) && session.inRecovery()) {
      throw new PostgresException(
          "the interrupted clone of %s cannot continue with %s, so it will continue with the primary"
              .formatted(state.getFirst(), source.member()));
    }
    incoming.deliverBacklog(clone, newest.get());
    next = continuation(session, newestSegment(size).orElseThrow());
    return next.isPresent();
  }

  static int segmentSize(Session source) throws SQLException {
    return Integer.parseInt(source.text("select bytes_per_wal_segment from pg_control_init()"));
  }

  private boolean beganOn(int timeline) {
    try {
      return BackupLabel.of(clone).start().timeline() == timeline;
    } catch (IOException | PostgresException missingOrIncomplete) {
      return false;
    }
  }

  /** The last segment that has WAL. It may be incomplete. */
  Optional<WalSegment> newestSegment(int size) throws IOException {
    List<String> names =
        Folders.names(clone.resolve("pg_wal")).filter(it -> it.matches("[0-9A-F]{24}")).toList();
    for (String name : names.stream().sorted(Comparator.reverseOrder()).toList()) {
      byte[] header = local(name, SEGMENT_HEADER);
      if (!Arrays.equals(header, new byte[header.length])) {
        return Optional.of(WalSegment.named(name, size));
      }
    }
    return Optional.empty();
  }

  /** The source may already have removed a segment that has arrived completely. */
  private Optional<WalSegment> continuation(Session source, WalSegment newest)
      throws SQLException, IOException {
    boolean isWhole = new ArchiveStatus(clone).isWhole(newest.name());
    byte[] own = local(newest.name(), SEGMENT_HEADER);
    for (WalSegment each : isWhole ? List.of(newest, newest.next()) : List.of(newest)) {
      byte[] other = remote(source, each.name(), SEGMENT_HEADER);
      if (own.length == SEGMENT_HEADER
          && other.length == SEGMENT_HEADER
          && Arrays.equals(own, SYSTEM_ID, SEGMENT_HEADER, other, SYSTEM_ID, SEGMENT_HEADER)) {
        return Optional.of(each);
      }
    }
    return Optional.empty();
  }

  private static byte[] remote(Session source, String name, int length) throws SQLException {
    String hex =
        source.text(
            "select encode(pg_read_binary_file('pg_wal/%s', 0, %d, true), 'hex')"
                .formatted(name, length));
    return HexFormat.of().parseHex(hex);
  }

  private byte[] local(String name, int length) throws IOException {
    try (InputStream file = Files.newInputStream(clone.resolve("pg_wal").resolve(name))) {
      return file.readNBytes(length);
    } catch (NoSuchFileException e) {
      return new byte[0];
    }
  }
}
