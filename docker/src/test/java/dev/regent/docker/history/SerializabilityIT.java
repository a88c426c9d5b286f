package dev.regent.docker.history;

import static java.util.stream.Collectors.counting;
import static java.util.stream.Collectors.groupingBy;
import static org.assertj.core.api.Assertions.assertThat;

import dev.regent.docker.CommitLevel;
import dev.regent.docker.ConfigurationFile;
import dev.regent.docker.ContainerCluster;
import dev.regent.docker.Member;
import dev.regent.docker.OnContainers;
import dev.regent.docker.Output;
import dev.regent.testing.Area;
import java.util.List;
import java.util.function.Consumer;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Test;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * SERIALIZABLE transactions stay strictly serializable through failovers, unless commits are lost.
 */
@OnContainers
@Order(Order.DEFAULT + 2) // It starts with the shared cluster, and destroys it.
@Area("failover")
final class SerializabilityIT {
  private static final Logger LOG = LoggerFactory.getLogger(SerializabilityIT.class);

  @Test
  void noAnomalyThroughFailoversWithTheDefaultSettings(ContainerCluster cluster) {
    cluster.redundant(CommitLevel.REMOTE_APPLY);
    try (Workload workload = start(cluster)) {
      failOver(cluster, workload, cluster::kill, cluster::start);
      failOver(cluster, workload, cluster::freeze, cluster::thaw);
      failOver(cluster, workload, cluster.network()::isolate, cluster.network()::heal);
      failOver(cluster, workload, cluster::stop, cluster::start);

      assertThat(check(workload, cluster.primary(), "synchronous")).isEmpty();
    }
  }

  @Test
  void asynchronousCommitsAreLostInAFailover(ContainerCluster cluster) {
    cluster.redundant(CommitLevel.OFF);
    cluster.preventReuse();
    // The standby must stay eligible while it is cut off, or the primary would prevent the loss.
    ConfigurationFile.add(
        "regent.replication {drop-after = 5m, gone-after = 5m, maximum-lag = 1GB}\n");
    // The settings gone-after and maximum-lag take effect only when Regent starts.
    cluster.stop(Member.PG_MASTER, Member.PG_SLAVE);
    cluster.start(Member.PG_MASTER, Member.PG_SLAVE);
    cluster.awaitRedundant();
    try (Workload workload = start(cluster)) {
      Member old = cluster.primary();
      cluster.network().cut(old, old.partner());
      // This wait exceeds the default limits, so the test fails if the settings have no effect.
      cluster.await(
          "the replication connection has timed out",
          now -> cluster.sql(old, "table pg_stat_replication").isBlank());
      workload.awaitCommits();
      cluster.kill(old);
      workload.awaitCommits();

      assertThat(check(workload, old.partner(), "asynchronous"))
          .extracting(Anomaly::kind)
          .contains(Anomaly.Kind.LOST_APPEND);
    }
  }

  private static Workload start(ContainerCluster cluster) {
    String password = cluster.exec(Member.PG_MASTER, "cat", "/run/regent/secrets/app").output();
    return Workload.start(cluster, password::strip, 1);
  }

  private static void failOver(
      ContainerCluster cluster,
      Workload workload,
      Consumer<Member> fault,
      Consumer<Member> repair) {
    workload.awaitCommits();
    Member old = cluster.primary();
    fault.accept(old);
    cluster.await("the standby takes over", now -> now.serves(old.partner().service()));
    workload.awaitCommits();
    repair.accept(old);
    cluster.awaitRedundant();
  }

  private static List<Anomaly> check(Workload workload, Member primary, String name) {
    List<Anomaly> anomalies = workload.check(primary);
    workload.save(Output.file("histories", name + ".txt"));
    LOG.info(
        "{}: transactions {}, anomalies {}",
        name,
        workload.summary(),
        anomalies.stream().collect(groupingBy(Anomaly::kind, counting())));
    return anomalies;
  }
}
