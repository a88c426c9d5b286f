package dev.regent.node.postgres.directory;

import dev.regent.node.disk.Durable;
import dev.regent.node.disk.OwnerOnly;
import dev.regent.protocol.values.Copy;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.regex.Pattern;
import java.util.stream.Stream;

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
        Path place = isOwn(there.get()) ? there.get().resolveSibling("") : there.get();
        return Optional.of(place.resolve(OWN + clone.id()));
      }
    }
    return Optional.empty();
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
      List<Path> contents;
      try (Stream<Path> files = Files.list(there.get())) {
        contents =
            files.filter(file -> CONTENTS.matcher(file.toFile().getName()).matches()).toList();
      }
      for (Path each : contents) {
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
