package dev.regent.docker;

import static dev.regent.docker.CommitLevel.OFF;
import static dev.regent.docker.CommitLevel.REMOTE_APPLY;
import static dev.regent.docker.CommitLevel.REMOTE_WRITE;
import static dev.regent.docker.Profile.QUORUM;
import static org.assertj.core.api.Assertions.assertThat;

import dev.regent.testing.Area;
import dev.regent.testing.Timed;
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
@Area("administration")
final class QuorumIT {
  private static final Duration REPOINTING_LIMIT = Duration.ofSeconds(1);
  private static final int READERS = 3;

  @Test
  @Timed
  void aQuorumClusterBecomesSynchronousAndSurvivesKillsOfAStandbyAndThePrimary(Cluster cluster) {
    cluster.fresh(QUORUM, OFF);
    assertThat(commits(cluster)).isEqualTo("off");
    readsMoveToTheStandbys(cluster);

    waitsFromNowOn(cluster);
    assertThat(standbys(cluster)).isEqualTo("2 quorum of ANY 1");

    twoDieOneAfterTheOther(cluster);
    primaryDiesTheRemainingStandbyFollowsTheNewOne(cluster);
  }

  /** No server is restarted, and no session ends. */
  private static void waitsFromNowOn(Cluster cluster) {
    long epoch = cluster.status().epoch();
    RunningWriter run = cluster.write().start();
    for (CommitLevel level : List.of(REMOTE_WRITE, REMOTE_APPLY)) {
      assertThat(cluster.reload(level))
          .contains(
              "pg-master, pg-slave, pg-slave-new: replication.synchronous-commit = %s is in force\n"
                  .formatted(level));
      assertThat(commits(cluster)).isEqualTo(level.setting());
      run.goesOn();
    }
    Report report = run.finish().assertNothingLost();
    assertThat(report.errors()).as("failed writes").isZero();
    assertThat(cluster.status().epoch()).as("epoch").isEqualTo(epoch);
  }

  /** Readers with {@code preferSecondary} use the standbys only. */
  private static void readsMoveToTheStandbys(Cluster cluster) {
    Member primary = cluster.primary();
    RunningWriter run = cluster.write().with(READERS).start();
    cluster
        .waiting()
        .until(
            "all readers are on the standbys",
            Cluster.TIMEOUT,
            () ->
                QUORUM.dataBut(primary).stream().mapToInt(each -> readers(cluster, each)).sum()
                    == READERS);
    assertThat(readers(cluster, primary)).as("readers on the primary").isZero();

    Report report = run.finish().assertNothingLost();
    assertThat(report.readersServedBy())
        .isNotEmpty()
        .allMatch(served -> served.startsWith("standby "));
  }

  /** The number of readers' sessions, as PostgreSQL itself reports it. */
  private static int readers(Cluster cluster, Member member) {
    return Integer.parseInt(
        cluster.ask(
            member,
            "select count(*) from pg_stat_activity where application_name = 'regent-reader'"));
  }

  /** {primary}, {standby} | {standby, both arbiters} => standby promoted. */
  private static void twoDieOneAfterTheOther(Cluster cluster) {
    Member primary = cluster.primary();
    Member replica = QUORUM.dataBut(primary).getFirst();
    Member successor = QUORUM.dataBut(primary).getLast();
    RunningWriter first = cluster.write().start();
    cluster.kill(replica);
    first.goesOn();
    Report report = first.finish().assertNothingLost();
    Output.measured("one of two standbys killed: outage", report.outage());
    assertThat(100 * report.errors() / report.acknowledged())
        .as("percent of errors: %s in %s writes", report.errors(), report.acknowledged())
        .isZero();

    RunningWriter second = cluster.write().start();
    cluster.kill(primary);
    second.goesOn();
    assertThat(cluster.primary()).isEqualTo(successor);
    cluster.start(replica, primary);
    cluster.awaitRedundant();
    report = second.finish().assertNothingLost();
    Output.measured("primary killed, a standby dead already: outage", report.outage());
    assertSameRowsEverywhere(cluster);
  }

  /** {primary} | {standby, standby, both arbiters} => one promoted, and the other follows it. */
  private static void primaryDiesTheRemainingStandbyFollowsTheNewOne(Cluster cluster) {
    Member old = cluster.primary();
    RunningWriter run = cluster.write().start();
    Instant begin = Instant.now();
    cluster.kill(old);
    run.goesOn();

    Member successor = cluster.primary();
    Member remaining =
        QUORUM.dataBut(old).stream()
            .filter(member -> member != successor)
            .findFirst()
            .orElseThrow();
    Instant counted =
        cluster.said(successor, begin, "in sync: .*%1$s|%1$s is in sync".formatted(remaining));
    Instant promoted = cluster.said(successor, begin, "PostgreSQL promoted: ");
    Duration repointing = Duration.between(promoted, streamingSince(cluster, successor, remaining));
    Output.measured(
        "from a promotion until the other standby streams from it", repointing, REPOINTING_LIMIT);
    Output.measured("and until it counts", Duration.between(promoted, counted));
    assertThat(postmasterStart(cluster, remaining)).isBefore(begin);

    cluster.start(old);
    cluster.awaitRedundant();
    Report report = run.finish().assertNothingLost();
    Output.measured("primary killed, two standbys left: outage", report.outage());
    assertSameRowsEverywhere(cluster);
  }

  private static void assertSameRowsEverywhere(Cluster cluster) {
    String rows = "select count(*) from regent_writes";
    String expected = cluster.ask(cluster.primary(), rows);
    for (Member standby : QUORUM.dataBut(cluster.primary())) {
      cluster
          .waiting()
          .until(
              standby + " has the primary's " + expected + " rows",
              Cluster.TIMEOUT,
              () -> cluster.ask(standby, rows).equals(expected));
    }
  }

  private static String commits(Cluster cluster) {
    return cluster.ask(cluster.primary(), "show synchronous_commit");
  }

  private static String standbys(Cluster cluster) {
    return cluster.ask(
        cluster.primary(),
        """
        select concat_ws(' ', count(*), min(sync_state), 'of',
            substring(current_setting('synchronous_standby_names') from '^ANY \\d+'))
          from pg_stat_replication where sync_state = 'quorum'""");
  }

  private static Instant streamingSince(Cluster cluster, Member primary, Member standby) {
    return Instant.parse(
        cluster.ask(
            primary,
            """
            select to_char(backend_start at time zone 'UTC', 'YYYY-MM-DD"T"HH24:MI:SS.US"Z"')
              from pg_stat_replication
              where state = 'streaming' and application_name like '%s\\_%%'"""
                .formatted(standby)));
  }

  private static Instant postmasterStart(Cluster cluster, Member member) {
    return Instant.parse(
        cluster.ask(
            member,
            """
            select to_char(pg_postmaster_start_time() at time zone 'UTC',
                'YYYY-MM-DD"T"HH24:MI:SS.US"Z"')"""));
  }
}
