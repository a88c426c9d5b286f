package dev.regent.node.instance.wal;

import dev.regent.core.report.Change;
import dev.regent.node.disk.Durable;
import dev.regent.node.disk.Folders;
import dev.regent.node.postgres.wal.WalTail;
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
 * The folders in {@code <data>.kept} with WAL that a rewind or a clone has discarded. The status
 * and the history name every folder, because PostgreSQL reports success to a client that cancels
 * its wait for a standby. A folder whose commits a standby may have confirmed, or that did not wait
 * for one, is also a problem, and is never deleted. Of the other folders, the newest ones are kept.
 */
public final class SavedWalFolders {
  private static final Logger LOG = LoggerFactory.getLogger(SavedWalFolders.class);
  private static final String PREFIX = "timeline-";
  private static final String UNCONFIRMED = "unconfirmed-";
  static final int MAX_UNCONFIRMED = 5;

  /** This limit keeps the status within the largest message that the transport sends. */
  private static final int MAX_LISTED = 20;

  /** A folder's name has the timeline and the LSN at which its WAL ends. */
  private static final Pattern NAME =
      Pattern.compile("[a-z]+-(\\d{1,9})-(\\p{XDigit}{1,8})-(\\p{XDigit}{1,8})");

  static final String README = "README";
  private static final Pattern START = Pattern.compile("--start=(\\S+)");

  /** The file with the number of commits. Versions before 0.6.0 did not write it. */
  private static final String COMMITS = "commits";

  private final Path kept;
  private volatile Consumer<Change> history = change -> {};

  /** The folders that the last {@link #refresh} has found, the oldest one first. */
  private volatile List<SavedWalFolder> known = List.of();

  SavedWalFolders(Path kept) {
    this.kept = kept;
  }

  /** Sets the listener for the history entries about WAL that is saved, deleted or lost. */
  public void onChange(Consumer<Change> listener) {
    history = listener;
  }

  Path folderFor(Position end, boolean mayBeAcknowledged) {
    return kept.resolve(
        "%s%s-%s"
            .formatted(
                mayBeAcknowledged ? PREFIX : UNCONFIRMED,
                end.timeline(),
                end.lsn().toString().replace('/', '-')));
  }

  /**
   * Counts the commits, except for the node's WAL flushes; empty if a part of the WAL is missing.
   */
  static Optional<Long> count(WalTail wal, Lsn from, Lsn end) throws IOException {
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

  synchronized void added(Path folder, Optional<Long> commits) {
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
            .sorted(Comparator.comparing(SavedWalFolders::endOf))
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

  void record(String step, String sentence, Optional<String> folder, Optional<Long> commits) {
    Map<String, Object> facts = new HashMap<>(Map.of("step", step));
    folder.ifPresent(it -> facts.put("folder", it));
    commits.ifPresent(it -> facts.put("commits", it));
    history.accept(new Change(Change.Kind.REJOIN, sentence, facts));
  }

  /** Returns the newest folders that have commits, without reading the disk. */
  public List<SavedWalFolder> newest() {
    List<SavedWalFolder> all = known.stream().filter(SavedWalFolders::hasCommits).toList();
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
