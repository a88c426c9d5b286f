package dev.regent.node.addon.backup.rollback;

import dev.regent.node.addon.backup.repository.BackupException;
import dev.regent.node.cli.admin.CommandClient;
import dev.regent.node.cli.command.LocalNodeClient;
import dev.regent.node.settings.NodeSettings;
import dev.regent.protocol.messages.OperatorCommand;
import dev.regent.protocol.status.ClusterStatus;
import dev.regent.protocol.status.MemberRow;
import dev.regent.protocol.status.PhaseCode;
import java.time.Duration;
import java.util.Optional;
import java.util.function.Predicate;

/** Sends commands through the local node, and follows their effect in the cluster's status. */
final class ClusterWatch {
  private static final Duration POLL_INTERVAL = Duration.ofMillis(300);
  private static final Duration COMMAND_TIMEOUT = Duration.ofSeconds(30);
  private static final Duration PROGRESS_INTERVAL = Duration.ofSeconds(5);

  /** How long a change of primary may take. */
  static final Duration ELECTION_TIMEOUT = Duration.ofMinutes(2);

  /**
   * How long the local node may fail to answer before the command fails. This is long enough for
   * the node to restart.
   */
  private static final Duration SILENCE = Duration.ofSeconds(30);

  private final NodeSettings settings;
  private final LocalNodeClient node;
  private final Dialog dialog;

  ClusterWatch(NodeSettings settings, Dialog dialog) {
    this.settings = settings;
    this.node = new LocalNodeClient(settings);
    this.dialog = dialog;
  }

  String me() {
    return settings.me().name().name();
  }

  /** Returns the status; empty if this member's node does not answer. */
  Optional<ClusterStatus> status() {
    return node.status().filter(it -> it.cluster().equals(settings.cluster()));
  }

  ClusterStatus requireStatus() throws BackupException {
    return status().orElseThrow(this::silent);
  }

  private BackupException silent() {
    return new BackupException(
        ("the node of %s does not answer: start it if it is stopped, and run the same command again."
                + " A switch that was already requested may have taken place")
            .formatted(me()));
  }

  void send(OperatorCommand command) throws BackupException, InterruptedException {
    if (new CommandClient(settings).sendWithRetries(command, COMMAND_TIMEOUT)
        instanceof CommandClient.Outcome.Declined declined) {
      throw new BackupException(declined.reason());
    }
  }

  /**
   * Waits until the status meets the condition, and reports the progress of clones meanwhile. The
   * timeout does not expire while a member is cloning.
   */
  Optional<ClusterStatus> await(Duration timeout, Predicate<ClusterStatus> condition)
      throws BackupException, InterruptedException {
    long waitingSince = System.nanoTime();
    long answeredAt = waitingSince;
    long reportedAt = waitingSince;
    while (System.nanoTime() - waitingSince < timeout.toNanos()) {
      Optional<ClusterStatus> status = status();
      if (status.filter(condition).isPresent()) {
        return status;
      }
      long now = System.nanoTime();
      if (status.isPresent()) {
        answeredAt = now;
      } else if (now - answeredAt > SILENCE.toNanos()) {
        throw silent();
      }
      Optional<MemberRow> cloning = status.flatMap(ClusterWatch::cloning);
      if (cloning.isPresent() && now - reportedAt > PROGRESS_INTERVAL.toNanos()) {
        waitingSince = now;
        reportedAt = now;
        dialog.tell("%s: %s".formatted(cloning.get().member(), cloning.get().phase()));
      }
      Thread.sleep(POLL_INTERVAL);
    }
    return Optional.empty();
  }

  private static Optional<MemberRow> cloning(ClusterStatus status) {
    return status.members().stream()
        .filter(row -> row.phaseCode() == PhaseCode.CLONING && row.findings().isEmpty())
        .findFirst();
  }

  /** Waits for a primary that accepts clients and is not about to stop. */
  Optional<ClusterStatus> awaitPrimary(Duration timeout, Predicate<ClusterStatus> condition)
      throws BackupException, InterruptedException {
    return await(
        timeout,
        status ->
            status
                    .servingPrimary()
                    .filter(row -> row.phaseCode() != PhaseCode.UPGRADING)
                    .isPresent()
                && condition.test(status));
  }

  /** Waits for a synchronous standby. Does not wait if no reachable member could become one. */
  boolean awaitStandby() throws BackupException, InterruptedException {
    return awaitPrimary(ELECTION_TIMEOUT, it -> !it.inSync().isEmpty() || !hasStandby(it))
        .filter(it -> !it.inSync().isEmpty())
        .isPresent();
  }

  private static boolean hasStandby(ClusterStatus status) {
    return status.members().stream()
        .filter(row -> row.reachable() && row.postgresPort().isPresent())
        .anyMatch(row -> !row.isPrimary() && !row.nosync() && !status.isRemote(row));
  }

  static String systemId(ClusterStatus status) {
    return status.clusterState().flatMap(ClusterStatus.RecordedState::systemId).orElse("");
  }

  static boolean hasUnfinishedRestore(ClusterStatus status) {
    return status.clusterState().filter(ClusterStatus.RecordedState::restored).isPresent();
  }
}
