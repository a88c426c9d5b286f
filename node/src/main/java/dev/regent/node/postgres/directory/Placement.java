package dev.regent.node.postgres.directory;

import dev.regent.node.disk.DataLocation;
import dev.regent.node.disk.Folders;
import dev.regent.node.disk.Mounts;
import dev.regent.node.disk.VersionFile;
import dev.regent.node.postgres.values.PostgresException;
import dev.regent.protocol.status.Finding;
import dev.regent.protocol.status.ProblemCode;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Optional;

/**
 * Checks that the data directory can be replaced where it is. A rewind, a clone, a restore and a
 * major upgrade all build a directory next to it, and then rename both.
 */
public record Placement(Path data) {
  /** What prevents a replacement, and how to fix it. */
  public record Obstacle(String problem, String fix) {
    /** Returns the problem and the fix as one sentence. */
    public String sentence() {
      return problem + ": " + fix;
    }

    /** Returns the obstacle as a finding of the doctor. */
    public Finding finding() {
      return Finding.warning(
          ProblemCode.DATA_DIRECTORY_NOT_REPLACEABLE,
          "this member cannot be rewound, cloned, restored or upgraded, because " + problem,
          fix);
    }
  }

  /** Fails if there is an obstacle. Call this before any data is copied or moved. */
  public void require() throws IOException {
    Optional<Obstacle> obstacle = obstacle();
    if (obstacle.isPresent()) {
      throw new PostgresException(obstacle.get().sentence());
    }
  }

  /** Returns the obstacle; empty if the directory can be replaced. */
  public Optional<Obstacle> obstacle() throws IOException {
    return obstacle(Mounts.current());
  }

  Optional<Obstacle> obstacle(Mounts mounts) throws IOException {
    Path target = DataLocation.target(data);
    if (!Files.isDirectory(target.resolveSibling(""))) {
      return target.equals(data) ? Optional.empty() : Optional.of(brokenLink(data, target));
    }
    Path parent = target.resolveSibling("").toRealPath();
    Path directory = parent.resolve(target.toFile().getName());
    if (mounts.isMountPoint(directory)) {
      return Optional.of(mountPoint(directory));
    }
    return unwritable(parent, mounts)
        .or(() -> mounts.inside(directory).map(Placement::mountInside))
        .or(() -> ofWal(directory, mounts))
        .or(() -> ofTablespaces(directory));
  }

  private Obstacle mountPoint(Path directory) {
    return new Obstacle(
        "the data directory %s is a mount point, which cannot be renamed".formatted(directory),
        VersionFile.existsIn(directory)
            ? ("stop this node and run regent move-data %s, which moves the database into a"
                    + " subdirectory without copying it")
                .formatted(data)
            : "remove the files that are in it and restart this node, which then uses a"
                + " subdirectory");
  }

  private static Obstacle mountInside(String mountPoint) {
    return new Obstacle(
        "%s is a mount point inside the data directory".formatted(mountPoint),
        "stop this node, mount that disk outside the data directory, and replace %s with a symbolic link to it"
            .formatted(mountPoint));
  }

  private static Obstacle brokenLink(Path link, Path target) {
    return new Obstacle(
        "%s is a symbolic link to %s, which does not exist".formatted(link, target),
        "mount that disk, then restart this node");
  }

  /** A WAL disk that is missing is no obstacle, because only the server's start depends on it. */
  private static Optional<Obstacle> ofWal(Path directory, Mounts mounts) {
    Path wal = DataLocation.target(directory.resolve("pg_wal"));
    return wal.startsWith(directory) || !Files.isDirectory(wal)
        ? Optional.empty()
        : unwritable(WalFolder.place(wal), mounts);
  }

  /** The tablespace of a new copy would be moved and deleted together with the old directory. */
  private static Optional<Obstacle> ofTablespaces(Path directory) {
    try {
      for (Path link : Folders.list(directory.resolve("pg_tblspc"))) {
        if (Files.isSymbolicLink(link)
            && Files.exists(link)
            && link.toRealPath().startsWith(directory)) {
          return Optional.of(
              new Obstacle(
                  "the tablespace at %s is inside the data directory".formatted(link.toRealPath()),
                  "on the primary, move its tables to a tablespace outside that directory, and drop"
                      + " it. If this member does not replicate, then remove the link "
                      + link));
        }
      }
    } catch (IOException e) {
      // A damaged directory must not prevent its own replacement.
    }
    return Optional.empty();
  }

  private static Optional<Obstacle> unwritable(Path directory, Mounts mounts) {
    if (mounts.isReadOnly(directory)) {
      return Optional.of(
          new Obstacle(
              "%s is read-only for Regent".formatted(directory),
              "mount its disk for writing, or remove the option of the unit regent that protects it,"
                  + " then restart this node"));
    }
    return Files.isWritable(directory)
        ? Optional.empty()
        : Optional.of(
            new Obstacle(
                "the node's user cannot write to %s, where Regent creates clones"
                    .formatted(directory),
                "if its disk is mounted, run chown %s %s"
                    .formatted(System.getProperty("user.name"), directory)));
  }
}
