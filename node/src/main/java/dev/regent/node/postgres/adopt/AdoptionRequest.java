package dev.regent.node.postgres.adopt;

import dev.regent.node.postgres.api.PostgresException;
import dev.regent.node.postgres.catalog.CommitLevels;
import dev.regent.node.postgres.catalog.UnloggedTables;
import dev.regent.node.postgres.config.Configuration;
import dev.regent.node.postgres.config.FormerConfiguration;
import dev.regent.node.postgres.config.Secrets;
import dev.regent.node.postgres.directory.BackupLabel;
import dev.regent.node.postgres.directory.ControlFile;
import dev.regent.node.postgres.directory.DataFolder;
import dev.regent.node.postgres.inspection.AdoptionMark;
import dev.regent.node.postgres.inspection.AdoptionObstacles;
import dev.regent.node.postgres.inspection.Inspection;
import dev.regent.node.postgres.inspection.PromotionMark;
import dev.regent.node.postgres.process.Commands;
import dev.regent.node.postgres.process.InstalledVersions;
import dev.regent.node.postgres.process.Polling;
import dev.regent.node.postgres.process.Processes;
import dev.regent.node.postgres.process.ScratchServer;
import dev.regent.node.postgres.process.SingleUser;
import dev.regent.node.postgres.roles.RolesAndDatabases;
import dev.regent.node.postgres.wal.Replay;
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
 * Checks a database that is to be adopted, while no node runs, and marks its directory. The node
 * does the rest when the cluster is founded.
 */
public final class AdoptionRequest {
  private static final Duration LOOK = Duration.ofMillis(50);

  private final MemberId me;
  private final PostgresSettings settings;
  private final boolean founder;
  private final Commands commands;
  private final DataFolder folder;
  private final Inspection inspection;
  private final AdoptionChecks checks;
  private final InheritedSettings inheritedSettings;
  private final SingleUser singleUser;
  private final RolesAndDatabases rolesAndDatabases;

  /**
   * Touches nothing yet.
   *
   * @param founder whether a new cluster's first data is this member's
   * @throws IllegalArgumentException when a setting cannot be taken; the message names it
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
    this.singleUser = new SingleUser(commands);
    this.rolesAndDatabases =
        new RolesAndDatabases(new Secrets(settings.secrets(), data), singleUser);
  }

  /**
   * What is there.
   *
   * @param title a description
   * @param obstacles why it cannot be adopted; each says what to do
   * @param remarks what will change
   * @param unlogged tables that will be empty: PostgreSQL empties them at a start in recovery (S8)
   * @param server process id of a server that runs in it and has to be stopped first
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

  /** Whether it can be adopted, and as what. Blocks for a second or two; changes nothing. */
  public Assessment look() throws IOException, InterruptedException {
    if (folder.isAbsent()) {
      return Assessment.refused(
          folder.data, "it is empty: move the database's data directory there");
    }
    boolean ofMember = Configuration.isIn(folder.data);
    if (!BackupLabel.isIn(folder.data) && folder.copyFile().read().isPresent()) {
      return Assessment.refused(
          folder.data, "it belongs to this cluster already: there is nothing to adopt");
    }
    if (inspection.isBegun() && inspection.isToBeAdopted()) {
      return Assessment.refused(
          folder.data,
          "its adoption has begun: start the node to finish it, or run regent adopt --undo");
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
    boolean recovers = isToRecover();
    obstacles.addAll(
        recovers
            ? AdoptionObstacles.beforeRecovery(folder.data, control)
            : runs
                ? AdoptionObstacles.ofFiles(folder.data)
                : AdoptionObstacles.obstacles(folder.data, control));
    if (runs && Processes.server(folder.data).isEmpty()) {
      obstacles.add("a PostgreSQL program is still working in it: wait until it has finished");
    }
    obstacles.addAll(checks.ofPlace());
    obstacles.addAll(ofMember());
    if (ofMember) { // Its configuration is Regent's, and is generated anew.
      return new Assessment(
          title(control), obstacles, List.of(), Names.NONE, Processes.server(folder.data));
    }
    Findings findings = new Findings();
    try (ScratchServer here = new ScratchServer(commands)) {
      SystemChecks system = new SystemChecks(here, findings);
      system.ofLocales(folder.data);
      system.ofExtensions(folder.data);
      new ConfigurationChecks(folder.data, settings.tls().enabled(), inheritedSettings, findings)
          .look(system);
    } catch (PostgresException e) {
      findings.obstacles.add(String.valueOf(e.getMessage()));
    }
    obstacles.addAll(findings.allObstacles());
    List<String> remarks = findings.remarks;
    remarks.addAll(checks.remarks());
    Names unlogged = Names.NONE;
    if (!AdoptionObstacles.isForAStandby(folder.data)) { // A standby's are empty already.
      CommitLevels.warning(CommitLevels.in(folder.data), settings.synchronousCommit())
          .ifPresent(remarks::add);
      unlogged = UnloggedTables.in(folder.data);
    }
    return new Assessment(
        title(control), obstacles, remarks, unlogged, Processes.server(folder.data));
  }

  /**
   * Whether it is a backup that a new cluster can begin with once it has recovered. PostgreSQL
   * removes the backup's label when recovery begins.
   */
  public boolean isToRecover() throws IOException {
    return founder
        && Files.exists(folder.data.resolve("recovery.signal"))
        && (BackupLabel.isIn(folder.data) || folder.copyFile().read().isEmpty());
  }

  /**
   * Has it recover by its own settings, which say to what time. May take hours; repeated after a
   * failure it goes on.
   */
  public void recover() throws IOException, InterruptedException {
    List<String> obstacles = look().obstacles();
    if (!obstacles.isEmpty()) {
      throw new PostgresException(
          "it could not be adopted after its recovery:\n  " + String.join("\n  ", obstacles));
    }
    folder.copyFile().forget(); // It does not belong to any member yet (S4).
    new PromotionMark(folder.data).remove();
    singleUser.recover(folder.data);
  }

  private String title(ControlFile control) throws IOException {
    return "%s: %s, system %s, timeline %d"
        .formatted(folder.data, kind(), control.systemId(), control.timeline());
  }

  private String kind() throws IOException {
    if (isToRecover()) {
      return "a backup, which first recovers as its settings say";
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
    if (isToRecover()) {
      standbys = false; // It will be a primary's.
    } else if (founder && BackupLabel.isIn(folder.data)) {
      obstacles.add(
          ("it is a base backup, and %s creates the cluster: use the primary's data directory here. "
                  + "If the backup is all there is, first start PostgreSQL in it once without Regent, and "
                  + "stop it with pg_ctl stop -m fast")
              .formatted(me));
    } else if (founder && standbys) {
      obstacles.add(
          ("it is a standby's, and %s is the first data member in application.conf, which creates "
                  + "the cluster: put the member with the primary's directory first")
              .formatted(me));
    }
    if (!founder && !standbys) {
      obstacles.add(
          ("it is a primary's, and only the first data member in application.conf creates the "
                  + "cluster: put %s first there, or give it an empty directory")
              .formatted(me));
    }
    Secrets secrets = new Secrets(settings.secrets(), folder.data);
    for (String role : List.of("superuser", "replicator", "rewind", "app")) {
      try {
        secrets.password(role);
      } catch (IOException e) {
        obstacles.add(String.valueOf(e.getMessage()));
      }
    }
    return obstacles;
  }

  /**
   * Stops the server that runs in it by a fast shutdown: its clients are disconnected, and its
   * standbys receive all of its WAL. Blocks.
   *
   * @throws PostgresException when it has not stopped in time; it is still shutting down
   */
  public void stop() throws Exception {
    Processes.signal("INT", Processes.server(folder.data).orElseThrow());
    boolean ended = Polling.until(settings.stopDeadline(), LOOK, () -> !Processes.any(folder.data));
    if (!ended) {
      throw new PostgresException(
          "PostgreSQL in %s has not stopped within %d ms of a fast shutdown: its log says why"
              .formatted(folder.data, settings.stopDeadline().toMillis()));
    }
  }

  /**
   * Marks the directory, so that the node adopts it. On disk when this returns. A copy id that a
   * backup brought along from its source (S4) is deleted first: beside one, the mark means nothing.
   */
  public void mark() throws IOException {
    if (BackupLabel.isIn(folder.data)) {
      folder.copyFile().forget();
    }
    new AdoptionMark(folder.data).set();
  }

  /**
   * Removes the mark, and undoes what the node has done since.
   *
   * @return why it could not be done, if so
   */
  public Optional<String> unmark() throws IOException, InterruptedException {
    boolean kept = new FormerConfiguration(folder.data).isKept();
    if (!new AdoptionMark(folder.data).isSet()) {
      return Optional.of(
          kept
              ? "clients may have written to %s since its adoption, which cannot be undone any more. Its former configuration is in %s"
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
