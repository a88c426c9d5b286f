package dev.regent.node.addon.backup.rollback;

import dev.regent.protocol.status.ClusterStatus;
import dev.regent.protocol.status.MemberRow;
import java.util.Optional;

/**
 * Finds the reasons why a running cluster cannot switch to a database that this member restores.
 * They are checked before the restore, which may take hours, and again before the switch.
 */
final class RestoreObstacles {
  private RestoreObstacles() {}

  static Optional<String> find(ClusterStatus status, String me) {
    Optional<MemberRow> primary = status.servingPrimary();
    if (primary.isEmpty()) {
      return Optional.of(
          "no primary accepts clients: see regent status. If the cluster's data is lost, follow"
              + " \"Restore on new machines\" in docs/backup/cluster-restore.md");
    }
    if (status.isPaused()) {
      return Optional.of("the cluster is paused: run regent resume first");
    }
    ClusterStatus.RecordedState state = status.clusterState().orElseThrow();
    if (!state.formerData().isEmpty() && !state.restored()) {
      return Optional.of(
          "the data from before the last upgrade is still kept: run regent upgrade --finish first");
    }
    if (!primary.get().member().equals(me) && !status.inSync().contains(me)) {
      return Optional.of(
          "%s is not a synchronous standby, so it cannot become the primary: run this command on %s"
              .formatted(me, primary.get().member()));
    }
    // A member with diverged data keeps that data (S16), so it could not follow the restore.
    return status.members().stream()
        .filter(MemberRow::keepsDivergedData)
        .findFirst()
        .map(
            row ->
                ("%s keeps diverged data, so it could not follow the restore: save what you need, and"
                        + " run regent reinit %1$s")
                    .formatted(row.member()));
  }
}
