package dev.regent.core.decision;

import static dev.regent.core.decision.Fixtures.MASTER;
import static dev.regent.core.decision.Fixtures.SLAVES;
import static dev.regent.core.decision.Fixtures.THIRDS;
import static dev.regent.core.decision.Fixtures.clusterState;
import static dev.regent.core.decision.Fixtures.primarySees;
import static dev.regent.core.decision.Fixtures.streaming;
import static org.assertj.core.api.Assertions.assertThat;

import dev.regent.core.decision.state.Event;
import dev.regent.core.decision.state.Phase;
import dev.regent.core.decision.state.Standbys;
import dev.regent.core.values.ReplicationView.Standby;
import dev.regent.protocol.values.InSyncSet;
import dev.regent.protocol.values.Lsn;
import java.time.Duration;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class StandbysTest {
  private static final InSyncSet BOTH = Fixtures.set(1, SLAVES, THIRDS);

  private static Event seen(String third) {
    return primarySees("0/6000100", streaming(SLAVES, "0/6000100"), streaming(THIRDS, third));
  }

  private static boolean wantsBoth(TestNode node) {
    return node.phase(Phase.Primary.class)
        .replication()
        .standbys()
        .wanted(BOTH.without(THIRDS), node.rules(), node.now())
        .equals(BOTH.copies());
  }

  /**
   * Otherwise it would join when its penalty expires, and be dropped again at once with a longer
   * penalty.
   */
  @Test
  void s7ADroppedStandbyRejoinsOnlyAfterConfirmingTheWalThatItMissed() {
    TestNode node = TestNode.primary(Fixtures.trio(MASTER, 1), clusterState(1, 4, MASTER, BOTH));
    assertThat(wantsBoth(node)).isTrue();
    node.passes(Duration.ofMillis(900), seen("0/6000000"));
    assertThat(wantsBoth(node)).as("it has its time").isTrue();
    node.passes(Duration.ofSeconds(60), seen("0/6000000"));
    assertThat(wantsBoth(node)).isFalse();
    node.on(seen("0/6000100"));
    assertThat(wantsBoth(node)).isTrue();
  }

  @Test
  void s7ASlowFlushDoesNotUseUpTheTimeForReplay() {
    TestNode node = TestNode.primary(Fixtures.trio(MASTER, 1), clusterState(1, 4, MASTER, BOTH));
    Event flushed =
        primarySees(
            "0/6000100",
            streaming(SLAVES, "0/6000100"),
            streaming(THIRDS, "0/6000000").withFlushed(Lsn.parse("0/6000100")));

    node.passes(Duration.ofMillis(900), seen("0/6000000"));
    node.passes(Duration.ofMillis(900), flushed);
    assertThat(wantsBoth(node)).isTrue();

    node.passes(Duration.ofMillis(400), flushed);
    assertThat(wantsBoth(node)).as("the deadline restarts only once").isFalse();
  }

  @ParameterizedTest
  @CsvSource({
    "false, 1, 40, true",
    "true, 1, 50, true",
    "true, 1, 62, false",
    "true, 0, 2, false",
    "false, 0, 20, true",
    "false, 0, 40, false"
  })
  void s7ALaggingStandbyStaysWhileItAdvancesOrNoCommitWaits(
      boolean isAwaited, int step, int seconds, boolean stays) {
    TestNode node = TestNode.primary(Fixtures.trio(MASTER, 1), clusterState(1, 4, MASTER, BOTH));
    for (int poll = 0; poll < 10 * seconds; poll++) {
      Lsn behind = Lsn.parse("0/%X".formatted(0x6000000 + poll * step));
      node.passes(
          Duration.ofMillis(100),
          primarySees(
              "0/9000000",
              streaming(SLAVES, "0/9000000"),
              new Standby(
                  THIRDS.applicationName(), "streaming", behind, behind, behind, isAwaited)));
    }
    Standbys standbys = node.phase(Phase.Primary.class).replication().standbys();
    assertThat(standbys.wanted(BOTH, node.rules(), node.now()).contains(THIRDS)).isEqualTo(stays);
  }
}
