package dev.regent.node.disk;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Stream;

/**
 * Finds the data directory behind a mount point or a symbolic link.
 *
 * <p>Regent replaces a data directory by renaming it. A mount point cannot be renamed, and its
 * {@code lost+found} makes {@code pg_basebackup} and {@code pg_rewind} fail. On a disk of its own,
 * the database is therefore in a subdirectory.
 */
public final class DataLocation {
  /** The name of the data directory on a disk of its own. */
  public static final String SUBDIRECTORY = "pgdata";

  /** The suffix of a data directory while {@code regent move-data} renames files into it. */
  public static final String MOVING = ".moving";

  /** The suffix of the link that {@code regent move-data} is about to put in place. */
  public static final String LINK = ".link";

  /** One of these entries exists at every step of a replacement or a move of the subdirectory. */
  private static final List<String> MARKERS =
      List.of(SUBDIRECTORY, SUBDIRECTORY + ".regent", SUBDIRECTORY + MOVING, SUBDIRECTORY + LINK);

  /** The kernel's limit for a chain of symbolic links. */
  private static final int MAX_LINKS = 40;

  private DataLocation() {}

  /**
   * Returns the data directory for a configured path. That is the subdirectory if it exists, or if
   * the path is an empty disk. A database at the path itself always takes precedence.
   */
  public static Path of(Path configured) {
    if (!Files.isDirectory(configured) || VersionFile.existsIn(configured)) {
      return configured;
    }
    try (Stream<Path> entries = Files.list(configured)) {
      List<String> names = entries.map(entry -> entry.toFile().getName()).toList();
      boolean usesSubdirectory =
          names.stream().anyMatch(MARKERS::contains)
              || (names.stream().noneMatch(DataLocation::mayBelongToDatabase)
                  && (names.stream().anyMatch(name -> !name.startsWith("."))
                      || Mounts.current().isMountPoint(configured.toRealPath())));
      return usesSubdirectory ? of(configured.resolve(SUBDIRECTORY)) : configured;
    } catch (IOException | UncheckedIOException e) {
      // Commands also run as users who cannot read the directory, and who do not need it.
      return configured;
    }
  }

  /** Whether an entry at the root of a disk belongs neither to the file system nor to Regent. */
  public static boolean mayBelongToDatabase(String name) {
    return !name.equals(Mounts.LOST_AND_FOUND)
        && !name.startsWith(".")
        && !name.startsWith(SUBDIRECTORY + ".");
  }

  /**
   * Follows a data directory that is a symbolic link. The target need not exist, because it is
   * moved aside during a rewind. Any other path is returned unchanged.
   */
  public static Path target(Path data) {
    Path path = data;
    try {
      for (int links = 0; links < MAX_LINKS && Files.isSymbolicLink(path); links++) {
        Path parent = path.toAbsolutePath().resolveSibling("").toRealPath();
        path = parent.resolve(Files.readSymbolicLink(path)).normalize();
      }
    } catch (IOException e) {
      return data; // The link was removed meanwhile.
    }
    return path;
  }

  /** Returns the directory in which clones are built. It is on the same disk as the data. */
  public static Path parent(Path data) {
    return target(data).resolveSibling("");
  }
}
