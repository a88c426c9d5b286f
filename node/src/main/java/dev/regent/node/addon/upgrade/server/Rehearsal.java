package dev.regent.node.addon.upgrade.server;

import dev.regent.node.disk.Durable;
import dev.regent.node.postgres.api.PostgresException;
import dev.regent.node.postgres.directory.SideFolder;
import dev.regent.node.postgres.process.Commands;
import dev.regent.node.postgres.process.ServerSocketFolder;
import dev.regent.node.postgres.process.TemporaryServer;
import dev.regent.protocol.status.Finding;
import dev.regent.protocol.status.ProblemCode;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.regex.Pattern;
import java.util.stream.Collectors;

/**
 * Rehearses an upgrade while the old server is running: runs {@code pg_upgrade --check}, then
 * restores the whole schema into an empty database system of the new version. The old server is
 * only read.
 */
final class Rehearsal implements AutoCloseable {
  private static final Duration TIMEOUT = Duration.ofHours(2);

  /** The number of attempts to dump the schema, because a recovery conflict may cancel the dump. */
  private static final int ATTEMPTS = 5;

  private static final String CANCELLED = "conflict with recovery";
  private static final Pattern ERROR = Pattern.compile("ERROR: +(.*)");

  /**
   * This error is harmless, because {@code initdb} has already created the role in the new system.
   */
  private static final String EXPECTED = "role \"postgres\" already exists";

  private static final int NAMED = 5;

  private final Commands old;
  private final Commands next;
  private final Path data;
  private final int port;
  private final RunningServer server;
  private final Path folder;
  private final Path directory;

  /**
   * Creates an empty working folder for the rehearsal.
   *
   * @param old the binaries of the running server
   * @param next the binaries of the new version
   * @param port the port of the running server
   */
  Rehearsal(Commands old, Commands next, Path data, int port, RunningServer server)
      throws IOException {
    this.old = old;
    this.data = data;
    this.port = port;
    this.server = server;
    this.folder = new SideFolder(data).rehearsal();
    this.directory = folder.resolve("new");
    this.next = next.in(folder);
  }

  /** Creates the empty database system with the same checksum and WAL options as the old one. */
  void create(int major) throws IOException, InterruptedException {
    EmptyCluster.create(next, major, directory, data, server, List.of());
  }

  /** Runs {@code pg_upgrade --check}, and returns the problem that it reports, if any. */
  List<Finding> check() throws IOException, InterruptedException {
    Path shown = new OldPrograms(old).in(folder.resolve("old"));
    try {
      next.run(
          TIMEOUT,
          List.of(
              "pg_upgrade",
              "--check",
              "--old-bindir=" + shown,
              "--new-bindir=" + next.folder(),
              "--old-datadir=" + data,
              "--new-datadir=" + directory,
              "--old-port=" + port,
              // pg_upgrade requires two different ports. The new port is used only in the name of a
              // Unix socket.
              "--new-port=" + (port == 1 ? 2 : port - 1),
              "--socketdir=" + folder,
              "--username=postgres"));
      return List.of();
    } catch (PostgresException e) {
      return List.of(CheckOutput.finding(String.valueOf(e.getMessage())));
    }
  }

  /** Restores the schema into the new version, and reports the errors. */
  List<Finding> schema() throws Exception {
    Path dump = folder.resolve("schema.sql");
    dump(dump);
    String said;
    try (TemporaryServer trial =
        TemporaryServer.start(
            next,
            directory,
            folder,
            Map.of(
                "port", Integer.toString(port),
                "fsync", "off",
                "autovacuum", "off",
                // Subscriptions and the jobs of extensions must not run in the rehearsal.
                "max_logical_replication_workers", "0",
                "max_worker_processes", "0"))) {
      said =
          next.run(
              TIMEOUT,
              List.of(
                  "psql",
                  "--no-psqlrc",
                  "--quiet",
                  "--output=/dev/null",
                  "--host=" + trial.sockets,
                  "--port=" + port,
                  "--username=postgres",
                  "--dbname=postgres",
                  "--file=" + dump));
    }
    Set<String> errors =
        ERROR
            .matcher(said)
            .results()
            .map(error -> error.group(1))
            .filter(error -> !error.equals(EXPECTED))
            .collect(Collectors.toCollection(LinkedHashSet::new));
    return errors.isEmpty()
        ? List.of()
        : List.of(
            UpgradeFindings.obstacle(
                ProblemCode.UPGRADE_SCHEMA_INCOMPATIBLE,
                "the new version rejects parts of the schema: "
                    + errors.stream().limit(NAMED).collect(Collectors.joining("; "))
                    + (errors.size() > NAMED ? "; and more" : ""),
                "change or drop these objects, then check again; for a syntax error, first"
                    + " update the new version's packages"));
  }

  /** Dumps the schema without tablespaces, because the running server uses their directories. */
  private void dump(Path to) throws IOException, InterruptedException {
    List<String> command =
        List.of(
            "pg_dumpall",
            "--schema-only",
            "--no-role-passwords",
            "--no-tablespaces",
            "--no-sync",
            "--host=" + new ServerSocketFolder(data, port).folder,
            "--port=" + port,
            "--username=postgres",
            "--file=" + to);
    for (int attempt = 1; ; attempt++) {
      try {
        next.run(TIMEOUT, command);
        return;
      } catch (PostgresException e) {
        if (attempt == ATTEMPTS || !String.valueOf(e.getMessage()).contains(CANCELLED)) {
          throw e;
        }
      }
    }
  }

  @Override
  public void close() throws IOException {
    Durable.deleteTree(folder);
  }
}
