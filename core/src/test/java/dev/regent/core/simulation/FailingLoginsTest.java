package dev.regent.core.simulation;

import static org.assertj.core.api.Assertions.assertThat;

import dev.regent.core.simulation.engine.Scheduler;
import dev.regent.core.simulation.member.Member;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** One data member rejects all logins, and the other one returns long after every timeout (S20). */
class FailingLoginsTest {
  @ParameterizedTest(name = "on the primary: {0}, after a power failure: {1}")
  @CsvSource({"true, true", "true, false", "false, true", "false, false"})
  void s20TheIntactMemberIsElectedHoweverLateItReturns(boolean onPrimary, boolean restarts) {
    DefaultCluster cluster = DefaultCluster.start(1);
    World world = cluster.world();
    Member damaged = onPrimary ? cluster.primary() : cluster.standby();
    Member intact = onPrimary ? cluster.standby() : cluster.primary();
    damaged.files().orElseThrow().damageRoles();
    if (restarts) {
      world.crash(damaged);
    } else {
      cluster.simulation().pass(Scheduler.SECOND);
    }
    world.crash(intact);
    world.bootIfDown(damaged);
    cluster.simulation().pass(90 * Scheduler.SECOND);

    world.bootIfDown(intact);
    cluster.simulation().awaitRedundant();

    assertThat(cluster.primary()).isSameAs(intact);
    assertThat(cluster.state().epoch().generation()).as("no forced promotion").isZero();
  }
}
