package dev.regent.node.addon.upgrade.report;

import dev.regent.node.addon.upgrade.server.FormerCopy;
import dev.regent.node.api.ServerContext;
import dev.regent.node.postgres.config.LogicalSlots;
import dev.regent.node.runtime.Failures;
import dev.regent.protocol.values.ClusterState;
import dev.regent.protocol.values.Copy;
import dev.regent.protocol.values.DatabaseSystem;
import dev.regent.protocol.values.MemberId;
import java.io.IOException;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * Reports whether a member could become primary if a major upgrade were rolled back now.
 *
 * @param obstacle why the member could not take over; empty if it could
 * @param logicalSlots the logical replication slots that the rollback would drop
 * @param subscriptions all subscriptions, because a disabled one may have run since the upgrade
 */
public record RollbackReport(
    Optional<String> obstacle, List<String> logicalSlots, List<String> subscriptions) {
  /** The report of a member without a database. */
  public static final RollbackReport ARBITER = impossible("an arbiter has no data");

  /** Treats a missing list as empty. */
  public RollbackReport {
    subscriptions = subscriptions == null ? List.of() : List.copyOf(subscriptions);
  }

  /**
   * Returns this report with two additions: whether the old version would start, which is too slow
   * to check often, and the running server's logical slots and subscriptions. Blocks briefly.
   */
  public RollbackReport completed(ServerContext server, FormerCopy files) {
    try {
      return new RollbackReport(
          obstacle.isPresent() ? obstacle : files.startupObstacle(),
          Stream.concat(logicalSlots.stream(), LogicalSlots.in(server.folder().data).stream())
              .distinct()
              .toList(),
          server
              .ask("select subname from pg_subscription")
              .exceptionally(unavailable -> List.of())
              .toCompletableFuture()
              .join()
              .stream()
              .map(List::getFirst)
              .toList());
    } catch (IOException e) {
      return impossible("the data directories cannot be read: " + Failures.describe(e));
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      return impossible("the check was interrupted");
    }
  }

  /**
   * Checks that the member's data from before the upgrade is the data directory that the cluster
   * state lists for a rollback. Blocks briefly.
   */
  public static RollbackReport of(MemberId me, Optional<ClusterState> state, FormerCopy files) {
    Optional<DatabaseSystem> former = state.flatMap(ClusterState::formerSystem);
    Optional<Copy> recorded = former.flatMap(system -> system.inSync().copyOf(me));
    if (recorded.isEmpty()) {
      return impossible("the cluster state lists no data from before the upgrade for this member");
    }
    try {
      return new RollbackReport(
          files.obstacle(former.orElseThrow().id(), recorded.get()),
          files.logicalSlots(),
          List.of());
    } catch (IOException e) {
      return impossible("the data from before the upgrade cannot be read: " + Failures.describe(e));
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      return impossible("the check was interrupted");
    }
  }

  /** The report of a member that could not take over. */
  public static RollbackReport impossible(String obstacle) {
    return new RollbackReport(Optional.of(obstacle), List.of(), List.of());
  }
}
