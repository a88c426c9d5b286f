package dev.regent.node.addon.backup.rollback;

import static dev.regent.node.addon.backup.rollback.ClusterWatch.ELECTION_TIMEOUT;

import dev.regent.node.addon.backup.catalog.BackupException;
import dev.regent.node.addon.backup.catalog.RestorePlan;
import dev.regent.node.addon.backup.repository.Repository;
import dev.regent.node.addon.backup.repository.TakeoverMark;
import dev.regent.node.addon.backup.restore.Disks;
import dev.regent.node.cli.command.Cancellation;
import dev.regent.node.postgres.roles.Passwords;
import dev.regent.node.settings.NodeSettings;
import dev.regent.protocol.messages.OperatorCommand;
import dev.regent.protocol.status.ClusterStatus;
import dev.regent.protocol.status.MemberRow;
import dev.regent.protocol.values.Epoch;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.Optional;

/**
 * Restores a running cluster to an earlier time. This class restores the database beside this
 * member's live data and asks the operator for confirmation. It then makes this member the primary,
 * and switches to the restored database. Each step can be repeated after an interruption.
 */
public final class ClusterRestore {
  /**
   * This timeout is long, because the checkpoint before the switch may be slow. The primary serves
   * clients during that checkpoint.
   */
  private static final Duration SWITCH_TIMEOUT = Duration.ofHours(1);

  private final Repository repository;
  private final NodeSettings settings;
  private final Dialog dialog;
  private final Staging staging;
  private final ClusterWatch cluster;

  /**
   * The state of the cluster after the switch.
   *
   * @param inSync whether a standby has the restored database
   * @param newBackup the label of the restored database's first backup
   * @param problem what remains to be done, if the command could not complete it
   */
  public record Result(
      StagedRestore restore,
      String primary,
      boolean inSync,
      Optional<String> newBackup,
      Optional<String> problem) {}

  public ClusterRestore(Repository repository, Dialog dialog) {
    this.repository = repository;
    this.settings = repository.settings().node();
    this.dialog = dialog;
    this.staging = new Staging(repository, dialog);
    this.cluster = new ClusterWatch(settings, dialog);
  }

  /**
   * Restores the cluster, and then waits for a synchronous standby and for the first backup of the
   * restored database.
   */
  public Result run(RestoreRequest request) throws IOException, InterruptedException {
    ClusterStatus first = cluster.requireStatus();
    try (Workspace workspace = new Workspace(settings)) {
      // After a switch, a position or a transaction ID would be looked up in the restored database.
      Optional<StagedRestore> earlier =
          workspace.staged().filter(it -> request.time().isEmpty() || request.isMetBy(it));
      // An interrupted command may have started a switch that is still in progress.
      ClusterStatus status =
          earlier.isPresent()
              ? cluster.awaitPrimary(ELECTION_TIMEOUT, any -> true).orElse(first)
              : first;
      StagedRestore staged;
      if (earlier.filter(it -> isInUse(it, status)).isPresent()) {
        staged = earlier.get();
        dialog.tell("An earlier run of this command has switched the cluster already.");
      } else {
        requireNoObstacle(status);
        staged =
            staging.run(
                workspace, withCloneCheck(request), new Passwords(settings.postgres()).matching());
        requireCapacity(staged.postgres(), Disks.usedBy(workspace.folder.ready))
            .forEach(dialog::tell);
        confirm(staged, new TakeoverMark(workspace.folder.ready).text());
        switchTo(staged);
      }
      Result result = complete(staged);
      if (result.problem().isEmpty()) {
        workspace.clear();
      }
      return result;
    }
  }

  private static boolean isInUse(StagedRestore staged, ClusterStatus status) {
    return ClusterWatch.hasUnfinishedRestore(status)
        && ClusterWatch.systemId(status).equals(staged.systemId());
  }

  private void requireNoObstacle(ClusterStatus status) throws BackupException {
    Optional<String> obstacle = RestoreObstacles.find(status, cluster.me());
    if (obstacle.isPresent()) {
      throw new BackupException("the cluster was not changed: " + obstacle.get());
    }
  }

  /** Checks the other members before the restore, which may take hours. */
  private RestoreRequest withCloneCheck(RestoreRequest request) {
    return new RestoreRequest(
        request.time(),
        () -> {
          RestorePlan plan = request.planner().plan();
          var unused = requireCapacity(plan.backup().system().major(), plan.backup().bytes());
          return plan;
        },
        request.ignoredDatabases());
  }

  private List<String> requireCapacity(int major, long bytes)
      throws BackupException, InterruptedException {
    return new CloneCheck(major, bytes).run(CloneCheck.ask(settings, cluster.requireStatus()));
  }

  private void confirm(StagedRestore staged, Optional<String> stanzaOwner)
      throws BackupException, InterruptedException {
    ClusterStatus status = cluster.requireStatus();
    staged.describe(dialog);
    dialog.tell(
        ClusterWatch.hasUnfinishedRestore(status)
            ? "The switch deletes the data of the previous restore, including the commits since"
                + " then. regent restore --undo still returns to the data from before that restore."
            : "The switch removes all later commits from the cluster. The current data is kept"
                + " until regent restore --finish, and regent restore --undo returns to it.");
    if (ClusterWatch.hasUnfinishedRestore(status)) {
      FirstBackup.warnIfMissing(repository.settings(), ClusterWatch.systemId(status), dialog);
    }
    List<String> slots =
        status.servingPrimary().flatMap(MemberRow::slots).orElse(List.of()).stream()
            .map(MemberRow.Slot::slot)
            .toList();
    if (!slots.isEmpty()) {
      dialog.tell(
          "These logical replication slots are lost, and their consumers must start from scratch: %s."
              .formatted(String.join(", ", slots)));
    }
    if (!repository.settings().isReadOnly()
        && !stanzaOwner.equals(Optional.of(ClusterWatch.systemId(status)))) {
      dialog.tell(Staging.TAKEOVER_WARNING);
    }
    if (!isPrimary(status)) {
      dialog.tell("%s becomes the primary.".formatted(cluster.me()));
    }
    if (!dialog.confirm("Disconnect all clients and switch to the restored database?")) {
      throw new BackupException(
          ("not confirmed, so the cluster was not changed. The restored database is kept on this"
                  + " member: run %s --yes to switch to it, or run regent restore"
                  + " --cancel to delete it")
              .formatted(
                  repository
                      .settings()
                      .command("restore --time '%s'".formatted(staged.formattedTime()))));
    }
  }

  private boolean isPrimary(ClusterStatus status) {
    return status.servingPrimary().filter(row -> row.member().equals(cluster.me())).isPresent();
  }

  private void switchTo(StagedRestore staged) throws IOException, InterruptedException {
    ClusterStatus status = cluster.requireStatus();
    requireNoObstacle(status);
    if (!isPrimary(status)) {
      takeOver(status);
    }
    dialog.tell("Switching to the restored database.");
    Cancellation cancellation = new Cancellation(settings);
    cluster.send(
        new OperatorCommand.Restore(staged.systemId()),
        "The switch to the restored database was requested, and may have taken place");
    ClusterStatus after =
        cluster
            .awaitPrimary(SWITCH_TIMEOUT, any -> true)
            .orElseThrow(() -> cluster.failure("no primary accepts clients: see regent status"));
    if (!isInUse(staged, after)) {
      throw new BackupException(
          "%s. The cluster serves its previous data: run the same command again"
              .formatted(cancellation.reason().orElse("the switch was interrupted")));
    }
  }

  /** Makes this member the primary, because only this member has the restored database. */
  private void takeOver(ClusterStatus status) throws BackupException, InterruptedException {
    dialog.tell("Switching over to %s.".formatted(cluster.me()));
    cluster.send(
        new OperatorCommand.SwitchOver(
            Optional.of(settings.me().name()), Optional.of(new Epoch(status.recordedEpoch()))),
        "A switchover was requested, but the cluster still has its previous data");
    if (cluster.awaitPrimary(ELECTION_TIMEOUT, this::isPrimary).isEmpty()) {
      throw new BackupException(
          ("%s did not become the primary, and no data was changed: see regent history for the"
                  + " reason, and run the same command again")
              .formatted(cluster.me()));
    }
    // Wait for a synchronous standby before the switch. An undo needs a second copy of the data
    // from before the restore, and only a synchronous standby counts as such a copy.
    var unused = cluster.awaitStandby();
  }

  private Result complete(StagedRestore staged) throws IOException, InterruptedException {
    cluster.reached("The cluster has switched to the restored database");
    dialog.tell(
        "Clients are served with the data as of %s. Waiting for a standby%s if you interrupt this command."
            .formatted(
                staged.formattedTime(),
                repository.settings().isReadOnly()
                    ? ", which continues"
                    : " and a new backup; both continue"));
    boolean inSync = cluster.awaitStandbyOrWarn();
    String primary = cluster.requireStatus().recordedPrimary();
    try {
      Optional<String> backup =
          new FirstBackup(repository, cluster, dialog).await(staged.systemId());
      return new Result(staged, primary, inSync, backup, Optional.empty());
    } catch (BackupException e) {
      String problem =
          "the cluster is restored, but has no backup of its new commits: %s. Run %s"
              .formatted(e.getMessage(), repository.settings().command("backup"));
      return new Result(staged, primary, inSync, Optional.empty(), Optional.of(problem));
    }
  }
}
