package dev.regent.core.decision;

import static dev.regent.core.decision.Fixtures.ARBITER;
import static dev.regent.core.decision.Fixtures.MASTER;
import static dev.regent.core.decision.Fixtures.NOBODY;
import static org.assertj.core.api.Assertions.assertThat;

import dev.regent.core.decision.state.Event;
import dev.regent.core.decision.state.Phase;
import dev.regent.protocol.values.ClusterState;
import dev.regent.protocol.values.MemberList;
import java.time.Duration;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** The command {@code regent readdress} changes a cluster state without changing its version. */
class ReaddressTest {
  @ParameterizedTest
  @ValueSource(booleans = {true, false})
  void aVoterThatWasNotReaddressedDoesNotBringItsMemberListBack(boolean reversed) {
    MemberList one = Fixtures.pair(MASTER).memberList();
    MemberList other = new MemberList(one.members().reversed());
    ClusterState state = Fixtures.clusterState(1, 4, MASTER, NOBODY);
    ClusterState own = state.readdressed(reversed ? other : one);
    ClusterState old = state.readdressed(reversed ? one : other);

    TestNode node = TestNode.restarted(Fixtures.pair(MASTER), own).later(Duration.ofSeconds(3));
    node.on(new Event.Ticked()).granted(MASTER, 2, own).granted(ARBITER, 2, old);
    node.granted(MASTER, 2, own).granted(ARBITER, 2, old);

    assertThat(node.phase(Phase.Promoting.class).clusterState().memberList())
        .isEqualTo(own.memberList());
  }
}
