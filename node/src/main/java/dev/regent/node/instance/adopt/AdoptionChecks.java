package dev.regent.node.instance.adopt;

import dev.regent.node.disk.Folders;
import dev.regent.node.disk.Ownership;
import dev.regent.node.disk.VersionFile;
import dev.regent.node.postgres.directory.Placement;
import dev.regent.node.postgres.directory.Tablespaces;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;

/** Checks the ownership, location and layout of a data directory before it is adopted. */
record AdoptionChecks(Path data) {
  /** How many directory levels to search for {@code global/pg_control}. */
  private static final int DEPTH = 5;

  /** Checks the owner, because PostgreSQL starts only as the owner of its data directory. */
  List<String> ofOwner() throws IOException {
    int me = Ownership.ofProcess();
    int owner = Ownership.of(data);
    if (me == Ownership.ROOT) {
      return List.of(
          "PostgreSQL refuses to run as root: run this command as the user that runs the node");
    }
    return owner == me
        ? List.of()
        : List.of(
            "the directory belongs to user %s, but the node runs as user %s: run chown -R %s %s"
                .formatted(owner, me, me, data));
  }

  /**
   * Reports a database that is in a subdirectory of the data directory. The official Docker images
   * of PostgreSQL 18 and later put the database there instead of at the root of their volume.
   */
  List<String> ofDepth() throws IOException {
    if (VersionFile.existsIn(data)) {
      return List.of();
    }
    try (Stream<Path> below =
        Files.find(data, DEPTH, (file, kind) -> file.endsWith("global/pg_control"))) {
      return below
          .map(control -> control.resolveSibling("").resolveSibling(""))
          .map(
              found ->
                  "the database is in the subdirectory %s: move or mount that directory to %s"
                      .formatted(found, data))
          .toList();
    } catch (UncheckedIOException e) {
      return List.of(); // A subdirectory belongs to another user.
    }
  }

  /**
   * Checks that the data directory can be renamed, because a finished clone replaces the data
   * directory by renaming it.
   */
  List<String> ofPlace() throws IOException {
    return new Placement(data).obstacle().map(Placement.Obstacle::sentence).stream().toList();
  }

  /** Returns notes about replication slots, a linked {@code pg_wal} and tablespaces. */
  List<String> notes() throws IOException {
    List<String> remarks = new ArrayList<>();
    for (Path slot : Folders.list(data.resolve("pg_replslot"))) {
      remarks.add(
          ("the replication slot %s is kept, and retains WAL up to"
                  + " max_slot_wal_keep_size: drop it if it is unused")
              .formatted(slot.getFileName()));
    }
    if (Files.isSymbolicLink(data.resolve("pg_wal"))) {
      remarks.add(
          "pg_wal is a symbolic link: if this member is cloned later, the new WAL is stored in a"
              + " subdirectory of the link's target");
    }
    for (Path space : Folders.list(data.resolve(Tablespaces.FOLDER))) {
      if (Files.isSymbolicLink(space)) {
        remarks.add(
            ("the tablespace at %s is kept: the node's user must be able to create that"
                    + " directory on every data member")
                .formatted(Files.readSymbolicLink(space)));
      }
    }
    return remarks;
  }
}
