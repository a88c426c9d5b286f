package dev.regent.node.network.gossip;

import static dev.regent.node.network.gossip.Members.A;
import static dev.regent.node.network.gossip.Members.B;
import static dev.regent.node.network.gossip.Members.C;
import static dev.regent.node.network.gossip.Members.D;
import static dev.regent.node.network.gossip.Members.E;
import static org.assertj.core.api.Assertions.assertThat;

import com.typesafe.config.ConfigFactory;
import dev.regent.node.network.pekko.ActorSystems;
import dev.regent.node.network.tls.TestCertificates;
import dev.regent.node.runtime.EventLoop;
import dev.regent.protocol.FreePorts;
import dev.regent.protocol.values.Member;
import dev.regent.protocol.values.MemberId;
import dev.regent.protocol.values.MemberList;
import dev.regent.testing.Area;
import dev.regent.testing.SpeedLimit;
import dev.regent.testing.Timed;
import java.nio.file.Path;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import org.apache.pekko.Done;
import org.apache.pekko.actor.Address;
import org.apache.pekko.actor.testkit.typed.javadsl.ActorTestKit;
import org.apache.pekko.actor.typed.ActorRef;
import org.apache.pekko.actor.typed.javadsl.AskPattern;
import org.apache.pekko.cluster.typed.Cluster;
import org.apache.pekko.cluster.typed.Down;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.MethodOrderer;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestMethodOrder;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.api.parallel.Execution;
import org.junit.jupiter.api.parallel.ExecutionMode;
import org.junit.jupiter.params.Parameter;
import org.junit.jupiter.params.ParameterizedClass;
import org.junit.jupiter.params.provider.ValueSource;

/** Runs real ring systems on loopback in one JVM, with {@link FakeWitnesses}. */
@ParameterizedClass(name = "b and c are arbiters of many clusters: {0}")
@ValueSource(booleans = {false, true})
@Execution(ExecutionMode.CONCURRENT)
@TestMethodOrder(MethodOrderer.OrderAnnotation.class)
class MembershipIT {
  private static final Duration TIMEOUT = Duration.ofSeconds(60);
  private static final Duration NEVER = Duration.ofMinutes(10);

  @Parameter private boolean shared;
  @TempDir private Path folder;
  private List<MemberId> members = List.of(A, B, C);
  private List<Member> addresses = addresses(members);
  private FakeWitnesses voters = new FakeWitnesses(members);
  private final ActorTestKit testKit =
      ActorTestKit.create("regent", ConfigFactory.parseString("pekko.loglevel = WARNING"));
  private final Map<MemberId, ActorRef<Membership.Command>> nodes = new HashMap<>();
  private final Map<MemberId, RecordingRingListener> sightings = new HashMap<>();

  @AfterEach
  void shutDown() {
    testKit.shutdownTestKit();
    sightings.values().forEach(listener -> terminated(listener));
  }

  @Test
  void threeMembersThatStartAtOnceFormOneGossipRing() {
    start(A, B, C);
    assertThat(awaitWhole(A, B, C)).isPositive();
  }

  /**
   * A member that finds a ring number claimed cannot know whether the claimant is alive, so it
   * takes the next number.
   */
  @Test
  void threeMembersFormAGossipRingAfterAnAbandonedClaim() {
    voters.of(B).claim(1, TIMEOUT);
    start(A, B, C);
    assertThat(awaitWhole(A, B, C)).isGreaterThan(1);
  }

  @Test
  void aKilledMemberIsLostAndRejoinsAfterARestart() {
    formRing(NEVER);
    for (MemberId member : members) {
      assertThat(of(member).history())
          .extracting(RecordingRingListener.State::ring)
          .containsOnly(0L, 1L);
      assertThat(of(member).state().systems()).isEqualTo(1);
    }
    kill(C);
    for (MemberId member : List.of(A, B)) {
      of(member).await("c lost", TIMEOUT, state -> state.lost().equals(Set.of(C)));
    }
    start(C);
    awaitWhole(1, A, B, C);
  }

  @Test
  void aGossipRingWithALowerNumberJoinsOneWithAHigherNumber() {
    start(A); // The other witnesses allow it, though their nodes are in no ring.
    awaitWhole(1, A);
    voters.silence(A);
    start(B);
    awaitWhole(2, B);
    start(C);
    awaitWhole(2, B, C);
    voters.silence();
    awaitWhole(2, A, B, C);
    assertThat(of(A).state().systems()).isEqualTo(2);
    assertThat(of(B).state().systems()).isEqualTo(1);
  }

  @Test
  void aDownedMemberRestartsGossipAndRejoins() {
    formRing(NEVER);
    Cluster.get(of(A).system()).manager().tell(new Down(address(C)));
    of(C).await("a new ring system", TIMEOUT, state -> state.systems() == 2);
    awaitWhole(1, A, B, C);
    assertThat(of(A).state().systems()).isEqualTo(1);
  }

  @Test
  @Area("reconfiguration")
  void aKilledMemberStaysLostAfterGossipRemovesIt() {
    formRing(Duration.ofSeconds(2));
    kill(C);
    of(A).await("c lost", TIMEOUT, state -> state.lost().equals(Set.of(C)));
    awaitGone(A, C);
    awaitGone(B, C);
    assertThat(of(A).state().lost()).containsExactly(C);
    assertThat(of(B).state().lost()).containsExactly(C);
  }

  /** This test waits the longest, so it starts first. */
  @Test
  @Order(1)
  @Area("reconfiguration")
  void twoOfThreeMeetAgainThoughTheThirdIsDead() {
    formRing(NEVER);
    kill(A);
    kill(C);
    of(B).await("both lost", TIMEOUT, state -> state.lost().equals(Set.of(A, C)));
    start(A); // Ring 1 cannot admit it: its old incarnation cannot be removed while c is silent.
    long ring = awaitWhole(A, B);
    assertThat(ring).isGreaterThan(1);
    start(C);
    awaitWhole(ring, A, B, C);
  }

  @Test
  @Area("reconfiguration")
  void aRestartedMemberRejoinsWhileAnotherIsDead() {
    members = List.of(A, B, C, D, E);
    addresses = addresses(members);
    voters = new FakeWitnesses(members);
    formRing(NEVER);
    kill(D);
    kill(E);
    of(A).await("both lost", TIMEOUT, state -> state.lost().equals(Set.of(D, E)));
    start(D);
    of(D).await("in the ring", TIMEOUT, state -> state.ring() == 1);
    of(A).await("only e lost", TIMEOUT, state -> state.lost().equals(Set.of(E)));
  }

  @Test
  @Timed
  void aMemberThatLeavesGracefullyIsNotLost() throws Exception {
    formRing(NEVER);
    long before = System.nanoTime();
    AskPattern.<Membership.Command, Done>ask(
            node(C), Membership.Leave::new, TIMEOUT, testKit.scheduler())
        .toCompletableFuture()
        .get();
    SpeedLimit.check(
        "leaving", Duration.ofNanos(System.nanoTime() - before), Duration.ofSeconds(3));
    assertThat(of(C).state().ring()).isZero();
    awaitGone(A, C);
    assertThat(of(A).history())
        .extracting(RecordingRingListener.State::lost)
        .containsOnly(Set.of());
  }

  /**
   * Forms ring 1 with all members. If they started together, a slow one might claim the next
   * number.
   */
  private void formRing(Duration downAfter) {
    start(downAfter, A);
    awaitWhole(1, A);
    start(downAfter, members.stream().skip(1).toArray(MemberId[]::new));
    awaitWhole(1, members.toArray(MemberId[]::new));
  }

  private void start(MemberId... some) {
    start(NEVER, some);
  }

  private void start(Duration downAfter, MemberId... some) {
    TestCertificates certificates = new TestCertificates(folder);
    MemberList all = new MemberList(addresses);
    for (MemberId member : some) {
      RecordingRingListener listener = new RecordingRingListener(member, voters);
      sightings.put(member, listener);
      Member address = addresses.get(members.indexOf(member));
      nodes.put(
          member,
          testKit.spawn(
              Membership.create(
                  new ActorSystems(
                      address,
                      Optional.of(certificates.member(address, all)),
                      EventLoop.context(),
                      shared && !member.equals(A)
                          ? ActorSystems.resource("shared.conf")
                          : ConfigFactory.empty()),
                  Duration.ZERO,
                  downAfter,
                  new CurrentMembers(address, all),
                  voters.of(member),
                  listener)));
    }
  }

  /** Terminates the member's ring system without informing the others. */
  private void kill(MemberId member) {
    testKit.stop(node(member));
    terminated(of(member));
    voters.ring(member, 0);
  }

  private static void terminated(RecordingRingListener listener) {
    listener.system().getWhenTerminated().toCompletableFuture().join();
  }

  private void awaitWhole(long ring, MemberId... some) {
    assertThat(awaitWhole(some)).isEqualTo(ring);
  }

  /**
   * Returns the common ring, once each member has all members in its gossip and none is
   * unreachable.
   */
  private long awaitWhole(MemberId... some) {
    return testKit
        .createTestProbe()
        .awaitAssert(
            TIMEOUT,
            () -> {
              long ring = of(some[0]).state().ring();
              assertThat(some).allSatisfy(member -> assertIn(ring, member, some.length));
              return ring;
            });
  }

  private void assertIn(long ring, MemberId member, int size) {
    RecordingRingListener.State state = of(member).state();
    assertThat(state.ring()).as("%s", of(member).history()).isPositive().isEqualTo(ring);
    assertThat(state.lost()).isEmpty();
    assertThat(Cluster.get(of(member).system()).state().getMembers()).hasSize(size);
  }

  /** Waits until the old incarnation has left this member's gossip. */
  private void awaitGone(MemberId member, MemberId gone) {
    var probe = testKit.createTestProbe();
    probe.awaitAssert(
        TIMEOUT,
        () -> {
          assertThat(Cluster.get(of(member).system()).state().getMembers())
              .noneMatch(one -> one.address().equals(address(gone)));
          return Done.done();
        });
  }

  private Address address(MemberId member) {
    return Members.ringMembers(member, addresses).addressOf(member).orElseThrow();
  }

  private RecordingRingListener of(MemberId member) {
    return Optional.ofNullable(sightings.get(member)).orElseThrow();
  }

  private ActorRef<Membership.Command> node(MemberId member) {
    return Optional.ofNullable(nodes.get(member)).orElseThrow();
  }

  /** The first member has the lowest port, so it leads the ring. */
  private static List<Member> addresses(List<MemberId> members) {
    List<Integer> ports = FreePorts.choose(members.size()).stream().sorted().toList();
    return members.stream().map(it -> Members.member(it, ports.get(members.indexOf(it)))).toList();
  }
}
