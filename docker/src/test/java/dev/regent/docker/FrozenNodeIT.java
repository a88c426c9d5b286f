package dev.regent.docker;

import static org.assertj.core.api.Assertions.assertThat;

import dev.regent.testing.Await;
import dev.regent.testing.cluster.RunningWriter;
import dev.regent.testing.cluster.TestCluster;
import java.time.Duration;
import org.junit.jupiter.api.Test;

/**
 * The node's process hangs while its PostgreSQL keeps running. Once another member is primary, it
 * must not serve clients on its own machine or on the arbiter's.
 */
@OnContainers
final class FrozenNodeIT {
  private static final String SIGNAL_NODE = "kill -%s $(pidof java)";

  /** nftables.service runs this when it starts. On older kernels it removes the fence. */
  private static final String FLUSH =
      "! nft list table inet regent_5432 | grep -q owner || nft flush ruleset inet";

  @Test
  void noClientCanReachThePostgresOfAFrozenNode(ContainerCluster cluster) {
    cluster.redundant(CommitLevel.REMOTE_APPLY);
    Member old = cluster.primary();
    String password = cluster.exec(old, "cat", "/run/regent/secrets/app").output().strip();
    RunningWriter run = cluster.write();

    try (Pooler pooler = Pooler.beside(old, cluster.image(), password)) {
      new Await().until("PgBouncer serves", TestCluster.TIMEOUT, () -> pooler.answers("app"));
      assertThat(pooler.isBypassed()).isTrue();
      assertThat(pooler.answers("socket")).as("PgBouncer on the node's socket").isFalse();
      assertThat(reaches(cluster, Member.ARBITER, old, password)).isTrue();
      assertThat(reaches(cluster, old.partner(), old, password)).isTrue();

      cluster.exec(old, "sh", "-c", SIGNAL_NODE.formatted("STOP"));
      cluster.exec(old, "sh", "-c", FLUSH);
      cluster.await("another serves", now -> now.serves(old.partner().service()));
      cluster.never(
          "somebody gets in",
          Duration.ofSeconds(3),
          now ->
              pooler.answers("app")
                  || pooler.answers("socket")
                  || pooler.isBypassed()
                  || reaches(cluster, Member.ARBITER, old, password)
                  || reaches(cluster, old.partner(), old, password));
      assertThat(cluster.sql(old, "select pg_is_in_recovery()"))
          .as("the old PostgreSQL runs, and takes itself for the primary")
          .isEqualTo("f");
      cluster.exec(old, "sh", "-c", SIGNAL_NODE.formatted("CONT"));
    }
    cluster.awaitRedundant();
    run.finish().assertNothingLost();
  }

  private static boolean reaches(
      ContainerCluster cluster, Member from, Member to, String password) {
    String address =
        "host=%s user=app dbname=app connect_timeout=2 password=%s"
            .formatted(to.address(), password);
    return cluster.tryExec(from, "psql", address, "-Xqc", "select 1").succeeded();
  }
}
