package dev.regent.core.simulation;

import static org.assertj.core.api.Assertions.assertThat;

import dev.regent.core.simulation.engine.Scheduler;
import dev.regent.core.simulation.member.Member;
import java.util.List;
import java.util.Objects;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** What a cluster with {@code failover = manual} does without a command, and what it waits for. */
class ManualFailoverTest {
  private final DefaultCluster cluster = DefaultCluster.start(1);
  private final World world = cluster.world();
  private final FaultInjection faults = world.faults().injection();
  private final Member primary = cluster.primary();
  private final Member standby = cluster.standby();

  @BeforeEach
  void setManual() {
    world.members().forEach(member -> member.manualFailover(true));
    pass(1);
  }

  private void pass(int seconds) {
    cluster.simulation().pass(seconds * Scheduler.SECOND);
  }

  private List<Member> serving() {
    return world.members().stream().filter(member -> member.server().serves()).toList();
  }

  private boolean standbyWaits() {
    return Objects.requireNonNull(standby.node()).state().facts().failover().awaitsCommand();
  }

  @Test
  void aFailedPrimaryIsReplacedOnlyOnTheCommandAndThenRejoins() {
    faults.down(primary);
    pass(40);
    assertThat(serving()).isEmpty();
    assertThat(standbyWaits()).isTrue();
    world.manualFailovers().command();
    pass(3);
    assertThat(serving()).containsExactly(standby);
    faults.boot(primary);
    cluster.simulation().awaitRedundant();
  }

  @Test
  void automaticModeEndsTheWait() {
    faults.down(primary);
    pass(5);
    standby.manualFailover(false);
    pass(3);
    assertThat(serving()).containsExactly(standby);
  }

  @Test
  void aPrimaryThatWasCutOffContinuesInItsEpoch() {
    long epoch = cluster.state().epoch().number();
    cluster.blackOut(List.of(primary), 4 * Scheduler.SECOND);
    pass(3);
    assertThat(standbyWaits()).isTrue();
    pass(12);
    assertThat(serving()).containsExactly(primary);
    assertThat(cluster.state().epoch().number()).isEqualTo(epoch);
    assertThat(standbyWaits()).isFalse();
  }

  @Test
  void aCrashedPostgresIsRestartedAsThePrimary() {
    primary.server().end();
    world.exited(primary.server());
    pass(10);
    assertThat(serving()).containsExactly(primary);
    cluster.simulation().awaitRedundant();
  }

  @Test
  void thePrimaryIsReelectedAfterAPowerLossEvenIfItStartsLast() {
    world.members().forEach(faults::powerOff);
    faults.boot(standby);
    faults.boot(cluster.arbiter());
    pass(15);
    assertThat(standbyWaits()).isTrue();
    faults.boot(primary);
    pass(10);
    assertThat(serving()).containsExactly(primary);
  }

  @Test
  void aSwitchoverAndAPlannedStopNeedNoFurtherCommand() {
    faults.switchOver(standby);
    pass(10);
    assertThat(serving()).containsExactly(standby);
    faults.stop(standby);
    pass(5);
    assertThat(serving()).containsExactly(primary);
  }

  @Test
  void theUndoOfARestoreNeedsNoFurtherCommand() {
    Operators operators = new Operators(world);
    operators.restore();
    pass(20);
    assertThat(cluster.state().hasUnfinishedRestore()).isTrue();
    operators.undoRestore();
    pass(20);
    assertThat(cluster.state().hasUnfinishedRestore()).isFalse();
    assertThat(serving()).hasSize(1);
  }

  @Test
  void aFullDiskDoesNotMoveThePrimary() {
    faults.fillDisk(primary, 30 * Scheduler.SECOND);
    pass(20);
    assertThat(cluster.primary()).isSameAs(primary);
  }

  @Test
  void thePrimarySurvivesTheLossOfTheArbiter() {
    faults.down(cluster.arbiter());
    pass(10);
    assertThat(serving()).containsExactly(primary);
  }

  @Test
  void thePrimarySurvivesTheLossOfTheStandbyAndThenOfTheArbiter() {
    faults.down(standby);
    pass(5);
    assertThat(serving()).containsExactly(primary);
    faults.down(cluster.arbiter());
    pass(10);
    assertThat(serving()).containsExactly(primary);
  }

  /** The primary cannot tell this from the failure of both other members. */
  @Test
  void anIsolatedPrimaryBlocksClientsBecauseTheOthersMayGetTheCommand() {
    cluster.blackOut(List.of(primary), 60 * Scheduler.SECOND);
    pass(15);
    assertThat(serving()).isEmpty();
    world.manualFailovers().command();
    pass(3);
    assertThat(serving()).containsExactly(standby);
  }
}
