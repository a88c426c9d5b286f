package dev.regent.node.addon.backup.rollback;

import dev.regent.node.cli.command.Force;
import dev.regent.node.cli.command.MemberHttp;
import dev.regent.node.settings.NodeSettings;
import dev.regent.protocol.MemberClient;
import dev.regent.protocol.MemberClient.Answer;
import dev.regent.protocol.status.ClusterStatus;
import dev.regent.protocol.status.MemberRow;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;

/**
 * Checks that enough members still have their data from before a restore, so that one of these
 * members can be elected after an undo (S4). Otherwise the undo would leave the cluster without a
 * primary.
 */
public final class UndoCheck {
  /**
   * The timeout for asking the members. It is short, because a node must answer a command within 10
   * seconds.
   */
  private static final Duration TIMEOUT = Duration.ofSeconds(6);

  /** The part of {@code GET /regent/rollback} that an undo needs. */
  record KeptData(Optional<String> obstacle) {}

  private UndoCheck() {}

  /** Asks the members, and returns why the undo must not start; empty if it may. Blocks briefly. */
  public static Optional<String> objection(NodeSettings settings, ClusterStatus status) {
    if (!ClusterWatch.hasUnfinishedRestore(status)) {
      return Optional.empty(); // The primary itself rejects an undo if there is no restore.
    }
    return lacksPrimary(status)
        ? Optional.of(withoutPrimary(status))
        : missingData(settings, status);
  }

  static boolean lacksPrimary(ClusterStatus status) {
    return status.member(status.recordedPrimary()).filter(MemberRow::showsLife).isEmpty();
  }

  /** Returns the reachable members that the cluster state lists as holders of the old data. */
  static List<MemberRow> runningHolders(ClusterStatus status) {
    return status.clusterState().orElseThrow().formerData().stream()
        .flatMap(member -> status.member(member).stream())
        .filter(MemberRow::reachable)
        .toList();
  }

  /** Asks the members, and returns an error if they may lack commits from before the restore. */
  static Optional<String> missingData(NodeSettings settings, ClusterStatus status) {
    List<String> holders = status.clusterState().orElseThrow().formerData();
    List<CompletableFuture<Optional<String>>> answers =
        holders.stream().map(member -> obstacle(member, settings, status)).toList();
    List<String> obstacles = answers.stream().flatMap(answer -> answer.join().stream()).toList();
    // Every commit is on the old primary and on a standby. If several members kept the old data,
    // the undo can therefore proceed without one of them.
    return obstacles.size() > Math.min(1, holders.size() - 1)
        ? Optional.of(
            "too few members have the data from before the restore, so nothing was changed: "
                + String.join("; ", obstacles))
        : Optional.empty();
  }

  /**
   * A primary without an in-sync standby serves clients without a majority (S11). No election can
   * therefore replace it, and only the operator can confirm that it is off.
   */
  private static String withoutPrimary(ClusterStatus status) {
    return "primary %s does not answer, so nothing was changed: "
            .formatted(status.recordedPrimary())
        + (runningHolders(status).isEmpty()
            ? "start it, because no running member has the data from before the restore"
            : "start it and run the command again. Or make sure that the members that do not answer"
                + " are powered off, and run regent restore --undo --off "
                + String.join(",", Force.silent(status)));
  }

  private static CompletableFuture<Optional<String>> obstacle(
      String member, NodeSettings settings, ClusterStatus status) {
    Optional<String> address =
        member.equals(settings.me().name().name())
            ? Optional.of(MemberHttp.ownAddress(settings))
            : status.member(member).flatMap(MemberRow::managementAddress);
    if (address.isEmpty()) {
      return CompletableFuture.completedFuture(Optional.of(member + " is no longer a member"));
    }
    MemberClient<KeptData> client =
        MemberHttp.of(settings).client("rollback", TIMEOUT, KeptData.class);
    return client
        .ask(address.get())
        .thenApply(
            answer ->
                answer instanceof Answer.Received<KeptData> received
                    ? received.document().obstacle().map(reason -> member + ": " + reason)
                    : Optional.of(member + " does not answer"));
  }
}
