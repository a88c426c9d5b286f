package dev.regent.node.addon.backup.restore;

import dev.regent.node.addon.backup.repository.BackupSettings;
import dev.regent.node.postgres.directory.Tablespaces;
import dev.regent.node.postgres.programs.InstalledVersions;
import dev.regent.protocol.KnownVersions;
import java.io.File;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/**
 * The part of {@code GET /regent/backup} that tells whether a member can clone a restored database.
 *
 * @param freeBytes the free space for the data directory and its tablespaces together, including
 *     the space of a restore test, which a clone cancels; empty if it cannot be determined
 * @param postgresVersions the installed major versions of PostgreSQL
 */
public record Capacity(Optional<Long> freeBytes, List<Integer> postgresVersions) {

  /** Examines this machine. Blocks, because it may run each version's {@code postgres}. */
  public static Capacity of(BackupSettings settings, InstalledVersions installed) {
    return new Capacity(
        freeBytes(settings.node().postgres().dataDirectory())
            .map(free -> free + new RestorePriority(settings.folder()).usedByTests()),
        IntStream.rangeClosed(KnownVersions.OLDEST, KnownVersions.NEWEST)
            .filter(major -> installed.folder(major).isPresent())
            .boxed()
            .toList());
  }

  private static Optional<Long> freeBytes(Path dataDirectory) {
    File[] links = dataDirectory.resolve(Tablespaces.FOLDER).toFile().listFiles();
    List<Path> tablespaces =
        links == null ? List.of() : Stream.of(links).map(File::toPath).toList();
    try {
      return Optional.of(Disks.of(dataDirectory, tablespaces).freeBytes());
    } catch (IOException e) {
      return Optional.empty();
    }
  }
}
