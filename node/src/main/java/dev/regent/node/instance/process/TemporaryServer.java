package dev.regent.node.instance.process;

import dev.regent.node.postgres.programs.Commands;
import dev.regent.node.postgres.programs.LastLines;
import dev.regent.node.postgres.values.PostgresException;
import dev.regent.node.runtime.Deadline;
import dev.regent.node.runtime.RunningProgram;
import java.io.IOException;
import java.lang.ProcessBuilder.Redirect;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;

/**
 * A server in a disposable data directory. It listens only on a private Unix-domain socket, and
 * never outlives this process.
 */
public final class TemporaryServer implements AutoCloseable {

  private static final Duration START_TIMEOUT = Duration.ofMinutes(1);
  private static final Duration POLL_INTERVAL = Duration.ofMillis(20);

  /** Only a backstop, because the shutdown checkpoint may take very long. */
  private static final Duration SHUTDOWN_TIMEOUT = Duration.ofDays(1);

  private static final String READY = "ready";

  /** The directory of the server's socket. */
  public final Path sockets;

  private final RunningProgram shell;

  private TemporaryServer(Path sockets, RunningProgram shell) {
    this.sockets = sockets;
    this.shell = shell;
  }

  /**
   * Starts the server and returns when it accepts sessions.
   *
   * @param directory a data directory created by {@code initdb}
   * @param sockets the directory for the server's socket and log
   */
  public static TemporaryServer start(
      Commands commands, Path directory, Path sockets, Map<String, String> settings)
      throws Exception {
    List<String> command =
        new ArrayList<>(
            List.of(
                "postgres",
                "-D",
                directory.toString(),
                "-k",
                sockets.toString(),
                "-c",
                "listen_addresses="));
    settings.forEach((name, value) -> command.addAll(List.of("-c", name + "=" + value)));
    Path log = sockets.resolve("server.log");
    TemporaryServer server =
        new TemporaryServer(
            sockets,
            commands
                .program(command)
                .tiedToThisProcess("QUIT", START_TIMEOUT)
                .output(Redirect.to(log.toFile()))
                .errorsToOutput()
                .start());
    boolean ready =
        Deadline.after(START_TIMEOUT)
                .await(POLL_INTERVAL, () -> isReady(directory) || !server.shell.isRunning())
            && server.shell.isRunning();
    if (!ready) {
      server.close();
      throw new PostgresException(LastLines.reason(Files.readString(log)));
    }
    return server;
  }

  private static boolean isReady(Path directory) {
    return LockFile.read(directory).lines().stream().anyMatch(line -> line.strip().equals(READY));
  }

  /** Stops the server with a fast shutdown, so that its data directory can be used afterwards. */
  public void shutDownCleanly() throws IOException, InterruptedException {
    if (shell.isRunning()) {
      shell.send("INT\n");
    }
    if (!shell.exitsWithin(SHUTDOWN_TIMEOUT) || shell.status() != 0) {
      throw new PostgresException(
          LastLines.reason(Files.readString(sockets.resolve("server.log"))));
    }
  }

  @Override
  public void close() {
    shell.close();
  }
}
