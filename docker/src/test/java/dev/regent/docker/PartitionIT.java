package dev.regent.docker;

import static dev.regent.docker.CommitLevel.REMOTE_APPLY;
import static org.assertj.core.api.Assertions.assertThat;

import dev.regent.protocol.status.ProblemCode;
import dev.regent.testing.Area;
import dev.regent.testing.Timed;
import java.time.Duration;
import java.time.Instant;
import org.junit.jupiter.api.Test;

/**
 * Links between members are cut; clients, which have other addresses, reach every member
 * throughout.
 */
@OnContainers
@Area("failover")
final class PartitionIT {
  private static final Duration FENCE_LIMIT = Duration.ofSeconds(2);

  /** {primary} | {standby, arbiter} => standby promoted, primary fenced. */
  @Test
  @Area(Area.CORE)
  @Timed
  void anIsolatedPrimaryIsFencedBeforeItsSuccessorServes(Cluster cluster) {
    cluster.redundant(REMOTE_APPLY);
    // Held sessions would reach the new primary seconds later, which would hide an overlap.
    ConfigurationFile.add("regent.timing.hold = 0\n");
    cluster.exec(Member.ARBITER, "regent", "reload");
    Member old = cluster.primary();
    RunningWriter run = cluster.write().start();
    RunningWriter pinned = cluster.write().onlyTo(old).start();

    try (Client client = cluster.clientOf(old)) {
      ConfiguredLease lease = cluster.awaitConfiguredLease(old);
      cluster.waiting().until("it answers", Cluster.TIMEOUT, client::isAnswered);
      Instant begin = cluster.network().isolate(old);
      cluster.waiting().until("it is fenced", Cluster.TIMEOUT, () -> !client.isAnswered());
      Duration shutOut = Duration.between(begin, Instant.now());
      Output.measured(
          "primary isolated: clients shut out", shutOut, lease.limit(FENCE_LIMIT, begin));
    }
    run.goesOn();
    cluster.never("the old one serves", Duration.ofSeconds(3), now -> now.serves(old));
    cluster.awaitFirstProblemOfIsolated(old);
    cluster.network().heal(old);
    Status after = cluster.awaitRedundant();

    Report report = run.finish().assertNothingLost();
    Output.measured("primary isolated: outage", report.outage());
    assertThat(after.primary()).contains(old.partner());
    assertThat(pinned.breakOff().lastAcknowledgedBy(old).orElseThrow())
        .isBeforeOrEqualTo(report.firstAcknowledgedBy(old.partner()).orElseThrow());
    pinned.verify().assertNothingLost();
    cluster.reload(REMOTE_APPLY);
  }

  /**
   * {primary, arbiter} | {arbiter, standby} => no promotion, standby removed from the in-sync set.
   */
  @Test
  void aPartitionBetweenPrimaryAndStandbyCausesNoFailover(Cluster cluster) {
    Status before = cluster.redundant(REMOTE_APPLY).status();
    Member primary = cluster.primary();
    RunningWriter run = cluster.write().start();

    cluster.network().cut(primary, primary.partner());
    cluster.await("the standby is dropped", now -> now.inSync().isEmpty());
    run.goesOn();
    cluster.never(
        "somebody is elected", Duration.ofSeconds(5), now -> now.epoch() > before.epoch());
    cluster.awaitFirstProblem(ProblemCode.LINK_BROKEN, primary, primary.partner());
    cluster.network().heal(primary);
    Status after = cluster.awaitRedundant();

    Report report = run.finish().assertNothingLost();
    Output.measured("databases cut from each other: outage", report.outage());
    assertThat(after.primary()).contains(primary);
    assertThat(after.epoch()).isEqualTo(before.epoch());
  }

  /** {standby} | {primary, arbiter} => writes go on. */
  @Test
  void anIsolatedStandbyIsDroppedAndRejoinsWithoutAFailover(Cluster cluster) {
    Status before = cluster.redundant(REMOTE_APPLY).status();
    Member primary = cluster.primary();
    RunningWriter run = cluster.write().start();

    cluster.network().isolate(primary.partner());
    cluster.await("the standby is dropped", now -> now.inSync().isEmpty());
    run.goesOn();
    cluster.awaitFirstProblemOfIsolated(primary.partner());
    cluster.network().heal(primary.partner());
    Status after = cluster.awaitRedundant();

    Report report = run.finish().assertNothingLost();
    Output.measured("standby isolated: outage", report.outage());
    assertThat(after.primary()).contains(primary);
    assertThat(after.epoch()).isEqualTo(before.epoch());
  }
}
