package dev.regent.node.addon.backup.restore;

import dev.regent.node.addon.backup.catalog.BackupException;
import dev.regent.node.addon.backup.repository.BackupProgram;
import dev.regent.node.addon.backup.repository.PgBackRest.Watchdog;
import dev.regent.node.postgres.config.HostAuthentication;
import dev.regent.node.postgres.programs.ServerSocketFolder;
import dev.regent.node.postgres.sql.Sessions;
import dev.regent.node.runtime.Lines;
import dev.regent.node.runtime.Output;
import dev.regent.node.runtime.RunningProgram;
import dev.regent.protocol.text.BoundedText;
import dev.regent.protocol.text.PlainText;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CopyOnWriteArrayList;

/**
 * Runs PostgreSQL's client programs against a {@link SideServer}.
 *
 * @param directory the server's data directory
 * @param user a superuser of the restored database
 */
record SideClient(Path binaries, Path directory, String user) {
  static final int PORT = 5432;

  private static final Duration POLL_INTERVAL = Duration.ofMillis(250);
  private static final int MAX_ERROR_LENGTH = 1000;

  /** A prepared transaction that has locked a system catalog blocks every login. */
  private static final String CONNECT_TIMEOUT_SECONDS = "120";

  /**
   * Returns a client with the first superuser role that exists. Several roles are tried, because a
   * backup from before Regent adopted the database lacks Regent's own role.
   */
  static SideClient connect(Path binaries, Path directory)
      throws IOException, InterruptedException {
    List<String> users = HostAuthentication.SUPERVISORS;
    for (String user : users.subList(0, users.size() - 1)) {
      SideClient client = new SideClient(binaries, directory, user);
      try {
        client.run("psql", List.of("--no-psqlrc", "--list"), new Lines(line -> {}));
        return client;
      } catch (BackupException e) {
        if (!e.output().contains("role \"" + user + "\"")) {
          return client; // The role is not the problem, so the real command reports the error.
        }
      }
    }
    return new SideClient(binaries, directory, users.getLast());
  }

  /** Runs a query, and returns its rows. It cannot resolve a name to a client's function. */
  List<String> query(String database, String query) throws IOException, InterruptedException {
    return psql("-XAtqc", "set search_path = pg_catalog", "-c", query, database);
  }

  /**
   * Queries a shared catalog. An administrator may have dropped or closed any standard database.
   */
  List<String> queryAnyDatabase(String query) throws IOException, InterruptedException {
    for (String database : List.of(HostAuthentication.MEMBERS_DATABASE, "postgres")) {
      try {
        return query(database, query);
      } catch (BackupException e) {
        // The error of the last attempt is reported.
      }
    }
    return query("template1", query);
  }

  /** Runs {@code psql}, and returns the lines of its output. */
  List<String> psql(String... arguments) throws IOException, InterruptedException {
    List<String> lines = new CopyOnWriteArrayList<>();
    run("psql", List.of(arguments), new Lines(lines::add));
    return lines;
  }

  /** Runs a program, and fails with its error output. */
  void run(String program, List<String> arguments, Output output)
      throws IOException, InterruptedException {
    run(program, arguments, output, () -> {});
  }

  /** Runs a program until it ends or the watchdog cancels it. */
  void run(String program, List<String> arguments, Output output, Watchdog watchdog)
      throws IOException, InterruptedException {
    List<String> command = new ArrayList<>(List.of(binaries.resolve(program).toString()));
    command.addAll(arguments);
    Map<String, String> environment =
        Map.of(
            "PGHOST",
            new ServerSocketFolder(directory, PORT).folder.toString(),
            "PGPORT",
            Integer.toString(PORT),
            "PGUSER",
            user,
            "PGCONNECT_TIMEOUT",
            CONNECT_TIMEOUT_SECONDS,
            "PGOPTIONS",
            Sessions.overrides(directory));
    BoundedText errors = new BoundedText();
    try (RunningProgram child =
        BackupProgram.of(command, "TERM")
            .with(environment)
            .output(output)
            .errors(in -> in.transferTo(errors))
            .start()) {
      while (!child.await(POLL_INTERVAL)) {
        watchdog.check();
      }
      if (child.status() != 0) {
        String reason = errors.toString().strip().replaceAll("\\s+", " ");
        throw BackupException.reported(
            program + " failed on the restored copy: ", PlainText.of(reason, MAX_ERROR_LENGTH));
      }
    }
  }
}
