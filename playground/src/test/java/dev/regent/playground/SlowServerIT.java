package dev.regent.playground;

import static org.assertj.core.api.Assertions.assertThat;

import dev.regent.playground.cluster.Member;
import dev.regent.playground.cluster.Status;
import dev.regent.playground.machine.Signals;
import dev.regent.protocol.status.MemberRow;
import dev.regent.testing.Area;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;

/** A suspended process stands for a disk that needs seconds for one flush. */
@OnPlayground(fresh = true)
@Area("failover")
final class SlowServerIT {
  @Test
  void aStandbyStaysInSyncWhileItDelaysABulkWrite(ProcessCluster cluster) {
    Member primary = cluster.primary();
    Member standby = cluster.standby();
    cluster.run("config set replication.drop-slow-after 60s");
    cluster.run("config set replication.drop-after 3s");
    long receiver = Long.parseLong(cluster.sql(standby, "select pid from pg_stat_wal_receiver"));

    Signals.send("STOP", receiver);
    CompletableFuture<String> commit =
        CompletableFuture.supplyAsync(
            () ->
                cluster.sql(
                    primary, "select pg_logical_emit_message(true, '', repeat('x', 24 << 20))"));
    try {
      cluster.await(
          "the status names the standby",
          now ->
              now.row(primary.name())
                  .flatMap(MemberRow::waitingFor)
                  .filter(
                      it ->
                          it.text().endsWith(standby.name() + " to catch up, which delays commits"))
                  .filter(it -> it.forMillis() > 4000)
                  .isPresent());
      assertThat(commit).isNotDone();
    } finally {
      Signals.send("CONT", receiver);
    }
    assertThat(commit.join()).isNotEmpty();
    assertThat(cluster.status().inSync()).containsExactly(standby.name());
  }

  @Test
  void aSwitchoverWhoseShutdownIsKilledIsRecordedAsASwitchover(ProcessCluster cluster)
      throws Exception {
    Status before = cluster.awaitRedundant();
    Member primary = cluster.primary();
    Operator operator = new Operator(cluster.processes(), cluster.standby().name());
    try (SqlSession client = SqlSession.of(primary, cluster.processes().passwordFile())) {
      Signals.send("STOP", Long.parseLong(client.text("select pg_backend_pid()")));
      cluster.run("switchover");
    }
    cluster.await("the standby serves", now -> now.servedAfter(before));
    cluster.awaitRedundant();
    assertThat(operator.exec("history").out())
        .contains(primary.name() + " handed over;")
        .doesNotContain("crashed or did not answer");
  }
}
