package dev.regent.core.simulation;

import static org.assertj.core.api.Assertions.assertThat;

import dev.regent.core.decision.state.Event;
import dev.regent.core.simulation.engine.Scheduler;
import dev.regent.core.simulation.member.Member;
import dev.regent.core.simulation.member.Node;
import dev.regent.protocol.values.Epoch;
import java.time.Duration;
import java.util.List;
import java.util.Objects;
import java.util.function.BooleanSupplier;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** A standby's unreplayed WAL costs no more than its replay. The cluster has the default timing. */
class BacklogTest {
  private static final long RECORDS_PER_SECOND = 4_000;
  private static final Duration REPLAY = Duration.ofSeconds(40);
  private static final Duration ELECTION = Duration.ofSeconds(4);

  /** Returns a cluster whose only standby is in sync, and needs {@code REPLAY} for its backlog. */
  private static DefaultCluster withBacklog(long run) {
    DefaultCluster cluster = DefaultCluster.start(run);
    cluster.standby().server().slowReplay(RECORDS_PER_SECOND, 600 * Scheduler.SECOND);
    cluster.primary().server().writeBulk(RECORDS_PER_SECOND * (REPLAY.toSeconds() + 3));
    cluster.simulation().pass(3 * Scheduler.SECOND);
    assertThat(cluster.state().inSync().copies()).as("the standbys in sync").hasSize(1);
    return cluster;
  }

  private static void passUntil(DefaultCluster cluster, BooleanSupplier condition) {
    long deadline = cluster.world().now() + 3 * REPLAY.toNanos();
    while (!condition.getAsBoolean()) {
      assertThat(cluster.world().now()).isLessThan(deadline);
      cluster.world().step();
    }
  }

  @ParameterizedTest
  @ValueSource(longs = {0, 1})
  void aSuccessorIsElectedOnce(long run) {
    DefaultCluster cluster = withBacklog(run);
    Epoch before = cluster.state().epoch();

    cluster.world().crash(cluster.primary());

    assertThat(cluster.simulation().awaitPrimary()).isLessThan(REPLAY.plus(ELECTION));
    assertThat(cluster.state().epoch()).isEqualTo(before.next());
  }

  @ParameterizedTest
  @ValueSource(longs = {0, 1})
  void anOldPrimaryThatReturnsDoesNotWaitForTheReplay(long run) {
    DefaultCluster cluster = withBacklog(run);
    Member old = cluster.primary();
    cluster.world().crash(old);
    cluster.simulation().pass(33 * Scheduler.SECOND);

    cluster.world().boot(old);

    assertThat(cluster.simulation().awaitPrimary()).isLessThan(ELECTION);
    cluster.simulation().awaitRedundant();
  }

  @ParameterizedTest
  @ValueSource(longs = {0, 1})
  void theOldPrimaryIsElectedIfItsSuccessorDiesDuringItsPromotion(long run) {
    DefaultCluster cluster = withBacklog(run);
    Member old = cluster.primary();
    Member successor = cluster.standby();
    cluster.world().crash(old);
    passUntil(cluster, () -> successor.server().isPrimary());
    cluster.world().crash(successor);

    cluster.world().boot(old);

    assertThat(cluster.simulation().awaitPrimary()).isLessThan(ELECTION);
    cluster.world().boot(successor);
    cluster.simulation().awaitRedundant();
  }

  @ParameterizedTest
  @ValueSource(longs = {0, 1})
  void afterAPowerCutThePrimaryDoesNotWaitForTheRecoveryOfItsStandby(long run) {
    DefaultCluster cluster = withBacklog(run);
    cluster.world().members().forEach(cluster.world().faults().injection()::powerOff);

    cluster.world().members().forEach(cluster.world()::boot);

    assertThat(cluster.simulation().awaitPrimary()).isLessThan(ELECTION);
  }

  /** The successor's machine pauses just when it is promoted. */
  @ParameterizedTest
  @ValueSource(longs = {0, 1})
  void aStoppingPrimaryWhoseVoteIsNeededStaysUntilItsSuccessorAcceptsClients(long run) {
    DefaultCluster cluster = DefaultCluster.start(run);
    Member old = cluster.primary();
    Member successor = cluster.standby();
    cluster.world().crash(cluster.arbiter());
    cluster.simulation().pass(10 * Scheduler.SECOND);

    stop(cluster, old);
    passUntil(cluster, () -> cluster.state().primary().equals(successor.me()));
    cluster.pause(List.of(successor), cluster.millis(600, 700));

    assertThat(cluster.simulation().awaitPrimary()).isLessThan(ELECTION);
    passUntil(cluster, () -> !old.isUp());
  }

  @ParameterizedTest
  @ValueSource(longs = {0, 1})
  void aStopThatEndsBeforeTheReplayLeavesTheSuccessorAMajority(long run) {
    DefaultCluster cluster = withBacklog(run);
    Member old = cluster.primary();
    cluster.world().crash(cluster.arbiter());
    cluster.simulation().pass(3 * Scheduler.SECOND);

    stop(cluster, old);
    passUntil(cluster, () -> !old.isUp());

    assertThat(cluster.simulation().awaitPrimary()).isLessThan(REPLAY);
  }

  private static void stop(DefaultCluster cluster, Member member) {
    Node node = Objects.requireNonNull(member.node());
    member.wanted(false);
    cluster.world().scheduler().in(node.life(), 0, () -> node.tell(new Event.StopRequested()));
  }
}
