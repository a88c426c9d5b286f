package dev.regent.docker;

import static org.assertj.core.api.Assertions.assertThat;

import dev.regent.playground.cluster.Status;
import dev.regent.protocol.status.MemberRow;
import dev.regent.testing.Area;
import dev.regent.testing.Await;
import dev.regent.testing.cluster.RunningWriter;
import dev.regent.testing.cluster.TestCluster;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/** An operator's commands in a container, under load. */
@OnContainers
@Area("reconfiguration")
final class CommandsIT {
  /** This is longer than an election would take. */
  private static final Duration LONG = Duration.ofSeconds(5);

  @Test
  void aPostgresThatExitsDuringAPauseStaysStoppedUntilResumed(ContainerCluster cluster) {
    cluster.redundant(CommitLevel.REMOTE_APPLY);
    Member primary = cluster.primary();
    RunningWriter run = cluster.write();

    cluster.exec(Member.ARBITER, "regent", "pause");
    awaitPaused(cluster, primary.partner()); // The majority may not include the standby.
    Status before = cluster.status();
    for (Member each : List.of(primary, primary.partner())) {
      Instant begin = Instant.now();
      cluster.signalPostmaster(each, "KILL");
      cluster.awaitLogLine(each, begin, "PostgreSQL exited and stays down");
    }
    cluster.never(
        "a PostgreSQL is started, or somebody is elected",
        LONG,
        now ->
            now.epoch() > before.epoch()
                || now.row(primary.service()).filter(MemberRow::isStandby).isPresent()
                || now.row(primary.partner().service()).filter(MemberRow::isStandby).isPresent());
    cluster.exec(Member.ARBITER, "regent", "resume");
    run.awaitWrites();
    cluster.awaitRedundant();

    run.finish().assertNothingLost();
  }

  /** Reads the member's metrics, because its status also includes what other members know. */
  private static void awaitPaused(ContainerCluster cluster, Member member) {
    new Await()
        .until(
            member + " has recorded the pause",
            TestCluster.TIMEOUT,
            () ->
                cluster
                    .tryExec(member, "curl", "-fs", "http://127.0.0.1:7626/metrics")
                    .output()
                    .lines()
                    .anyMatch(line -> line.startsWith("regent_paused 1")));
  }

  /**
   * No member could take over while the only standby is cloned, so the operator must confirm that.
   * A transaction timeout for clients that is shorter than the clone does not abort it.
   */
  @Test
  void reinitClonesTheStandbyAgainWhileClientsWrite(ContainerCluster cluster) {
    cluster.redundant(CommitLevel.REMOTE_APPLY);
    ConfigurationFile.add("regent.postgres.settings.transaction_timeout = 1s\n");
    cluster.exec(Member.ARBITER, "regent", "reload");
    Member standby = cluster.primary().partner();
    RunningWriter run = cluster.write();

    String told =
        cluster
            .exec(
                Member.ARBITER,
                "script",
                "-qec",
                "regent reinit %s --yes --force".formatted(standby.service()),
                "/dev/null")
            .output();
    run.awaitWrites();
    cluster.awaitRedundant();

    run.finish().assertNothingLost();
    cluster.reload(CommitLevel.REMOTE_APPLY); // Later tests must not inherit the timeout.
    assertThat(told).contains(standby + " is being cloned again", standby + " has a new copy");
    assertThat(told.chars().filter(each -> each == '\n').count())
        .as("one line that changes, on a terminal: %s", told)
        .isEqualTo(3);
  }

  /** All passwords are rotated while clients write. No failover happens, and no stream is lost. */
  @Test
  void aPasswordChangeUnderLoadLosesNoCommit(ContainerCluster cluster) {
    Status before = cluster.redundant(CommitLevel.REMOTE_APPLY).status();
    Member primary = cluster.primary();
    // A member that tests a password also has a WAL sender for a moment.
    String stream =
        "select string_agg(pid::text, ',') from pg_stat_replication where state = 'streaming'";
    Instant begin = Instant.now();
    String streams = cluster.sql(primary, stream);
    RunningWriter run = cluster.write();

    cluster.oneOff().run("secrets", "secrets", "renew").orFail();
    assertThat(cluster.exec(primary, "regent", "passwords").output())
        .contains("postgres", "app"); // The node may already have renewed the members' passwords.
    run.awaitWrites();
    String streamsAfter = cluster.sql(primary, stream);
    // PostgreSQL measures replication timeouts with the wall clock, so a stream also ends when the
    // test machine is suspended.
    if (Stream.of(primary, primary.partner())
        .noneMatch(member -> cluster.logs().hasReplicationTimeout(member, begin))) {
      assertThat(streamsAfter).isEqualTo(streams);
    }
    assertThat(cluster.status().epoch()).isEqualTo(before.epoch());

    cluster.stop(primary); // All new logins use the new passwords.
    run.awaitWrites();
    cluster.start(primary);
    cluster.awaitRedundant();
    run.finish().assertNothingLost();
  }

  /** `docker compose up` runs that service each time. */
  @Test
  void anExpiringCertificateIsRenewedByTheNextComposeUp(ContainerCluster cluster) {
    cluster.redundant(CommitLevel.REMOTE_APPLY);
    OneOffContainer containers = cluster.oneOff();
    String[] goodForFiveYears =
        "openssl x509 -noout -checkend 157680000 -in /certificates/arbiter/member.crt".split(" ");
    containers
        .run("certificates", "sh", "-ec", DoctorIT.SHORT_CERTIFICATE, "sh", "arbiter")
        .orFail();
    assertThat(containers.run("certificates", goodForFiveYears).status()).isNotZero();
    containers.run("certificates").orFail();
    containers.run("certificates", goodForFiveYears).orFail();
  }
}
