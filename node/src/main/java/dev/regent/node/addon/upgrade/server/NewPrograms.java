package dev.regent.node.addon.upgrade.server;

import dev.regent.node.postgres.catalog.DatabaseLocale;
import dev.regent.node.postgres.catalog.Extensions;
import dev.regent.node.postgres.config.FormerSettings;
import dev.regent.node.postgres.config.OfflineSettings;
import dev.regent.node.postgres.programs.Commands;
import dev.regent.node.postgres.programs.LastLines;
import dev.regent.node.postgres.programs.ProgramFailedException;
import dev.regent.node.postgres.programs.ScratchServer;
import dev.regent.node.postgres.values.PostgresException;
import dev.regent.protocol.status.Finding;
import dev.regent.protocol.status.ProblemCode;
import dev.regent.protocol.text.Names;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;

/**
 * Checks that the new version's installation on this machine supports the databases and their
 * settings.
 */
record NewPrograms(int major, Commands commands, Path data) {
  /** The programs that an upgrade needs and that a minimal package may lack. */
  private static final List<String> NEEDED =
      List.of(
          "initdb",
          "pg_controldata",
          "pg_ctl",
          "pg_dump",
          "pg_dumpall",
          "pg_resetwal",
          "pg_restore",
          "pg_upgrade",
          "psql",
          "vacuumdb");

  private static final Path NOWHERE = Path.of("/");

  /**
   * The text by which PostgreSQL's error for an unknown parameter is recognized. The error itself
   * is never shown, because it may quote a secret value.
   */
  private static final String UNKNOWN = "unrecognized configuration parameter";

  /** PostgreSQL records no collation version for {@code template0}. */
  private static final List<String> UNVERSIONED = List.of("template0");

  /** Reports the required programs that are not installed. */
  List<Finding> missing() {
    List<String> missing = NEEDED.stream().filter(program -> !commands.has(program)).toList();
    return missing.isEmpty()
        ? List.of()
        : List.of(
            missingPackage(
                "%s lacks %s".formatted(commands.folder(), String.join(", ", missing)),
                "install both the server and the client package of PostgreSQL %d"
                    .formatted(major)));
  }

  /** Reports the settings that would keep the new version from starting. */
  List<Finding> ofSettings(Map<String, String> settings) throws IOException, InterruptedException {
    OfflineSettings offline = new OfflineSettings(commands, NOWHERE);
    List<Finding> findings = new ArrayList<>();
    for (Map.Entry<String, String> setting : settings.entrySet()) {
      try {
        offline.require(setting.getKey(), setting.getValue());
      } catch (PostgresException e) {
        findings.add(
            UpgradeFindings.obstacle(
                ProblemCode.UPGRADE_SETTING_REJECTED,
                "PostgreSQL %d %s the setting %s"
                    .formatted(
                        major,
                        ProgramFailedException.outputOf(e).contains(UNKNOWN)
                            ? "does not recognize"
                            : "rejects the value of",
                        setting.getKey()),
                "remove it from regent.postgres.settings and from the configuration files in %s,"
                        .formatted(data)
                    + " or give it a value that both versions accept"));
      }
    }
    return findings;
  }

  /** Checks extensions, preloaded libraries, output plugins and collations. Takes a few seconds. */
  List<Finding> ofDatabases(String preloaded, List<LogicalSlot> slots)
      throws IOException, InterruptedException {
    List<Finding> findings = new ArrayList<>();
    try (ScratchServer here = new ScratchServer(commands)) {
      Map<String, List<String>> extensions = Extensions.in(data);
      extensions
          .keySet()
          .removeAll(here.ask("select name from pg_available_extensions order by name"));
      extensions.forEach(
          (name, databases) ->
              findings.add(
                  missingPackage(
                      "the extension %s, used in %s, is not installed for PostgreSQL %d here"
                          .formatted(name, Names.of(databases), major),
                      "install its package for PostgreSQL %d on every data member, or drop the extension"
                          .formatted(major))));
      for (String library : FormerSettings.libraries(preloaded)) {
        if (!here.hasLibrary(library)) {
          findings.add(
              missingPackage(
                  "shared_preload_libraries names %s, which is not installed for PostgreSQL %d here"
                      .formatted(library, major),
                  "install its package for PostgreSQL %d on every data member".formatted(major)));
        }
      }
      for (LogicalSlot slot : slots) {
        if (!here.hasLibrary(slot.plugin())) {
          findings.add(
              missingPackage(
                  "the slot %s uses the plugin %s, which is not installed for PostgreSQL %d here"
                      .formatted(slot.name(), slot.plugin(), major),
                  "install its package for PostgreSQL %d on every data member, or drop the slot"
                      .formatted(major)));
        }
      }
      int number = 0;
      for (Map.Entry<DatabaseLocale, List<String>> each : DatabaseLocale.in(data).entrySet()) {
        findings.addAll(
            ofLocale(here, each.getKey(), each.getValue(), "regent%d".formatted(number++)));
      }
    }
    return findings;
  }

  private List<Finding> ofLocale(
      ScratchServer here, DatabaseLocale locale, List<String> databases, String trial)
      throws IOException, InterruptedException {
    try {
      here.run(locale.creation(trial));
    } catch (PostgresException e) {
      return List.of(
          UpgradeFindings.obstacle(
              ProblemCode.LOCALE_MISSING,
              "PostgreSQL %d does not support the locale or encoding of the databases %s: %s"
                  .formatted(
                      major, Names.of(databases), LastLines.reason(String.valueOf(e.getMessage()))),
              "install the locale on every data member"));
    }
    String version =
        String.join(
            "",
            here.ask(
                "select datcollversion from pg_database where datname = '%s'".formatted(trial)));
    return version.equals(locale.version()) || databases.equals(UNVERSIONED)
        ? List.of()
        : List.of(
            Finding.warning(
                ProblemCode.UPGRADE_NEEDS_REINDEX,
                ("PostgreSQL %d has a different collation version here than these databases"
                        + " were created with: %s")
                    .formatted(major, Names.of(databases)),
                "after the upgrade, rebuild their indexes as regent explain COLLATION_MISMATCH describes"));
  }

  private static Finding missingPackage(String problem, String remedy) {
    return UpgradeFindings.obstacle(ProblemCode.UPGRADE_PACKAGES_MISSING, problem, remedy);
  }
}
