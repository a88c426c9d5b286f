package dev.regent.node.postgres.directory;

import dev.regent.node.disk.Durable;
import dev.regent.node.disk.Folders;
import dev.regent.node.disk.OwnerOnly;
import dev.regent.node.runtime.Failures;
import dev.regent.protocol.status.ClusterStatus.Tone;
import dev.regent.protocol.status.Finding;
import dev.regent.protocol.status.ProblemCode;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import java.util.stream.Stream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.slf4j.event.Level;

/**
 * The data directories that were set aside in {@code <data>.kept} when a clone replaced them (S16).
 * Regent never deletes a diverged directory. It deletes a damaged one when two newer ones exist, or
 * when its disk space is needed.
 *
 * <p>No directory is deleted before the clone that replaced it has started and was compared with
 * it. A directory that is neither diverged nor damaged is kept only until then.
 */
public final class KeptCopies {
  private static final Logger LOG = LoggerFactory.getLogger(KeptCopies.class);
  private static final String DIVERGED = "diverged-";
  private static final String DAMAGED = "damaged-";
  private static final String REPLACED = "replaced-";

  /** The file that is in a folder until a clone has started. */
  private static final String AWAITS_CLONE = "awaits-clone";

  /** The file with the clone's notes, which is in a folder until it was compared with the clone. */
  private static final String AWAITS_COMPARISON = "awaits-comparison";

  /** Damaged directories are deleted if less than this is free, or a tenth of a small disk. */
  private static final long RESERVE = 1L << 30;

  private static final String DATA = "data";
  private static final int MAX_DAMAGED = 2;

  private final Path data;
  private final Path kept;

  /** The sizes in MB are cached, because a full disk is reported every second. */
  private final Map<Path, Long> sizes = new ConcurrentHashMap<>();

  /**
   * Why a data directory is set aside.
   *
   * @param doubt why it may hold acknowledged commits; empty if it is only damaged
   */
  public record Reason(Optional<String> doubt) {}

  KeptCopies(Path data) {
    this.data = data;
    this.kept = data.resolveSibling(data.getFileName() + ".kept");
  }

  /** Creates a folder with a README, and returns the path in it for the data directory. */
  synchronized Path prepare(Optional<Reason> reason) throws IOException {
    sizes.clear();
    int last = folders("").stream().mapToInt(KeptCopies::number).max().orElse(0);
    String kind = reason.map(it -> it.doubt().isPresent() ? DIVERGED : DAMAGED).orElse(REPLACED);
    Path folder = kept.resolve(kind + (last + 1));
    OwnerOnly.makeFolder(kept);
    Durable.syncFolder(data.resolveSibling(""));
    OwnerOnly.makeFolder(folder);
    Durable.syncFolder(kept);
    Durable.write(folder.resolve(AWAITS_CLONE), "");
    if (reason.isPresent()) {
      explain(folder, folder, reason.get());
    }
    return folder.resolve(DATA);
  }

  /** Sets aside a directory in which {@code pg_rewind} has failed or was interrupted. */
  synchronized void keepRemainsOfRewind(Path remains, Optional<Reason> reason) throws IOException {
    Path target = prepare(reason);
    Durable.write(
        target.resolveSibling("README.rewind"),
        """
        pg_rewind did not finish in this data directory, so it may mix the pages of two timelines.
        Use it only to recover the rows of single files, and never as a member's data directory.
        """);
    Durable.rename(remains, target);
  }

  /** Writes the README into a folder that has, or is about to get, the final name. */
  private static void explain(Path folder, Path finalName, Reason reason) throws IOException {
    String why =
        reason
            .doubt()
            .map(it -> "it may hold data that the primary lacks: " + it)
            .orElse("it is damaged or could not be read");
    Durable.write(
        folder.resolve("README"),
        """
        Regent replaced this data directory with a clone, and set it aside because
        %s.
        Run regent explain DATA_SET_ASIDE to see how to read it. When you no longer need it, delete
        this folder, and the folders to which data/pg_wal and the entries of data/pg_tblspc link.
        """
            .formatted(why));
    LOG.warn("setting the old data directory aside in {}, because {}", finalName, why);
  }

  /** Keeps each directory that waits for a clone until it was compared with the newest clone. */
  synchronized void awaitComparison(Path notes) throws IOException {
    for (Path folder : readableFolders()) {
      boolean waits =
          Files.exists(folder.resolve(AWAITS_CLONE))
              || Files.exists(folder.resolve(AWAITS_COMPARISON));
      if (waits && !folder.toFile().getName().startsWith(DIVERGED)) {
        Durable.write(folder.resolve(AWAITS_COMPARISON), Files.readAllBytes(notes));
      }
    }
  }

  /** A folder whose data directory was not compared with the clone that replaced it. */
  public record Uncompared(Path folder) {
    public Path data() {
      return folder.resolve(DATA);
    }

    public Path notes() {
      return folder.resolve(AWAITS_COMPARISON);
    }
  }

  /** Lists the folders that can be compared now, because their clone has started. */
  public List<Uncompared> uncompared() throws IOException {
    return readableFolders().stream()
        .filter(it -> Files.notExists(it.resolve(AWAITS_CLONE)))
        .map(Uncompared::new)
        .filter(it -> Files.exists(it.notes()))
        .toList();
  }

  /**
   * Records the result of a comparison.
   *
   * @param doubt why the directory must be kept as diverged; empty if it may be deleted
   */
  public synchronized void compared(Uncompared copy, Optional<String> doubt) throws IOException {
    Path folder = copy.folder();
    if (doubt.isPresent()) {
      sizes.clear();
      Path diverged = kept.resolve(DIVERGED + number(folder));
      explain(folder, diverged, new Reason(doubt));
      Durable.rename(folder, diverged);
      folder = diverged;
    }
    Durable.delete(folder.resolve(AWAITS_COMPARISON));
  }

  /**
   * Whether the data directory is a clone that has never started, and the one before it is kept.
   */
  boolean awaitsClone() throws IOException {
    return folders("").stream()
        .anyMatch(it -> Files.exists(it.resolve(AWAITS_CLONE)) && Files.exists(it.resolve(DATA)));
  }

  /** Notes that PostgreSQL has started in the data directory. */
  public void cloneStarted() throws IOException {
    for (Path folder : readableFolders()) {
      Durable.delete(folder.resolve(AWAITS_CLONE));
    }
  }

  /** A folder that this user cannot read must not keep the server from starting. */
  private List<Path> readableFolders() throws IOException {
    return Files.isReadable(kept)
        ? folders("").stream().filter(Files::isReadable).toList()
        : List.of();
  }

  /** Deletes the directories that are no longer needed, or whose disk space is. May take long. */
  public void prune() throws IOException {
    prune(Math.min(RESERVE, kept.toFile().getTotalSpace() / 10));
  }

  synchronized void prune(long reserve) throws IOException {
    deletable(REPLACED).forEach(this::delete);
    List<Path> damaged = deletable(DAMAGED);
    damaged.subList(0, Math.max(0, damaged.size() - MAX_DAMAGED)).forEach(this::delete);
    while (kept.toFile().getUsableSpace() < reserve && freeSpace()) {}
  }

  /** Deletes the oldest directory that may be deleted, and returns whether that succeeded. */
  public synchronized boolean freeSpace() throws IOException {
    Optional<Path> oldest =
        Stream.concat(deletable(REPLACED).stream(), deletable(DAMAGED).stream()).findFirst();
    return oldest.isPresent() && delete(oldest.get());
  }

  /** Names the directories and their sizes, as an addition to a report of a full disk. */
  public String usage() throws IOException {
    StringBuilder text = new StringBuilder();
    for (Path folder : readableFolders()) {
      text.append(
          "; the data that was set aside in %s takes %d MB"
              .formatted(folder, sizes.computeIfAbsent(folder, KeptCopies::megabytes)));
    }
    return text.toString();
  }

  private static long megabytes(Path folder) {
    try {
      return Durable.sizeOf(folder) >> 20;
    } catch (IOException | UncheckedIOException e) {
      return 0; // The folder is damaged, or is being deleted.
    }
  }

  private List<Path> deletable(String prefix) throws IOException {
    return folders(prefix).stream()
        .filter(it -> Files.notExists(it.resolve(AWAITS_CLONE)))
        .filter(it -> Files.notExists(it.resolve(AWAITS_COMPARISON)))
        .toList();
  }

  private boolean delete(Path folder) {
    try {
      boolean isDamaged = folder.toFile().getName().startsWith(DAMAGED);
      LOG.atLevel(isDamaged ? Level.WARN : Level.INFO)
          .log("deleting the old data directory in {}", folder);
      Tablespaces.deleteWithCopy(folder.resolve(DATA), data);
      Durable.deleteTree(folder);
      if (Folders.list(kept).isEmpty()) {
        Durable.delete(kept);
      }
      return true;
    } catch (IOException e) {
      LOG.warn("cannot delete {}: {}", folder, Failures.describe(e));
      return false;
    }
  }

  /** Reports the directories until they are deleted. */
  public List<Finding> caveats() throws IOException {
    List<Finding> all = new ArrayList<>();
    report(
            DIVERGED,
            "diverged",
            "it may hold acknowledged commits or intact pages that the primary lacks")
        .ifPresent(all::add);
    report(DAMAGED, "damaged", "it takes disk space, and this member's disk may be faulty")
        .ifPresent(all::add);
    return all;
  }

  private Optional<Finding> report(String prefix, String kind, String meaning) throws IOException {
    List<String> names =
        folders(prefix).stream()
            .filter(it -> Files.exists(it.resolve(DATA)))
            .map(Path::toString)
            .toList();
    return names.isEmpty()
        ? Optional.empty()
        : Optional.of(
            Finding.of(
                    ProblemCode.DATA_SET_ASIDE,
                    Tone.WARNING,
                    "was cloned again, and has set its %s data aside in %s"
                        .formatted(kind, String.join(", ", names)),
                    meaning,
                    "recover the rows that you need, then delete that data with rm -r")
                .withCommand("regent explain " + ProblemCode.DATA_SET_ASIDE));
  }

  /** Lists the folders whose names have this prefix, the oldest one first. */
  private List<Path> folders(String prefix) throws IOException {
    if (!Files.isDirectory(kept)) {
      return List.of();
    }
    return Folders.list(kept, prefix + "*").stream()
        .filter(
            it ->
                it.toFile()
                    .getName()
                    .matches("(%s|%s|%s)\\d{1,9}".formatted(DIVERGED, DAMAGED, REPLACED)))
        .sorted(Comparator.comparingInt(KeptCopies::number))
        .toList();
  }

  private static int number(Path folder) {
    String name = folder.toFile().getName();
    return Integer.parseInt(name.substring(name.indexOf('-') + 1));
  }
}
