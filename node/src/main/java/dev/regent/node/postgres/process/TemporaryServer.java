package dev.regent.node.postgres.process;

import dev.regent.node.postgres.api.PostgresException;
import dev.regent.node.postgres.log.LastLines;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;

/**
 * A server in a disposable data directory. It listens only on a private Unix-domain socket, and
 * never outlives this process.
 */
public final class TemporaryServer implements AutoCloseable {
  /**
   * A shell script that stops the server when its standard input closes, which also happens if this
   * process dies.
   */
  private static final String UNTIL_INPUT_ENDS =
      "\"$@\" & server=$!; read -r signal; kill -${signal:-QUIT} $server; wait $server";

  private static final Duration START_TIMEOUT = Duration.ofMinutes(1);
  private static final Duration POLL_INTERVAL = Duration.ofMillis(20);
  private static final String READY = "ready";

  /** The directory of the server's socket. */
  public final Path sockets;

  private final Process shell;

  private TemporaryServer(Path sockets, Process shell) {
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
                "/bin/sh",
                "-c",
                UNTIL_INPUT_ENDS,
                "sh",
                commands.folder().resolve("postgres").toString(),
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
                .builder(command)
                .redirectErrorStream(true)
                .redirectOutput(log.toFile())
                .start());
    boolean ready =
        Polling.until(
                START_TIMEOUT, POLL_INTERVAL, () -> isReady(directory) || !server.shell.isAlive())
            && server.shell.isAlive();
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
    shell.getOutputStream().write("INT\n".getBytes(StandardCharsets.US_ASCII));
    shell.getOutputStream().flush();
    if (shell.waitFor() != 0) {
      throw new PostgresException(
          LastLines.reason(Files.readString(sockets.resolve("server.log"))));
    }
  }

  @Override
  public void close() throws IOException {
    shell.getOutputStream().close();
    try {
      shell.waitFor(START_TIMEOUT.toSeconds(), TimeUnit.SECONDS);
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    }
  }
}
