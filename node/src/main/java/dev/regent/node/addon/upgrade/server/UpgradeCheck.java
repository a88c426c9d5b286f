package dev.regent.node.addon.upgrade.server;

import dev.regent.node.disk.DataLocation;
import dev.regent.node.postgres.directory.Placement;
import dev.regent.node.postgres.programs.Commands;
import dev.regent.node.postgres.programs.InstalledVersions;
import dev.regent.node.postgres.programs.ServerVersion;
import dev.regent.node.postgres.sql.AllDatabases;
import dev.regent.node.postgres.sql.PersistentSession;
import dev.regent.node.postgres.sql.Session;
import dev.regent.node.postgres.sql.Sessions;
import dev.regent.node.runtime.Failures;
import dev.regent.node.settings.PostgresSettings;
import dev.regent.protocol.status.Finding;
import dev.regent.protocol.status.ProblemCode;
import java.nio.file.Files;
import java.nio.file.Path;
import java.sql.SQLException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Checks this member for anything that would prevent a major upgrade. The server keeps running, and
 * only a temporary folder is written.
 *
 * @param settings supplies the current content of the configuration file
 */
public record UpgradeCheck(Supplier<PostgresSettings> settings, Sessions sessions) {
  private static final Logger LOG = LoggerFactory.getLogger(UpgradeCheck.class);

  /** Selects the settings from files that Regent does not generate, as in an adopted database. */
  private static final String FROM_FILES =
      """
      select distinct on (lower(name)) name, setting from pg_file_settings
        where sourcefile not like '%/regent.conf' and sourcefile not like '%/regent.runtime.conf'
        order by lower(name), seqno desc\
      """;

  private static final String INSTALL_USER = "postgres";

  private static final String SIZE =
      "select cast(sum(pg_database_size(oid)) as bigint) from pg_database";

  /** The disk space for the new version's catalogs, per database. */
  private static final long CATALOGS = 20L << 20;

  private static final long INITIAL_WAL = 500L << 20;

  /**
   * The result of a check.
   *
   * @param postgres the full version of the new binaries; empty if they are not installed
   * @param outage the estimated downtime; empty if this member did not rehearse the upgrade
   */
  public record Result(String postgres, List<Finding> findings, Optional<Duration> outage) {
    /** Copies the list. */
    public Result {
      findings = List.copyOf(findings);
    }
  }

  /** One part of the check. Its failure does not prevent the other parts from running. */
  @FunctionalInterface
  private interface Part {
    List<Finding> findings() throws Exception;
  }

  /**
   * Checks this member. Blocks for a few seconds, plus the time of the rehearsal if {@code
   * rehearse} is set.
   *
   * @param rehearse whether to run a {@link Rehearsal}, which only one member needs to do
   * @param progress receives a short description of each step
   */
  public Result run(int major, boolean rehearse, Consumer<String> progress) {
    List<Finding> findings = new ArrayList<>();
    PostgresSettings now = settings.get();
    Path data = now.dataDirectory().toAbsolutePath().normalize();
    InstalledVersions versions = new InstalledVersions(now.binaries(), data);
    Optional<Path> folder = versions.folder(major);
    if (folder.isEmpty()) {
      String places =
          versions.searchPath(major).stream()
              .map(Path::toString)
              .collect(Collectors.joining(" or "));
      findings.add(
          UpgradeFindings.obstacle(
              ProblemCode.UPGRADE_PACKAGES_MISSING,
              "PostgreSQL %d is not installed here: it was not found in %s"
                  .formatted(major, places),
              "install its packages next to the current ones on every data member; in"
                  + " containers, use an image with both versions"));
      return new Result("", findings, Optional.empty());
    }
    Commands next = new Commands(folder.get());
    NewPrograms programs = new NewPrograms(major, next, data);
    String[] version = {""};
    List<Finding> unfit =
        part(
            "the versions",
            () -> {
              ServerVersion to = ServerVersion.of(next);
              version[0] = to.text();
              return Stream.concat(
                      MinorReleases.between(ServerVersion.of(versions.commands()), to).stream(),
                      programs.missing().stream())
                  .toList();
            });
    findings.addAll(unfit);
    RunningServer server;
    try {
      server = RunningServer.ask(sessions);
    } catch (SQLException e) {
      findings.add(unknown("the server", e));
      return new Result(version[0], findings, Optional.empty());
    }
    progress.accept("settings, extensions, disk space");
    List<Finding> ofSettings = part("the settings", () -> programs.ofSettings(requested(now)));
    findings.addAll(ofSettings);
    findings.addAll(ofServer(programs, server));
    if (unfit.isEmpty()) {
      String archiveCommand = now.own().getOrDefault("archive_command", "");
      findings.addAll(part("pgBackRest", () -> ArchiverCheck.obstacles(archiveCommand, programs)));
    }
    if (!rehearse || !unfit.isEmpty() || !server.installUser().equals(INSTALL_USER)) {
      return new Result(version[0], findings, Optional.empty());
    }
    Rehearsal rehearsal = new Rehearsal(now, sessions, server, progress);
    findings.addAll(
        part(
            "the schema",
            () -> rehearsal.run(versions.commands(), programs, ofSettings.isEmpty())));
    return new Result(version[0], findings, rehearsal.downtime());
  }

  private List<Finding> ofServer(NewPrograms programs, RunningServer server) {
    List<Finding> findings = new ArrayList<>();
    if (!server.installUser().equals(INSTALL_USER)) {
      findings.add(
          UpgradeFindings.obstacle(
              ProblemCode.UPGRADE_INSTALL_USER,
              "pg_upgrade must log in as the bootstrap superuser %s, but Regent runs it only as postgres"
                  .formatted(server.installUser()),
              "migrate to a new cluster with pg_dumpall or logical replication"));
    }
    findings.addAll(
        part("the free disk space", () -> diskSpace(server, programs.data(), programs.major())));
    findings.addAll(
        part(
            "the extensions",
            () -> programs.ofDatabases(server.libraries(), ask(LogicalSlot::all))));
    findings.addAll(UpgradeWarnings.notes(server.major(), programs.major(), server));
    findings.addAll(
        part("the subscriptions", () -> OwnSubscriptions.obstacles(new AllDatabases(sessions))));
    findings.addAll(part("the subscriptions' slots", () -> ask(OwnSubscriptions::internal)));
    findings.addAll(
        part(
            "the logical replication slots",
            () -> {
              try (Session session = sessions.open(RunningServer.TIMEOUT)) {
                return new Consumers(programs.data()).obstacles(session, Consumers.TIMEOUT);
              }
            }));
    return findings;
  }

  private <T> T ask(PersistentSession.Use<T> question) throws SQLException {
    try (Session session = sessions.open(RunningServer.TIMEOUT)) {
      return question.of(session);
    }
  }

  private static List<Finding> part(String what, Part part) {
    try {
      return part.findings();
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      return List.of(unknown(what, e));
    } catch (Exception e) {
      LOG.debug("checking {} failed", what, e);
      return List.of(unknown(what, e));
    }
  }

  private static Finding unknown(String what, Exception failure) {
    return UpgradeFindings.obstacle(
        ProblemCode.UPGRADE_CHECK_FAILED,
        "cannot check %s: %s".formatted(what, Failures.describe(failure)),
        "fix the reported error, then run regent upgrade with --check again");
  }

  /**
   * Checks the free disk space. A standby needs space for a second copy of the database, because it
   * clones the upgraded primary and keeps its old data for a rollback.
   */
  private List<Finding> diskSpace(RunningServer server, Path data, int major) throws Exception {
    long needed = server.standby() ? Long.parseLong(ask(session -> session.text(SIZE))) : 0;
    long all = needed + INITIAL_WAL + CATALOGS * server.databases();
    Optional<Placement.Obstacle> obstacle = new Placement(data).obstacle();
    if (obstacle.isPresent()) {
      return List.of(
          UpgradeFindings.obstacle(
              ProblemCode.DATA_DIRECTORY_NOT_REPLACEABLE,
              obstacle.get().problem(),
              obstacle.get().fix()));
    }
    Path beside = DataLocation.parent(data);
    long free = Files.getFileStore(beside).getUsableSpace();
    return free >= all
        ? List.of()
        : List.of(
            UpgradeFindings.obstacle(
                ProblemCode.UPGRADE_DISK_SPACE,
                ("only %d MB are free in %s, but PostgreSQL %d needs %d MB in addition to the"
                        + " current data")
                    .formatted(free >> 20, beside, major, all >> 20),
                "free disk space or enlarge the volume"));
  }

  /**
   * Returns the operator's PostgreSQL settings, from {@code application.conf} and from the
   * configuration files that Regent does not generate.
   */
  private Map<String, String> requested(PostgresSettings now) throws SQLException {
    Map<String, String> requested = new HashMap<>();
    ask(session -> session.ask(FROM_FILES, Session.Reader::texts))
        .forEach(row -> requested.put(row.getFirst(), row.getLast()));
    requested.putAll(now.own());
    return requested;
  }
}
