package dev.regent.node.network.gossip;

import static dev.regent.node.network.gossip.GossipViewTest.incarnation;
import static dev.regent.node.network.gossip.Members.A;
import static dev.regent.node.network.gossip.Members.B;
import static dev.regent.node.network.gossip.Members.C;
import static dev.regent.node.network.gossip.Members.D;
import static dev.regent.node.network.gossip.Members.E;
import static org.assertj.core.api.Assertions.assertThat;

import dev.regent.node.network.pekko.ReachabilityTable.Missing;
import dev.regent.protocol.values.MemberId;
import java.time.Duration;
import java.util.Arrays;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.apache.pekko.actor.testkit.typed.javadsl.ActorTestKit;
import org.apache.pekko.actor.testkit.typed.javadsl.ManualTime;
import org.apache.pekko.actor.testkit.typed.javadsl.TestProbe;
import org.apache.pekko.actor.typed.ActorRef;
import org.apache.pekko.cluster.MemberStatus;
import org.apache.pekko.cluster.UniqueAddress;
import org.apache.pekko.cluster.typed.ClusterCommand;
import org.apache.pekko.cluster.typed.Down;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class RingCleanerTest {
  private static final Duration DOWN_AFTER = Duration.ofSeconds(60);
  private static final List<MemberId> ALL = List.of(A, B, C, D, E);

  private final ActorTestKit testKit = ActorTestKit.create(ManualTime.config());
  private final ManualTime time = ManualTime.get(testKit.system());
  private final TestProbe<ClusterCommand> ring = testKit.createTestProbe();

  @AfterEach
  void shutDown() {
    testKit.shutdownTestKit();
  }

  /**
   * In {@code ab|cd}, members on the same side reach each other. A member on no side is in no ring.
   */
  @ParameterizedTest(name = "{0} seen by {1} => downs {2}")
  @CsvSource({
    "abcde, a, ''",
    "abcd|e, a, e",
    "abcd|e, b, ''", // Member a does it.
    "bcd|a|e, b, ae",
    "abc|de, a, de",
    "abc|de, d, ''", // No majority.
    "ab|cde, a, ''",
    "ab|cde, c, ab",
    "ab|cd, a, ''", // Five members are configured.
    "abc, a, ''",
    "ac|d, a, ''",
  })
  void eachPartitionDownsTheExpectedMembers(String partition, MemberId me, String toDown) {
    assertThat(RingCleaner.toDown(split(partition, me), ringMembers(me)))
        .isEqualTo(members(toDown).map(m -> incarnation(m, 1)).collect(Collectors.toSet()));
  }

  @Test
  void oneBrokenLinkDownsNoMember() {
    Set<Missing> cut =
        Set.of(
            new Missing(incarnation(A, 1), incarnation(B, 1)),
            new Missing(incarnation(B, 1), incarnation(A, 1)));
    for (MemberId me : ALL) {
      assertThat(RingCleaner.toDown(split("abcde", me).with(cut), ringMembers(me))).isEmpty();
    }
  }

  @Test
  void aMemberIsDownedAfterBeingUnreachableForTheWholeTimeout() {
    ActorRef<RingCleaner.Command> ringCleaner = spawn();
    ringCleaner.tell(new RingCleaner.ViewChanged(split("abcd|e", A)));
    time.expectNoMessageFor(DOWN_AFTER.minusSeconds(1), ring);
    time.timePasses(Duration.ofSeconds(1));
    ring.expectMessage(new Down(incarnation(E, 1).address()));
  }

  @Test
  void theTimeoutRestartsIfTheMemberWasReachableInBetween() {
    ActorRef<RingCleaner.Command> ringCleaner = spawn();
    ringCleaner.tell(new RingCleaner.ViewChanged(split("abcd|e", A)));
    time.expectNoMessageFor(DOWN_AFTER.minusSeconds(1), ring);
    ringCleaner.tell(new RingCleaner.ViewChanged(split("abcde", A)));
    ringCleaner.tell(new RingCleaner.ViewChanged(split("abcd|e", A)));
    time.expectNoMessageFor(DOWN_AFTER.minusSeconds(1), ring);
  }

  @Test
  void doesNotWaitIfTheOldIncarnationOfARestartedMemberMustBeRemoved() {
    ActorRef<RingCleaner.Command> ringCleaner = spawn();
    GossipView view = split("abc|de", A);
    ringCleaner.tell(new RingCleaner.ViewChanged(view));
    time.expectNoMessageFor(Duration.ofSeconds(1), ring);
    ringCleaner.tell(
        new RingCleaner.ViewChanged(view.with(incarnation(D, 1), MemberStatus.down())));
    ring.expectMessage(new Down(incarnation(E, 1).address()));
    time.expectNoMessageFor(DOWN_AFTER, ring);
  }

  @Test
  void noMemberIsDownedWithoutAMajority() {
    ActorRef<RingCleaner.Command> ringCleaner = spawn();
    ringCleaner.tell(new RingCleaner.ViewChanged(split("abc|de", A)));
    time.expectNoMessageFor(DOWN_AFTER.minusSeconds(1), ring);
    ringCleaner.tell(new RingCleaner.ViewChanged(split("ab|cde", A)));
    time.expectNoMessageFor(DOWN_AFTER.multipliedBy(2), ring);
  }

  private ActorRef<RingCleaner.Command> spawn() {
    return testKit.spawn(RingCleaner.create(ringMembers(A), DOWN_AFTER, ring.ref()));
  }

  private static RingMembers ringMembers(MemberId me) {
    return Members.ringMembers(me, A, B, C, D, E);
  }

  /** The gossip of {@code me} once every side has lost the others. */
  private static GossipView split(String partition, MemberId me) {
    List<Set<MemberId>> sides =
        Arrays.stream(partition.split("\\|", -1))
            .map(side -> members(side).collect(Collectors.toSet()))
            .toList();
    Map<UniqueAddress, MemberStatus> statuses = new HashMap<>();
    Set<Missing> missing = new HashSet<>();
    for (Set<MemberId> side : sides) {
      for (MemberId observer : side) {
        statuses.put(incarnation(observer, 1), MemberStatus.up());
        sides.stream()
            .filter(other -> !other.equals(side) && side.contains(me))
            .flatMap(Set::stream)
            .forEach(
                subject ->
                    missing.add(new Missing(incarnation(observer, 1), incarnation(subject, 1))));
      }
    }
    return new GossipView(incarnation(me, 1), statuses, missing);
  }

  private static Stream<MemberId> members(String names) {
    return names.chars().mapToObj(c -> new MemberId(Character.toString(c)));
  }
}
