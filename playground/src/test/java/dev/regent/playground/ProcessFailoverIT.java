package dev.regent.playground;

import static org.assertj.core.api.Assertions.assertThat;

import dev.regent.playground.Operator.Outcome;
import dev.regent.playground.cluster.Member;
import dev.regent.playground.cluster.Members;
import dev.regent.playground.cluster.Status;
import dev.regent.protocol.status.ProblemCode;
import dev.regent.testing.Area;
import dev.regent.testing.cluster.RunningWriter;
import java.time.Instant;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Test;

/**
 * First start, and each fault of the demo: nothing is lost, and the failed member comes back.
 * Readers with {@code preferSecondary} use the standby, and the primary only while there is none.
 */
@OnPlayground(shared = true)
@Order(1)
final class ProcessFailoverIT {
  private static final int READERS = 3;

  @Test
  void bootstrapCreatesOnePrimaryAndAnInSyncStandby(ProcessCluster cluster) {
    Status status = cluster.awaitRedundant();

    assertThat(status.primariesServing()).isOne();
    assertThat(status.inSync()).hasSize(1).doesNotContain(status.primary().orElseThrow());
  }

  /** While the standby is away, a switchover would lose what it lacks. */
  @Test
  @Area("failover")
  void writersAndReadersAreServedAfterAKillOfTheStandbyAndThenOfThePrimary(ProcessCluster cluster)
      throws Exception {
    Status before = cluster.awaitRedundant();
    Member primary = cluster.primary();
    Member standby = cluster.standby();
    try (RunningWriter writer = cluster.writeAndRead(READERS)) {
      LoadReads.awaitStandby(writer);
      TruthWatch truth = TruthWatch.of(cluster.processes(), writer);
      Instant alone = Instant.now();
      standby.kill();
      LoadReads.awaitPrimary(writer);
      cluster.await("the standby was dropped", now -> now.inSync().isEmpty());
      cluster.awaitFirstProblem(ProblemCode.MEMBER_UNREACHABLE, standby);
      noSwitchover(new Operator(cluster.processes(), "arbiter"), standby);
      standby.start();
      Status again = cluster.awaitRedundant();
      LoadReads.awaitStandby(writer);
      assertThat(again.primary()).isEqualTo(before.primary());

      Instant struck = Instant.now();
      primary.kill();
      cluster.await("another serves", now -> now.servedAfter(again));
      LoadReads.awaitPrimary(writer);
      primary.start();
      Status after = cluster.awaitRedundant();
      LoadReads.awaitStandby(writer);
      assertThat(after.primary()).contains(standby.name());
      assertThat(after.timeline()).isGreaterThan(again.timeline());

      truth.toldAllAlong();
      Readers readers = Readers.of(writer.finish().assertNothingLost());
      assertThat(readers.served())
          .containsOnlyKeys(
              Readers.standby(standby),
              Readers.primary(primary),
              Readers.primary(standby),
              Readers.standby(primary));
      assertThat(readers.first(Readers.primary(primary))).isAfter(alone);
      Instant promoted = readers.first(Readers.primary(standby));
      assertThat(promoted).isAfter(struck);
      assertThat(readers.last(Readers.standby(standby))).isBeforeOrEqualTo(promoted);
      assertThat(readers.first(Readers.standby(primary))).isAfter(promoted);
    }
  }

  private static void noSwitchover(Operator operator, Member standby) throws Exception {
    Outcome named = operator.exec("switchover", "--to", standby.name());
    assertThat(named.status()).isOne();
    assertThat(named.err())
        .contains(standby.name() + " is not in sync: commits that it lacks would be lost");
    assertThat(operator.exec("switchover").err()).contains("no standby is in sync");
    assertThat(operator.exec("switchover", "--to", "arbiter").err()).contains("not a data member");
  }

  @Test
  void theClusterRecoversFromAPostgresCrashAndThenFromAHungNode(ProcessCluster cluster)
      throws InterruptedException {
    Status before = cluster.awaitRedundant();
    try (RunningWriter writer = cluster.write()) {
      TruthWatch truth = TruthWatch.of(cluster.processes(), writer);
      cluster.primary().crashPostgres();
      cluster.await("served in a new epoch", now -> now.servedAfter(before));
      Status crashed = cluster.awaitRedundant();

      Member old = cluster.primary();
      old.freeze();
      cluster.await("another serves", now -> now.servedAfter(crashed));
      cluster.await("the guard has ended PostgreSQL", now -> !Members.postgresRuns(old));
      cluster.awaitFirstProblem(ProblemCode.MEMBER_UNREACHABLE, old);
      writer.awaitWrites();
      old.thaw();
      Status after = cluster.awaitRedundant();

      truth.toldAllAlong();
      writer.finish().assertNothingLost();
      assertThat(after.primariesServing()).isOne();
      assertThat(after.primary()).isNotEqualTo(crashed.primary());
    }
  }
}
