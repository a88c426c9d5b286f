package dev.regent.node.postgres.programs;

import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.regex.Pattern;

/**
 * Runs SQL in PostgreSQL's single-user mode, without a socket, other sessions or authentication.
 * Passwords are passed on standard input.
 */
public record SingleUser(Commands commands) {
  private static final Duration TIMEOUT = Duration.ofMinutes(2);

  /** The timeout for recovery. It is long, because replaying WAL may take hours. */
  private static final Duration RECOVERY_TIMEOUT = Duration.ofDays(7);

  /**
   * These options override settings of an adopted directory that could log the statements,
   * interrupt them or load code.
   */
  private static final List<String> OPTIONS =
      List.of(
          "exit_on_error=on",
          "search_path=pg_catalog",
          "log_min_error_statement=panic",
          "log_statement=none",
          "log_min_duration_statement=-1",
          "log_min_duration_sample=-1",
          "log_transaction_sample_rate=0",
          "log_duration=off",
          "shared_preload_libraries=",
          "session_preload_libraries=",
          "local_preload_libraries=",
          "default_transaction_read_only=off",
          "statement_timeout=0");

  /**
   * Runs the lines one after the other, each as one transaction, and stops at the first failure.
   * Semicolons separate the statements of a line.
   */
  public String run(Path directory, String database, List<String> lines)
      throws IOException, InterruptedException {
    List<String> command = command(directory, OPTIONS, database);
    return commands.run(TIMEOUT, command, String.join("\n", lines) + "\n");
  }

  /**
   * Recovers a restored backup up to the recovery target in the backup's configuration files.
   * PostgreSQL then starts a new timeline and shuts down.
   */
  public void recover(Path directory) throws IOException, InterruptedException {
    List<String> settings =
        List.of("recovery_target_action=promote", "hot_standby=off", "log_min_messages=fatal");
    commands.run(RECOVERY_TIMEOUT, command(directory, settings, "template1"), "");
  }

  /** Returns the command that starts a server with these settings, followed by the last words. */
  public static List<String> command(Path directory, List<String> settings, String... last) {
    List<String> command =
        new ArrayList<>(List.of("postgres", "--single", "-D", directory.toString()));
    settings.forEach(setting -> command.addAll(List.of("-c", setting)));
    command.addAll(List.of(last));
    return command;
  }

  /** Runs a query with one column, and returns its values. */
  public List<String> ask(Path directory, String database, String query)
      throws IOException, InterruptedException {
    return values(run(directory, database, List.of(query)), "\\S+");
  }

  /** Returns the values in the output of {@link #run} whose column name matches this pattern. */
  public static List<String> values(String output, String column) {
    Pattern value = Pattern.compile("(?m)^\\s*\\d+: %s = \"(.*)\"\t\\(typeid".formatted(column));
    return value.matcher(output).results().map(each -> each.group(1)).toList();
  }
}
