package dev.regent.node.postgres.wal;

import dev.regent.node.database.directory.ControlFile;
import dev.regent.node.database.values.PostgresException;
import dev.regent.node.database.wal.Timelines;
import dev.regent.node.database.wal.WalSegment;
import dev.regent.node.database.wal.WalTail;
import dev.regent.node.disk.Durable;
import dev.regent.node.disk.Folders;
import dev.regent.node.disk.OwnerOnly;
import dev.regent.protocol.status.ClusterStatus;
import dev.regent.protocol.status.Finding;
import dev.regent.protocol.status.ProblemCode;
import dev.regent.protocol.values.Lsn;
import dev.regent.protocol.values.Position;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Saves the WAL that a rewind or a clone is about to discard, if it contains a commit (S16). Each
 * time, the WAL is saved to a new folder in {@code <data>.kept}. A folder whose commits may have
 * been acknowledged is reported and never deleted. Of the other folders, the newest ones are kept.
 */
public final class SavedWal {
  private static final Logger LOG = LoggerFactory.getLogger(SavedWal.class);
  private static final String PREFIX = "timeline-";
  private static final String UNCONFIRMED = "unconfirmed-";
  private static final int MAX_UNCONFIRMED = 5;

  /** The disk space, in segments, that is left for the rewind. */
  private static final int RESERVED_SEGMENTS = 4;

  private final Path data;
  private final Path kept;

  public SavedWal(Path data) {
    this.data = data;
    this.kept = data.resolveSibling(data.getFileName() + ".kept");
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
    Path folder =
        kept.resolve(
            (reason.isPresent() ? PREFIX : UNCONFIRMED)
                + end.timeline()
                + "-"
                + end.lsn().toString().replace('/', '-'));
    if (from.isEmpty()
        || Files.exists(folder)
        || tail.read(from.get(), record -> !record.isCommit()).equals(Optional.of(end.lsn()))) {
      return;
    }
    List<Path> files = files(from.get(), end, control.segmentSize());
    // The files are listed before this check, so a segment that is recycled later fails the copy.
    if (!tail.read(from.get(), record -> true).equals(Optional.of(end.lsn()))) {
      throw new PostgresException(
          "pg_wal no longer has all WAL from %s to %s".formatted(from.get(), end.lsn()));
    }
    long needed = (files.size() + (long) RESERVED_SEGMENTS) * control.segmentSize();
    if (Files.getFileStore(data.resolveSibling("")).getUsableSpace() < needed) {
      throw new PostgresException(
          "%d MB of free disk space are needed in %s".formatted(needed >> 20, kept));
    }
    copy(files, readme(reason, from.get(), end, folder), folder);
    if (reason.isPresent()) {
      LOG.warn(
          "saved the WAL from {} to {} in {}, because {}", from.get(), end, folder, reason.get());
    } else {
      LOG.info("saved the unconfirmed WAL from {} to {} in {}", from.get(), end, folder);
      prune();
    }
  }

  private void prune() throws IOException {
    List<Path> oldestFirst =
        Folders.list(kept).stream()
            .filter(it -> it.toFile().getName().matches(UNCONFIRMED + "\\d{1,9}-.*"))
            .sorted(
                Comparator.comparingInt(
                    it -> Integer.parseInt(it.toFile().getName().split("-", -1)[1])))
            .toList();
    for (Path folder : oldestFirst.subList(0, Math.max(0, oldestFirst.size() - MAX_UNCONFIRMED))) {
      LOG.info("deleting the unconfirmed WAL in {}, because newer WAL has been saved", folder);
      Durable.deleteTree(folder);
    }
  }

  private static String readme(Optional<String> reason, Lsn from, Position end, Path folder) {
    return """
      This WAL contains commits that the cluster's primary lacks. Regent saved it, because
      %s.
      It runs from %s to %s. List its records with:
          pg_waldump --path=%s --timeline=%d --start=%2$s
      Run regent explain WAL_KEPT to see how to recover the rows.
      %6$s.
      """
        .formatted(
            reason.orElse(
                "a session with a lower synchronous_commit may not have waited for a standby"),
            from,
            end.lsn(),
            folder,
            end.timeline(),
            reason.isPresent()
                ? "Regent never deletes this folder: delete it yourself when you no longer need it"
                : "Regent keeps only the newest %d folders of this kind"
                    .formatted(MAX_UNCONFIRMED));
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
    Durable.write(partial.resolve("README"), readme);
    Durable.syncTree(partial);
    Durable.rename(partial, folder);
  }

  /** Reports the folders with saved WAL, until an operator deletes them. */
  public List<Finding> caveats() throws IOException {
    if (!Files.isDirectory(kept)) {
      return List.of();
    }
    List<String> folders =
        Folders.list(kept).stream()
            .filter(it -> it.toFile().getName().startsWith(PREFIX))
            .map(Path::toString)
            .sorted()
            .toList();
    return folders.isEmpty()
        ? List.of()
        : List.of(
            Finding.of(
                ProblemCode.WAL_KEPT,
                ClusterStatus.Tone.WARNING,
                "has saved WAL with commits that the primary lacks in "
                    + String.join(", ", folders),
                "these commits may have been acknowledged to clients before a failover",
                "recover the rows that you need as the README there describes, then delete the saved WAL with rm -r"));
  }
}
