package dev.regent.node.instance.process;

import dev.regent.node.disk.Durable;
import dev.regent.node.disk.Folders;
import dev.regent.node.postgres.programs.Commands;
import dev.regent.node.postgres.values.PostgresException;
import dev.regent.node.settings.ImageVariables;
import dev.regent.node.settings.syntax.Quoted;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Runs the scripts in {@code /docker-entrypoint-initdb.d} as the official image does: in
 * alphabetical order, on a server that listens only on a private socket.
 */
public record InitScripts(Commands commands, Path folder) {
  public static final Path FOLDER = Path.of("/docker-entrypoint-initdb.d");

  private static final Logger LOG = LoggerFactory.getLogger(InitScripts.class);

  /** A script may load a large dump. */
  private static final Duration TIMEOUT = Duration.ofDays(1);

  /**
   * One shell runs all scripts, so that a script can set variables for later ones. Scripts that
   * were written for the official image may use {@code docker_process_sql} and {@code psql[@]}.
   */
  private static final String RUNNER =
      """
      set -Eeo pipefail
      docker_process_sql() { psql -v ON_ERROR_STOP=1 --no-password --no-psqlrc --dbname "$POSTGRES_DB" "$@"; }
      psql=(docker_process_sql)
      run_scripts() {
        for script in "$1"/*; do
          echo "$script:"
          case $script in
            *.sh) if [ -x "$script" ]; then "$script"; else . "$script"; fi ;;
            *.sql) docker_process_sql --quiet --file "$script" ;;
            *.sql.gz) gunzip -c "$script" | docker_process_sql --quiet ;;
            *.sql.xz) xzcat "$script" | docker_process_sql --quiet ;;
            *.sql.zst) zstd -dc "$script" | docker_process_sql --quiet ;;
            *) echo "ignored, because its name does not end in .sh, .sql, .sql.gz, .sql.xz or .sql.zst" ;;
          esac
        done
      }
      """;

  /**
   * Runs the scripts, if there are any, in a new database cluster that no member uses yet.
   *
   * @throws PostgresException with the scripts' output, if one of them fails
   */
  public void run(Path directory, ImageVariables variables) throws Exception {
    if (!hasScripts()) {
      return;
    }
    LOG.info("running the scripts in {}; clients can connect when they have finished", folder);
    Path sockets = Files.createTempDirectory("regent-initdb");
    try {
      Path hba = Files.writeString(sockets.resolve("pg_hba.conf"), "local all all trust\n");
      // Nothing is archived, because a failed script discards this database cluster.
      Map<String, String> settings =
          Map.of("hba_file", hba.toString(), "port", "5432", "archive_mode", "off");
      try (TemporaryServer server = TemporaryServer.start(commands, directory, sockets, settings)) {
        // The password is passed on standard input, because other users can read command-line
        // arguments.
        commands
            .run(TIMEOUT, List.of("/bin/bash", "-s"), program(directory, sockets, variables))
            .lines()
            .forEach(line -> LOG.info("{}", line));
        server.shutDownCleanly();
      }
    } catch (PostgresException e) {
      throw new PostgresException(
          "a script in %s failed, so the cluster is not created until you correct it: %s"
              .formatted(folder, e.getMessage()),
          e);
    } finally {
      Durable.deleteTree(sockets);
    }
  }

  private boolean hasScripts() throws IOException {
    if (!Files.isDirectory(folder)) {
      return false;
    }
    if (!Files.isReadable(folder)) {
      throw new IOException(
          "cannot read %s: make it readable for the node's user".formatted(folder));
    }
    return Folders.list(folder).stream()
        .anyMatch(file -> !file.getFileName().toString().startsWith("."));
  }

  private String program(Path directory, Path sockets, ImageVariables variables)
      throws IOException {
    Map<String, String> environment =
        Map.of(
            "POSTGRES_USER", variables.user(),
            "POSTGRES_PASSWORD", variables.password().orElse(""),
            "POSTGRES_DB", variables.database(),
            "PGUSER", variables.user(),
            "PGHOST", sockets.toString(),
            "PGDATA", directory.toString());
    StringBuilder program = new StringBuilder(RUNNER);
    // Scripts often read variables of their own, such as POSTGRES_MULTIPLE_DATABASES.
    Map<String, String> all = new TreeMap<>(variables.all());
    all.putAll(environment);
    all.forEach(
        (name, value) -> program.append("export %s=%s\n".formatted(name, Quoted.shellWord(value))));
    return program
        .append("PATH=%s:$PATH\n".formatted(Quoted.shellWord(commands.folder().toString())))
        .append("run_scripts %s </dev/null\n".formatted(Quoted.shellWord(folder.toString())))
        .toString();
  }
}
