package dev.regent.node.addon.backup.restore;

import dev.regent.node.addon.backup.catalog.BackupException;
import dev.regent.node.addon.backup.repository.BackupProgram;
import dev.regent.node.addon.backup.repository.PgBackRest.Watchdog;
import dev.regent.node.addon.backup.repository.StallWatch;
import dev.regent.node.disk.Durable;
import dev.regent.node.disk.VersionFile;
import dev.regent.node.postgres.directory.ControlFile;
import dev.regent.node.postgres.programs.LastLines;
import dev.regent.node.postgres.programs.ServerSocketFolder;
import dev.regent.node.runtime.Lines;
import dev.regent.node.runtime.Output;
import dev.regent.node.runtime.RunningProgram;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;

/**
 * A PostgreSQL server on a restored copy, isolated from the cluster. It listens only on a private
 * Unix-domain socket, archives nothing, and runs no subscriptions or scheduled jobs.
 */
final class SideServer implements AutoCloseable {
  private static final int PORT = SideClient.PORT;

  private static final Duration POLL_INTERVAL = Duration.ofMillis(20);
  private static final int KEPT_LOG_LINES = 20;

  /**
   * These settings override the backup's configuration, which was written for the member from which
   * the backup was taken.
   */
  private static final Map<String, String> ISOLATION =
      Map.ofEntries(
          Map.entry("listen_addresses", ""),
          Map.entry("port", Integer.toString(PORT)),
          Map.entry("ssl", "off"),
          Map.entry("cluster_name", "regent-restore"),
          Map.entry("archive_mode", "off"),
          Map.entry("archive_cleanup_command", ""),
          Map.entry("recovery_end_command", ""),
          Map.entry("restore_command", ""),
          Map.entry("primary_conninfo", ""),
          Map.entry("primary_slot_name", ""),
          Map.entry("synchronous_standby_names", ""),
          Map.entry("recovery_min_apply_delay", "0"),
          Map.entry("max_worker_processes", "0"),
          Map.entry("max_logical_replication_workers", "0"),
          Map.entry("autovacuum", "off"),
          // The member's own server needs the machine's memory and disk space.
          Map.entry("shared_buffers", "256MB"),
          Map.entry("huge_pages", "off"),
          Map.entry("max_wal_size", "1GB"),
          Map.entry("wal_keep_size", "0"),
          // pgBackRest has already synced the restored files. The syncfs method would also wait for
          // the writes of the member's own server.
          Map.entry("recovery_init_sync_method", "fsync"),
          Map.entry("logging_collector", "off"),
          Map.entry("log_destination", "stderr"),
          Map.entry("log_min_messages", "warning"),
          Map.entry("log_error_verbosity", "default"),
          Map.entry("log_line_prefix", "%m [%p] "),
          Map.entry("log_timezone", "UTC"),
          Map.entry("lc_messages", "C"));

  private final Path binaries;
  private final Path directory;
  private final Deque<String> log = new ArrayDeque<>();
  private final RunningProgram process;

  /** Starts the server, and passes each line of its log to the listener. */
  SideServer(Path binaries, Path directory, Map<String, String> settings, Consumer<String> listener)
      throws IOException, InterruptedException {
    this.binaries = binaries;
    this.directory = directory;
    List<String> command =
        new ArrayList<>(
            List.of(binaries.resolve("postgres").toString(), "-D", directory.toString()));
    command.addAll(prepare(directory, settings));
    Output output = new Lines(listener.andThen(this::remember));
    process = BackupProgram.of(command, "INT").output(output).errors(output).start();
  }

  /**
   * Starts a server on a temporary copy that was shut down cleanly. The copy's prepared
   * transactions are discarded first, because a reader would wait for their locks forever.
   * PostgreSQL treats a transaction without its state file as aborted.
   */
  static SideServer startWithoutPreparedTransactions(Path binaries, Path directory)
      throws IOException, InterruptedException {
    for (Path file : Durable.contents(directory.resolve("pg_twophase"))) {
      Files.delete(file);
    }
    return new SideServer(binaries, directory, Map.of(), line -> {});
  }

  /** Returns the directory of the socket, which only this operating system user can enter. */
  static Path sockets(Path directory) {
    return new ServerSocketFolder(directory, PORT).folder;
  }

  /** Creates the socket directory, and returns the server's command-line options. */
  static List<String> prepare(Path directory, Map<String, String> settings)
      throws IOException, InterruptedException {
    new ServerSocketFolder(directory, PORT).renew();
    Path sockets = sockets(directory);
    Map<String, String> all = new LinkedHashMap<>();
    ControlFile.of(directory).limits().forEach((name, limit) -> all.put(name, limit.toString()));
    all.putAll(ISOLATION);
    all.put("data_directory", directory.toString());
    all.put("external_pid_file", sockets.resolve("pid").toString());
    all.put("unix_socket_directories", '"' + sockets.toString() + '"');
    all.put(
        "hba_file", Files.writeString(sockets.resolve("hba"), "local all all trust\n").toString());
    all.put("ident_file", Files.writeString(sockets.resolve("ident"), "").toString());
    if (VersionFile.major(directory) >= 17) {
      all.put("sync_replication_slots", "off");
      all.put("synchronized_standby_slots", "");
    }
    all.putAll(settings);
    return all.entrySet().stream().map(it -> "--" + it.getKey() + "=" + it.getValue()).toList();
  }

  /** Waits until the server accepts connections, which may take as long as a whole recovery. */
  void awaitReady(Watchdog watchdog) throws IOException, InterruptedException {
    while (!isReady()) {
      if (process.await(POLL_INTERVAL)) {
        throw BackupException.reported("PostgreSQL failed on the restored copy: ", reason());
      }
      watchdog.check();
    }
  }

  /** Throws if the server hangs. */
  void check(StallWatch stall) throws BackupException {
    stall.check(process);
  }

  private boolean isReady() {
    try {
      return Files.readAllLines(directory.resolve("postmaster.pid")).stream()
          .anyMatch(line -> line.strip().equals("ready"));
    } catch (IOException e) {
      return false; // The server has not written the file yet.
    }
  }

  /** Returns an object that runs client programs, such as {@code psql}, against this server. */
  SideClient client() throws IOException, InterruptedException {
    return SideClient.connect(binaries, directory);
  }

  /** Shuts the server down, and fails unless that left the directory in a clean state. */
  void shutDown() throws IOException, InterruptedException {
    process.stop();
    if (!process.await(Duration.ofDays(1)) || !ControlFile.of(directory).shutDown()) {
      throw BackupException.reported("the restored copy did not shut down cleanly: ", reason());
    }
  }

  private synchronized void remember(String line) {
    if (log.size() == KEPT_LOG_LINES) {
      log.removeFirst();
    }
    log.addLast(line);
  }

  /**
   * Returns why the server failed: the errors that {@code restore_command} printed, followed by
   * PostgreSQL's own errors.
   */
  private synchronized String reason() {
    return LastLines.reason(String.join("\n", log));
  }

  @Override
  public void close() throws IOException {
    process.close();
    Durable.deleteTree(sockets(directory));
  }
}
