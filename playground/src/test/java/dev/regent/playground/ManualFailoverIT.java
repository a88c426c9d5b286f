package dev.regent.playground;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import dev.regent.playground.Operator.Outcome;
import dev.regent.playground.cluster.Member;
import dev.regent.playground.cluster.Status;
import dev.regent.protocol.status.PhaseCode;
import dev.regent.testing.Area;
import dev.regent.testing.cluster.RunningWriter;
import java.io.IOException;
import java.io.InputStream;
import java.net.URI;
import org.junit.jupiter.api.Test;

/** With {@code failover = manual}, only a command replaces a failed primary. */
@OnPlayground(patient = true)
@Area("failover")
final class ManualFailoverIT {
  @Test
  void aCrashedPostgresIsRestartedAndAKilledMemberIsReplacedOnCommand(ProcessCluster cluster)
      throws Exception {
    Status before = cluster.awaitRedundant();
    Member primary = cluster.primary();
    Member standby = cluster.standby();
    Operator operator = new Operator(cluster.processes(), "arbiter");
    assertThat(operator.exec("config", "set", "failover", "manual").status()).isZero();
    assertThat(operator.exec("status").out()).contains("only when you run regent failover");
    assertThat(operator.exec("failover").err()).contains("run regent switchover");
    standby.stop(); // The mode must survive a restart.
    standby.start();
    cluster.awaitRedundant();
    try (RunningWriter writer = cluster.write()) {
      primary.crashPostgres();
      cluster.await("served in a new epoch", now -> now.servedAfter(before));
      assertThat(cluster.awaitRedundant().primary()).contains(primary.name());

      primary.kill();
      cluster.await("the standby waits", now -> isWaiting(now, standby));
      assertThat(operator.exec("status").out())
          .contains("would replace " + primary.name(), "run regent failover");
      assertThat(operator.exec("history").out())
          .contains("%s would have replaced %s".formatted(standby.name(), primary.name()));
      assertThat(metrics(standby))
          .contains("regent_manual_failover 1")
          .containsPattern("regent_failovers_withheld_total [1-9]");

      Outcome failover = operator.exec("failover");
      assertThat(failover.out()).as(failover.err()).startsWith(standby.name() + " is now primary");
      primary.start();
      assertThat(cluster.awaitRedundant().primary()).contains(standby.name());

      assertThat(operator.exec("switchover").out()).contains(primary.name() + " is now primary");
      cluster.awaitRedundant();
      writer.finish().assertNothingLost();
    }
  }

  private static boolean isWaiting(Status status, Member standby) {
    return status
        .row(standby.name())
        .filter(row -> row.phaseCode() == PhaseCode.AWAITING_FAILOVER)
        .isPresent();
  }

  private static String metrics(Member member) throws IOException {
    URI metrics = URI.create("http://%s/metrics".formatted(member.managementAddress()));
    try (InputStream in = metrics.toURL().openStream()) {
      return new String(in.readAllBytes(), UTF_8);
    }
  }
}
