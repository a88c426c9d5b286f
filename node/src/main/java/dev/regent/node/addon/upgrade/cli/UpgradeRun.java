package dev.regent.node.addon.upgrade.cli;

import dev.regent.node.cli.command.Cancellation;
import dev.regent.node.cli.command.NodeClient;
import dev.regent.node.cli.command.Outcome.Declined;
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
  private final NodeClient node;
  private final Consumer<String> progress;

  /** When clients were first seen to be blocked, by {@link System#nanoTime}; 0 until then. */
  private long blockedAt;

  /**
   * Prepares the upgrade without starting it.
   *
   * @param progress receives the members' current steps after each poll
   */
  UpgradeRun(NodeSettings settings, Consumer<String> progress) {
    this.settings = settings;
    this.node = new NodeClient(settings);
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
    if (node.sendWithRetries(command, ORDER_TIMEOUT) instanceof Declined declined) {
      return new Outcome.NotUpgraded(declined.reason());
    }
    Deadline deadline = Deadline.after(timeout);
    Deadline.pause(POLL_INTERVAL); // The primary needs a moment to report that it is upgrading.
    Optional<MemberRow> primary =
        node.follow(deadline, POLL_INTERVAL, answer -> answer.ifReceived().flatMap(this::observe));
    if (primary.isEmpty()) {
      return new Outcome.NotUpgraded(
          "the upgrade is still running after %d s: follow it with regent status"
              .formatted(timeout.toSeconds()));
    }
    return primary.get().majorVersion() == version
        ? new Outcome.Upgraded(
            primary.get(), blockedAt == 0 ? 0 : (System.nanoTime() - blockedAt) / 1_000_000)
        : new Outcome.NotUpgraded(
            cancellation
                .reason()
                .orElse(
                    ("PostgreSQL is not upgraded: %s serves clients with the previous version;"
                            + " see the members' logs for the reason")
                        .formatted(primary.get().member())));
  }

  /** Records and reports the progress. Returns the primary once the upgrade is over. */
  private Optional<MemberRow> observe(ClusterStatus status) {
    if (status.servingPrimary().isEmpty() && blockedAt == 0) {
      blockedAt = System.nanoTime();
    }
    reportProgress(status);
    return status.servingPrimary().filter(row -> !isUpgrading(row));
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
