package dev.regent.node.addon.setup.host;

import com.fasterxml.jackson.databind.JsonNode;
import dev.regent.protocol.text.PlainJson;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * Acts as the user postgres. Root must not open files in that user's directories, because the user
 * could have planted symbolic links there.
 */
public record PostgresUser(Host host) {
  private static final String REPLACE =
      "cat >\"$0.new\" && { [ ! -e \"$0\" ] || chmod --reference=\"$0\" \"$0.new\"; }"
          + " && sync \"$0.new\" && mv \"$0.new\" \"$0\" && sync \"${0%/*}\"";

  /** The owner of a database can define functions and operators, and set these parameters. */
  private static final String OPTIONS =
      "PGOPTIONS=-c statement_timeout=0 -c search_path=pg_catalog -c role=none";

  /** Runs a program. Each argument is converted to a string. */
  public Programs.Result run(Object... command) throws IOException {
    return runWith("", command);
  }

  /** Returns the machine's programs as this user runs them. */
  public Programs programs() {
    return (command, input) -> runWith(input, command.toArray());
  }

  private Programs.Result runWith(String input, Object... command) throws IOException {
    List<String> all =
        Stream.concat(
                Stream.of("runuser", "-u", "postgres", "--"),
                Stream.of(command).map(String::valueOf))
            .toList();
    return host.programs().run(all, input);
  }

  /** Reads a file, one character for each byte. Returns empty if it cannot be read. */
  public Optional<String> read(Path file) throws IOException {
    return Optional.of(run("cat", file))
        .filter(Programs.Result::succeeded)
        .map(Programs.Result::bytes);
  }

  /** Replaces a file atomically and durably, and keeps its mode. */
  public void write(Path file, String bytes) throws IOException {
    runWith(bytes, "sh", "-c", REPLACE, file).orFail();
  }

  /** Runs SQL on the server. */
  public Programs.Result psql(LocalServer server, String sql) throws IOException {
    // This encoding passes the bytes of configuration files unchanged.
    List<String> command = new ArrayList<>(List.of("env", "PGCLIENTENCODING=SQL_ASCII", OPTIONS));
    command.addAll(server.psql());
    command.addAll(List.of("-XAtqw", "-v", "ON_ERROR_STOP=1"));
    return runWith(sql, command.toArray());
  }

  /** Runs a query, and returns an array with one object for each row. */
  public JsonNode query(LocalServer server, String sql) throws IOException {
    return PlainJson.mapper()
        .readTree(
            psql(server, "select coalesce(json_agg(found), '[]') from (%s) found".formatted(sql))
                .orFail()
                .bytes());
  }

  /**
   * Whether a server uses this directory. After a power loss, the process ID in the lock file may
   * belong to another program, which {@code pg_ctl} would take for the server.
   */
  public boolean runsServer(Path data) throws IOException {
    String pid = read(data.resolve("postmaster.pid")).orElse("").lines().findFirst().orElse("");
    return pid.matches("-?\\d{1,9}")
        && read(Path.of("/proc", pid.replace("-", ""), "comm"))
            .filter(program -> program.matches("(postgres|postmaster)\n"))
            .isPresent();
  }
}
