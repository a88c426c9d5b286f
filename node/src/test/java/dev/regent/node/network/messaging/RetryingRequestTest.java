package dev.regent.node.network.messaging;

import static org.assertj.core.api.Assertions.assertThat;

import dev.regent.core.decision.state.Effect;
import dev.regent.core.decision.state.Event;
import dev.regent.protocol.messages.Answer;
import dev.regent.protocol.messages.Envelope;
import dev.regent.protocol.messages.Request;
import dev.regent.protocol.values.ClusterHash;
import dev.regent.protocol.values.Epoch;
import dev.regent.protocol.values.MemberId;
import java.time.Duration;
import java.util.Optional;
import java.util.Set;
import org.apache.pekko.actor.testkit.typed.javadsl.TestProbe;
import org.apache.pekko.actor.typed.ActorRef;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

class RetryingRequestTest {
  private static final Duration AGAIN = RetryingRequest.FIRST_DELAY;
  private static final Set<MemberId> ALL =
      Set.of(MessagingFixture.MASTER, MessagingFixture.SLAVE, MessagingFixture.ARBITER);
  private static final Request QUESTION = new Request.PreVote(new Epoch(2));

  private static final Answer ANSWER =
      new Answer.VoteGranted(new Epoch(2), Optional.empty(), Optional.empty());

  private final MessagingFixture stage = new MessagingFixture();
  private final TestProbe<Event> coordinator = stage.probe(Event.class);

  private final ActorRef<RetryingRequest.Command> requests =
      stage.spawn(RetryingRequest.create(stage.peers(), coordinator.getRef()));

  @AfterEach
  void end() {
    stage.close();
  }

  private void ask(long round, Set<MemberId> members, Request request) {
    requests.tell(new RetryingRequest.Send(new Effect.Ask(round, members, request)));
  }

  @Test
  void aRequestIsRepeatedUntilEachMemberHasAnswered() {
    ask(7, ALL, QUESTION);
    Envelope first = stage.envelopes(3);
    assertThat(first.request()).isEqualTo(QUESTION);
    assertThat(first.nonce()).isEqualTo(7);
    assertThat(first.from()).isEqualTo(MessagingFixture.MASTER);

    stage.passes(AGAIN);
    stage.envelopes(2);

    stage.answer(first, MessagingFixture.MASTER, ANSWER);
    coordinator.expectMessage(new Event.Answered(7, MessagingFixture.MASTER, ANSWER));
    stage.passes(AGAIN);
    stage.noEnvelopes();
    stage.passes(AGAIN);
    stage.envelopes(2);

    stage.answer(first, MessagingFixture.ARBITER, ANSWER);
    stage.answer(first, MessagingFixture.SLAVE, ANSWER);
    coordinator.receiveSeveralMessages(2);
    stage.passes(AGAIN.multipliedBy(50));
    stage.noEnvelopes();
  }

  @Test
  void aNewRoundReplacesTheOldOne() {
    ask(7, ALL, QUESTION);
    Envelope old = stage.envelopes(3);

    ask(8, Set.of(MessagingFixture.SLAVE), new Request.Inquire());
    Envelope next = stage.envelopes(1);
    assertThat(next.nonce()).isEqualTo(8);
    stage.passes(AGAIN);
    assertThat(stage.envelopes(1)).isEqualTo(next);

    stage.answer(old, MessagingFixture.ARBITER, ANSWER);
    coordinator.expectNoMessage();
    stage.answer(next, MessagingFixture.SLAVE, ANSWER);
    coordinator.expectMessage(new Event.Answered(8, MessagingFixture.SLAVE, ANSWER));
  }

  @Test
  void s18ALateAnswerToAnInquiryIsDelivered() {
    ask(7, Set.of(MessagingFixture.SLAVE), new Request.Inquire());
    Envelope old = stage.envelopes(1);
    ask(8, Set.of(MessagingFixture.SLAVE), new Request.Inquire());
    stage.envelopes(1);

    Answer known =
        new Answer.Known(true, true, Epoch.NONE, Optional.empty(), Optional.empty(), 0, 0);
    stage.answer(old, MessagingFixture.SLAVE, known);
    coordinator.expectMessage(new Event.Answered(7, MessagingFixture.SLAVE, known));
  }

  @Test
  void s1AnotherClustersAnswerIsNotCounted() {
    ask(7, ALL, QUESTION);
    Envelope envelope = stage.envelopes(3);
    ClusterHash other = ClusterHash.of("other");
    stage.answer(envelope, other, MessagingFixture.SLAVE, ANSWER);
    stage.answer(envelope, envelope.cluster(), new MemberId("nobody"), ANSWER);
    coordinator.expectNoMessage();
    stage.passes(AGAIN);
    stage.envelopes(2);
  }

  @Test
  void anArbiterIsSparedTheFirstRepetition() {
    ask(7, Set.of(MessagingFixture.ARBITER), QUESTION);
    Envelope first = stage.envelopes(1);
    stage.passes(AGAIN);
    stage.noEnvelopes();
    stage.passes(AGAIN.multipliedBy(2));
    assertThat(stage.envelopes(1)).isEqualTo(first);
  }

  @Test
  void nothingIsSentBeforeTheFirstRequest() {
    stage.passes(AGAIN.multipliedBy(5));
    stage.noEnvelopes();
  }
}
