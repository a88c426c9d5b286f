package dev.regent.node.core.decision;

import static dev.regent.node.core.decision.Fixtures.MASTER;
import static dev.regent.node.core.decision.Fixtures.SLAVES;
import static dev.regent.node.core.decision.Fixtures.THIRDS;
import static dev.regent.node.core.decision.Fixtures.clusterState;
import static dev.regent.node.core.decision.Fixtures.primarySees;
import static dev.regent.node.core.decision.Fixtures.streaming;
import static org.assertj.core.api.Assertions.assertThat;

import dev.regent.node.core.decision.state.Event;
import dev.regent.node.core.decision.state.Phase;
import dev.regent.protocol.values.InSyncSet;
import java.time.Duration;
import org.junit.jupiter.api.Test;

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
  void s7WhoStillOwesWhatItWasDroppedForIsNotTakenIn() {
    TestNode node = TestNode.primary(Fixtures.trio(MASTER, 1), clusterState(1, 4, MASTER, BOTH));
    assertThat(wantsBoth(node)).isTrue();
    node.passes(Duration.ofMillis(900), seen("0/6000000"));
    assertThat(wantsBoth(node)).as("it has its time").isTrue();
    node.passes(Duration.ofSeconds(60), seen("0/6000000"));
    assertThat(wantsBoth(node)).isFalse();
    node.on(seen("0/6000100"));
    assertThat(wantsBoth(node)).isTrue();
  }
}
