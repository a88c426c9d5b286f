package dev.regent.node.addon.backup.restore;

import dev.regent.node.addon.backup.repository.BackupException;
import dev.regent.node.addon.backup.repository.ChildProcess;
import dev.regent.node.addon.backup.repository.ChildProcess.Output;
import dev.regent.node.addon.backup.repository.ChildProcess.Program;
import dev.regent.protocol.text.BoundedText;
import dev.regent.protocol.text.PlainText;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;

/**
 * Runs PostgreSQL's client programs against a {@link SideServer}.
 *
 * @param user a superuser of the restored database
 */
record SideClient(Path binaries, Path sockets, String user) {
  private static final Duration TIMEOUT = Duration.ofDays(7);
  private static final int MAX_ERROR_LENGTH = 1000;

  /** Overrides role and database settings that would cancel a long dump or check. */
  private static final String OPTIONS =
      "-c statement_timeout=0 -c idle_session_timeout=0 -c default_transaction_read_only=off";

  /**
   * Returns a client with the first of these roles that exists. Several roles are tried, because a
   * backup from before Regent adopted the database lacks Regent's own role.
   */
  static SideClient connect(Path binaries, Path sockets, List<String> users)
      throws IOException, InterruptedException {
    for (String user : users.subList(0, users.size() - 1)) {
      SideClient client = new SideClient(binaries, sockets, user);
      try {
        client.run("psql", List.of("--no-psqlrc", "--list"), Output.lines(line -> {}));
        return client;
      } catch (BackupException e) {
        if (!String.valueOf(e.getMessage()).contains("role \"" + user + "\"")) {
          return client; // The role is not the problem, so the real command reports the error.
        }
      }
    }
    return new SideClient(binaries, sockets, users.getLast());
  }

  /** Runs a program, and fails with its error output. */
  void run(String program, List<String> arguments, Output output)
      throws IOException, InterruptedException {
    List<String> command = new ArrayList<>(List.of(binaries.resolve(program).toString()));
    command.addAll(arguments);
    Map<String, String> environment =
        Map.of(
            "PGHOST",
            sockets.toString(),
            "PGPORT",
            Integer.toString(SideServer.PORT),
            "PGUSER",
            user,
            "PGOPTIONS",
            OPTIONS);
    BoundedText errors = new BoundedText();
    try (ChildProcess child =
        new ChildProcess(
            new Program(command, "TERM", environment), output, in -> in.transferTo(errors))) {
      if (!child.await(TIMEOUT) || child.status() != 0) {
        String reason = errors.toString().strip().replaceAll("\\s+", " ");
        throw new BackupException(
            "%s failed on the restored copy: %s"
                .formatted(program, PlainText.of(reason, MAX_ERROR_LENGTH)));
      }
    }
  }
}
