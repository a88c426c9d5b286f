package dev.regent.node.addon.upgrade.cli;

import static dev.regent.node.addon.upgrade.server.UpgradeFindings.obstacle;

import dev.regent.protocol.status.ClusterStatus;
import dev.regent.protocol.status.Finding;
import dev.regent.protocol.status.MemberRow;
import dev.regent.protocol.status.ProblemCode;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/** Finds the states of the cluster in which the primary would reject or cancel an upgrade. */
final class ClusterObstacles {
  private ClusterObstacles() {}

  /**
   * Returns the obstacles.
   *
   * @param downtimeMillis the estimate from the rehearsal
   * @param limit the longest acceptable downtime
   */
  static List<Finding> of(ClusterStatus status, Optional<Long> downtimeMillis, Duration limit) {
    List<Finding> found = new ArrayList<>();
    if (status.isPaused()) {
      found.add(
          obstacle(ProblemCode.FAILOVER_PAUSED, "the cluster is paused", "run regent resume"));
    }
    if (status.clusterState().filter(ClusterStatus.RecordedState::restored).isPresent()) {
      found.add(
          obstacle(
              ProblemCode.RESTORE_NOT_FINISHED,
              "the data from before the last restore is still kept",
              "run regent restore --finish"));
    } else if (status.clusterState().filter(state -> !state.formerData().isEmpty()).isPresent()) {
      found.add(
          obstacle(
              ProblemCode.UPGRADE_NOT_FINISHED,
              "the data from before the last upgrade is still kept",
              "run regent upgrade --finish"));
    }
    if (status.inSync().isEmpty()) {
      found.add(
          obstacle(
              ProblemCode.NO_SYNC_STANDBY,
              "no standby is in sync, so a failed upgrade could not be rolled back",
              "wait until regent status shows a standby in sync"));
    }
    status.members().stream()
        .filter(MemberRow::keepsDivergedData)
        .forEach(
            row ->
                found.add(
                    obstacle(
                        ProblemCode.DATA_DIVERGED,
                        "%s keeps diverged data, so it could not follow the upgrade"
                            .formatted(row.member()),
                        "save what you need, then run regent reinit " + row.member())));
    List<String> uncopied = uncopiedSlots(status);
    if (!uncopied.isEmpty()) {
      found.add(
          obstacle(
              ProblemCode.UPGRADE_LOGICAL_SLOTS,
              "no standby has a copy of these failover slots yet, so a failed upgrade would lose"
                  + " them: "
                  + String.join(", ", uncopied),
              "run regent doctor, and repeat the check when regent status shows that the"
                  + " slots survive a failover; or drop the slots"));
    }
    downtimeMillis
        .filter(millis -> millis > limit.toMillis())
        .map(millis -> Math.ceilDiv(millis, 1000L))
        .ifPresent(
            seconds ->
                found.add(
                    obstacle(
                        ProblemCode.UPGRADE_TOO_SLOW,
                        "the upgrade would take about %d s, but is cancelled after %d s"
                            .formatted(seconds, limit.toSeconds()),
                        "allow more downtime with --within %d".formatted(2 * seconds))));
    return found;
  }

  /**
   * Returns the failover slots of which no in-sync standby has a copy. Returns none if no standby
   * is in sync, because that is an obstacle of its own.
   */
  static List<String> uncopiedSlots(ClusterStatus status) {
    if (status.inSync().isEmpty()) {
      return List.of();
    }
    return status.servingPrimary().flatMap(MemberRow::slots).orElse(List.of()).stream()
        .filter(slot -> slot.state().equals("not-copied-yet"))
        .map(MemberRow.Slot::slot)
        .toList();
  }
}
