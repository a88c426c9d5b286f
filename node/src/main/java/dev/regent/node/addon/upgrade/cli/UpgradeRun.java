package dev.regent.node.addon.upgrade.cli;

import dev.regent.node.cli.admin.Cancellation;
import dev.regent.node.cli.admin.CommandClient;
import dev.regent.node.cli.command.LocalNodeClient;
import dev.regent.node.runtime.Deadline;
import dev.regent.node.settings.NodeSettings;
import dev.regent.protocol.messages.OperatorCommand;
import dev.regent.protocol.status.ClusterStatus;
import dev.regent.protocol.status.MemberRow;
import dev.regent.protocol.status.PhaseCode;
import java.time.Duration;
import java.util.Optional;
import java.util.function.Consumer;

/** Starts the upgrade on the primary and follows its progress until a standby is in sync again. */
final class UpgradeRun {
  /**
   * How long a temporary rejection is retried. A standby that has just restarted needs some of this
   * time to rejoin the gossip ring.
   */
  private static final Duration ORDER_TIMEOUT = Duration.ofSeconds(30);

  private static final Duration POLL_INTERVAL = Duration.ofMillis(300);

  private final NodeSettings settings;
  private final LocalNodeClient node;
  private final Consumer<String> progress;

  /**
   * Prepares the upgrade without starting it.
   *
   * @param progress receives the members' current steps after each poll
   */
  UpgradeRun(NodeSettings settings, Consumer<String> progress) {
    this.settings = settings;
    this.node = new LocalNodeClient(settings);
    this.progress = progress;
  }

  /** The result of the upgrade. */
  sealed interface Outcome {
    /**
     * The new version accepts clients.
     *
     * @param blockedMillis the downtime that this command observed
     */
    record Upgraded(MemberRow primary, long blockedMillis) implements Outcome {}

    /** The upgrade was rejected, was rolled back, or did not finish in time. */
    record NotUpgraded(String reason) implements Outcome {}
  }

  /**
   * Runs the upgrade. Blocks until a primary accepts clients again.
   *
   * @param limit the longest acceptable downtime
   * @param timeout the total time to wait
   */
  Outcome to(int version, Duration limit, Duration timeout) throws InterruptedException {
    Cancellation cancellation = new Cancellation(settings);
    OperatorCommand command = new OperatorCommand.Upgrade(version, limit.toMillis());
    if (new CommandClient(settings).sendWithRetries(command, ORDER_TIMEOUT)
        instanceof CommandClient.Outcome.Declined declined) {
      return new Outcome.NotUpgraded(declined.reason());
    }
    long until = System.nanoTime() + timeout.toNanos();
    long blocked = 0;
    while (System.nanoTime() < until) {
      Deadline.pause(POLL_INTERVAL);
      Optional<ClusterStatus> status = node.status();
      Optional<MemberRow> serving = status.flatMap(ClusterStatus::servingPrimary);
      if (status.isPresent() && serving.isEmpty() && blocked == 0) {
        blocked = System.nanoTime();
      }
      status.ifPresent(this::reportProgress);
      boolean over = serving.filter(row -> !isUpgrading(row)).isPresent();
      if (over) {
        MemberRow primary = serving.get();
        return primary.majorVersion() == version
            ? new Outcome.Upgraded(
                primary, blocked == 0 ? 0 : (System.nanoTime() - blocked) / 1_000_000)
            : new Outcome.NotUpgraded(
                cancellation
                    .reason()
                    .orElse(
                        ("PostgreSQL is not upgraded: %s serves clients with the previous version;"
                                + " see the members' logs for the reason")
                            .formatted(primary.member())));
      }
    }
    return new Outcome.NotUpgraded(
        "the upgrade is still running after %d s: follow it with regent status"
            .formatted(timeout.toSeconds()));
  }

  /** Waits until a standby is in sync again. Returns false if the timeout expires first. */
  boolean awaitStandby(Duration timeout) throws InterruptedException {
    return node.await(
            timeout,
            told -> {
              reportProgress(told);
              return !told.inSync().isEmpty();
            })
        .isPresent();
  }

  private void reportProgress(ClusterStatus status) {
    status.members().stream()
        .filter(row -> isUpgrading(row) || row.phaseCode() == PhaseCode.CLONING)
        .findFirst()
        .ifPresent(row -> progress.accept("%s: %s".formatted(row.member(), row.phase())));
  }

  private static boolean isUpgrading(MemberRow row) {
    return row.phaseCode() == PhaseCode.UPGRADING;
  }
}
