package dev.regent.node.addon.upgrade.server;

import dev.regent.node.postgres.programs.Commands;
import dev.regent.node.postgres.programs.LastLines;
import dev.regent.node.postgres.programs.SingleUser;
import dev.regent.node.postgres.values.PostgresException;
import dev.regent.node.settings.syntax.Quoted;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.stream.Stream;

/**
 * Runs SQL on a stopped data directory in single-user mode, with the directory's preloaded
 * libraries. No background worker runs in that mode, so subscriptions and scheduled jobs cannot
 * start.
 */
record SingleUserServer(Commands programs, Path directory) {
  /** The timeout is long, because the server may have to replay WAL first. */
  private static final Duration TIMEOUT = Duration.ofHours(2);

  private static final List<String> SETTINGS =
      List.of(
          "exit_on_error=on",
          "synchronous_commit=local",
          "default_transaction_read_only=off",
          "statement_timeout=0",
          "search_path=pg_catalog",
          "log_destination=stderr",
          "shared_buffers=128MB",
          "huge_pages=off");

  /** Runs each statement in its own transaction. A statement must not contain a line break. */
  void run(String database, List<String> statements, String... settings)
      throws IOException, InterruptedException {
    List<String> all = Stream.concat(SETTINGS.stream(), Stream.of(settings)).toList();
    List<String> command = SingleUser.command(directory, all, "--", database);
    try {
      programs.run(TIMEOUT, command, String.join("\n", statements) + "\n");
    } catch (PostgresException e) {
      throw new PostgresException(LastLines.reason(String.valueOf(e.getMessage())), e);
    }
  }

  /**
   * Runs a query with one column, and returns its values. They must be printable ASCII without
   * backslashes.
   */
  List<String> ask(String database, String query) throws IOException, InterruptedException {
    Path file = directory.resolve("regent.query.tmp");
    try {
      String path = Quoted.literal(file.toString());
      run(database, List.of("copy (%s) to %s".formatted(query.replace('\n', ' '), path)));
      return Files.readAllLines(file);
    } finally {
      Files.deleteIfExists(file);
    }
  }
}
