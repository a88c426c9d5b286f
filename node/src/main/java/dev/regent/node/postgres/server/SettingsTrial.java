package dev.regent.node.postgres.server;

import dev.regent.node.database.config.Configuration;
import dev.regent.node.database.config.OfflineSettings;
import dev.regent.node.database.directory.ControlFile;
import dev.regent.node.database.programs.Commands;
import dev.regent.node.database.programs.LastLines;
import dev.regent.node.database.programs.ProgramFailedException;
import dev.regent.node.database.values.PostgresException;
import dev.regent.node.disk.Durable;
import dev.regent.node.disk.VersionFile;
import dev.regent.node.postgres.process.SharedMemory;
import dev.regent.node.settings.PostgresSettings;
import java.io.IOException;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * Tests whether PostgreSQL would start with given settings. PostgreSQL runs the first steps of a
 * start in a temporary directory and then exits. Later steps, such as opening ports, are not
 * tested.
 */
public final class SettingsTrial {
  private static final Duration TIMEOUT = Duration.ofSeconds(10);

  /** The number of blocks in a megabyte, with the usual block size. */
  private static final int BLOCKS_PER_MEGABYTE = 128;

  /** The smallest {@code shared_buffers} that PostgreSQL accepts. */
  private static final int MIN_BLOCKS = 16;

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
    return objection(settings, data);
  }

  /**
   * Like {@link #objection(PostgresSettings)}, but with the configuration files of another
   * directory.
   */
  public Optional<String> objection(PostgresSettings settings, Path configured)
      throws IOException, InterruptedException {
    Path scratch = Files.createTempDirectory("regent-trial");
    try {
      Files.copy(data.resolve(VersionFile.NAME), scratch.resolve(VersionFile.NAME));
      copyFolders(scratch);
      Files.write(scratch.resolve(ControlFile.PATH), ControlFile.bytes(data));
      configuration.generateWhole(
          configured, settings, VersionFile.major(scratch), ControlFile.of(data).limits(), scratch);
      prepare(scratch);
      if (settings.clients().certificate().isPresent()) {
        new OfflineSettings(commands, scratch).requireCertificate();
      }
      accepted = settings.own();
      return Optional.empty();
    } catch (ProgramFailedException e) {
      if (!e.hasExitedByItself()) {
        throw e;
      }
      return Optional.of(named(LastLines.reason(ProgramFailedException.outputOf(e))));
    } finally {
      Durable.deleteTree(scratch);
    }
  }

  /**
   * Prefixes the names of the settings involved, because some of PostgreSQL's messages omit them.
   */
  private static String named(String reason) {
    if (reason.contains("could not access file") || reason.contains("could not load library")) {
      return "shared_preload_libraries or session_preload_libraries: " + reason;
    }
    return reason.contains("could not map anonymous shared memory")
        ? "shared_buffers or huge_pages: " + reason
        : reason;
  }

  /**
   * Creates an empty directory in the scratch directory for each subdirectory of the data
   * directory.
   */
  private void copyFolders(Path scratch) throws IOException {
    try (DirectoryStream<Path> all = Files.newDirectoryStream(data, Files::isDirectory)) {
      for (Path each : all) {
        Files.createDirectory(scratch.resolve(each.getFileName()));
      }
    }
  }

  /**
   * Runs the test. The shared memory of the running server counts as available, because it is freed
   * before the next server starts. So the test allocates only the additional memory that the new
   * settings need.
   */
  private void prepare(Path scratch) throws IOException, InterruptedException {
    OfflineSettings prepared = new OfflineSettings(commands, scratch);
    long megabytes = prepared.sharedMemory();
    long held = SharedMemory.of(data, prepared.value("huge_pages").equals("on"));
    if (megabytes <= held) {
      return;
    }
    List<String> check =
        new ArrayList<>(List.of("postgres", "--check", "-D", scratch.toString(), "-F"));
    if (held > 0) {
      long more = Long.parseLong(prepared.value("shared_buffers")) - held * BLOCKS_PER_MEGABYTE;
      check.addAll(List.of("-c", "shared_buffers=" + Math.max(MIN_BLOCKS, more)));
    }
    commands.run(TIMEOUT, check);
  }
}
