package dev.regent.docker;

import static dev.regent.docker.CommitLevel.OFF;
import static dev.regent.docker.CommitLevel.REMOTE_APPLY;
import static dev.regent.docker.CommitLevel.REMOTE_WRITE;
import static dev.regent.docker.Profile.QUORUM;
import static org.assertj.core.api.Assertions.assertThat;

import dev.regent.testing.Area;
import dev.regent.testing.Await;
import dev.regent.testing.Timed;
import dev.regent.testing.cluster.RunningWriter;
import dev.regent.testing.cluster.TestCluster;
import dev.regent.testing.cluster.WriterReport;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Test;

/**
 * The profile {@code quorum} from end to end: three data members, of which {@code ANY 1} standby
 * confirms each commit.
 */
@OnContainers
@Order(Order.DEFAULT + 5) // It needs clusters of its own.
@Area("reconfiguration")
final class QuorumIT {
  private static final Duration REPOINTING_LIMIT = Duration.ofSeconds(1);
  private static final int READERS = 3;

  @Test
  @Timed
  void aQuorumClusterBecomesSynchronousAndSurvivesKillsOfAStandbyAndThePrimary(
      ContainerCluster cluster) {
    cluster.fresh(QUORUM, OFF);
    assertThat(commits(cluster)).isEqualTo("off");
    readsMoveToTheStandbys(cluster);

    waitsFromNowOn(cluster);
    assertThat(standbys(cluster)).isEqualTo("2 quorum of ANY 1");

    twoDieOneAfterTheOther(cluster);
    primaryDiesTheRemainingStandbyFollowsTheNewOne(cluster);
  }

  /** No server is restarted, and no session ends. */
  private static void waitsFromNowOn(ContainerCluster cluster) {
    long epoch = cluster.status().epoch();
    RunningWriter run = cluster.write();
    for (CommitLevel level : List.of(REMOTE_WRITE, REMOTE_APPLY)) {
      assertThat(cluster.reload(level))
          .contains(
              "pg-master, pg-slave, pg-slave-new: replication.synchronous-commit = %s is in force\n"
                  .formatted(level));
      assertThat(commits(cluster)).isEqualTo(level.setting());
      run.awaitWrites();
    }
    WriterReport report = run.finish().assertNothingLost();
    assertThat(report.errors()).as("failed writes").isZero();
    assertThat(cluster.status().epoch()).as("epoch").isEqualTo(epoch);
  }

  /** Readers with {@code preferSecondary} use the standbys only. */
  private static void readsMoveToTheStandbys(ContainerCluster cluster) {
    Member primary = cluster.primary();
    RunningWriter run = cluster.writeAndRead(READERS);
    new Await()
        .until(
            "all readers are on the standbys",
            TestCluster.TIMEOUT,
            () ->
                QUORUM.dataBut(primary).stream().mapToInt(each -> readers(cluster, each)).sum()
                    == READERS);
    assertThat(readers(cluster, primary)).as("readers on the primary").isZero();

    WriterReport report = run.finish().assertNothingLost();
    assertThat(report.readersServedBy())
        .isNotEmpty()
        .allMatch(served -> served.startsWith("standby "));
  }

  /** The number of readers' sessions, as PostgreSQL itself reports it. */
  private static int readers(ContainerCluster cluster, Member member) {
    return Integer.parseInt(
        cluster.sql(
            member,
            "select count(*) from pg_stat_activity where application_name = 'regent-reader'"));
  }

  /** {primary}, {standby} | {standby, both arbiters} => standby promoted. */
  private static void twoDieOneAfterTheOther(ContainerCluster cluster) {
    Member primary = cluster.primary();
    Member replica = QUORUM.dataBut(primary).getFirst();
    Member successor = QUORUM.dataBut(primary).getLast();
    RunningWriter first = cluster.write();
    cluster.kill(replica);
    first.awaitWrites();
    WriterReport report = first.finish().assertNothingLost();
    Output.measured("one of two standbys killed: outage", report.outage());
    assertThat(100 * report.errors() / report.acknowledged())
        .as("percent of errors: %s in %s writes", report.errors(), report.acknowledged())
        .isZero();

    RunningWriter second = cluster.write();
    cluster.kill(primary);
    second.awaitWrites();
    assertThat(cluster.primary()).isEqualTo(successor);
    cluster.start(replica, primary);
    cluster.awaitRedundant();
    report = second.finish().assertNothingLost();
    Output.measured("primary killed, a standby dead already: outage", report.outage());
    assertSameRowsEverywhere(cluster);
  }

  /** {primary} | {standby, standby, both arbiters} => one promoted, and the other follows it. */
  private static void primaryDiesTheRemainingStandbyFollowsTheNewOne(ContainerCluster cluster) {
    Member old = cluster.primary();
    RunningWriter run = cluster.write();
    Instant begin = Instant.now();
    cluster.kill(old);
    run.awaitWrites();

    Member successor = cluster.primary();
    Member remaining =
        QUORUM.dataBut(old).stream()
            .filter(member -> member != successor)
            .findFirst()
            .orElseThrow();
    Instant counted =
        cluster.awaitLogLine(
            successor, begin, "in sync: .*%1$s|%1$s is in sync".formatted(remaining));
    Instant promoted = cluster.awaitLogLine(successor, begin, "PostgreSQL promoted: ");
    Duration repointing = Duration.between(promoted, streamingSince(cluster, successor, remaining));
    Output.measured(
        "from a promotion until the other standby streams from it", repointing, REPOINTING_LIMIT);
    Output.measured("and until it counts", Duration.between(promoted, counted));
    assertThat(postmasterStart(cluster, remaining)).isBefore(begin);

    cluster.start(old);
    cluster.awaitRedundant();
    WriterReport report = run.finish().assertNothingLost();
    Output.measured("primary killed, two standbys left: outage", report.outage());
    assertSameRowsEverywhere(cluster);
  }

  private static void assertSameRowsEverywhere(ContainerCluster cluster) {
    String rows = "select count(*) from regent_writes";
    String expected = cluster.sql(cluster.primary(), rows);
    for (Member standby : QUORUM.dataBut(cluster.primary())) {
      new Await()
          .until(
              standby + " has the primary's " + expected + " rows",
              TestCluster.TIMEOUT,
              () -> cluster.sql(standby, rows).equals(expected));
    }
  }

  private static String commits(ContainerCluster cluster) {
    return cluster.sql(cluster.primary(), "show synchronous_commit");
  }

  private static String standbys(ContainerCluster cluster) {
    return cluster.sql(
        cluster.primary(),
        """
        select concat_ws(' ', count(*), min(sync_state), 'of',
            substring(current_setting('synchronous_standby_names') from '^ANY \\d+'))
          from pg_stat_replication where sync_state = 'quorum'""");
  }

  private static Instant streamingSince(ContainerCluster cluster, Member primary, Member standby) {
    return Instant.parse(
        cluster.sql(
            primary,
            """
            select to_char(backend_start at time zone 'UTC', 'YYYY-MM-DD"T"HH24:MI:SS.US"Z"')
              from pg_stat_replication
              where state = 'streaming' and application_name like '%s\\_%%'"""
                .formatted(standby)));
  }

  private static Instant postmasterStart(ContainerCluster cluster, Member member) {
    return Instant.parse(
        cluster.sql(
            member,
            """
            select to_char(pg_postmaster_start_time() at time zone 'UTC',
                'YYYY-MM-DD"T"HH24:MI:SS.US"Z"')"""));
  }
}
