package dev.regent.node.instance.wal;

import dev.regent.node.disk.Durable;
import dev.regent.node.postgres.config.Configuration;
import dev.regent.node.postgres.config.RuntimeSettings;
import dev.regent.node.postgres.directory.ControlFile;
import dev.regent.node.postgres.directory.DataFolder;
import dev.regent.node.postgres.programs.Commands;
import dev.regent.node.postgres.programs.ProgramFailedException;
import dev.regent.node.postgres.values.PostgresException;
import dev.regent.protocol.values.Lsn;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;

/** Replays a directory's WAL up to an LSN, with a server that accepts no connections. */
public record Replay(DataFolder folder, Configuration configuration, Commands commands) {
  private static final String FILE = "regent.replay.conf";

  private static final String CONFIGURATION =
      """
      include 'postgresql.conf'
      hot_standby = off
      listen_addresses = '127.0.0.1'
      unix_socket_directories = ''
      recovery_target_inclusive = off
      recovery_target_action = shutdown
      lc_messages = 'C'
      """;

  /** The clone's configuration may name files in the directory that it will replace. */
  private static final String TRIAL =
      """
      recovery_target = immediate
      restore_command = 'false'
      logging_collector = off
      ssl = off
      """;

  /**
   * The error that PostgreSQL 15 to 19 reports if the recovery target lies before the end of the
   * backup.
   */
  private static final String INCONSISTENT =
      "requested recovery stop point is before consistent recovery point";

  /** Whether a replay was begun and is not complete. */
  public static boolean isIn(Path directory) {
    return Files.exists(directory.resolve(FILE));
  }

  /**
   * Replays all records up to this position in recovery (S8), then stops the server. The directory
   * must contain a record that begins at this position or later.
   *
   * @return why the result is not a consistent copy; empty if it is
   */
  public Optional<String> until(Lsn end) throws IOException, InterruptedException {
    configuration.changeRuntime(folder.data, old -> RuntimeSettings.EMPTY);
    configuration.generate(
        folder.data, folder.binariesMajorVersion(), ControlFile.of(folder.data).limits());
    Durable.write(folder.data.resolve("standby.signal"), "");
    Durable.delete(folder.data.resolve("recovery.signal"));
    // The lock file is stale: no server runs, but a thread of this process may have its process id.
    Durable.delete(folder.data.resolve("postmaster.pid"));
    try {
      run(folder.data, RuntimeSettings.line("recovery_target_lsn", end.toString()));
    } catch (PostgresException e) {
      if (ProgramFailedException.outputOf(e).contains(INCONSISTENT)) {
        return Optional.of("the end of its backup is not in the primary's WAL");
      }
      throw e;
    }
    return Optional.empty();
  }

  /** Recovers a prepared clone to the end of its backup, and throws if PostgreSQL cannot. */
  public void untilConsistent(Path clone) throws IOException, InterruptedException {
    Durable.delete(clone.resolve("postmaster.pid")); // An interrupted attempt may have left it.
    // A standby would wait for missing WAL, whereas an archive recovery fails.
    Durable.rename(clone.resolve("standby.signal"), clone.resolve("recovery.signal"));
    run(clone, TRIAL + RuntimeSettings.line("data_directory", clone.toString()));
    Durable.rename(clone.resolve("recovery.signal"), clone.resolve("standby.signal"));
  }

  private void run(Path directory, String target) throws IOException, InterruptedException {
    // Command-line options would conflict with other recovery targets in the existing files.
    Path own = directory.resolve(FILE);
    Durable.write(own, CONFIGURATION + target);
    commands.runToEnd(
        List.of("postgres", "-D", directory.toString(), "-c", "config_file=" + own), line -> false);
    Durable.delete(own);
  }
}
