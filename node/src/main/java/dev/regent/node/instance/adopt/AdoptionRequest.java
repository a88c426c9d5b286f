package dev.regent.node.instance.adopt;

import dev.regent.node.instance.catalog.CommitLevels;
import dev.regent.node.instance.catalog.UnloggedTables;
import dev.regent.node.instance.inspection.AdoptionObstacles;
import dev.regent.node.instance.inspection.Inspection;
import dev.regent.node.instance.wal.Replay;
import dev.regent.node.postgres.config.Configuration;
import dev.regent.node.postgres.config.FormerConfiguration;
import dev.regent.node.postgres.config.Secrets;
import dev.regent.node.postgres.directory.AdoptionMark;
import dev.regent.node.postgres.directory.BackupLabel;
import dev.regent.node.postgres.directory.ControlFile;
import dev.regent.node.postgres.directory.DataFolder;
import dev.regent.node.postgres.directory.PromotionMark;
import dev.regent.node.postgres.programs.Commands;
import dev.regent.node.postgres.programs.InstalledVersions;
import dev.regent.node.postgres.programs.Processes;
import dev.regent.node.postgres.programs.ScratchServer;
import dev.regent.node.postgres.programs.SingleUser;
import dev.regent.node.postgres.roles.RolesAndDatabases;
import dev.regent.node.postgres.values.PostgresException;
import dev.regent.node.runtime.Deadline;
import dev.regent.node.runtime.Failures;
import dev.regent.node.settings.PostgresSettings;
import dev.regent.protocol.text.Names;
import dev.regent.protocol.values.MemberId;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;

/**
 * Implements {@code regent adopt}: checks an existing database while no node runs, and marks its
 * data directory. The node completes the adoption when it starts.
 */
public final class AdoptionRequest {
  private static final Duration POLL_INTERVAL = Duration.ofMillis(50);

  private final MemberId me;
  private final PostgresSettings settings;
  private final boolean founder;
  private final Commands commands;
  private final DataFolder folder;
  private final Inspection inspection;
  private final AdoptionChecks checks;
  private final InheritedSettings inheritedSettings;
  private final RolesAndDatabases rolesAndDatabases;

  /**
   * Creates a request without touching the data directory.
   *
   * @param founder whether this member creates the cluster
   * @throws IllegalArgumentException if a setting is invalid; the message names it
   */
  public AdoptionRequest(MemberId me, PostgresSettings settings, boolean founder) {
    this.me = me;
    this.settings = settings;
    this.founder = founder;
    Path data = settings.dataDirectory().toAbsolutePath().normalize();
    InstalledVersions versions = new InstalledVersions(settings.binaries(), data);
    this.commands = versions.commands();
    this.folder = new DataFolder(me, data, versions);
    this.inspection = new Inspection(folder);
    this.inheritedSettings =
        new InheritedSettings(folder, new Configuration(me, settings, List.of()), commands);
    this.checks = new AdoptionChecks(data);
    this.rolesAndDatabases =
        new RolesAndDatabases(new Secrets(settings.secrets(), data), new SingleUser(commands));
  }

  /**
   * The result of examining the data directory.
   *
   * @param title a one-line description of the database
   * @param obstacles the reasons why it cannot be adopted, each with its remedy
   * @param remarks notes about what the adoption will change
   * @param unlogged the tables that will lose their rows, because Regent starts PostgreSQL in
   *     recovery (S8)
   * @param server the PID of a server that runs in the directory and must be stopped first
   */
  public record Assessment(
      String title,
      List<String> obstacles,
      List<String> remarks,
      Names unlogged,
      OptionalLong server) {
    /** Copies the lists. */
    public Assessment {
      obstacles = List.copyOf(obstacles);
      remarks = List.copyOf(remarks);
    }

    private static Assessment refused(Path data, String obstacle) {
      return refused(data, List.of(obstacle));
    }

    private static Assessment refused(Path data, List<String> obstacles) {
      return new Assessment(
          data.toString(), obstacles, List.of(), Names.NONE, OptionalLong.empty());
    }
  }

  /**
   * Checks whether the directory can be adopted. Blocks for a second or two, and changes nothing.
   */
  public Assessment assess() throws IOException, InterruptedException {
    return assess(true);
  }

  /** Like {@link #assess()}, but can omit the check whether the directory can be renamed. */
  public Assessment assess(boolean checksPlace) throws IOException, InterruptedException {
    if (folder.isAbsent()) {
      return Assessment.refused(
          folder.data, "the directory is empty: move the database's data directory there");
    }
    boolean ofMember = Configuration.isIn(folder.data);
    if (!BackupLabel.isIn(folder.data) && folder.copyFile().read().isPresent()) {
      return Assessment.refused(
          folder.data, "the database already belongs to this cluster: there is nothing to adopt");
    }
    if (inspection.isBegun() && inspection.isToBeAdopted()) {
      return Assessment.refused(
          folder.data,
          "the adoption has begun: start the node to finish it, or run regent adopt --undo");
    }
    List<String> obstacles = new ArrayList<>(checks.ofOwner());
    obstacles.addAll(checks.ofDepth());
    if (!obstacles.isEmpty()) { // The other checks need a readable directory.
      return Assessment.refused(folder.data, obstacles);
    }
    ControlFile control;
    try {
      folder.checkVersion();
      control = ControlFile.of(folder.data);
    } catch (PostgresException e) {
      return Assessment.refused(folder.data, String.valueOf(e.getMessage()));
    }
    boolean runs = Processes.any(folder.data);
    boolean recovers = needsRecovery();
    obstacles.addAll(
        recovers
            ? AdoptionObstacles.ofContents(folder.data)
            : runs
                ? AdoptionObstacles.ofFiles(folder.data)
                : AdoptionObstacles.obstacles(folder.data, control));
    if (runs && Processes.server(folder.data).isEmpty()) {
      obstacles.add(
          "a PostgreSQL program is still using the directory: wait until it has finished");
    }
    obstacles.addAll(checksPlace ? checks.ofPlace() : List.of());
    obstacles.addAll(ofMember());
    // A backup of a Regent member contains Regent's own configuration. That configuration is
    // regenerated, so it needs no checks.
    if (ofMember) {
      return new Assessment(
          title(control), obstacles, List.of(), Names.NONE, Processes.server(folder.data));
    }
    Findings findings = new Findings();
    try (ScratchServer here = new ScratchServer(commands)) {
      SystemChecks system = new SystemChecks(here, findings);
      system.ofLocales(folder.data);
      system.ofExtensions(folder.data);
      new ConfigurationChecks(folder.data, settings.tls().enabled(), inheritedSettings, findings)
          .runChecks(system);
    } catch (PostgresException e) {
      findings.obstacles.add(String.valueOf(e.getMessage()));
    }
    obstacles.addAll(findings.allObstacles());
    List<String> remarks = findings.remarks;
    remarks.addAll(checks.notes());
    Names unlogged = Names.NONE;
    // A standby's unlogged tables are already empty.
    if (!AdoptionObstacles.isForAStandby(folder.data)) {
      CommitLevels.warning(CommitLevels.in(folder.data), settings.synchronousCommit())
          .ifPresent(remarks::add);
      unlogged = UnloggedTables.in(folder.data);
    }
    return new Assessment(
        title(control), obstacles, remarks, unlogged, Processes.server(folder.data));
  }

  /**
   * Whether the directory is a restored backup that must finish recovery before it can start a new
   * cluster. The file {@code backup_label} may be missing, because PostgreSQL removes it when
   * recovery begins.
   */
  public boolean needsRecovery() throws IOException {
    return founder
        && Files.exists(folder.data.resolve("recovery.signal"))
        && (BackupLabel.isIn(folder.data) || folder.copyFile().read().isEmpty());
  }

  /**
   * Runs recovery up to the recovery target that the backup's configuration files specify. This may
   * take hours. After a failure, calling this method again resumes the recovery.
   */
  public void recover() throws IOException, InterruptedException {
    List<String> obstacles = assess().obstacles();
    if (!obstacles.isEmpty()) {
      throw new PostgresException(
          "recovery was not started, because the database could not be adopted afterwards:\n  "
              + String.join("\n  ", obstacles));
    }
    folder.copyFile().forget(); // The backup does not belong to any member yet (S4).
    new PromotionMark(folder.data).remove();
    new SingleUser(commands).recover(folder.data);
  }

  private String title(ControlFile control) throws IOException {
    return "%s: %s, system %s, timeline %d"
        .formatted(folder.data, kind(), control.systemId(), control.timeline());
  }

  private String kind() throws IOException {
    if (needsRecovery()) {
      return "a backup, which will first be recovered to its recovery target";
    }
    if (BackupLabel.isIn(folder.data)) {
      return "a base backup";
    }
    return "the database of a "
        + (AdoptionObstacles.isForAStandby(folder.data) ? "standby" : "primary");
  }

  private List<String> ofMember() throws IOException {
    List<String> obstacles = new ArrayList<>();
    boolean standbys = AdoptionObstacles.isForAStandby(folder.data);
    if (needsRecovery()) {
      standbys = false; // After recovery it is the data directory of a primary.
    } else if (founder && BackupLabel.isIn(folder.data)) {
      obstacles.add(
          ("the directory is a base backup, but %s creates the cluster and needs the"
                  + " primary's data directory. If you have only the backup, start PostgreSQL in"
                  + " it once without Regent, and stop it with pg_ctl stop -m fast")
              .formatted(me));
    } else if (founder && standbys) {
      obstacles.add(
          ("the directory belongs to a standby, but %s is the first data member in"
                  + " application.conf and creates the cluster: list the member with the"
                  + " primary's directory first")
              .formatted(me));
    }
    if (!founder && !standbys) {
      obstacles.add(
          ("the directory belongs to a primary, but only the first data member in"
                  + " application.conf creates the cluster: list %s first, or give it an empty directory")
              .formatted(me));
    }
    Secrets secrets = new Secrets(settings.secrets(), folder.data);
    for (String role : List.of("superuser", "replicator", "rewind", "app")) {
      try {
        secrets.password(role);
      } catch (IOException e) {
        obstacles.add(Failures.describe(e));
      }
    }
    return obstacles;
  }

  /**
   * Stops the server with a fast shutdown, which disconnects its clients and sends all WAL to its
   * standbys. Blocks until the server has exited.
   *
   * @throws PostgresException if the server is still shutting down at the deadline
   */
  public void stop() throws Exception {
    Processes.signal("INT", Processes.server(folder.data).orElseThrow());
    boolean ended =
        Deadline.after(settings.stopDeadline())
            .await(POLL_INTERVAL, () -> !Processes.any(folder.data));
    if (!ended) {
      throw new PostgresException(
          ("PostgreSQL in %s has not stopped within %d ms of a fast shutdown: check its"
                  + " log, and run regent adopt again when it has stopped")
              .formatted(folder.data, settings.stopDeadline().toMillis()));
    }
  }

  /**
   * Durably marks the directory for adoption. A backup still contains the copy id of the server
   * that it was taken from (S4). This method deletes that copy id first, because the node does not
   * adopt a directory that has a copy id, even if the directory is marked.
   */
  public void mark() throws IOException {
    if (BackupLabel.isIn(folder.data)) {
      folder.copyFile().forget();
    }
    new AdoptionMark(folder.data).set();
  }

  /**
   * Removes the adoption mark, and undoes the changes that the node has made since the mark was
   * set.
   *
   * @return the reason why the adoption cannot be undone; empty on success
   */
  public Optional<String> unmark() throws IOException, InterruptedException {
    boolean kept = new FormerConfiguration(folder.data).isKept();
    if (!new AdoptionMark(folder.data).isSet()) {
      return Optional.of(
          kept
              ? ("clients may have written to %s since its adoption, so the adoption cannot"
                      + " be undone. The original configuration is in %s")
                  .formatted(folder.data, FormerConfiguration.FOLDER)
              : folder.data + " is not marked for adoption");
    }
    if (Replay.isIn(folder.data)) {
      return Optional.of(
          "%s has replayed the primary's WAL: start the node to finish its adoption"
              .formatted(folder.data));
    }
    if (Processes.any(folder.data) && inspection.isBegun()) {
      return Optional.of("PostgreSQL is running in %s: stop it first".formatted(folder.data));
    }
    if (inspection.isBegun()) {
      new AdoptionUndo(folder.data, rolesAndDatabases).run();
    } else {
      new AdoptionMark(folder.data).remove();
    }
    return Optional.empty();
  }
}
