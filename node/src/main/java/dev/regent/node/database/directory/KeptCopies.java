package dev.regent.node.database.directory;

import dev.regent.node.disk.Durable;
import dev.regent.node.disk.Folders;
import dev.regent.node.disk.OwnerOnly;
import dev.regent.node.runtime.Failures;
import dev.regent.protocol.status.ClusterStatus.Tone;
import dev.regent.protocol.status.Finding;
import dev.regent.protocol.status.ProblemCode;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The data directories that were set aside in {@code <data>.kept} when a clone replaced them (S16).
 * Regent never deletes a diverged directory. It deletes a damaged one when two newer ones exist, or
 * when a later clone needs its disk space.
 */
public final class KeptCopies {
  private static final Logger LOG = LoggerFactory.getLogger(KeptCopies.class);
  private static final String DIVERGED = "diverged-";
  private static final String DAMAGED = "damaged-";
  private static final String DATA = "data";
  private static final int MAX_DAMAGED = 2;

  private final Path data;
  private final Path kept;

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
  Path prepare(Reason reason) throws IOException {
    int last = folders("").stream().mapToInt(KeptCopies::number).max().orElse(0);
    Path folder = kept.resolve((reason.doubt().isPresent() ? DIVERGED : DAMAGED) + (last + 1));
    OwnerOnly.makeFolder(kept);
    Durable.syncFolder(data.resolveSibling(""));
    OwnerOnly.makeFolder(folder);
    Durable.syncFolder(kept);
    String why =
        reason
            .doubt()
            .map(it -> "it may hold commits that the primary lacks: " + it)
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
    LOG.warn("setting the old data directory aside in {}, because {}", folder, why);
    return folder.resolve(DATA);
  }

  /** Deletes the damaged directories except for the newest ones. */
  void prune() throws IOException {
    List<Path> damaged = folders(DAMAGED);
    damaged.subList(0, Math.max(0, damaged.size() - MAX_DAMAGED)).forEach(this::delete);
  }

  /** Deletes the oldest damaged directory, and returns whether that succeeded. */
  public boolean freeSpace() throws IOException {
    List<Path> damaged = folders(DAMAGED);
    return !damaged.isEmpty() && delete(damaged.getFirst());
  }

  private boolean delete(Path folder) {
    try {
      LOG.warn("deleting the damaged data directory that was set aside in {}", folder);
      Tablespaces.deleteWithCopy(folder.resolve(DATA), data);
      Durable.deleteTree(folder);
      return true;
    } catch (IOException e) {
      LOG.warn("cannot delete {}: {}", folder, Failures.describe(e));
      return false;
    }
  }

  /** Reports the directories until they are deleted. */
  public List<Finding> caveats() throws IOException {
    List<Finding> all = new ArrayList<>();
    report(DIVERGED, "diverged", "it may hold acknowledged commits that the primary lacks")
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
        .filter(it -> it.toFile().getName().matches("(%s|%s)\\d{1,9}".formatted(DIVERGED, DAMAGED)))
        .sorted(Comparator.comparingInt(KeptCopies::number))
        .toList();
  }

  private static int number(Path folder) {
    String name = folder.toFile().getName();
    return Integer.parseInt(name.substring(name.indexOf('-') + 1));
  }
}
