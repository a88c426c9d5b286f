package dev.regent.node.addon.upgrade.report;

import dev.regent.node.addon.upgrade.after.RemainingWork;
import dev.regent.node.addon.upgrade.after.RollbackMark;
import dev.regent.node.addon.upgrade.after.RolledBackReplication;
import dev.regent.node.addon.upgrade.server.FormerCopy;
import dev.regent.node.api.ServerContext;
import dev.regent.node.runtime.Deadline;
import dev.regent.node.runtime.Failures;
import dev.regent.protocol.messages.MemberStatus;
import dev.regent.protocol.status.Finding;
import dev.regent.protocol.status.ProblemCode;
import dev.regent.protocol.values.ClusterState;
import dev.regent.protocol.values.MemberId;
import java.io.IOException;
import java.sql.SQLException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Keeps a data member's findings about a past upgrade up to date: the work that remains on the
 * primary, and whether a standby can still roll the upgrade back.
 */
public final class UpgradeWatch {
  /** The pause between two calls of {@link #refresh}. */
  public static final Duration PERIOD = Duration.ofSeconds(2);

  private static final Logger LOG = LoggerFactory.getLogger(UpgradeWatch.class);

  /**
   * How often the remaining work is listed. This is longer than {@link #PERIOD}, because a listing
   * opens a session in every database.
   */
  private static final Duration LISTING_PERIOD = Duration.ofSeconds(15);

  /** How often the old version is checked, which runs programs and reads catalogs. */
  private static final Duration STARTUP_CHECK_PERIOD = Duration.ofMinutes(1);

  private final FormerCopy formerCopy;
  private final RemainingWork remainingWork;
  private final RolledBackReplication replication;
  private final RollbackMark mark;
  private volatile List<Finding> findings = List.of();
  private List<Finding> remaining = List.of();
  private final Deadline nextListing = Deadline.expired(LISTING_PERIOD);
  private boolean wasCollecting;
  private Optional<String> startupObstacle = Optional.empty();
  private final Deadline nextStartupCheck = Deadline.expired(STARTUP_CHECK_PERIOD);

  public UpgradeWatch(MemberId me, ServerContext server, FormerCopy formerCopy) {
    this.formerCopy = formerCopy;
    this.remainingWork = new RemainingWork(server);
    this.replication = new RolledBackReplication(me, server);
    this.mark = new RollbackMark(me, server);
  }

  /** Marks the data directory if promoting it would be a rollback. Any thread may call this. */
  public void markReplacedData(MemberStatus status) throws IOException, InterruptedException {
    if (status.clusterState().isPresent()) {
      mark.setIfReplaced(status.clusterState().get());
    }
  }

  /** Returns the result of the latest refresh. Does not block. */
  public List<Finding> findings() {
    return findings;
  }

  /** Checks the member again. Calls must not overlap. */
  public void refresh(MemberStatus status) throws IOException, InterruptedException {
    markReplacedData(status);
    List<Finding> found = new ArrayList<>();
    recheckRollback(status).map(UpgradeWatch::lostRollback).ifPresent(found::add);
    try {
      if (status.role().equals("primary")) {
        found.addAll(replication.recheck());
        found.addAll(recheckRemainingWork());
      }
      findings = List.copyOf(found);
      if (status.clusterState().isPresent()) {
        mark.clearIfCompletedElsewhere(status.clusterState().get());
      }
    } catch (SQLException e) {
      // The status reports separately that PostgreSQL does not answer.
      LOG.debug("cannot list the work that remains after the upgrade: {}", Failures.describe(e));
    }
  }

  private List<Finding> recheckRemainingWork() throws IOException, SQLException {
    boolean collecting = remainingWork.isCollectingStatistics();
    if (remaining.isEmpty() || collecting != wasCollecting || nextListing.hasPassed()) {
      remaining = remainingWork.recheck();
      nextListing.renew();
      wasCollecting = collecting;
    }
    return remaining;
  }

  private Optional<String> recheckRollback(MemberStatus status)
      throws IOException, InterruptedException {
    Optional<ClusterState> state = status.clusterState();
    if (state
        .flatMap(ClusterState::formerSystem)
        .filter(former -> !former.precedesRestore())
        .flatMap(former -> former.inSync().copyOf(status.member()))
        .isEmpty()) {
      startupObstacle = Optional.empty();
      return Optional.empty();
    }
    Optional<String> obstacle = RollbackReport.of(status.member(), state, formerCopy).obstacle();
    if (obstacle.isEmpty() && nextStartupCheck.hasPassed()) {
      nextStartupCheck.renew();
      startupObstacle = formerCopy.startupObstacle();
    }
    return obstacle.or(() -> startupObstacle);
  }

  private static Finding lostRollback(String obstacle) {
    return Finding.warning(
        ProblemCode.UPGRADE_ROLLBACK_IMPOSSIBLE,
        "the upgrade cannot be rolled back: " + obstacle,
        "if you may need a rollback, fix the reported cause; otherwise run regent upgrade --finish");
  }
}
