package dev.regent.node.addon.backup.rollback;

import dev.regent.node.addon.backup.catalog.BackupException;
import dev.regent.node.addon.backup.repository.Progress;
import dev.regent.node.cli.command.NodeClient;
import dev.regent.node.cli.command.Outcome;
import dev.regent.node.runtime.Deadline;
import dev.regent.node.settings.NodeSettings;
import dev.regent.protocol.MemberClient.Answer;
import dev.regent.protocol.messages.OperatorCommand;
import dev.regent.protocol.status.ClusterStatus;
import dev.regent.protocol.status.MemberRow;
import dev.regent.protocol.status.PhaseCode;
import java.time.Duration;
import java.util.Optional;
import java.util.function.Predicate;
import java.util.stream.Stream;

/** Sends commands through the local node, and follows their effect in the cluster's status. */
final class ClusterWatch {
  private static final Duration POLL_INTERVAL = Duration.ofMillis(300);
  private static final Duration COMMAND_TIMEOUT = Duration.ofSeconds(30);
  private static final Duration PROGRESS_INTERVAL = Duration.ofSeconds(5);

  /** How long a change of primary may take. */
  static final Duration ELECTION_TIMEOUT = Duration.ofMinutes(2);

  private static final Duration RESTART_TIMEOUT = Duration.ofSeconds(30);

  /** How long a busy standby may be missing from the status before it is considered down. */
  private static final Duration STANDBY_SILENCE = Duration.ofSeconds(15);

  private final NodeSettings settings;
  private final NodeClient node;
  private final Dialog dialog;
  private final Duration restartTimeout;
  private boolean hasAnswered;
  private String state = "This run of the command has not changed the cluster";

  ClusterWatch(NodeSettings settings, Dialog dialog) {
    this(settings, dialog, RESTART_TIMEOUT);
  }

  /** Creates a watch that waits this long for a node that has stopped to start again. */
  ClusterWatch(NodeSettings settings, Dialog dialog, Duration restartTimeout) {
    this.restartTimeout = restartTimeout;
    this.settings = settings;
    this.node = new NodeClient(settings);
    this.dialog = dialog;
  }

  String me() {
    return settings.me().name().name();
  }

  /** Returns the status; empty if this member's node does not answer. */
  Optional<ClusterStatus> status() {
    return node.status().filter(this::isOfThisCluster);
  }

  private boolean isOfThisCluster(ClusterStatus status) {
    return status.cluster().equals(settings.cluster());
  }

  /** Sets the sentence with which later messages describe the state of the cluster. */
  void reached(String state) {
    this.state = state;
  }

  /**
   * Returns the status. Waits without a timeout while the node is running but slow, and waits for a
   * node that has answered before to restart.
   */
  ClusterStatus requireStatus() throws BackupException, InterruptedException {
    Deadline restart = Deadline.after(restartTimeout);
    Progress progress = new Progress(dialog::tell);
    return node.follow(Deadline.none(), POLL_INTERVAL, answer -> examine(answer, restart, progress))
        .orElseThrow();
  }

  private Optional<ClusterStatus> examine(
      Answer<ClusterStatus> answer, Deadline restart, Progress progress) throws BackupException {
    Optional<ClusterStatus> status = answer.ifReceived().filter(this::isOfThisCluster);
    if (status.isPresent()) {
      hasAnswered = true;
    } else if (answer instanceof Answer.Missing<ClusterStatus> missing && missing.isSlow()) {
      restart.renew();
      progress.report(
          "Waiting for the node of %s, which is slow to answer (see its log if this continues). %s."
              .formatted(me(), state));
    } else if (!hasAnswered || restart.hasPassed()) {
      throw failure(
          "the node of %s does not answer: start it if it is stopped, and run the same command again"
              .formatted(me()));
    }
    return status;
  }

  /** Returns an error that also describes the state of the cluster. */
  BackupException failure(String problem) {
    return new BackupException(problem + ". " + state);
  }

  /**
   * Sends a command that leads to a new epoch. If the node's answer is late, the status shows
   * whether the node has accepted the command.
   *
   * @param requested the state of the cluster once the node may have accepted the command
   */
  void send(OperatorCommand command, String requested)
      throws BackupException, InterruptedException {
    long epoch = requireStatus().recordedEpoch();
    Outcome outcome = node.sendWithRetries(command, COMMAND_TIMEOUT);
    if (outcome instanceof Outcome.Declined declined && !declined.hasTimedOut()) {
      throw new BackupException(declined.reason());
    }
    reached(requested);
    if (outcome instanceof Outcome.Declined
        && await(COMMAND_TIMEOUT, it -> it.recordedEpoch() > epoch || isSwitching(it)).isEmpty()) {
      throw failure(
          "the node of %s did not confirm the request: run the same command again".formatted(me()));
    }
  }

  private static boolean isSwitching(ClusterStatus status) {
    return status.members().stream().anyMatch(row -> row.phaseCode() == PhaseCode.UPGRADING);
  }

  /**
   * Waits until the status meets the condition, and reports the progress of clones meanwhile. The
   * timeout does not expire while a member is cloning, or while the node is slow to answer.
   */
  Optional<ClusterStatus> await(Duration timeout, Predicate<ClusterStatus> condition)
      throws BackupException, InterruptedException {
    Deadline deadline = Deadline.after(timeout);
    Deadline nextReport = Deadline.after(PROGRESS_INTERVAL);
    return deadline.poll(
        POLL_INTERVAL,
        () -> {
          long askedAt = System.nanoTime();
          ClusterStatus status = requireStatus();
          if (condition.test(status)) {
            return Optional.of(status);
          }
          Duration delay = Duration.ofNanos(System.nanoTime() - askedAt);
          if (delay.compareTo(NodeClient.DEADLINE) > 0) {
            deadline.extend(delay);
          }
          Optional<MemberRow> cloning = cloning(status);
          if (cloning.isPresent() && nextReport.hasPassed()) {
            deadline.renew();
            nextReport.renew();
            dialog.tell("%s: %s".formatted(cloning.get().member(), cloning.get().phase()));
          }
          return Optional.empty();
        });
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

  /**
   * Waits for a synchronous standby, and returns whether there is one. If no member that could
   * become one answers, the wait is short.
   */
  boolean awaitStandby() throws BackupException, InterruptedException {
    Deadline silence = Deadline.after(STANDBY_SILENCE);
    return awaitPrimary(
            ELECTION_TIMEOUT,
            status -> {
              if (standbys(status).anyMatch(MemberRow::reachable)) {
                silence.renew();
              }
              return !status.inSync().isEmpty()
                  || standbys(status).findAny().isEmpty()
                  || silence.hasPassed();
            })
        .filter(it -> !it.inSync().isEmpty())
        .isPresent();
  }

  /** Waits for a synchronous standby after a switch or an undo, and warns if there is none. */
  boolean awaitStandbyOrWarn() throws BackupException, InterruptedException {
    boolean inSync = awaitStandby();
    if (!inSync) {
      dialog.tell("No standby is in sync, so commits are only on the primary: see regent status.");
    }
    return inSync;
  }

  /**
   * Returns the members that could become synchronous standbys. The role that a member reports is
   * ignored, because the old primary may still report its old role just after a switchover.
   */
  private static Stream<MemberRow> standbys(ClusterStatus status) {
    return status.members().stream()
        .filter(row -> row.postgresPort().isPresent() && !row.nosync() && !status.isRemote(row))
        .filter(row -> !row.member().equals(status.recordedPrimary()));
  }

  static String systemId(ClusterStatus status) {
    return status.clusterState().flatMap(ClusterStatus.RecordedState::systemId).orElse("");
  }

  static boolean hasUnfinishedRestore(ClusterStatus status) {
    return status.clusterState().filter(ClusterStatus.RecordedState::restored).isPresent();
  }
}
