package dev.regent.node.network.gossip;

import static dev.regent.node.network.gossip.Members.A;
import static dev.regent.node.network.gossip.Members.B;
import static dev.regent.node.network.gossip.Members.C;
import static org.assertj.core.api.Assertions.assertThat;

import dev.regent.node.network.pekko.ReachabilityTable;
import dev.regent.node.network.pekko.ReachabilityTable.Missing;
import dev.regent.protocol.values.MemberId;
import java.util.Map;
import java.util.Set;
import org.apache.pekko.actor.Address;
import org.apache.pekko.cluster.ClusterEvent.ReachabilityChanged;
import org.apache.pekko.cluster.MemberStatus;
import org.apache.pekko.cluster.Reachability;
import org.apache.pekko.cluster.UniqueAddress;
import org.junit.jupiter.api.Test;

class GossipViewTest {
  private final RingMembers ringMembers = Members.ringMembers(A, A, B, C);
  private final UniqueAddress a = incarnation(A, 1);
  private final UniqueAddress b = incarnation(B, 1);
  private final UniqueAddress c = incarnation(C, 1);
  private final UniqueAddress c2 = incarnation(C, 2);
  private final GossipView all =
      new GossipView(
          a, Map.of(a, MemberStatus.up(), b, MemberStatus.up(), c, MemberStatus.up()), Set.of());

  @Test
  void noMemberIsLostWhileAllAreReachable() {
    assertThat(all.lost(Set.of(), ringMembers)).isEmpty();
    assertThat(all.reached(ringMembers)).containsExactlyInAnyOrder(A, B, C);
    assertThat(all.unheard()).isEmpty();
  }

  @Test
  void onlyTheLocalNodesObservationsCount() {
    GossipView view = all.with(Set.of(new Missing(b, c), new Missing(c, b)));
    assertThat(view.lost(Set.of(), ringMembers)).isEmpty();
    assertThat(view.reached(ringMembers)).containsExactlyInAnyOrder(A, B, C);
  }

  @Test
  void anUnreachableMemberIsLostUntilItIsReachableAgain() {
    GossipView view = all.with(Set.of(new Missing(a, c)));
    assertThat(view.lost(Set.of(), ringMembers)).containsExactly(C);
    assertThat(all.lost(Set.of(C), ringMembers)).isEmpty();
  }

  @Test
  void aLostMemberStaysLostAfterItIsDownedAndRemoved() {
    GossipView downed = all.with(Set.of(new Missing(a, c))).with(c, MemberStatus.down());
    assertThat(downed.lost(Set.of(C), ringMembers)).containsExactly(C);
    GossipView removed = downed.with(c, MemberStatus.removed());
    assertThat(removed.lost(Set.of(C), ringMembers)).containsExactly(C);
    assertThat(removed.with(Set.of()).lost(Set.of(C), ringMembers)).containsExactly(C);
  }

  @Test
  void aNewIncarnationIsFoundOnceItIsUp() {
    GossipView joining =
        all.with(Set.of(new Missing(a, c)))
            .with(c, MemberStatus.down())
            .with(c2, MemberStatus.joining());
    assertThat(joining.lost(Set.of(C), ringMembers)).containsExactly(C);
    GossipView up = joining.with(c2, MemberStatus.weaklyUp());
    assertThat(up.lost(Set.of(C), ringMembers)).isEmpty();
  }

  @Test
  void aMemberThatLeavesGracefullyIsNotLost() {
    GossipView leaving = all.with(c, MemberStatus.leaving());
    assertThat(leaving.lost(Set.of(), ringMembers)).isEmpty();
    GossipView exiting = leaving.with(c, MemberStatus.exiting());
    assertThat(exiting.lost(Set.of(), ringMembers)).isEmpty();
    GossipView removed = exiting.with(c, MemberStatus.removed());
    assertThat(removed.lost(Set.of(), ringMembers)).isEmpty();
  }

  @Test
  void aFormerMemberIsNotReportedAsLost() {
    GossipView view = all.with(Set.of(new Missing(a, c)));
    ringMembers.currentMembers().setMembers(ringMembers.currentMembers().memberList().without(C));
    assertThat(view.lost(Set.of(C), ringMembers)).isEmpty();
    assertThat(view.reached(ringMembers)).containsExactlyInAnyOrder(A, B);
    assertThat(ringMembers.addressOf(C)).isEmpty();
    assertThat(ringMembers.position()).isZero();
    ringMembers.currentMembers().setMembers(ringMembers.currentMembers().memberList().without(A));
    assertThat(ringMembers.position()).as("after all members").isOne();
  }

  @Test
  void anAddressOfANonMemberIsIgnored() {
    UniqueAddress stranger =
        UniqueAddress.apply(new Address("pekko", RingMembers.SYSTEM, "elsewhere", 1), 1L);
    GossipView view = all.with(stranger, MemberStatus.up()).with(Set.of(new Missing(a, stranger)));
    assertThat(view.lost(Set.of(), ringMembers)).isEmpty();
    assertThat(view.reached(ringMembers)).containsExactlyInAnyOrder(A, B, C);
  }

  @Test
  void theTableTellsSilentAndTerminatedFromReachable() {
    Reachability table =
        Reachability.empty().unreachable(a, b).terminated(a, c).unreachable(b, c).reachable(b, c);
    assertThat(ReachabilityTable.missing(new ReachabilityChanged(table)))
        .containsExactlyInAnyOrder(new Missing(a, b), new Missing(a, c));
  }

  static UniqueAddress incarnation(MemberId member, long uid) {
    return UniqueAddress.apply(
        Members.ringMembers(A, A, B, C, Members.D, Members.E).addressOf(member).orElseThrow(), uid);
  }
}
