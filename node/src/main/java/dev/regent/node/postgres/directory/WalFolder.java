package dev.regent.node.postgres.directory;

import dev.regent.node.disk.DataLocation;
import dev.regent.node.disk.Durable;
import dev.regent.node.disk.Folders;
import dev.regent.node.disk.Mounts;
import dev.regent.node.disk.OwnerOnly;
import dev.regent.protocol.values.Copy;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.regex.Pattern;

/**
 * Manages the WAL folder of a data directory whose {@code pg_wal} is a symbolic link to a separate
 * disk. Each clone gets its own folder on that disk, because the old data directory and its WAL are
 * kept until the clone is complete (S13).
 */
public final class WalFolder {
  private static final String LINK = "pg_wal";

  /** The name prefix of the WAL folder of a clone. */
  private static final String OWN = "regent.";

  /** Matches PostgreSQL's own files. A WAL folder that the operator made may contain others. */
  private static final Pattern CONTENTS =
      Pattern.compile("[0-9A-F]{24}.*|[0-9A-F]{8}[.]history|archive_status|summaries");

  private WalFolder() {}

  /**
   * Returns the folder for a clone's WAL, next to the WAL folder of an existing copy; empty if no
   * copy has a linked {@code pg_wal}.
   */
  static Optional<Path> of(Copy clone, List<Path> copies) throws IOException {
    for (Path copy : copies) {
      Optional<Path> there = target(copy);
      if (there.isPresent()) {
        return Optional.of(place(there.get()).resolve(OWN + clone.id()));
      }
    }
    return Optional.empty();
  }

  /** Returns the directory that the operator chose for WAL, without a clone's subfolder. */
  static Path place(Path folder) {
    return isOwn(folder) ? folder.resolveSibling("") : folder;
  }

  /** Rewrites a relative link, which would break when its data directory is renamed. */
  public static void makeLinkAbsolute(Path copy) throws IOException {
    Path link = copy.resolve(LINK);
    if (Files.isSymbolicLink(link) && !Files.readSymbolicLink(link).isAbsolute()) {
      relink(copy, DataLocation.target(link));
    }
  }

  /**
   * Moves WAL from the root of a disk into a subfolder, because {@code pg_rewind} fails on a {@code
   * lost+found} in the WAL folder of either server. The files get hard links in the subfolder
   * before {@code pg_wal} points there, so the WAL is complete after a crash at any step.
   */
  static void leaveRootOfDisk(Path copy, Copy id) throws IOException {
    Optional<Path> linked = target(copy).filter(it -> !isOwn(it));
    if (linked.isEmpty() || !Files.exists(linked.get().resolve(Mounts.LOST_AND_FOUND))) {
      return;
    }
    Path root = linked.get().toRealPath();
    Path folder = root.resolve(OWN + id.id() + ".wal");
    Durable.deleteTree(folder);
    OwnerOnly.makeFolder(folder);
    List<Path> contents = contents(root);
    for (Path entry : contents) {
      Path moved = folder.resolve(entry.toFile().getName());
      if (Files.isDirectory(entry)) {
        OwnerOnly.makeFolder(moved);
        for (Path file : Durable.contents(entry)) {
          Files.createLink(folder.resolve(root.relativize(file)), file);
        }
      } else {
        Files.createLink(moved, entry);
      }
    }
    Durable.syncTree(folder);
    relink(copy, folder);
    for (Path entry : contents) {
      Durable.deleteTree(entry);
    }
  }

  private static void relink(Path copy, Path folder) throws IOException {
    Path next = copy.resolve(LINK + ".tmp");
    Files.deleteIfExists(next);
    Files.createSymbolicLink(next, folder);
    Durable.rename(next, copy.resolve(LINK));
  }

  private static List<Path> contents(Path folder) throws IOException {
    return Folders.list(folder).stream()
        .filter(file -> CONTENTS.matcher(file.toFile().getName()).matches())
        .toList();
  }

  /**
   * Creates the WAL folder, and a {@code pg_wal} link to it in a data directory that is still
   * empty.
   */
  public static void link(Path copy, Path folder) throws IOException {
    OwnerOnly.makeFolder(copy);
    OwnerOnly.makeFolder(folder);
    Files.createSymbolicLink(copy.resolve(LINK), folder);
  }

  /**
   * Deletes the linked WAL folder of a data directory that is about to be deleted, unless the
   * directory {@code other} uses the same folder.
   */
  static void delete(Path copy, Path other) throws IOException {
    Optional<Path> there = target(copy);
    if (there.isEmpty() || there.equals(target(other))) {
      return;
    }
    if (isOwn(there.get())) {
      Durable.deleteTree(there.get());
    } else if (Files.isDirectory(there.get())) {
      for (Path each : contents(there.get())) {
        Durable.deleteTree(each);
      }
    }
  }

  private static Optional<Path> target(Path copy) throws IOException {
    Path link = copy.resolve(LINK);
    return Files.isSymbolicLink(link)
        ? Optional.of(copy.resolve(Files.readSymbolicLink(link)).normalize())
        : Optional.empty();
  }

  private static boolean isOwn(Path folder) {
    return folder.toFile().getName().startsWith(OWN);
  }
}
