package dev.regent.docker;

import static dev.regent.docker.CommitLevel.REMOTE_APPLY;
import static org.assertj.core.api.Assertions.assertThat;

import dev.regent.protocol.status.ProblemCode;
import dev.regent.testing.Area;
import dev.regent.testing.Timed;
import java.time.Duration;
import java.time.Instant;
import org.junit.jupiter.api.Test;

/** The primary, or its PostgreSQL, dies or hangs under load. */
@OnContainers
@Area("failover")
final class FailoverIT {
  @Test
  @Timed
  void aKilledPrimaryIsReplacedAndReturnsAsAStandby(Cluster cluster) {
    cluster.redundant(REMOTE_APPLY);
    Member old = cluster.primary();
    RunningWriter run = cluster.write().start();

    ConfiguredLease lease = cluster.awaitConfiguredLease(old);
    cluster.kill(old);
    Duration limit = lease.limit(Duration.ofSeconds(3), Instant.now());
    run.goesOn();
    cluster.start(old);
    cluster.awaitRedundant();

    Report report = run.finish().assertNothingLost();
    report.assertOneAfterTheOther(old, old.partner());
    Output.measured("primary killed: outage", report.outage(), limit);
    assertThat(cluster.primary()).isEqualTo(old.partner());
  }

  @Test
  void theStandbyTakesOverFromAHungPostmaster(Cluster cluster) {
    cluster.redundant(REMOTE_APPLY);
    Member old = cluster.primary();
    RunningWriter run = cluster.write().start();

    cluster.signalPostmaster(old, "STOP");
    cluster.await("the other is primary", now -> now.serves(old.partner()));
    cluster.awaitRedundant();

    Report report = run.finish().assertNothingLost();
    report.assertOneAfterTheOther(old, old.partner());
    Output.measured("postmaster hangs: outage", report.outage());
  }

  @Test
  void aPrimaryFrozenFor10SecondsIsReplacedWithoutASplitBrain(Cluster cluster) {
    cluster.redundant(REMOTE_APPLY);
    Member old = cluster.primary();
    RunningWriter run = cluster.write().start();

    cluster.pause(old);
    cluster.never("a third", Duration.ofSeconds(10), now -> now.serves(old));
    cluster.awaitFirstProblem(ProblemCode.MEMBER_UNREACHABLE, old);
    cluster.unpause(old);
    cluster.never("two primaries", Duration.ofSeconds(3), now -> now.primariesServing() > 1);
    cluster.awaitRedundant();

    Report report = run.finish().assertNothingLost();
    report.assertOneAfterTheOther(old, old.partner());
    Output.measured("primary frozen for 10 s: outage", report.outage());
  }

  @Test
  @Timed
  void aTriggerFileHasNoEffectWhileThePrimaryIsHealthy(Cluster cluster) {
    Status before = cluster.redundant(REMOTE_APPLY).status();
    Member primary = cluster.primary();
    RunningWriter run = cluster.write().start();

    cluster.exec(primary.partner(), "touch", "/tmp/promote_me");
    cluster.never(
        "another cluster state",
        Duration.ofSeconds(5),
        now -> now.epoch() > before.epoch() || now.serves(primary.partner()));

    Report report = run.finish().assertNothingLost();
    Output.measured(
        "trigger file beside a healthy primary: outage", report.outage(), Duration.ofSeconds(1));
    assertThat(cluster.awaitRedundant().epoch()).isEqualTo(before.epoch());
  }

  @Test
  void aStandbyThatLacksCommitsIsNotPromoted(Cluster cluster) {
    cluster.redundant(REMOTE_APPLY);
    Member old = cluster.primary();
    Member standby = old.partner();
    RunningWriter run = cluster.write().start();

    cluster.kill(standby);
    cluster.await("the standby is dropped", now -> now.serves(old) && now.inSync().isEmpty());
    cluster.awaitFirstProblem(ProblemCode.MEMBER_UNREACHABLE, standby);
    run.goesOn();
    cluster.kill(old);
    cluster.start(standby);
    cluster.await("the standby answers", now -> now.row(standby).isPresent());
    cluster.awaitFirstProblem(ProblemCode.MEMBER_UNREACHABLE, old);
    cluster.never(
        "the standby is promoted",
        Duration.ofSeconds(8),
        now -> now.serves(standby) || now.has(standby, "primary"));
    cluster.start(old);
    Status after = cluster.awaitRedundant();

    run.finish().assertNothingLost();
    assertThat(after.primary()).contains(old);
  }
}
