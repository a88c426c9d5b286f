package dev.regent.node.instance.directory;

import static dev.regent.node.disk.DataLocation.SUBDIRECTORY;
import static java.nio.file.LinkOption.NOFOLLOW_LINKS;
import static java.nio.file.StandardOpenOption.CREATE;
import static java.nio.file.StandardOpenOption.WRITE;

import dev.regent.node.disk.DataLocation;
import dev.regent.node.disk.Durable;
import dev.regent.node.disk.Folders;
import dev.regent.node.disk.Mounts;
import dev.regent.node.disk.OwnerOnly;
import dev.regent.node.disk.VersionFile;
import dev.regent.node.postgres.directory.RestoreFolder;
import dev.regent.node.postgres.directory.SideFolder;
import dev.regent.node.postgres.directory.WalFolder;
import dev.regent.node.postgres.programs.Processes;
import dev.regent.node.postgres.values.PostgresException;
import java.io.IOException;
import java.nio.channels.FileChannel;
import java.nio.channels.OverlappingFileLockException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;

/**
 * Moves the data directory of a stopped member to another disk, and leaves a symbolic link at its
 * path, so that no configuration has to change. The original is never deleted. After a crash,
 * {@link #recover} leaves either the original or the complete copy in place.
 */
public final class DataMove {

  private final Path data;

  /**
   * The outcome of a move.
   *
   * @param directory where the database is now
   * @param old the original, which the operator may delete; empty if nothing was copied
   */
  public record Result(Path directory, Optional<Path> old, boolean changed) {}

  public DataMove(Path data) {
    this.data = data.toAbsolutePath().normalize();
  }

  /**
   * Moves the database into a subdirectory of {@code destination}. If the destination is the data
   * directory itself, the files are only renamed.
   *
   * @throws PostgresException if the move is refused or fails. The original is then still in use
   */
  public Result to(Path destination, Consumer<String> progress) throws IOException {
    recover();
    refuseIf(
        !Files.isDirectory(destination) || !Files.isWritable(destination),
        "%s is not a directory to which this user can write: run install -d -o %s %1$s"
            .formatted(destination, System.getProperty("user.name")));
    refuseIf(
        !Files.exists(data.resolve(VersionFile.NAME)),
        "%s contains no database: to clone onto another disk, make it a symbolic link to DIRECTORY/pgdata"
            .formatted(data));
    Path source = data.toRealPath();
    Path disk = destination.toRealPath();
    Path moved = disk.resolve(SUBDIRECTORY);
    if (moved.equals(source)) {
      return new Result(moved, Optional.empty(), false);
    }
    if (disk.equals(source)
        && data.endsWith(SUBDIRECTORY)
        && Files.isWritable(source.resolveSibling(""))
        && !Mounts.current().isMountPoint(source)) {
      return new Result(source, Optional.empty(), false); // The operator named the subdirectory.
    }
    checkSource(source);
    refuseIf(
        Files.exists(moved) && source.startsWith(moved.toRealPath()),
        "%s leads to the live database, so the copy cannot go there: create another directory on that disk, and use it instead"
            .formatted(moved));
    refuseIf(
        Files.exists(moved, NOFOLLOW_LINKS),
        "%s already exists: choose another directory, or delete it if an interrupted move left it there"
            .formatted(moved));
    // After the move, the node would look for these remains next to the new directory.
    new SideFolder(data).completeDeletion();
    if (disk.equals(source)) {
      checkLinks(source);
      WalFolder.makeLinkAbsolute(source);
      OwnerOnly.makeFolder(sibling(moved, DataLocation.MOVING));
      // Without this file, no server starts in a directory that has only some of its files.
      Durable.rename(
          source.resolve(VersionFile.NAME),
          sibling(moved, DataLocation.MOVING).resolve(VersionFile.NAME));
      finishRenaming(moved);
      return new Result(moved, Optional.empty(), true);
    }
    return new Result(moved, Optional.of(copyAndSwitch(source, moved, progress)), true);
  }

  /** A link whose target moves with the other files would lead nowhere afterwards. */
  private static void checkLinks(Path source) throws IOException {
    Path tablespaces = source.resolve("pg_tblspc");
    List<Path> links = new ArrayList<>(List.of(source.resolve("pg_wal")));
    if (Files.isDirectory(tablespaces)) {
      links.addAll(Folders.list(tablespaces));
    }
    for (Path link : links) {
      refuseIf(
          Files.isSymbolicLink(link) && link.toRealPath().startsWith(source),
          "%s leads into the data directory: move its target elsewhere first".formatted(link));
    }
  }

  private void checkSource(Path source) throws IOException {
    refuseIfRunning();
    refuseIf(
        Files.exists(new SideFolder(data).former),
        "this member keeps data from before an upgrade or a restore: run regent upgrade --finish or regent restore --finish first");
    RestoreFolder restore = new RestoreFolder(data);
    refuseIf(
        Files.exists(restore.work) || Files.exists(restore.ready),
        "a restore is in progress on this member: complete it, or run regent restore --cancel");
    Optional<String> inside = Mounts.current().inside(source);
    refuseIf(
        inside.isPresent(),
        "%s is a mount point inside the data directory: mount that disk elsewhere, and replace the mount point with a symbolic link"
            .formatted(inside.orElse("")));
  }

  private void refuseIfRunning() throws IOException {
    refuseIf(Processes.any(data), "PostgreSQL is running in %s: stop it first".formatted(data));
  }

  /** Returns the path of the original after the switch. */
  private Path copyAndSwitch(Path source, Path moved, Consumer<String> progress)
      throws IOException {
    boolean isLink = Files.isSymbolicLink(data);
    Path old = isLink ? source : sibling(data, ".old");
    refuseIf(
        moved.startsWith(source),
        "%s is inside the data directory: choose another one".formatted(moved.resolveSibling("")));
    refuseIf(
        !isLink && Mounts.current().isMountPoint(source),
        "%s is a mount point, which a link cannot replace: run regent move-data %1$s first"
            .formatted(data));
    refuseIf(
        !isLink && Files.exists(old, NOFOLLOW_LINKS),
        "%s already exists: delete or rename it".formatted(old));
    try (FileChannel lock = FileChannel.open(lockFile(), CREATE, WRITE)) {
      requireLock(lock);
      copy(source, moved, progress);
      Path link = sibling(data, DataLocation.LINK);
      Files.createSymbolicLink(link, moved);
      Durable.syncFolder(link.resolveSibling(""));
      if (!isLink) {
        Durable.rename(data, old);
      }
      Durable.rename(link, data);
      Durable.delete(lockFile());
    }
    return old;
  }

  private void copy(Path source, Path moved, Consumer<String> progress) throws IOException {
    Path partial = sibling(moved, ".copying");
    Durable.deleteTree(partial);
    VerifiedCopy copy = new VerifiedCopy(source, partial, progress);
    long free = Files.getFileStore(moved.resolveSibling("")).getUsableSpace();
    refuseIf(
        free < copy.bytes(),
        "the data directory has %d MB, but only %d MB are free in %s"
            .formatted(copy.bytes() >> 20, free >> 20, moved.resolveSibling("")));
    try {
      copy.copy();
      copy.verify();
      refuseIfRunning();
      Durable.rename(partial, moved);
    } finally {
      Durable.deleteTree(partial);
    }
  }

  /**
   * Completes or cancels a move that a crash interrupted. The node must call this before it uses
   * the data directory. Fails while a move is running.
   */
  public void recover() throws IOException {
    if (Files.exists(lockFile())) {
      try (FileChannel lock = FileChannel.open(lockFile(), WRITE)) {
        requireLock(lock);
        Durable.delete(lockFile());
      }
    }
    Path link = sibling(data, DataLocation.LINK);
    if (Files.isSymbolicLink(link) && Files.exists(data, NOFOLLOW_LINKS)) {
      // The original stays in use, so the copy becomes outdated and must never replace it.
      Durable.delete(link);
    } else if (Files.isSymbolicLink(link)) {
      Durable.rename(link, data);
    }
    if (data.endsWith(SUBDIRECTORY)
        && Files.exists(sibling(data, DataLocation.MOVING).resolve(VersionFile.NAME))) {
      finishRenaming(data);
    }
  }

  private static void finishRenaming(Path moved) throws IOException {
    Path partial = sibling(moved, DataLocation.MOVING);
    List<Path> remaining =
        Folders.list(moved.resolveSibling("")).stream()
            .filter(it -> DataLocation.mayBelongToDatabase(it.toFile().getName()))
            .toList();
    for (Path entry : remaining) {
      Durable.rename(entry, partial.resolve(entry.toFile().getName()));
    }
    Durable.rename(partial, moved);
  }

  private Path lockFile() {
    return sibling(data, ".move");
  }

  private void requireLock(FileChannel lock) throws IOException {
    boolean acquired;
    try {
      acquired = lock.tryLock() != null;
    } catch (OverlappingFileLockException e) {
      acquired = false;
    }
    refuseIf(
        !acquired, "regent move-data is copying %s: wait until it has finished".formatted(data));
  }

  private static Path sibling(Path path, String suffix) {
    return path.resolveSibling(path.getFileName() + suffix);
  }

  private static void refuseIf(boolean condition, String reason) {
    if (condition) {
      throw new PostgresException(reason);
    }
  }
}
