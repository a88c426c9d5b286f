package dev.regent.node.postgres.programs;

import dev.regent.core.values.PostgresMessage;
import dev.regent.node.disk.Durable;
import dev.regent.node.postgres.values.PostgresException;
import dev.regent.node.settings.syntax.Quoted;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.regex.Pattern;

/**
 * An empty database cluster in a temporary directory, used to find out what the installed
 * PostgreSQL supports on this machine.
 */
public final class ScratchServer implements AutoCloseable {
  private static final Duration TIMEOUT = Duration.ofMinutes(2);
  private static final String DATABASE = "template1";

  private static final Pattern MISSING =
      Pattern.compile(PostgresMessage.LIBRARY_MISSING.regex() + " .*");

  private final Path folder;
  private final SingleUser server;

  /** Runs {@code initdb}, which takes about a second. */
  public ScratchServer(Commands commands) throws IOException, InterruptedException {
    folder = Files.createTempDirectory("regent-scratch");
    server = new SingleUser(commands);
    commands.run(
        TIMEOUT,
        List.of(
            "initdb",
            "--pgdata=" + folder,
            "--username=postgres",
            "--auth=trust",
            "--encoding=UTF8",
            "--locale=C",
            "--wal-segsize=1",
            "--no-sync"));
  }

  /** Returns the data directory. */
  public Path directory() {
    return folder;
  }

  /** Runs one statement. A failure carries PostgreSQL's error message. */
  public void run(String statement) throws IOException, InterruptedException {
    server.run(folder, DATABASE, List.of(statement));
  }

  /** Runs a query with one column and returns its values. */
  public List<String> ask(String query) throws IOException, InterruptedException {
    return server.ask(folder, DATABASE, query);
  }

  /**
   * Whether the library is installed. A library that refuses to load outside {@code
   * shared_preload_libraries} counts as installed.
   */
  public boolean hasLibrary(String name) throws IOException, InterruptedException {
    try {
      run("load " + Quoted.literal(name));
      return true;
    } catch (PostgresException e) {
      return !MISSING.matcher(ProgramFailedException.outputOf(e)).find();
    }
  }

  /**
   * Starts a session with these settings. Returns PostgreSQL's error, or empty if there is none.
   */
  public Optional<String> logIn(Map<String, String> settings)
      throws IOException, InterruptedException {
    List<String> command =
        new ArrayList<>(List.of("postgres", "--single", "-D", folder.toString(), "-F"));
    settings.forEach((name, value) -> command.addAll(List.of("-c", name + "=" + value)));
    command.add(DATABASE);
    try {
      server.commands().run(TIMEOUT, command);
      return Optional.empty();
    } catch (ProgramFailedException e) {
      return Optional.of(LastLines.reason(ProgramFailedException.outputOf(e)));
    }
  }

  @Override
  public void close() throws IOException {
    Durable.deleteTree(folder);
  }
}
