package dev.regent.node.addon.pooler.pgbouncer;

import dev.regent.node.addon.pooler.filter.FilterSettings;
import dev.regent.node.runtime.Program;
import java.lang.ProcessBuilder.Redirect;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * Where this pooler listens, and where its files are.
 *
 * @param folder the operator's directory with {@code members}, {@code passwords}, {@code tls} and
 *     {@code pgbouncer.ini}, all of which are optional
 * @param ini a second file with the operator's PgBouncer settings, which need not exist
 * @param run the directory for the generated files and PgBouncer's Unix socket
 * @param listen the addresses for clients, in the format of PgBouncer's {@code listen_addr}
 * @param log where PgBouncer and the statement filter write their messages
 */
public record PoolerSettings(
    Path folder, Optional<Path> ini, Path run, String listen, int port, Redirect log) {
  /** Sends a program's output to the log. */
  Program withLog(Program program) {
    return program.output(log).errors(log);
  }

  List<Path> operatorFiles() {
    return Stream.concat(Stream.of(folder.resolve("pgbouncer.ini")), ini.stream()).toList();
  }

  /** The generated configuration of PgBouncer. */
  Path configuration() {
    return generated("ini");
  }

  /** A temporary configuration, with which changed settings are tested. */
  Path trialConfiguration() {
    return generated("trial");
  }

  /** The included file that names the primary. */
  Path server() {
    return generated("server");
  }

  /** PgBouncer's {@code auth_file}. */
  Path users() {
    return generated("users");
  }

  /** The directory with the statement filter's settings and socket. */
  Path filter() {
    return run.resolve("regent-filter." + port);
  }

  Path filterSettings() {
    return filter().resolve(FilterSettings.FILE);
  }

  /** The operator's directory with a password file for each role. */
  Path passwords() {
    return folder.resolve("passwords");
  }

  Path socket() {
    return run.resolve(".s.PGSQL." + port);
  }

  private Path generated(String suffix) {
    return run.resolve("regent-pooler.%d.%s".formatted(port, suffix));
  }
}
