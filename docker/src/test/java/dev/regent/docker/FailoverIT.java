package dev.regent.docker;

import static dev.regent.docker.CommitLevel.REMOTE_APPLY;
import static org.assertj.core.api.Assertions.assertThat;

import dev.regent.playground.cluster.Status;
import dev.regent.protocol.status.MemberRow;
import dev.regent.protocol.status.ProblemCode;
import dev.regent.testing.Area;
import dev.regent.testing.Timed;
import dev.regent.testing.cluster.RunningWriter;
import dev.regent.testing.cluster.WriterReport;
import java.time.Duration;
import java.time.Instant;
import org.junit.jupiter.api.Test;

/** The primary, or its PostgreSQL, dies or hangs under load. */
@OnContainers
@Area("failover")
final class FailoverIT {
  @Test
  @Timed
  void aKilledPrimaryIsReplacedAndReturnsAsAStandby(ContainerCluster cluster) {
    cluster.redundant(REMOTE_APPLY);
    Member old = cluster.primary();
    RunningWriter run = cluster.write();

    ConfiguredLease lease = cluster.awaitConfiguredLease(old);
    cluster.kill(old);
    Duration limit = lease.limit(Duration.ofSeconds(3), Instant.now());
    run.awaitWrites();
    cluster.start(old);
    cluster.awaitRedundant();

    WriterReport report = run.finish().assertNothingLost();
    report.assertOneAfterTheOther(old.writerAddress(), old.partner().writerAddress());
    Output.measured("primary killed: outage", report.outage(), limit);
    assertThat(cluster.primary()).isEqualTo(old.partner());
  }

  @Test
  void theStandbyTakesOverFromAHungPostmaster(ContainerCluster cluster) {
    cluster.redundant(REMOTE_APPLY);
    Member old = cluster.primary();
    RunningWriter run = cluster.write();

    cluster.signalPostmaster(old, "STOP");
    cluster.await("the other is primary", now -> now.serves(old.partner().service()));
    cluster.awaitRedundant();

    WriterReport report = run.finish().assertNothingLost();
    report.assertOneAfterTheOther(old.writerAddress(), old.partner().writerAddress());
    Output.measured("postmaster hangs: outage", report.outage());
  }

  @Test
  void aPrimaryFrozenFor10SecondsIsReplacedWithoutASplitBrain(ContainerCluster cluster) {
    cluster.redundant(REMOTE_APPLY);
    Member old = cluster.primary();
    RunningWriter run = cluster.write();

    cluster.freeze(old);
    cluster.never("a third", Duration.ofSeconds(10), now -> now.serves(old.service()));
    cluster.awaitFirstProblem(ProblemCode.MEMBER_UNREACHABLE, old);
    cluster.thaw(old);
    cluster.never("two primaries", Duration.ofSeconds(3), now -> now.primariesServing() > 1);
    cluster.awaitRedundant();

    WriterReport report = run.finish().assertNothingLost();
    report.assertOneAfterTheOther(old.writerAddress(), old.partner().writerAddress());
    Output.measured("primary frozen for 10 s: outage", report.outage());
  }

  @Test
  @Timed
  void aTriggerFileHasNoEffectWhileThePrimaryIsHealthy(ContainerCluster cluster) {
    Status before = cluster.redundant(REMOTE_APPLY).status();
    Member primary = cluster.primary();
    RunningWriter run = cluster.write();

    cluster.exec(primary.partner(), "touch", "/tmp/promote_me");
    cluster.never(
        "another cluster state",
        Duration.ofSeconds(5),
        now -> now.epoch() > before.epoch() || now.serves(primary.partner().service()));

    WriterReport report = run.finish().assertNothingLost();
    Output.measured(
        "trigger file beside a healthy primary: outage", report.outage(), Duration.ofSeconds(1));
    assertThat(cluster.awaitRedundant().epoch()).isEqualTo(before.epoch());
  }

  @Test
  void aStandbyThatLacksCommitsIsNotPromoted(ContainerCluster cluster) {
    cluster.redundant(REMOTE_APPLY);
    Member old = cluster.primary();
    Member standby = old.partner();
    RunningWriter run = cluster.write();

    cluster.kill(standby);
    cluster.await(
        "the standby is dropped", now -> now.serves(old.service()) && now.inSync().isEmpty());
    cluster.awaitFirstProblem(ProblemCode.MEMBER_UNREACHABLE, standby);
    run.awaitWrites();
    cluster.kill(old);
    cluster.start(standby);
    cluster.await("the standby answers", now -> now.row(standby.service()).isPresent());
    cluster.awaitFirstProblem(ProblemCode.MEMBER_UNREACHABLE, old);
    cluster.never(
        "the standby is promoted",
        Duration.ofSeconds(8),
        now ->
            now.serves(standby.service())
                || now.row(standby.service()).filter(MemberRow::isPrimary).isPresent());
    cluster.start(old);
    Status after = cluster.awaitRedundant();

    run.finish().assertNothingLost();
    assertThat(after.primary()).contains(old.service());
  }
}
