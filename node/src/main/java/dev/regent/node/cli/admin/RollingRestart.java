package dev.regent.node.cli.admin;

import dev.regent.node.cli.command.NodeClient;
import dev.regent.node.cli.command.Outcome;
import dev.regent.protocol.messages.OperatorCommand;
import dev.regent.protocol.status.ClusterStatus;
import dev.regent.protocol.status.MemberRow;
import dev.regent.protocol.values.Epoch;
import dev.regent.protocol.values.MemberId;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;

/**
 * Restarts PostgreSQL on several members: the standbys first, then the primary by a switchover.
 *
 * <p>Lowering a limit such as {@code max_connections} takes more steps, because a hot standby
 * cannot use a lower value than its primary:
 *
 * <ol>
 *   <li>The in-sync standby that is restarted last starts with the lower value, and with hot
 *       standby turned off.
 *   <li>The primary switches over to that standby.
 *   <li>The other members are restarted a second time, so that they use the lower value too.
 * </ol>
 *
 * @param timeout how long to wait for each member
 */
record RollingRestart(
    NodeClient node,
    RestartCheck check,
    Duration timeout,
    WarmUp warmUp,
    Consumer<String> progress) {
  /** How long a command is sent again while it is rejected for a temporary reason. */
  static final Duration RETRY_TIMEOUT = Duration.ofSeconds(30);

  /** A step has failed; the message says why. */
  static final class Failure extends Exception {
    Failure(String reason) {
      super(reason);
    }
  }

  /** Restarts these members, and returns their names in the order of their first restart. */
  List<String> run(List<MemberRow> due) throws Failure, InterruptedException {
    List<String> restarted = new ArrayList<>();
    Optional<String> primary =
        due.stream().filter(MemberRow::isPrimary).map(MemberRow::member).findFirst();
    Optional<String> candidate =
        due.stream()
            .filter(row -> primary.isPresent() && !row.isPrimary() && row.inSync())
            .map(MemberRow::member)
            .reduce((first, last) -> last);
    for (MemberRow row : due) {
      if (!row.isPrimary() && !candidate.equals(Optional.of(row.member()))) {
        restart(row.member(), false, Optional.empty());
        restarted.add(row.member());
      }
    }
    Optional<String> successor = Optional.empty();
    if (candidate.isPresent()) {
      successor =
          RestartWatch.isLoweringLimits(restart(candidate.get(), true, Optional.empty()))
              ? candidate
              : successor;
      restarted.add(candidate.get());
    }
    primary.ifPresent(restarted::add);
    if (successor.isPresent()) {
      lowerLimits(primary.orElseThrow(), successor.get(), restarted);
    } else if (primary.isPresent()) {
      restart(primary.get(), false, Optional.empty());
    }
    return restarted;
  }

  private void lowerLimits(String primary, String successor, List<String> members)
      throws Failure, InterruptedException {
    try {
      restart(primary, false, Optional.of(new MemberId(successor)));
    } catch (Failure e) {
      if (node.status()
          .flatMap(status -> status.member(successor))
          .filter(RestartWatch::isLoweringLimits)
          .isPresent()) {
        // The switchover failed. Restart the standby with hot standby on, so that it serves queries
        // again.
        restart(successor, false, Optional.empty());
      }
      throw e;
    }
    progress.accept(
        successor + " uses the lower limits; the standbys need a second restart to use them too");
    for (String member : members) {
      if (node.status().filter(status -> !status.recordedPrimary().equals(successor)).isPresent()) {
        throw new Failure(
            "a failover has replaced %s as the primary: run regent restart --pending again"
                .formatted(successor));
      }
      if (!member.equals(successor)) {
        restart(member, false, Optional.empty());
      }
    }
  }

  /**
   * Restarts PostgreSQL on one member, and returns the member's status afterwards.
   *
   * @param successor the standby to switch over to if {@code member} is the primary; empty to let
   *     Regent choose
   */
  private MemberRow restart(String member, boolean lowerLimits, Optional<MemberId> successor)
      throws Failure, InterruptedException {
    ClusterStatus before =
        node.await(
                RETRY_TIMEOUT,
                status -> status.member(member).filter(MemberRow::reachable).isPresent())
            .orElseThrow(() -> new Failure(member + " does not answer"));
    MemberRow row = before.member(member).orElseThrow();
    Optional<String> obstacle = check.obstacle(row, before);
    if (obstacle.isPresent()) {
      throw new Failure("%s was not restarted, because %s".formatted(member, obstacle.get()));
    }
    if (row.isPrimary()) {
      warmUp.await(node, before, successor.map(MemberId::name), progress);
    }
    OperatorCommand command =
        row.isPrimary()
            ? new OperatorCommand.SwitchOver(
                successor, Optional.of(new Epoch(before.recordedEpoch())))
            : new OperatorCommand.Restart(new MemberId(member), lowerLimits);
    if (node.sendWithRetries(command, RETRY_TIMEOUT) instanceof Outcome.Declined declined) {
      throw new Failure(declined.reason());
    }
    RestartWatch watch = new RestartWatch(row, System::nanoTime);
    ClusterStatus after =
        node.await(timeout, watch::recordAndCheckEnd)
            .orElseThrow(
                () ->
                    new Failure(
                        "%s is not back after %d s: run regent status to see why"
                            .formatted(member, timeout.toSeconds())));
    if (!watch.isBack(after)) {
      throw new Failure(
          ("the restart of %s was cancelled or interrupted: see its log for the reason, and run"
                  + " the command again")
              .formatted(member));
    }
    progress.accept(
        row.isPrimary()
            ? "%s: PostgreSQL restarted; %s is now primary"
                .formatted(member, after.recordedPrimary())
            : "%s: PostgreSQL restarted".formatted(member));
    return after.member(member).orElseThrow();
  }
}
