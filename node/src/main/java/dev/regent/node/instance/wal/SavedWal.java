package dev.regent.node.instance.wal;

import dev.regent.node.disk.Durable;
import dev.regent.node.disk.Folders;
import dev.regent.node.disk.OwnerOnly;
import dev.regent.node.postgres.directory.ControlFile;
import dev.regent.node.postgres.values.PostgresException;
import dev.regent.node.postgres.wal.Timelines;
import dev.regent.node.postgres.wal.WalSegment;
import dev.regent.node.postgres.wal.WalTail;
import dev.regent.node.runtime.Failures;
import dev.regent.protocol.status.SavedWalFolder;
import dev.regent.protocol.values.Lsn;
import dev.regent.protocol.values.Position;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Saves the WAL that a rewind or a clone is about to discard, if it contains a commit (S16). */
public final class SavedWal {
  private static final Logger LOG = LoggerFactory.getLogger(SavedWal.class);

  /** The disk space, in segments, that is left for the rewind. */
  private static final int RESERVED_SEGMENTS = 4;

  private final Path data;
  private final Path kept;
  private final SavedWalFolders folders;

  public SavedWal(Path data) {
    this.data = data;
    this.kept = data.resolveSibling(data.getFileName() + ".kept");
    this.folders = new SavedWalFolders(kept);
  }

  public SavedWalFolders folders() {
    return folders;
  }

  /**
   * Saves the WAL after the position at which the local timeline history diverges from the
   * cluster's history. Does nothing if that WAL contains no commit, or has been saved before.
   *
   * @param recorded the LSN at which each timeline in the cluster state begins, by timeline number
   * @param reason why that WAL may contain acknowledged commits; empty if there is no such reason.
   *     A message to the operator quotes this text after the word "because"
   * @throws PostgresException if some of that WAL has been recycled, or there is not enough disk
   *     space
   */
  public void save(Map<Integer, Lsn> recorded, Optional<String> reason)
      throws IOException, InterruptedException {
    ControlFile control = ControlFile.of(data);
    WalTail tail = new WalTail(data, control);
    Position end = tail.end();
    Optional<Lsn> from =
        branch(new Timelines(data).startLsns(end.timeline()), recorded).filter(end.lsn()::isAfter);
    Path folder = folders.folderFor(end, reason.isPresent());
    if (from.isEmpty() || Files.exists(folder)) {
      return;
    }
    // The files are listed before the count, so a segment that is recycled later fails the copy.
    List<Path> files = files(from.get(), end, control.segmentSize());
    Optional<Long> commits = SavedWalFolders.count(tail, from.get(), end.lsn());
    if (commits.equals(Optional.of(0L))) {
      return;
    }
    try {
      if (commits.isEmpty()) {
        throw new PostgresException(
            "pg_wal no longer has all WAL from %s to %s".formatted(from.get(), end.lsn()));
      }
      long needed = (files.size() + (long) RESERVED_SEGMENTS) * control.segmentSize();
      if (Files.getFileStore(data.resolveSibling("")).getUsableSpace() < needed) {
        throw new PostgresException(
            "%d MB of free disk space are needed in %s".formatted(needed >> 20, kept));
      }
      copy(files, readme(reason, commits, from.get(), end, folder), folder);
    } catch (IOException | PostgresException e) {
      if (reason.isEmpty()) { // With a reason, the caller keeps the whole data directory instead.
        folders.record(
            "wal-not-saved",
            "cannot save WAL with %s that the primary lacks: %s; %s"
                .formatted(
                    SavedWalFolder.count(commits), Failures.describe(e), SavedWalFolder.MEANING),
            Optional.empty(),
            commits);
      }
      throw e;
    }
    reason.ifPresent(
        it ->
            LOG.warn("saved the WAL from {} to {} in {}, because {}", from.get(), end, folder, it));
    folders.added(folder, commits);
  }

  private static String readme(
      Optional<String> reason, Optional<Long> commits, Lsn from, Position end, Path folder) {
    return """
      This WAL contains %7$s that the cluster's primary lacks. Clients may have seen them succeed, because
      %1$s.
      It runs from %2$s to %3$s. List its records with:
          pg_waldump --path=%4$s --timeline=%5$d --start=%2$s
      Run regent explain WAL_KEPT to see how to recover the rows.
      %6$s.
      """
        .formatted(
            reason.orElse(
                "PostgreSQL reports success after a cancel request, and does not wait for a standby in a\n"
                    + "session with a lower synchronous_commit"),
            from,
            end.lsn(),
            folder,
            end.timeline(),
            reason.isPresent()
                ? "Regent never deletes this folder: delete it yourself when you have checked these commits"
                : "Regent keeps only the newest %d folders of this kind: move this one elsewhere to keep it"
                    .formatted(SavedWalFolders.MAX_UNCONFIRMED),
            SavedWalFolder.count(commits));
  }

  /**
   * Returns the LSN at which the two timeline histories diverge. That is the earliest start of any
   * timeline after their last common timeline.
   */
  private static Optional<Lsn> branch(Map<Integer, Lsn> local, Map<Integer, Lsn> recorded) {
    int shared =
        local.entrySet().stream()
            .filter(recorded.entrySet()::contains)
            .map(Map.Entry::getKey)
            .reduce(0, Integer::max);
    // Local timelines from before the recorded history, as in an adopted database, are no branches.
    int oldest = recorded.keySet().stream().min(Integer::compare).orElse(0);
    return Stream.concat(local.entrySet().stream(), recorded.entrySet().stream())
        .filter(start -> start.getKey() > shared && start.getKey() >= oldest)
        .map(Map.Entry::getValue)
        .min(Lsn::compareTo);
  }

  private List<Path> files(Lsn from, Position end, int size) throws IOException {
    return Folders.list(data.resolve("pg_wal")).stream()
        .filter(
            file -> {
              String name = file.toFile().getName();
              if (!name.matches("[0-9A-F]{24}")) {
                return name.equals(Timelines.nameOf(end.timeline()));
              }
              WalSegment segment = WalSegment.named(name, size);
              return segment.end().isAfter(from) && end.lsn().isAfter(segment.start());
            })
        .toList();
  }

  /**
   * Copies the files into a temporary folder and then renames it, so that an interrupted copy is
   * not mistaken for a complete one.
   */
  private void copy(List<Path> files, String readme, Path folder) throws IOException {
    Path partial = kept.resolve("partial");
    OwnerOnly.makeFolder(kept);
    Durable.syncFolder(data.resolveSibling(""));
    Durable.deleteTree(partial);
    OwnerOnly.makeFolder(partial);
    for (Path file : files) {
      Files.copy(file, partial.resolve(file.getFileName()));
    }
    Durable.write(partial.resolve(SavedWalFolders.README), readme);
    Durable.syncTree(partial);
    Durable.rename(partial, folder);
  }
}
