package dev.regent.node.network.messaging;

import static dev.regent.node.network.messaging.MessagingFixture.ARBITER;
import static dev.regent.node.network.messaging.MessagingFixture.SLAVE;
import static org.assertj.core.api.Assertions.assertThat;

import dev.regent.core.decision.state.Event;
import dev.regent.node.consensus.witness.Witness;
import dev.regent.protocol.messages.Answer;
import dev.regent.protocol.messages.Envelope;
import dev.regent.protocol.messages.Refusal;
import dev.regent.protocol.messages.Reply;
import dev.regent.protocol.messages.Request;
import dev.regent.protocol.values.ClusterHash;
import dev.regent.protocol.values.Epoch;
import dev.regent.protocol.values.MemberId;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicInteger;
import org.apache.pekko.actor.testkit.typed.javadsl.TestProbe;
import org.apache.pekko.actor.typed.ActorRef;
import org.junit.jupiter.api.Test;

class RequestRouterTest {
  private final AtomicInteger rejected = new AtomicInteger();

  @Test
  void aRequestFromAnotherClusterIsRefusedAndCounted() {
    try (MessagingFixture stage = new MessagingFixture()) {
      TestProbe<Witness.Command> witness = stage.probe(Witness.Command.class);
      TestProbe<Reply> replies = stage.probe(Reply.class);
      ActorRef<Envelope> router = router(stage, witness);

      router.tell(request("other", SLAVE, new Request.Inquire(), replies));
      assertRefused(replies);
      router.tell(request("regent", SLAVE, new Request.Inquire(), replies));

      witness.expectMessageClass(Witness.Asked.class);
      assertThat(rejected).hasValue(1);
    }
  }

  @Test
  void anArbiterThatClaimsToBeACandidateIsRefused() {
    try (MessagingFixture stage = new MessagingFixture()) {
      TestProbe<Witness.Command> witness = stage.probe(Witness.Command.class);
      TestProbe<Reply> replies = stage.probe(Reply.class);
      ActorRef<Envelope> router = router(stage, witness);

      router.tell(request("regent", ARBITER, new Request.RequestVote(new Epoch(7)), replies));
      assertRefused(replies);
      router.tell(request("regent", SLAVE, new Request.RequestVote(new Epoch(7)), replies));

      assertThat(witness.expectMessageClass(Witness.Asked.class).from()).isEqualTo(SLAVE);
      assertThat(rejected).hasValue(1);
    }
  }

  private ActorRef<Envelope> router(MessagingFixture stage, TestProbe<Witness.Command> witness) {
    return stage.spawn(
        RequestRouter.create(
            stage.peers(),
            new RequestRouter.Recipients(
                (from, request, reply) ->
                    witness.getRef().tell(new Witness.Asked(from, request, reply)),
                stage.probe(Event.class).getRef(),
                new PendingReplies(stage.peers()),
                noted -> {},
                CompletableFuture::new,
                suspect -> Optional.empty(),
                (request, reply) -> {},
                (from, request) -> {},
                rejected::incrementAndGet)));
  }

  private static void assertRefused(TestProbe<Reply> replies) {
    assertThat(replies.receiveMessage().answer())
        .isInstanceOfSatisfying(
            Answer.Refused.class, no -> assertThat(no.reason()).isEqualTo(Refusal.STRANGER));
  }

  private static Envelope request(
      String cluster, MemberId from, Request request, TestProbe<Reply> replies) {
    return new Envelope(ClusterHash.of(cluster), from, 1, request, replies.getRef());
  }
}
