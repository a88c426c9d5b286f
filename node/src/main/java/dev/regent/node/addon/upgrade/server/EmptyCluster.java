package dev.regent.node.addon.upgrade.server;

import dev.regent.node.postgres.directory.ControlFile;
import dev.regent.node.postgres.programs.Commands;
import dev.regent.node.settings.syntax.Quoted;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;

/**
 * Creates the empty database system of the new version, which is the target of {@code pg_upgrade}.
 */
final class EmptyCluster {
  private static final Duration TIMEOUT = Duration.ofMinutes(5);

  /** The first version whose {@code initdb} enables data checksums by default. */
  private static final int DEFAULT_CHECKSUMS_SINCE = 18;

  /**
   * The first version in which {@code max_replication_slots} no longer limits the number of
   * replication origins.
   */
  private static final int ORIGIN_LIMIT_SINCE = 18;

  private static final int SPARE_SLOTS = 10;

  private EmptyCluster() {}

  /**
   * Runs {@code initdb}. The locale does not matter, because {@code pg_upgrade} copies the old one.
   *
   * @param data the data directory of the old version
   */
  static void create(
      Commands next, int major, Path directory, Path data, RunningServer server, List<String> more)
      throws IOException, InterruptedException {
    List<String> command =
        new ArrayList<>(
            List.of(
                "initdb",
                "--pgdata=" + directory,
                "--username=postgres",
                "--auth=trust", // Only this user can reach the socket.
                "--encoding=UTF8",
                "--locale=C",
                "--no-sync",
                "--wal-segsize=" + (ControlFile.of(data).segmentSize() >> 20)));
    if (server.checksums()) {
      command.add("--data-checksums");
    } else if (major >= DEFAULT_CHECKSUMS_SINCE) {
      command.add("--no-data-checksums");
    }
    command.addAll(more);
    next.run(TIMEOUT, command);
    Files.writeString(directory.resolve("postgresql.auto.conf"), settings(major, server));
  }

  /**
   * Returns the settings that {@code pg_upgrade} needs to restore the schema. The operator's
   * extension settings are included, because some extensions, such as pg_cron, cannot be created
   * without them. The limits leave enough replication origins, because each subscription needs one.
   */
  private static String settings(int major, RunningServer server) {
    int limit = server.logicalSlots() + server.subscriptions() + SPARE_SLOTS;
    return """
        wal_level = logical
        max_replication_slots = %d
        %s
        shared_preload_libraries = %s
        %s
        """
        .formatted(
            limit,
            major >= ORIGIN_LIMIT_SINCE ? "max_active_replication_origins = " + limit : "",
            Quoted.literal(server.libraries()),
            server.schemaSettings());
  }
}
