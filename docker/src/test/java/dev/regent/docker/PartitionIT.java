package dev.regent.docker;

import static dev.regent.docker.CommitLevel.REMOTE_APPLY;
import static org.assertj.core.api.Assertions.assertThat;

import dev.regent.playground.cluster.Status;
import dev.regent.protocol.status.ProblemCode;
import dev.regent.testing.Area;
import dev.regent.testing.Await;
import dev.regent.testing.Timed;
import dev.regent.testing.cluster.RunningWriter;
import dev.regent.testing.cluster.TestCluster;
import dev.regent.testing.cluster.WriterReport;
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
  @Area(Area.VERIFY)
  @Timed
  void anIsolatedPrimaryIsFencedBeforeItsSuccessorServes(ContainerCluster cluster) {
    cluster.redundant(REMOTE_APPLY);
    // Held sessions would reach the new primary seconds later, which would hide an overlap.
    ConfigurationFile.add("regent.timing.hold = 0\n");
    cluster.exec(Member.ARBITER, "regent", "reload");
    Member old = cluster.primary();
    RunningWriter run = cluster.write();
    RunningWriter pinned = cluster.writeTo(old.writerAddress());

    try (Client client = cluster.clientOf(old)) {
      ConfiguredLease lease = cluster.awaitConfiguredLease(old);
      new Await().until("it answers", TestCluster.TIMEOUT, client::isAnswered);
      Instant begin = cluster.network().isolate(old);
      new Await().until("it is fenced", TestCluster.TIMEOUT, () -> !client.isAnswered());
      Duration shutOut = Duration.between(begin, Instant.now());
      Output.measured(
          "primary isolated: clients shut out", shutOut, lease.limit(FENCE_LIMIT, begin));
    }
    run.awaitWrites();
    cluster.never("the old one serves", Duration.ofSeconds(3), now -> now.serves(old.service()));
    cluster.awaitFirstProblemOfIsolated(old);
    cluster.network().heal(old);
    Status after = cluster.awaitRedundant();

    WriterReport report = run.finish().assertNothingLost();
    Output.measured("primary isolated: outage", report.outage());
    assertThat(after.primary()).contains(old.partner().service());
    assertThat(pinned.stop().lastAcknowledgedBy(old.writerAddress()).orElseThrow())
        .isBeforeOrEqualTo(report.firstAcknowledgedBy(old.partner().writerAddress()).orElseThrow());
    cluster.verify(pinned).assertNothingLost();
    cluster.reload(REMOTE_APPLY);
  }

  /**
   * {primary, arbiter} | {arbiter, standby} => no promotion, standby removed from the in-sync set.
   */
  @Test
  void aPartitionBetweenPrimaryAndStandbyCausesNoFailover(ContainerCluster cluster) {
    Status before = cluster.redundant(REMOTE_APPLY).status();
    Member primary = cluster.primary();
    RunningWriter run = cluster.write();

    cluster.network().cut(primary, primary.partner());
    cluster.await("the standby is dropped", now -> now.inSync().isEmpty());
    run.awaitWrites();
    cluster.never(
        "somebody is elected", Duration.ofSeconds(5), now -> now.epoch() > before.epoch());
    cluster.awaitFirstProblem(ProblemCode.LINK_BROKEN, primary, primary.partner());
    cluster.network().heal(primary);
    Status after = cluster.awaitRedundant();

    WriterReport report = run.finish().assertNothingLost();
    Output.measured("databases cut from each other: outage", report.outage());
    assertThat(after.primary()).contains(primary.service());
    assertThat(after.epoch()).isEqualTo(before.epoch());
  }

  /** {standby} | {primary, arbiter} => writes go on. */
  @Test
  void anIsolatedStandbyIsDroppedAndRejoinsWithoutAFailover(ContainerCluster cluster) {
    Status before = cluster.redundant(REMOTE_APPLY).status();
    Member primary = cluster.primary();
    RunningWriter run = cluster.write();

    cluster.network().isolate(primary.partner());
    cluster.await("the standby is dropped", now -> now.inSync().isEmpty());
    run.awaitWrites();
    cluster.awaitFirstProblemOfIsolated(primary.partner());
    cluster.network().heal(primary.partner());
    Status after = cluster.awaitRedundant();

    WriterReport report = run.finish().assertNothingLost();
    Output.measured("standby isolated: outage", report.outage());
    assertThat(after.primary()).contains(primary.service());
    assertThat(after.epoch()).isEqualTo(before.epoch());
  }
}
