package dev.regent.node.postgres.wal;

import dev.regent.core.report.Change;
import dev.regent.node.database.directory.ControlFile;
import dev.regent.node.database.values.PostgresException;
import dev.regent.node.database.wal.Timelines;
import dev.regent.node.database.wal.WalSegment;
import dev.regent.node.database.wal.WalTail;
import dev.regent.node.disk.Durable;
import dev.regent.node.disk.Folders;
import dev.regent.node.disk.OwnerOnly;
import dev.regent.node.runtime.Failures;
import dev.regent.protocol.status.ClusterStatus;
import dev.regent.protocol.status.Finding;
import dev.regent.protocol.status.ProblemCode;
import dev.regent.protocol.status.SavedWalFolder;
import dev.regent.protocol.values.Lsn;
import dev.regent.protocol.values.Position;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Consumer;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Saves the WAL that a rewind or a clone is about to discard, if it contains a commit (S16). Each
 * time, the WAL is saved to a new folder in {@code <data>.kept}. The status and the history name
 * every folder, because PostgreSQL reports success to a client that cancels its wait for a standby.
 * A folder whose commits a standby may have confirmed, or that did not wait for one, is also a
 * problem, and is never deleted. Of the other folders, the newest ones are kept.
 */
public final class SavedWal {
  private static final Logger LOG = LoggerFactory.getLogger(SavedWal.class);
  private static final String PREFIX = "timeline-";
  private static final String UNCONFIRMED = "unconfirmed-";
  private static final int MAX_UNCONFIRMED = 5;

  /** This limit keeps the status within the largest message that the transport sends. */
  private static final int MAX_LISTED = 20;

  /** A folder's name has the timeline and the LSN at which its WAL ends. */
  private static final Pattern NAME =
      Pattern.compile("[a-z]+-(\\d{1,9})-(\\p{XDigit}{1,8})-(\\p{XDigit}{1,8})");

  private static final String README = "README";
  private static final Pattern START = Pattern.compile("--start=(\\S+)");

  /** The file with the number of commits. Versions before 0.6.0 did not write it. */
  private static final String COMMITS = "commits";

  /** The disk space, in segments, that is left for the rewind. */
  private static final int RESERVED_SEGMENTS = 4;

  private final Path data;
  private final Path kept;
  private volatile Consumer<Change> history = change -> {};

  /** The folders that the last {@link #refresh} has found, the oldest one first. */
  private volatile List<SavedWalFolder> known = List.of();

  public SavedWal(Path data) {
    this.data = data;
    this.kept = data.resolveSibling(data.getFileName() + ".kept");
  }

  /** Sets the listener for the history entries about WAL that is saved, deleted or lost. */
  public void onChange(Consumer<Change> listener) {
    history = listener;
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
    if (from.isEmpty() || Files.exists(folder)) {
      return;
    }
    // The files are listed before the count, so a segment that is recycled later fails the copy.
    List<Path> files = files(from.get(), end, control.segmentSize());
    Optional<Long> commits = count(tail, from.get(), end.lsn());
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
        record(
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
    added(folder, commits);
  }

  /**
   * Counts the commits, except for the node's WAL flushes; empty if a part of the WAL is missing.
   */
  private static Optional<Long> count(WalTail wal, Lsn from, Lsn end) throws IOException {
    Set<Integer> flushes = new HashSet<>();
    AtomicLong commits = new AtomicLong();
    Optional<Lsn> reached =
        wal.read(
            from,
            record -> {
              if (record.isOwnMessage() && record.transaction() != 0) {
                flushes.add(record.transaction());
              } else if (!flushes.remove(record.transaction()) && record.isCommit()) {
                commits.incrementAndGet();
              }
              return true;
            });
    return reached.filter(end::equals).map(it -> commits.get());
  }

  private synchronized void added(Path folder, Optional<Long> commits) {
    try {
      refresh(Map.of(folder.toString(), commits));
      List<SavedWalFolder> older =
          known.stream()
              .filter(it -> isUnconfirmed(it) && !it.folder().equals(folder.toString()))
              .toList();
      int places = MAX_UNCONFIRMED - (folder.toFile().getName().startsWith(UNCONFIRMED) ? 1 : 0);
      for (SavedWalFolder each : older.subList(0, Math.max(0, older.size() - places))) {
        record(
            "wal-deleted",
            "deleting the saved WAL with %s, because %d newer folders exist"
                .formatted(each.describe(), MAX_UNCONFIRMED),
            Optional.of(each.folder()),
            each.commits());
        Durable.deleteTree(Path.of(each.folder()));
      }
      refresh(Map.of());
    } catch (IOException e) { // The new WAL is safe, so the rewind or clone may continue.
      LOG.warn("cannot list or delete the older WAL in {}: {}", kept, Failures.describe(e));
    }
  }

  /**
   * Lists the folders, and adds each new one to the history. A folder is new until it has the file
   * {@link #COMMITS}, which also covers the folders of earlier versions and a crash after the copy.
   *
   * @param counted the numbers of commits that need not be counted again, by folder
   */
  private synchronized void refresh(Map<String, Optional<Long>> counted) throws IOException {
    List<Path> folders =
        Files.isDirectory(kept)
            ? Folders.list(kept, "{%s,%s}*".formatted(PREFIX, UNCONFIRMED))
            : List.of();
    List<SavedWalFolder> found = new ArrayList<>();
    for (Path folder :
        folders.stream()
            .filter(Files::isDirectory)
            .sorted(Comparator.comparing(SavedWal::endOf))
            .toList()) {
      String name = folder.toString();
      found.add(
          stored(folder)
              // The file is missing if the disk was full, and the history must not repeat itself.
              .or(() -> known.stream().filter(it -> it.folder().equals(name)).findFirst())
              .orElseGet(
                  () ->
                      announce(
                          folder, counted.containsKey(name) ? counted.get(name) : count(folder))));
    }
    known = List.copyOf(found);
  }

  private static Optional<SavedWalFolder> stored(Path folder) {
    try {
      return Optional.of(
          new SavedWalFolder(
              folder.toString(),
              Optional.of(Files.readString(folder.resolve(COMMITS)).strip())
                  .filter(it -> it.matches("\\d{1,18}"))
                  .map(Long::valueOf)));
    } catch (IOException e) {
      return Optional.empty();
    }
  }

  private SavedWalFolder announce(Path folder, Optional<Long> commits) {
    SavedWalFolder saved = new SavedWalFolder(folder.toString(), commits);
    if (hasCommits(saved)) {
      record(
          "wal-saved",
          "saved WAL with %s; %s".formatted(saved.describe(), SavedWalFolder.MEANING),
          Optional.of(saved.folder()),
          commits);
    }
    try {
      Durable.write(folder.resolve(COMMITS), commits.map(String::valueOf).orElse("unknown") + "\n");
    } catch (IOException e) {
      LOG.warn("cannot store the number of commits in {}: {}", folder, Failures.describe(e));
    }
    return saved;
  }

  /** Counts the commits in a folder; empty if its files are incomplete or damaged. */
  private static Optional<Long> count(Path folder) {
    try {
      Position end = endOf(folder);
      String start =
          START
              .matcher(Files.readString(folder.resolve(README)))
              .results()
              .findFirst()
              .orElseThrow()
              .group(1);
      Lsn from = Lsn.parse(start);
      return count(WalTail.ofCopies(folder, new Position(end.timeline(), from)), from, end.lsn());
    } catch (IOException | RuntimeException e) { // The files may be damaged in any way.
      LOG.warn("cannot count the commits in {}: {}", folder, Failures.describe(e));
      return Optional.empty();
    }
  }

  private static Position endOf(Path folder) {
    Matcher name = NAME.matcher(folder.toFile().getName());
    return name.matches()
        ? new Position(
            Integer.parseInt(name.group(1)), Lsn.parse(name.group(2) + "/" + name.group(3)))
        : Position.NONE;
  }

  /** Whether Regent may delete the folder. It never deletes one that an operator has renamed. */
  private static boolean isUnconfirmed(SavedWalFolder saved) {
    Path folder = Path.of(saved.folder());
    return folder.toFile().getName().startsWith(UNCONFIRMED)
        && !endOf(folder).equals(Position.NONE);
  }

  /** Versions before 0.6.0 also saved WAL whose only commits were the node's WAL flushes. */
  private static boolean hasCommits(SavedWalFolder saved) {
    return !saved.commits().equals(Optional.of(0L));
  }

  private void record(
      String step, String sentence, Optional<String> folder, Optional<Long> commits) {
    Map<String, Object> facts = new HashMap<>(Map.of("step", step));
    folder.ifPresent(it -> facts.put("folder", it));
    commits.ifPresent(it -> facts.put("commits", it));
    history.accept(new Change(Change.Kind.REJOIN, sentence, facts));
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
                    .formatted(MAX_UNCONFIRMED),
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
    Durable.write(partial.resolve(README), readme);
    Durable.syncTree(partial);
    Durable.rename(partial, folder);
  }

  /** Returns the newest folders that have commits, without reading the disk. */
  public List<SavedWalFolder> folders() {
    List<SavedWalFolder> all = known.stream().filter(SavedWal::hasCommits).toList();
    return all.subList(Math.max(0, all.size() - MAX_LISTED), all.size());
  }

  /**
   * Reports the folders with saved WAL, until they are deleted. Unconfirmed WAL is only a hint,
   * because most failovers under load leave the commits that were waiting for a standby.
   */
  public List<Finding> caveats() throws IOException {
    refresh(Map.of());
    return Stream.concat(
            report(
                known.stream().filter(it -> !isUnconfirmed(it)).toList(),
                ClusterStatus.Tone.WARNING,
                "these commits may have been acknowledged to clients before a failover",
                "recover the rows that you need as the README there describes, then delete the saved WAL with rm -r"),
            report(
                known.stream().filter(it -> isUnconfirmed(it) && hasCommits(it)).toList(),
                ClusterStatus.Tone.GOOD,
                SavedWalFolder.MEANING,
                "check these commits as the README there describes; Regent keeps the newest %d such folders"
                    .formatted(MAX_UNCONFIRMED)))
        .toList();
  }

  private static Stream<Finding> report(
      List<SavedWalFolder> folders, ClusterStatus.Tone tone, String meaning, String remedy) {
    String all =
        folders.stream().map(SavedWalFolder::describe).collect(Collectors.joining(", and "));
    return folders.isEmpty()
        ? Stream.of()
        : Stream.of(
            Finding.of(ProblemCode.WAL_KEPT, tone, "has saved WAL with " + all, meaning, remedy));
  }
}
