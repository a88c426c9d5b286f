package dev.regent.playground;

import static org.assertj.core.api.Assertions.assertThat;

import dev.regent.playground.cluster.Member;
import dev.regent.playground.cluster.Members;
import dev.regent.playground.cluster.Status;
import dev.regent.playground.machine.Signals;
import dev.regent.protocol.status.MemberRow;
import dev.regent.testing.Area;
import dev.regent.testing.Await;
import java.time.Duration;
import java.util.Comparator;
import java.util.List;
import org.junit.jupiter.api.Test;

/** The doctor explains a failover that a pause of the primary's machine has caused. */
@OnPlayground(started = false)
@Area("failover")
final class NearMissesIT {
  /** A node measures no pauses in its first 10 s. */
  private static final Duration WARM_UP = Duration.ofSeconds(12);

  @Test
  void aPausedPrimaryRemembersItsFailoverAcrossARestart(ProcessCluster cluster) throws Exception {
    cluster.configure("regent.timing.lease = 900ms");
    ClassArchive.start(cluster.processes(), cluster::awaitRedundant);
    Await.elapse(WARM_UP);
    Status before = cluster.awaitRedundant();
    Member primary = cluster.primary();
    List<ProcessHandle> machine =
        Members.processes(primary)
            .sorted(Comparator.comparing(each -> each.info().command().orElse("").endsWith("java")))
            .toList();

    Signals.sendAll("STOP", machine.stream());
    cluster.await("another member serves", now -> now.servedAfter(before));
    Signals.sendAll("CONT", machine.stream());
    cluster.awaitRedundant();
    primary.stop();
    primary.start();
    Status after = cluster.awaitRedundant();

    assertThat(after.row(primary.name()).flatMap(MemberRow::nearMisses).orElseThrow().lapses())
        .isPositive();
    Operator operator = new Operator(cluster.processes(), "arbiter");
    assertThat(operator.exec("status").out()).contains("near misses of " + primary.name());
    assertThat(operator.exec("doctor").out())
        .containsPattern("Hint for " + primary.name() + ": the node paused .* no failover");
  }
}
