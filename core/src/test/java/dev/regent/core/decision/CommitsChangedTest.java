package dev.regent.core.decision;

import static dev.regent.core.decision.Fixtures.MASTER;
import static dev.regent.core.decision.Fixtures.NOBODY;
import static dev.regent.core.decision.Fixtures.ONLY_SLAVE;
import static dev.regent.core.decision.Fixtures.SLAVES;
import static dev.regent.core.decision.Fixtures.THIRDS;
import static dev.regent.core.decision.Fixtures.clusterState;
import static dev.regent.core.decision.Fixtures.lsn;
import static dev.regent.core.decision.Fixtures.primarySees;
import static dev.regent.core.decision.Fixtures.set;
import static dev.regent.core.decision.Fixtures.streaming;
import static org.assertj.core.api.Assertions.assertThat;

import dev.regent.core.decision.state.Effect;
import dev.regent.core.decision.state.Event;
import dev.regent.core.decision.state.Phase.Primary;
import dev.regent.core.decision.state.Rules;
import dev.regent.protocol.values.InSyncSet;
import java.time.Duration;
import org.junit.jupiter.api.Test;

/** The commit settings change while a primary serves clients. */
class CommitsChangedTest {
  private static Event commits(int acks, boolean asynchronous, boolean strict) {
    return new Event.CommitsChanged(new Rules.Commits(acks, asynchronous, 1_000_000, strict));
  }

  private static TestNode withTwoStandbys(int acks) {
    return TestNode.primary(
            Fixtures.trio(MASTER, acks), clusterState(1, 4, MASTER, set(acks, SLAVES, THIRDS)))
        .on(
            primarySees(
                "0/6000000", streaming(SLAVES, "0/6000000"), streaming(THIRDS, "0/6000000")));
  }

  private static InSyncSet recorded(TestNode node) {
    return node.phase(Primary.class).clusterState().inSync();
  }

  @Test
  void s6RaisingConfirmationsChangesTheSyncStandbyListBeforeTheClusterState() {
    InSyncSet both = set(2, SLAVES, THIRDS);
    TestNode node = withTwoStandbys(1).on(commits(2, false, false));
    assertThat(node.effects()).containsExactly(new Effect.SetSyncStandbys(both));
    assertThat(recorded(node).acks()).isEqualTo(1);

    node.on(new Event.SyncStandbysSet(both, lsn("0/6000000")));
    assertThat(recorded(node)).isEqualTo(both);
  }

  @Test
  void s6LoweringConfirmationsChangesTheClusterStateBeforeTheSyncStandbyList() {
    InSyncSet any = set(1, SLAVES, THIRDS);
    TestNode node = withTwoStandbys(2).on(commits(1, false, false));
    assertThat(node.effects(Effect.SetSyncStandbys.class)).isEmpty();
    assertThat(recorded(node)).isEqualTo(any);

    node.recordedBy(MASTER, Fixtures.SLAVE);
    assertThat(node.effects(Effect.SetSyncStandbys.class))
        .containsExactly(new Effect.SetSyncStandbys(any));
  }

  @Test
  void aLaggingStandbyStaysInSyncOnceCommitsBecomeSynchronous() {
    Event lags = primarySees("0/7000000", streaming(SLAVES, "0/6000000"));
    TestNode waiting =
        TestNode.primary(Fixtures.asynchronousPair(MASTER), clusterState(1, 4, MASTER, ONLY_SLAVE))
            .on(commits(1, false, false))
            .on(lags);
    assertThat(recorded(waiting)).isEqualTo(ONLY_SLAVE);
    assertThat(recorded(waiting.on(commits(1, true, false)))).isEqualTo(NOBODY);
  }

  /**
   * Enabling strict mode does not block a serving primary's clients. It applies once there is a
   * standby.
   */
  @Test
  void enablingStrictModeKeepsTheLastStandbyButDoesNotBlockALonePrimary() {
    TestNode node = PrimaryFixtures.alone().on(commits(1, false, true));
    node.passes(Duration.ofSeconds(2));
    assertThat(node.effects(Effect.BlockClientAccess.class)).isEmpty();
    assertThat(node.effects(Effect.OpenClientAccess.class)).isNotEmpty();

    TestNode redundant = PrimaryFixtures.redundant().on(commits(1, false, true));
    redundant.passes(Duration.ofSeconds(2), primarySees("0/6000100"));
    assertThat(recorded(redundant)).as("its last standby is gone").isEqualTo(ONLY_SLAVE);
  }
}
