package dev.regent.node.instance.server;

import dev.regent.core.values.PostgresMessage;
import dev.regent.node.disk.Durable;
import dev.regent.node.disk.Folders;
import dev.regent.node.disk.VersionFile;
import dev.regent.node.instance.process.SharedMemory;
import dev.regent.node.postgres.config.Configuration;
import dev.regent.node.postgres.config.OfflineSettings;
import dev.regent.node.postgres.directory.ControlFile;
import dev.regent.node.postgres.programs.Commands;
import dev.regent.node.postgres.programs.LastLines;
import dev.regent.node.postgres.programs.ProgramFailedException;
import dev.regent.node.postgres.programs.ScratchServer;
import dev.regent.node.postgres.values.PostgresException;
import dev.regent.node.settings.PostgresSettings;
import java.io.IOException;
import java.net.ServerSocket;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;

/**
 * Tests whether PostgreSQL would start with given settings, and whether clients could log in. A
 * real postmaster starts on a spare port, in a temporary directory without WAL. It loads its
 * libraries and certificates, opens its sockets and allocates its memory, and exits where recovery
 * would begin.
 */
public final class SettingsTrial {
  private static final Duration TIMEOUT = Duration.ofSeconds(10);

  /** The number of blocks in a megabyte, with the usual block size. */
  private static final int BLOCKS_PER_MEGABYTE = 128;

  /** The smallest {@code shared_buffers} that PostgreSQL accepts. */
  private static final int MIN_BLOCKS = 16;

  /** The error of a server that has passed every step before recovery. */
  private static final String AT_RECOVERY = "required WAL directory";

  private final Path data;
  private final Configuration configuration;
  private final Commands commands;

  /** The settings that were accepted last. */
  private volatile Map<String, String> accepted = Map.of();

  public SettingsTrial(Path data, Configuration configuration, Commands commands) {
    this.data = data;
    this.configuration = configuration;
    this.commands = commands;
  }

  /** Whether the last test accepted these settings. */
  boolean hasAccepted(PostgresSettings settings) {
    return settings.own().equals(accepted);
  }

  /**
   * Why PostgreSQL would not start with these settings; empty if it would. Changes nothing.
   *
   * @throws PostgresException if the test itself failed
   */
  Optional<String> objection(PostgresSettings settings) throws IOException, InterruptedException {
    return objection(settings, data, true);
  }

  /**
   * Like {@link #objection(PostgresSettings)}, but without the login, which needs a new database.
   */
  Optional<String> startObjection(PostgresSettings settings)
      throws IOException, InterruptedException {
    return objection(settings, data, false);
  }

  /**
   * Like {@link #objection(PostgresSettings)}, but with the configuration files of another
   * directory.
   */
  public Optional<String> objection(PostgresSettings settings, Path configured)
      throws IOException, InterruptedException {
    return objection(settings, configured, true);
  }

  private Optional<String> objection(PostgresSettings settings, Path configured, boolean logsIn)
      throws IOException, InterruptedException {
    Path scratch = Files.createTempDirectory("regent-trial");
    try {
      Files.copy(data.resolve(VersionFile.NAME), scratch.resolve(VersionFile.NAME));
      copyFolders(scratch);
      Files.write(scratch.resolve(ControlFile.PATH), ControlFile.bytes(data));
      configuration.generateWhole(
          configured, settings, VersionFile.major(scratch), ControlFile.of(data).limits(), scratch);
      OfflineSettings prepared = new OfflineSettings(commands, scratch);
      Optional<String> objection = start(scratch, prepared, settings);
      objection = objection.isPresent() ? objection : tooFewSlots(prepared);
      objection = objection.isPresent() || !logsIn ? objection : logIn(prepared);
      accepted = objection.isEmpty() ? settings.own() : accepted;
      return objection;
    } catch (ProgramFailedException e) {
      if (!e.hasExitedByItself()) {
        throw e;
      }
      return Optional.of(named(LastLines.reason(ProgramFailedException.outputOf(e))));
    } finally {
      Durable.deleteTree(scratch);
    }
  }

  /** PostgreSQL counts the existing slots only during recovery, which the trial does not reach. */
  private Optional<String> tooFewSlots(OfflineSettings prepared)
      throws IOException, InterruptedException {
    long slots = Folders.names(data.resolve("pg_replslot")).count();
    return slots > Configuration.OF_MEMBERS
            && slots > Long.parseLong(prepared.value("max_replication_slots"))
        ? Optional.of("max_replication_slots is too low for the %d existing slots".formatted(slots))
        : Optional.empty();
  }

  /**
   * Prefixes the names of the settings involved, because some of PostgreSQL's messages omit them.
   */
  private static String named(String reason) {
    if (PostgresMessage.LIBRARY_MISSING.isIn(reason)) {
      return "shared_preload_libraries or session_preload_libraries: " + reason;
    }
    if (PostgresMessage.CIPHERS_INVALID.isIn(reason)) {
      return "ssl_ciphers or ssl_tls13_ciphers: " + reason;
    }
    return reason.contains("could not map anonymous shared memory")
        ? "shared_buffers or huge_pages: " + reason
        : reason;
  }

  /**
   * Creates an empty directory in the scratch directory for each subdirectory of the data
   * directory, except {@code pg_wal}.
   */
  private void copyFolders(Path scratch) throws IOException {
    try (DirectoryStream<Path> all = Files.newDirectoryStream(data, Files::isDirectory)) {
      for (Path each : all) {
        if (!each.endsWith("pg_wal")) {
          Files.createDirectory(scratch.resolve(each.getFileName()));
        }
      }
    }
  }

  /** Starts the postmaster, and returns the error with which it exits before recovery, if any. */
  private Optional<String> start(Path scratch, OfflineSettings prepared, PostgresSettings settings)
      throws IOException, InterruptedException {
    Map<String, String> options = new HashMap<>(memory(prepared));
    options.putAll(prepared.tlsFilesIn(data));
    options.putAll(isolation(scratch, settings));
    List<String> command = new ArrayList<>(List.of("postgres", "-D", scratch.toString(), "-F"));
    options.forEach((name, value) -> command.addAll(List.of("-c", name + "=" + value)));
    try {
      commands.run(TIMEOUT, command);
    } catch (ProgramFailedException e) {
      // Another program may have taken the spare port, which says nothing about the settings.
      String output = ProgramFailedException.outputOf(e);
      if (!output.contains(AT_RECOVERY) && !output.contains("Address already in use")) {
        throw e;
      }
    }
    return prepared.collectsLog()
        ? unusableLogDirectory(data.resolve(prepared.value("log_directory")))
        : Optional.empty();
  }

  /**
   * Returns the options that keep the trial away from the port and the files of the real server.
   */
  private static Map<String, String> isolation(Path scratch, PostgresSettings settings)
      throws IOException {
    String sockets = settings.own().getOrDefault("unix_socket_directories", "");
    try (ServerSocket spare = new ServerSocket(0)) {
      return Map.of(
          "port",
          Integer.toString(spare.getLocalPort()),
          "unix_socket_directories",
          sockets.isBlank() ? scratch.toString() : sockets,
          "hba_file",
          Files.writeString(scratch.resolve("pg_hba.conf"), "local all all reject\n").toString(),
          "ident_file",
          Files.writeString(scratch.resolve("pg_ident.conf"), "").toString(),
          "external_pid_file",
          scratch.resolve("external.pid").toString(),
          "logging_collector",
          "off",
          "log_destination",
          "stderr",
          "log_min_messages",
          "warning");
    }
  }

  /** The trial runs without the logging collector, which would write to the real log. */
  private static Optional<String> unusableLogDirectory(Path logs) {
    Path existing = Files.exists(logs) ? logs : logs.resolveSibling("");
    return Files.isDirectory(existing) && Files.isWritable(existing)
        ? Optional.empty()
        : Optional.of("log_directory: PostgreSQL cannot write to " + logs);
  }

  /**
   * The shared memory of the running server counts as available, because it is freed before the
   * next server starts. So the trial allocates only the additional memory that the new settings
   * need.
   */
  private Map<String, String> memory(OfflineSettings prepared)
      throws IOException, InterruptedException {
    long megabytes = prepared.sharedMemory();
    long held = SharedMemory.of(data, prepared.value("huge_pages").equals("on"));
    if (megabytes <= held) {
      return Map.of("shared_buffers", Integer.toString(MIN_BLOCKS), "huge_pages", "off");
    }
    long more = Long.parseLong(prepared.value("shared_buffers")) - held * BLOCKS_PER_MEGABYTE;
    return Map.of("shared_buffers", Long.toString(Math.max(MIN_BLOCKS, more)));
  }

  /** Some libraries load in the postmaster, but make a session fail that loads them. */
  private Optional<String> logIn(OfflineSettings prepared)
      throws IOException, InterruptedException {
    Map<String, String> all = prepared.sessionLibraries();
    if (all.isEmpty()) {
      return Optional.empty();
    }
    String names = String.join(" or ", new TreeMap<>(all).keySet());
    Map<String, String> shared =
        Map.of(
            "shared_preload_libraries", prepared.value("shared_preload_libraries"),
            "dynamic_library_path", prepared.value("dynamic_library_path"));
    all.putAll(shared);

    try (ScratchServer server = new ScratchServer(commands)) {
      Optional<String> error = server.logIn(all);
      // A library of the postmaster may need settings that the scratch server lacks.
      if (error.isPresent() && server.logIn(shared).isEmpty()) {
        return Optional.of("%s: every login would fail: %s".formatted(names, error.get()));
      }
    }

    return Optional.empty();
  }
}
