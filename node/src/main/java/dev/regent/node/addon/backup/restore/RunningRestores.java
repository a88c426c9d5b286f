package dev.regent.node.addon.backup.restore;

import dev.regent.node.addon.backup.catalog.BackupException;
import dev.regent.node.addon.backup.catalog.RestorePlan;
import dev.regent.node.addon.backup.repository.BackupSettings;
import dev.regent.node.addon.backup.repository.Repository;
import dev.regent.node.addon.backup.repository.Scratch;
import dev.regent.node.addon.backup.restore.Restore.Destination;
import dev.regent.node.disk.Durable;
import dev.regent.node.disk.Folders;
import dev.regent.node.disk.OwnerOnly;
import dev.regent.node.disk.VersionFile;
import dev.regent.node.postgres.programs.Commands;
import dev.regent.node.postgres.programs.LastLines;
import dev.regent.node.postgres.programs.Processes;
import dev.regent.node.postgres.values.PostgresException;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Callable;
import java.util.function.Consumer;
import java.util.stream.Collectors;

/**
 * Manages the restored databases that {@code regent restore --keep} leaves running, read-only,
 * beside the cluster. In this class, a copy is such a database. It is unrelated to the diverged
 * data that a member keeps.
 */
public final class RunningRestores {
  private static final String PREFIX = "kept-";
  private static final Duration START_TIMEOUT = Duration.ofMinutes(10);

  /** The file that marks a copy whose restore has finished. */
  private static final String COMPLETE = "complete";

  private final Path folder;

  /**
   * How to connect to a running copy.
   *
   * @param socketDirectory the value for libpq's {@code host}
   */
  public record Connection(Path binaries, Path socketDirectory, String user) {}

  public RunningRestores(BackupSettings settings) {
    this.folder = settings.folder();
  }

  /** Returns the directory of the copy for this time. */
  public Path directory(Instant time) {
    return folder.resolve(PREFIX + time.toString().replaceAll("[-:]", ""));
  }

  /** Returns the directories of all copies, including incomplete ones. */
  public List<Path> all() throws IOException {
    if (!Files.isDirectory(folder)) {
      return List.of();
    }
    return Folders.list(folder, PREFIX + "*").stream().sorted().toList();
  }

  /**
   * Restores a backup, and starts a server on the result. If a complete copy for the same time
   * exists, only the server is started. The planner is not called then, because the time may have
   * left the recovery window.
   */
  public Connection keep(
      Repository repository, Instant time, Callable<RestorePlan> planner, Consumer<String> progress)
      throws Exception {
    Path home = directory(time);
    Destination destination = Destination.in(home);
    Path data = destination.directory();
    Restore restore = new Restore(repository, progress);
    if (!Files.exists(home.resolve(COMPLETE))) {
      RestorePlan plan = planner.call();
      remove(home);
      OwnerOnly.makeFolder(home);
      try {
        Restored restored = restore.run(plan, destination);
        progress.accept(restored.summary());
        restored
            .unusableDatabases()
            .forEach(it -> progress.accept("Warning: %s.".formatted(it.describe())));
      } catch (IOException e) {
        remove(home);
        throw e;
      }
      // Run the copy as a standby without a WAL source, so that no session can make it writable.
      Durable.write(data.resolve("standby.signal"), "");
      Durable.write(home.resolve(COMPLETE), "");
    }
    Path binaries = restore.binaries(VersionFile.major(data));
    if (!Processes.any(data)) {
      start(binaries, data, home.resolve("server.log"));
    }
    return new Connection(
        binaries, SideServer.sockets(data), SideClient.connect(binaries, data).user());
  }

  private static void start(Path binaries, Path data, Path log)
      throws IOException, InterruptedException {
    // Another process may have been given the process ID in this file.
    Files.deleteIfExists(data.resolve("postmaster.pid"));
    Map<String, String> standby =
        Map.of(
            "hot_standby", "on",
            // A standby rejects serializable transactions.
            "default_transaction_isolation", "repeatable read",
            "recovery_target_timeline", "current",
            "wal_retrieve_retry_interval", "1h");
    String options =
        SideServer.prepare(data, standby).stream()
            .map(BackupSettings::quoted)
            .collect(Collectors.joining(" "));
    try {
      new Commands(binaries)
          .in(data)
          .run(
              START_TIMEOUT,
              List.of(
                  "pg_ctl",
                  "start",
                  "--timeout=" + START_TIMEOUT.toSeconds(),
                  "--pgdata=" + data,
                  "--log=" + log,
                  "--options=" + options));
    } catch (PostgresException e) {
      String reason = Files.exists(log) ? LastLines.reason(Files.readString(log)) : e.getMessage();
      throw new BackupException("PostgreSQL failed on the restored copy: " + reason, e);
    }
  }

  /** Stops a copy's server, and deletes the copy. */
  public void remove(Path home) throws Exception {
    Path data = Destination.in(home).directory();
    Files.deleteIfExists(home.resolve(COMPLETE));
    if (Files.exists(data)) {
      Processes.end(data);
      Durable.deleteTree(SideServer.sockets(data));
    }
    Scratch.delete(home);
  }
}
