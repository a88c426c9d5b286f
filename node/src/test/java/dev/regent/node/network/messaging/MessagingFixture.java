package dev.regent.node.network.messaging;

import static org.assertj.core.api.Assertions.assertThat;

import com.typesafe.config.ConfigFactory;
import dev.regent.node.network.gossip.CurrentMembers;
import dev.regent.protocol.FreePorts;
import dev.regent.protocol.messages.Answer;
import dev.regent.protocol.messages.Envelope;
import dev.regent.protocol.messages.Reply;
import dev.regent.protocol.values.ClusterHash;
import dev.regent.protocol.values.Member;
import dev.regent.protocol.values.MemberId;
import dev.regent.protocol.values.MemberList;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import org.apache.pekko.Done;
import org.apache.pekko.actor.testkit.typed.javadsl.ActorTestKit;
import org.apache.pekko.actor.testkit.typed.javadsl.ManualTime;
import org.apache.pekko.actor.testkit.typed.javadsl.TestProbe;
import org.apache.pekko.actor.typed.ActorRef;
import org.apache.pekko.actor.typed.Behavior;
import org.apache.pekko.actor.typed.javadsl.Behaviors;

/**
 * An actor system with manual timers in which all members share one address. One actor receives
 * every member's messages, and the test answers them.
 */
public final class MessagingFixture implements AutoCloseable {
  /** The member under test. */
  public static final MemberId MASTER = new MemberId("pg-master");

  /** A member for which the test answers. */
  public static final MemberId SLAVE = new MemberId("pg-slave");

  /** A second member for which the test answers. */
  public static final MemberId ARBITER = new MemberId("arbiter");

  /** How long to wait for unexpected messages. A wrong message would arrive within microseconds. */
  private static final Duration SILENCE = Duration.ofMillis(50);

  private static final List<MemberId> MEMBERS = List.of(MASTER, SLAVE, ARBITER);
  private static final ClusterHash CLUSTER = ClusterHash.of("regent");

  private final ActorTestKit actors;
  private final ManualTime time;
  private final TestProbe<Envelope> envelopes;
  private final CurrentMembers currentMembers;
  private final Peers peers;
  private final int port;

  public MessagingFixture() {
    port = FreePorts.choose();
    actors =
        ActorTestKit.create(
            "stage",
            ConfigFactory.parseString(
                    """
                    pekko.loglevel = ERROR
                    pekko.actor.provider = remote
                    pekko.remote.warn-about-direct-use = off
                    pekko.remote.artery.canonical { hostname = "127.0.0.1", port = %s }
                    """
                        .formatted(port))
                .withFallback(ManualTime.config())
                .withFallback(ConfigFactory.load()));
    time = ManualTime.get(actors.system());
    envelopes = actors.createTestProbe(Envelope.class);
    TestProbe<Done> routed = actors.createTestProbe(Done.class);
    actors.spawn(requestRouterFor(envelopes.getRef(), routed.getRef()), "coordinator");
    // A path that is resolved before its actor exists would stay unresolved.
    routed.receiveMessage();
    currentMembers = new CurrentMembers(member(MASTER), memberList(MEMBERS));
    peers = new Peers(actors.system(), CLUSTER, currentMembers, true);
  }

  private MemberList memberList(List<MemberId> members) {
    return new MemberList(members.stream().map(this::member).toList());
  }

  private Member member(MemberId member) {
    Member.Role role = member.equals(ARBITER) ? Member.Role.ARBITER : Member.Role.DATA;
    return new Member(member, role, "127.0.0.1", port, 1, 1, 1, 0, true, false);
  }

  /** Receives messages at the path {@link Peers#REQUEST_ROUTER}. */
  private static Behavior<Void> requestRouterFor(
      ActorRef<Envelope> envelopes, ActorRef<Done> routed) {
    return Behaviors.setup(
        context -> {
          context.spawn(
              Behaviors.receiveMessage(
                  (Envelope envelope) -> {
                    envelopes.tell(envelope);
                    return Behaviors.same();
                  }),
              "request-router");
          routed.tell(Done.getInstance());
          return Behaviors.empty();
        });
  }

  public void setMembers(MemberId... members) {
    currentMembers.setMembers(memberList(List.of(members)));
  }

  public CurrentMembers currentMembers() {
    return currentMembers;
  }

  public Peers peers() {
    return peers;
  }

  public <T> ActorRef<T> spawn(Behavior<T> behavior) {
    return actors.spawn(behavior);
  }

  public <T> TestProbe<T> probe(Class<T> type) {
    return actors.createTestProbe(type);
  }

  /** Forwards all messages to the listener, except those of the given type. */
  public <T> ActorRef<T> without(Class<? extends T> kind, ActorRef<T> listener) {
    return actors.spawn(
        Behaviors.receiveMessage(
            (T message) -> {
              if (!kind.isInstance(message)) {
                listener.tell(message);
              }
              return Behaviors.same();
            }));
  }

  /** Advances the timers. */
  public void passes(Duration time) {
    this.time.timePasses(time);
  }

  /** Asserts that exactly this many messages were sent, all with the same request. */
  public Envelope envelopes(int number) {
    List<Envelope> all = new ArrayList<>(envelopes.receiveSeveralMessages(number));
    envelopes.expectNoMessage(SILENCE);
    assertThat(all).allSatisfy(each -> assertThat(each).isEqualTo(all.getFirst()));
    return all.getFirst();
  }

  public void noEnvelopes() {
    envelopes.expectNoMessage(SILENCE);
  }

  public void answer(Envelope envelope, MemberId from, Answer answer) {
    envelope.replyTo().tell(envelope.reply(from, answer, true));
  }

  /** Sends an answer that claims to come from the given cluster. */
  public void answer(Envelope envelope, ClusterHash cluster, MemberId from, Answer answer) {
    envelope.replyTo().tell(new Reply(cluster, from, envelope.nonce(), answer, true, true));
  }

  @Override
  public void close() {
    actors.shutdownTestKit();
  }
}
