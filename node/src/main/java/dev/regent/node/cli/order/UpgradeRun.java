package dev.regent.node.cli.order;

import dev.regent.node.cli.command.OwnNode;
import dev.regent.node.report.ChangeRecorder;
import dev.regent.node.settings.NodeSettings;
import dev.regent.protocol.messages.Order;
import dev.regent.protocol.status.ClusterStatus;
import dev.regent.protocol.status.MemberRow;
import dev.regent.protocol.status.PhaseCode;
import java.time.Duration;
import java.util.Optional;
import java.util.function.Consumer;

/** Has the primary upgrade PostgreSQL, and follows that until a standby is in sync again. */
final class UpgradeRun {
  /** Long enough for a standby that has just restarted to be back in the gossip. */
  private static final Duration ORDER = Duration.ofSeconds(30);

  private static final Duration LOOK = Duration.ofMillis(300);

  private final NodeSettings settings;
  private final OwnNode node;
  private final Consumer<String> progress;

  /**
   * Gives no order yet.
   *
   * @param progress takes what the members are doing, each time that it may have changed
   */
  UpgradeRun(NodeSettings settings, Consumer<String> progress) {
    this.settings = settings;
    this.node = new OwnNode(settings);
    this.progress = progress;
  }

  /** How it ended. */
  sealed interface Outcome {
    /**
     * The new version serves clients.
     *
     * @param blockedMillis how long clients had to wait, as far as this command has seen
     */
    record Upgraded(MemberRow primary, long blockedMillis) implements Outcome {}

    /** The present version is still there, or again. */
    record NotUpgraded(String reason) implements Outcome {}
  }

  /**
   * Upgrades. Blocks until clients are served again.
   *
   * @param limit how long clients may be blocked
   * @param timeout how long to wait in all
   */
  Outcome to(int version, Duration limit, Duration timeout) throws InterruptedException {
    Cancellation cancellation = new Cancellation(settings);
    Order order = new Order.Upgrade(version, limit.toMillis());
    if (new OrderClient(settings).insist(order, ORDER)
        instanceof OrderClient.Outcome.Declined declined) {
      return new Outcome.NotUpgraded(declined.reason());
    }
    long until = System.nanoTime() + timeout.toNanos();
    long blocked = 0;
    while (System.nanoTime() < until) {
      Thread.sleep(LOOK);
      Optional<ClusterStatus> status = node.status();
      Optional<MemberRow> serving = status.flatMap(ClusterStatus::servingPrimary);
      if (status.isPresent() && serving.isEmpty() && blocked == 0) {
        blocked = System.nanoTime();
      }
      status.ifPresent(this::tell);
      boolean over = serving.filter(row -> !isUpgrading(row)).isPresent();
      if (over) {
        MemberRow primary = serving.get();
        return primary.majorVersion() == version
            ? new Outcome.Upgraded(
                primary, blocked == 0 ? 0 : (System.nanoTime() - blocked) / 1_000_000)
            : new Outcome.NotUpgraded(
                cancellation
                    .reason(ChangeRecorder.UPGRADE_CANCELLED)
                    .orElse(
                        "PostgreSQL is not upgraded: %s serves clients with the present version, and the logs of the members say why"
                            .formatted(primary.member())));
      }
    }
    return new Outcome.NotUpgraded(
        "the upgrade goes on, and is not complete after %d s: see regent status"
            .formatted(timeout.toSeconds()));
  }

  /** Waits until a standby is in sync again; false if that takes longer. */
  boolean awaitStandby(Duration timeout) throws InterruptedException {
    return node.await(
            timeout,
            told -> {
              tell(told);
              return !told.inSync().isEmpty();
            })
        .isPresent();
  }

  private void tell(ClusterStatus status) {
    status.members().stream()
        .filter(row -> isUpgrading(row) || row.phaseCode() == PhaseCode.CLONING)
        .findFirst()
        .ifPresent(row -> progress.accept("%s: %s".formatted(row.member(), row.phase())));
  }

  private static boolean isUpgrading(MemberRow row) {
    return row.phaseCode() == PhaseCode.UPGRADING;
  }
}
