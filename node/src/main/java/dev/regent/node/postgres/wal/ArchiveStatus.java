package dev.regent.node.postgres.wal;

import dev.regent.node.disk.Durable;
import dev.regent.node.disk.Folders;
import dev.regent.protocol.values.Lsn;
import dev.regent.protocol.values.Position;
import java.io.File;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import org.jspecify.annotations.Nullable;

/**
 * PostgreSQL's {@code archive_status} folder, with a marker file for each segment and history file
 * that is archived or ready to be archived. PostgreSQL ignores it while {@code archive_mode} is
 * off.
 */
public final class ArchiveStatus {
  /**
   * The content of the {@code .done} file of a segment that was copied before it was complete.
   * Without that file, PostgreSQL might archive the incomplete segment.
   */
  public static final String PARTIAL = "partial\n";

  private static final String READY = ".ready";
  private static final String DONE = ".done";
  private static final String SEGMENT = "[0-9A-F]{24}";

  /**
   * The maximum number of empty history files from earlier promotions that are archived again. Each
   * such file reserves one timeline number. The limit covers all the numbers that a forced
   * promotion skips. It does not cover the gaps of more than a thousand numbers that Regent 0.3.0
   * left.
   */
  private static final int MAX_PLACEHOLDERS = 100;

  private final Path data;
  private final Path wal;
  private final Path status;

  public ArchiveStatus(Path data) {
    this.data = data;
    this.wal = data.resolve("pg_wal");
    this.status = wal.resolve("archive_status");
  }

  /**
   * Before a promotion, marks all complete WAL segments as ready for archiving. A standby marks the
   * WAL that it receives as archived, but the old primary may have failed before archiving that
   * WAL.
   *
   * @param end the end of the standby's WAL. The segment that contains this position is skipped,
   *     because it is incomplete. The last segment of each older timeline is skipped for the same
   *     reason
   */
  public void renew(Position end, int segmentSize) throws IOException {
    List<String> names = names(wal);
    List<WalSegment> segments =
        names.stream()
            .filter(name -> name.matches(SEGMENT))
            .map(name -> WalSegment.named(name, segmentSize))
            .toList();
    NavigableMap<Integer, Lsn> began = new Timelines(data).latest(end.timeline());
    for (WalSegment segment : segments) {
      Map.Entry<Integer, Lsn> next = began.higherEntry(segment.timeline());
      Lsn last = next == null || next.getValue().isAfter(end.lsn()) ? end.lsn() : next.getValue();
      if (began.containsKey(segment.timeline()) && !segment.end().isAfter(last)) {
        archiveAgain(segment.name());
      }
    }
    renewHistories(
        names, segments.isEmpty() ? null : began.lowerKey(segments.getFirst().timeline()));
    Durable.syncFolder(status);
  }

  /**
   * Marks history files as ready for archiving. Skips the files of timelines that ended before the
   * oldest local segment, because those files are already archived.
   *
   * <p>PostgreSQL archives history files before any segment, so a large number of history files
   * would delay the segments. The empty file of a reserved timeline number is therefore skipped in
   * two cases. The first is that this member has already archived the file. The second is that an
   * earlier promotion reserved the number, and the file is not among the newest {@code
   * MAX_PLACEHOLDERS} history files.
   */
  private void renewHistories(List<String> names, @Nullable Integer archived) throws IOException {
    String last = archived == null ? "" : Timelines.nameOf(archived);
    List<String> histories =
        names.stream()
            .filter(name -> name.endsWith(".history") && name.compareTo(last) > 0)
            .toList();
    for (int index = 0; index < histories.size(); index++) {
      String name = histories.get(index);
      boolean old =
          index < histories.size() - MAX_PLACEHOLDERS && hasRealHistoryAfter(histories, index);
      if (!isPlaceholder(name) || !(old || Files.exists(status.resolve(name + DONE)))) {
        archiveAgain(name);
      }
    }
  }

  /**
   * Whether a non-empty history file follows the file at this index. If so, an earlier promotion
   * reserved that timeline number, and has already queued the file for archiving.
   */
  private boolean hasRealHistoryAfter(List<String> histories, int index) {
    return histories.reversed().stream()
        .limit(histories.size() - index - 1L)
        .anyMatch(name -> !isPlaceholder(name));
  }

  /**
   * Marks a file as ready for archiving, although the archive may already have it. Unlike
   * PostgreSQL's own {@code .ready} files, this marker file is not empty. That tells Regent's
   * {@code archive_command} wrapper to accept an identical file that is already in the archive.
   * PostgreSQL itself reads only the names of marker files.
   */
  public void archiveAgain(String name) throws IOException {
    Files.writeString(status.resolve(name + READY), "again\n");
    Files.deleteIfExists(status.resolve(name + DONE));
  }

  /** Marks a file as archived. */
  public void done(String name) throws IOException {
    Durable.write(status.resolve(name + DONE), "");
    Files.deleteIfExists(status.resolve(name + READY));
  }

  /** Whether a segment of an unfinished clone is known to have arrived completely. */
  public boolean isWhole(String name) throws IOException {
    Path marker = status.resolve(name + DONE);
    return Files.exists(marker) && Files.size(marker) == 0;
  }

  /**
   * The files that wait to be archived, oldest first. The empty history files of reserved timeline
   * numbers come last, because they contain no commits.
   */
  public List<String> waiting() throws IOException {
    return names(status).stream()
        .filter(name -> name.endsWith(READY))
        .map(name -> name.substring(0, name.length() - READY.length()))
        .sorted(Comparator.comparing(this::isPlaceholder))
        .toList();
  }

  private boolean isPlaceholder(String name) {
    return name.endsWith(".history") && wal.resolve(name).toFile().length() == 0;
  }

  private static List<String> names(Path folder) throws IOException {
    if (!Files.isDirectory(folder)) {
      return List.of();
    }
    return Folders.list(folder).stream().map(Path::toFile).map(File::getName).sorted().toList();
  }
}
