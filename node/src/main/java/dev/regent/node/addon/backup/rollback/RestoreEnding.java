package dev.regent.node.addon.backup.rollback;

import static dev.regent.node.addon.backup.rollback.ClusterWatch.ELECTION_TIMEOUT;

import dev.regent.node.addon.backup.catalog.BackupException;
import dev.regent.node.addon.backup.repository.BackupSettings;
import dev.regent.node.cli.command.Force;
import dev.regent.node.cli.command.NodeClient;
import dev.regent.node.postgres.directory.RestoreFolder.Founding;
import dev.regent.node.settings.NodeSettings;
import dev.regent.protocol.messages.OperatorCommand;
import dev.regent.protocol.status.ClusterStatus;
import dev.regent.protocol.status.MemberRow;
import java.io.IOException;
import java.nio.file.Files;
import java.time.Duration;
import java.util.Optional;
import java.util.Set;

/** Ends a restore of the whole cluster: undoes it, finishes it, or cancels it before the switch. */
public final class RestoreEnding {
  private static final Duration TIMEOUT = Duration.ofSeconds(10);
  private static final Duration FAILOVER_TIMEOUT = Duration.ofSeconds(30);

  private final BackupSettings backup;
  private final NodeSettings settings;
  private final Dialog dialog;
  private final ClusterWatch cluster;

  public RestoreEnding(BackupSettings backup, Dialog dialog) {
    this.backup = backup;
    this.settings = backup.node();
    this.dialog = dialog;
    this.cluster = new ClusterWatch(settings, dialog);
  }

  /**
   * The state of the cluster after an undo.
   *
   * @param inSync whether a standby has the data from before the restore
   */
  public record Result(String primary, boolean inSync) {}

  /**
   * Returns to the data from before the restore, and then waits for a synchronous standby.
   *
   * @param off the members that are powered off, according to the operator
   */
  public Result undo(Set<String> off) throws IOException, InterruptedException {
    ClusterStatus before = awaitFailover(off);
    if (!ClusterWatch.hasUnfinishedRestore(before)) {
      throw new BackupException(
          "there is no restore to undo: it was undone or finished already, or the cluster never"
              + " switched to it");
    }
    boolean isForced = UndoCheck.lacksPrimary(before) && Force.silent(before).equals(off);
    Optional<String> objection =
        isForced ? UndoCheck.missingData(settings, before) : UndoCheck.objection(settings, before);
    if (objection.isPresent()) {
      throw new BackupException(objection.get());
    }
    dialog.tell(
        "An undo deletes the restored database, including all commits since the restore. It also"
            + " drops all logical replication slots, and disables all subscriptions.");
    FirstBackup.warnIfMissing(backup, ClusterWatch.systemId(before), dialog);
    if (!dialog.confirm("Disconnect all clients and return to the data from before the restore?")) {
      throw new BackupException("not confirmed, so the cluster was not changed: add --yes to undo");
    }
    ClusterStatus now = isForced ? promoteHolder(before, off) : cluster.requireStatus();
    boolean isUndone = isForced && !ClusterWatch.hasUnfinishedRestore(now);
    if (!isUndone) {
      cluster.send(
          new OperatorCommand.UndoRestore(), "The undo was requested, and may have taken place");
    }
    ClusterStatus after =
        cluster
            .awaitPrimary(
                ELECTION_TIMEOUT.multipliedBy(5),
                it -> isUndone || it.recordedEpoch() > now.recordedEpoch())
            .orElseThrow(() -> cluster.failure("no primary accepts clients: see regent status"));
    if (ClusterWatch.systemId(after).equals(ClusterWatch.systemId(before))) {
      throw new BackupException(
          "the undo was interrupted, and the cluster serves the restored data: run the same"
              + " command again");
    }
    cluster.reached("The cluster has returned to the data from before the restore");
    dialog.tell(
        "Clients are served with the data from before the restore. Waiting for a standby, which continues if you interrupt this command.");
    boolean inSync = cluster.awaitStandbyOrWarn();
    return new Result(cluster.requireStatus().recordedPrimary(), inSync);
  }

  /** Returns the status once it shows a recent failure, and an in-sync standby has taken over. */
  private ClusterStatus awaitFailover(Set<String> off) throws IOException, InterruptedException {
    var unused = cluster.await(TIMEOUT, it -> Force.silent(it).containsAll(off));
    Optional<ClusterStatus> settled =
        cluster.await(
            FAILOVER_TIMEOUT,
            it ->
                !ClusterWatch.hasUnfinishedRestore(it)
                    || !UndoCheck.lacksPrimary(it)
                    || it.inSync().isEmpty());
    return settled.isPresent() ? settled.get() : cluster.requireStatus();
  }

  /**
   * Replaces the lost primary by force. The standby with the most WAL has every commit from before
   * the restore, so its promotion is the undo. A standby that has already cloned the restored
   * database is on a later timeline and is therefore preferred. An ordinary undo then follows.
   */
  private ClusterStatus promoteHolder(ClusterStatus before, Set<String> off)
      throws IOException, InterruptedException {
    String successor =
        cluster
            .await(
                ELECTION_TIMEOUT,
                it ->
                    UndoCheck.runningHolders(it).stream()
                        .allMatch(row -> row.isStandby() && row.lsn().isPresent()))
            .filter(it -> it.recordedEpoch() == before.recordedEpoch())
            .filter(it -> Force.silent(it).equals(off))
            .flatMap(it -> UndoCheck.runningHolders(it).stream().max(Force.BY_WAL))
            .orElseThrow(
                () ->
                    cluster.failure(
                        "a member has started or stopped, or a standby with the old data is not"
                            + " running: see regent status, and run the command again"))
            .member();
    cluster.send(
        Force.promotion(successor, off), "The promotion of %s was requested".formatted(successor));
    return cluster
        .await(
            ELECTION_TIMEOUT,
            it ->
                it.recordedPrimary().equals(successor)
                    && it.member(successor).filter(MemberRow::isPrimary).isPresent())
        .orElseThrow(() -> cluster.failure("the promotion has not ended: see regent status"));
  }

  /** Deletes the data from before the restore. Returns false if no such data is kept. */
  public boolean finish() throws IOException, InterruptedException {
    boolean isKept = ClusterWatch.hasUnfinishedRestore(cluster.requireStatus());
    Optional<String> failure =
        new NodeClient(settings)
            .sendUntilRecorded(
                new OperatorCommand.FinishRestore(),
                it -> it.clusterState().isPresent() && !ClusterWatch.hasUnfinishedRestore(it),
                TIMEOUT);
    if (failure.isPresent()) {
      throw new BackupException(failure.get());
    }
    return isKept;
  }

  /** Deletes this member's restored database before the switch. Returns false if there is none. */
  public boolean cancel() throws IOException, InterruptedException {
    try (Workspace workspace = new Workspace(settings)) {
      boolean exists =
          Files.exists(workspace.folder.work)
              || Files.exists(workspace.folder.ready)
              || workspace.folder.founding() != Founding.NONE;
      workspace.clear();
      workspace.folder.founding(Founding.NONE);
      return exists;
    }
  }
}
