package dev.regent.playground;

import static org.assertj.core.api.Assertions.assertThat;

import dev.regent.playground.Operator.Outcome;
import dev.regent.playground.cluster.Member;
import dev.regent.playground.cluster.Members;
import dev.regent.playground.cluster.Status;
import dev.regent.playground.load.Load;
import dev.regent.protocol.status.ProblemCode;
import dev.regent.testing.Area;
import java.time.Instant;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Test;

/**
 * First start, and each fault of the demo: nothing is lost, and the failed member comes back.
 * Readers with {@code preferSecondary} use the standby, and the primary only while there is none.
 */
@OnPlayground(shared = true)
@Order(1)
final class FailoverIT {
  private static final int READERS = 3;

  @Test
  void bootstrapCreatesOnePrimaryAndAnInSyncStandby(TestCluster trial) {
    Status status = trial.redundant();

    assertThat(status.primariesServing()).isOne();
    assertThat(status.inSync()).hasSize(1).doesNotContain(status.primary().orElseThrow());
  }

  /** While the standby is away, a switchover would lose what it lacks. */
  @Test
  @Area("failover")
  void writersAndReadersAreServedAfterAKillOfTheStandbyAndThenOfThePrimary(TestCluster trial)
      throws Exception {
    Status before = trial.redundant();
    Member primary = trial.primary();
    Member standby = trial.standby();
    try (Load load = trial.writeAndRead(READERS)) {
      TruthWatch truth = TruthWatch.of(trial.cluster(), load);
      Instant alone = Instant.now();
      standby.kill();
      trial.readsFromPrimary(load);
      trial.await("the standby was dropped", now -> now.inSync().isEmpty());
      trial.awaitFirstProblem(ProblemCode.MEMBER_UNREACHABLE, standby);
      noSwitchover(new Operator(trial.cluster(), "arbiter"), standby);
      standby.start();
      Status again = trial.redundant();
      trial.readsFromStandby(load);
      assertThat(again.primary()).isEqualTo(before.primary());

      Instant struck = Instant.now();
      primary.kill();
      trial.await("another serves", now -> now.servedAfter(again));
      trial.readsFromPrimary(load);
      primary.start();
      Status after = trial.redundant();
      trial.readsFromStandby(load);
      assertThat(after.primary()).contains(standby.name());
      assertThat(after.timeline()).isGreaterThan(again.timeline());

      truth.toldAllAlong();
      Readers readers = Readers.of(trial.nothingLost(load));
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
    Outcome named = operator.types("switchover", "--to", standby.name());
    assertThat(named.status()).isOne();
    assertThat(named.err())
        .contains(standby.name() + " is not in sync: commits that it lacks would be lost");
    assertThat(operator.types("switchover").err()).contains("no standby is in sync");
    assertThat(operator.types("switchover", "--to", "arbiter").err()).contains("not a data member");
  }

  @Test
  void theClusterRecoversFromAPostgresCrashAndThenFromAHungNode(TestCluster trial)
      throws InterruptedException {
    Status before = trial.redundant();
    try (Load load = trial.write()) {
      TruthWatch truth = TruthWatch.of(trial.cluster(), load);
      trial.primary().crashPostgres();
      trial.await("served in a new epoch", now -> now.servedAfter(before));
      Status crashed = trial.redundant();

      Member old = trial.primary();
      old.freeze();
      trial.await("another serves", now -> now.servedAfter(crashed));
      trial.await("the guard has ended PostgreSQL", now -> !Members.postgresRuns(old));
      trial.awaitFirstProblem(ProblemCode.MEMBER_UNREACHABLE, old);
      trial.goesOn(load);
      old.thaw();
      Status after = trial.redundant();

      truth.toldAllAlong();
      trial.nothingLost(load);
      assertThat(after.primariesServing()).isOne();
      assertThat(after.primary()).isNotEqualTo(crashed.primary());
    }
  }
}
