package dev.regent.docker;

import static dev.regent.docker.CommitLevel.REMOTE_APPLY;
import static dev.regent.docker.Member.ARBITER;
import static dev.regent.docker.Member.PG_MASTER;
import static dev.regent.docker.Member.PG_SLAVE;
import static org.assertj.core.api.Assertions.assertThat;

import dev.regent.playground.cluster.Status;
import dev.regent.testing.Area;
import dev.regent.testing.Timed;
import dev.regent.testing.cluster.RunningWriter;
import dev.regent.testing.cluster.WriterReport;
import java.time.Duration;
import java.time.Instant;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Test;

/** First start, cold start, and the cluster's own status. */
@OnContainers
@Order(1) // It creates the cluster that the following classes share.
final class StartIT {
  @Test
  void aFreshClusterBecomesRedundant(ContainerCluster cluster) {
    Startup startup = cluster.fresh(REMOTE_APPLY);

    Output.measured("two databases, out of nothing", startup.redundant());
    assertThat(cluster.primary()).isEqualTo(PG_MASTER);
    assertThat(replication(cluster)).isEqualTo("1 streaming sync");
    assertThat(
            cluster.sql(
                PG_MASTER, "select version from pg_stat_ssl join pg_stat_replication using (pid)"))
        .isEqualTo("TLSv1.3");
  }

  /** The streaming standbys and their state, as PostgreSQL itself reports them. */
  private static String replication(ContainerCluster cluster) {
    return cluster.sql(
        PG_MASTER,
        """
        select concat_ws(' ', count(*), min(state),
            case when min(sync_state) in ('sync', 'quorum') then 'sync' end)
          from pg_stat_replication""");
  }

  @Test
  void theCommandLinePrintsTheStatusAndTheUrls(ContainerCluster cluster) {
    cluster.redundant(REMOTE_APPLY);

    assertThat(cluster.exec(ARBITER, "regent", "status").output())
        .contains("pg-master", "pg-slave", "arbiter");
    assertThat(cluster.exec(ARBITER, "regent", "status", "--json").output())
        .contains("\"primary\" : \"" + cluster.primary() + "\"");
    assertThat(cluster.exec(ARBITER, "regent", "url").output())
        .contains("jdbc:postgresql://172.28.76.11:5432,172.28.76.12:5432/app");
  }

  @Test
  @Area("failover")
  @Timed
  void writesContinueWhileTheArbiterIsStopped(ContainerCluster cluster) {
    cluster.redundant(REMOTE_APPLY);
    RunningWriter run = cluster.write();
    Status before = cluster.status();

    cluster.stop(ARBITER);
    run.awaitWrites();
    cluster.start(ARBITER);

    WriterReport report = run.finish().assertNothingLost();
    Output.measured("arbiter stopped: outage", report.outage(), Duration.ofSeconds(1));
    cluster.await("the arbiter answers", now -> now.row(ARBITER.service()).isPresent());
    assertThat(cluster.awaitRedundant().epoch()).isEqualTo(before.epoch());
  }

  /**
   * The test exhausts the heap with an oversized configuration file, which a command makes the node
   * read.
   */
  @Test
  @Area("failover")
  void nodeThatRunsOutOfMemoryIsRestartedAndLogsTheCause(ContainerCluster cluster) {
    cluster.redundant(REMOTE_APPLY);
    Instant begin = Instant.now();

    ConfigurationFile.addTooMuch();
    cluster.tryExec(ARBITER, "curl", "http://127.0.0.1:7626/regent/command?word=url");
    ConfigurationFile.write(REMOTE_APPLY);

    cluster.awaitLogLine(
        ARBITER, begin, "this node crashed in its last run: OutOfMemory.*dev.regent.node.settings");
    cluster.await("the arbiter answers", now -> now.row(ARBITER.service()).isPresent());
    cluster.awaitRedundant();
  }

  @Test
  @Area("failover")
  void aRestartOfAllMembersKeepsTheDataAndElectsOnePrimary(ContainerCluster cluster) {
    cluster.redundant(REMOTE_APPLY);
    RunningWriter run = cluster.write();
    WriterReport before = run.finish().assertNothingLost();

    cluster.stop(PG_MASTER, PG_SLAVE, ARBITER);
    long begin = System.nanoTime();
    cluster.start(PG_MASTER, PG_SLAVE, ARBITER);
    Status after = cluster.awaitRedundant();
    Output.measured(
        "cold start of all three until redundant", Duration.ofNanos(System.nanoTime() - begin));

    assertThat(after.primariesServing()).isOne();
    WriterReport again = cluster.verify(run).assertNothingLost();
    assertThat(again.acknowledged()).isEqualTo(before.acknowledged());
  }
}
