package dev.regent.node.addon.upgrade.server;

import dev.regent.node.addon.upgrade.after.RolledBackReplication;
import dev.regent.node.disk.Durable;
import dev.regent.node.disk.Folders;
import dev.regent.node.disk.VersionFile;
import dev.regent.node.postgres.config.LogicalSlots;
import dev.regent.node.postgres.config.OfflineSettings;
import dev.regent.node.postgres.directory.ControlFile;
import dev.regent.node.postgres.directory.CopyFile;
import dev.regent.node.postgres.directory.SideFolder;
import dev.regent.node.postgres.directory.Tablespaces;
import dev.regent.node.postgres.programs.Commands;
import dev.regent.node.postgres.programs.InstalledVersions;
import dev.regent.node.postgres.programs.LastLines;
import dev.regent.node.postgres.programs.ProgramFailedException;
import dev.regent.node.postgres.values.PostgresException;
import dev.regent.node.settings.PostgresSettings;
import dev.regent.protocol.values.Copy;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * Checks the data directory that was kept from before a major upgrade, and prepares it for a
 * rollback.
 */
public final class FormerCopy {
  /**
   * Held while {@code postgres -C} has its lock file in the kept directory. That file would hide
   * the result of a second check, and would get in the way of a rollback.
   */
  private static final Object KEPT_DIRECTORY = new Object();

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
    Path copy = ControlFile.belongsTo(data, systemId) ? data : former;
    if (!ControlFile.belongsTo(copy, systemId)) {
      return Optional.of("%s does not contain the data from before the upgrade".formatted(former));
    }
    CopyFile id = new CopyFile(recorded.member(), copy);
    if (!id.read().equals(Optional.of(recorded)) || id.mayHaveLostWal(CopyFile.boot())) {
      return Optional.of(
          "%s may lack commits from before the upgrade, because it was replaced or the machine"
                  .formatted(copy)
              + " rebooted with unflushed WAL");
    }
    int major = VersionFile.major(copy);
    if (programs(major).isEmpty()) {
      return Optional.of("PostgreSQL %d is no longer installed: install it again".formatted(major));
    }
    Optional<Path> broken =
        Stream.concat(
                Stream.of(copy.resolve("pg_wal")),
                Folders.list(copy.resolve(Tablespaces.FOLDER)).stream())
            .filter(link -> !Files.isDirectory(link))
            .findFirst();
    if (broken.isPresent()) {
      return Optional.of("the directory to which %s links is missing".formatted(broken.get()));
    }
    return Optional.empty();
  }

  /**
   * Returns why the old version would not start or would lack an extension, for example because a
   * package was removed. Runs {@code postgres -C}, and reads the catalogs of every database.
   */
  public Optional<String> startupObstacle() throws IOException, InterruptedException {
    Path copy = VersionFile.existsIn(former) ? former : data;
    if (!VersionFile.existsIn(copy)) {
      return Optional.empty();
    }
    int major = VersionFile.major(copy);
    Optional<Commands> commands = programs(major).map(Commands::new);
    if (commands.isEmpty()) {
      return Optional.empty();
    }
    try {
      Optional<String> missing = new OldExtensions(major, commands.get(), copy).obstacle();
      // A running server has the data directory locked, and has shown that it starts.
      if (missing.isEmpty() && copy.equals(former)) {
        synchronized (KEPT_DIRECTORY) {
          new OfflineSettings(commands.get(), former).sharedMemory();
        }
      }
      return missing;
    } catch (PostgresException e) {
      // A stale lock file is no obstacle, because Regent deletes it before a start.
      return LastLines.reason(ProgramFailedException.outputOf(e)).contains("postmaster.pid")
          ? Optional.empty()
          : Optional.of(wouldNotStart(e));
    }
  }

  private static String wouldNotStart(PostgresException failure) {
    return "the old version would not start: "
        + LastLines.reason(String.valueOf(failure.getMessage()));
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
    synchronized (KEPT_DIRECTORY) {
      for (String slot : logicalSlots()) {
        Path directory = former.resolve("pg_replslot").resolve(slot);
        // PostgreSQL drops slots the same way, and removes such a directory after a crash.
        Path dropped = directory.resolveSibling(slot + ".tmp");
        Durable.rename(directory, dropped);
        Durable.deleteTree(dropped);
        RolledBackReplication.warnOfDroppedSlot(slot);
      }
    }
  }
}
