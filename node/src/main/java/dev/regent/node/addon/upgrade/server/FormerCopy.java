package dev.regent.node.addon.upgrade.server;

import dev.regent.node.disk.Durable;
import dev.regent.node.postgres.api.PostgresException;
import dev.regent.node.postgres.config.LogicalSlots;
import dev.regent.node.postgres.config.OfflineSettings;
import dev.regent.node.postgres.directory.ControlFile;
import dev.regent.node.postgres.directory.CopyFile;
import dev.regent.node.postgres.directory.SideFolder;
import dev.regent.node.postgres.directory.Tablespaces;
import dev.regent.node.postgres.log.LastLines;
import dev.regent.node.postgres.process.Commands;
import dev.regent.node.postgres.process.InstalledVersions;
import dev.regent.node.settings.PostgresSettings;
import dev.regent.protocol.values.Copy;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Checks the data directory that was kept from before a major upgrade, and prepares it for a
 * rollback.
 */
public final class FormerCopy {
  private static final Logger LOG = LoggerFactory.getLogger(FormerCopy.class);

  private final Path data;
  private final Path former;
  private final InstalledVersions versions;

  public FormerCopy(PostgresSettings settings) {
    data = settings.dataDirectory().toAbsolutePath().normalize();
    former = new SideFolder(data).former;
    versions = new InstalledVersions(settings.binaries(), data);
  }

  /**
   * Returns why this member could not become primary after a rollback; empty if it could. Reads
   * files and may run {@code postgres --version}.
   *
   * @param recorded the ID of the data directory that this member had before the upgrade, as listed
   *     in the cluster state's in-sync set of that time
   */
  public Optional<String> obstacle(String systemId, Copy recorded)
      throws IOException, InterruptedException {
    // Until this member has cloned the upgraded primary, the old data is still in the data
    // directory.
    Path copy = belongsTo(data, systemId) ? data : former;
    if (!belongsTo(copy, systemId)) {
      return Optional.of("%s does not contain the data from before the upgrade".formatted(former));
    }
    CopyFile id = new CopyFile(recorded.member(), copy);
    if (!id.read().equals(Optional.of(recorded)) || id.mayHaveLostWal(CopyFile.boot())) {
      return Optional.of(
          "%s may lack commits from before the upgrade, because it was replaced or the machine"
                  .formatted(copy)
              + " rebooted with unflushed WAL");
    }
    int major = Integer.parseInt(Files.readString(copy.resolve("PG_VERSION")).strip());
    if (programs(major).isEmpty()) {
      return Optional.of("PostgreSQL %d is no longer installed: install it again".formatted(major));
    }
    try (Stream<Path> tablespaces = Files.list(copy.resolve(Tablespaces.FOLDER))) {
      Optional<Path> broken =
          Stream.concat(Stream.of(copy.resolve("pg_wal")), tablespaces)
              .filter(link -> !Files.isDirectory(link))
              .findFirst();
      if (broken.isPresent()) {
        return Optional.of("the directory to which %s links is missing".formatted(broken.get()));
      }
    }
    List<String> slots = LogicalSlots.in(copy);
    if (copy.equals(data) && !slots.isEmpty()) {
      // A rollback drops logical slots only when it moves the old data back from the .former
      // directory. Here the old data is still in the data directory, so its slots would survive.
      return Optional.of(
          "the old data still has logical replication slots, whose consumers would skip commits:"
              + " wait until this member has cloned the primary, or stop it and delete %s from %s"
                  .formatted(String.join(", ", slots), data.resolve("pg_replslot")));
    }
    return Optional.empty();
  }

  /**
   * Returns why the old version would not start in the kept directory, for example because the
   * package of a preloaded library was removed. Runs {@code postgres -C}.
   */
  public Optional<String> startupObstacle() throws IOException, InterruptedException {
    Path version = former.resolve("PG_VERSION");
    Optional<Path> programs =
        Files.exists(version)
            ? programs(Integer.parseInt(Files.readString(version).strip()))
            : Optional.empty();
    try {
      if (programs.isPresent()) {
        new OfflineSettings(new Commands(programs.get()), former).sharedMemory();
      }
      return Optional.empty();
    } catch (PostgresException e) {
      // A stale lock file is no obstacle, because Regent deletes it before a start.
      return Optional.of(LastLines.reason(String.valueOf(e.getMessage())))
          .filter(reason -> !reason.contains("postmaster.pid"))
          .map(reason -> "the old version would not start: " + reason);
    }
  }

  /**
   * Returns the directory with this version's programs. Checks that {@code postgres} is still
   * there, because {@code versions} remembers programs that may have been uninstalled since.
   */
  private Optional<Path> programs(int major) {
    return versions.folder(major).filter(folder -> Files.isExecutable(folder.resolve("postgres")));
  }

  /** Returns the logical replication slots that a rollback would drop. */
  public List<String> logicalSlots() throws IOException {
    return LogicalSlots.in(former);
  }

  /**
   * Drops the logical replication slots in the pre-upgrade data, before that data is used again. A
   * consumer that has read from the new version remembers an LSN beyond the end of the old WAL.
   * PostgreSQL would silently skip all commits up to that LSN. Without its slot, the consumer gets
   * an error instead.
   */
  public void dropLogicalSlots() throws IOException {
    for (String slot : logicalSlots()) {
      Path directory = former.resolve("pg_replslot").resolve(slot);
      // PostgreSQL drops slots the same way, and removes such a directory after a crash.
      Path dropped = directory.resolveSibling(slot + ".tmp");
      Durable.rename(directory, dropped);
      Durable.deleteTree(dropped);
      LOG.warn(
          "the rollback dropped the logical replication slot {}: create it again, and"
              + " resynchronize its consumer from scratch",
          slot);
    }
  }

  private static boolean belongsTo(Path directory, String systemId) throws InterruptedException {
    try {
      return ControlFile.of(directory).systemId().equals(systemId);
    } catch (PostgresException missingOrDamaged) {
      return false;
    }
  }
}
