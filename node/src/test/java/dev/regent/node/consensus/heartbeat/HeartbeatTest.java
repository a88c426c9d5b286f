package dev.regent.node.consensus.heartbeat;

import static org.assertj.core.api.Assertions.assertThat;

import dev.regent.core.decision.state.Effect;
import dev.regent.core.decision.state.Event;
import dev.regent.core.lease.PendingHeartbeats;
import dev.regent.node.network.messaging.MessagingFixture;
import dev.regent.protocol.messages.Answer;
import dev.regent.protocol.messages.Envelope;
import dev.regent.protocol.messages.Refusal;
import dev.regent.protocol.messages.Request;
import dev.regent.protocol.values.Epoch;
import dev.regent.protocol.values.MemberId;
import dev.regent.protocol.values.Voters;
import java.time.Duration;
import java.util.Optional;
import org.apache.pekko.actor.testkit.typed.javadsl.TestProbe;
import org.apache.pekko.actor.typed.ActorRef;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

class HeartbeatTest {
  private static final Duration INTERVAL = Duration.ofMillis(100);
  private static final Duration LEASE = Duration.ofSeconds(1);
  private static final Duration GONE = Duration.ofMinutes(5);
  private static final Epoch EPOCH = new Epoch(3);

  private final MessagingFixture stage = new MessagingFixture();
  private final TestProbe<Event> coordinator = stage.probe(Event.class);

  private final ActorRef<Heartbeat.Command> heartbeat =
      stage.spawn(
          Heartbeat.create(
              stage.peers(),
              new Heartbeat.SetTiming(INTERVAL, LEASE, true, GONE),
              lease -> {},
              stage.without(Event.WitnessesHeard.class, coordinator.getRef())));

  @AfterEach
  void end() {
    stage.close();
  }

  private Envelope begin(long revision) {
    heartbeat.tell(
        new Heartbeat.Begin(
            new Effect.SendHeartbeats(EPOCH, revision, Voters.of(stage.peers().members()))));
    return stage.envelopes(3);
  }

  private void acknowledge(Envelope envelope, MemberId witness, long revision) {
    long sequence = ((Request.Heartbeat) envelope.request()).sequence();
    stage.answer(envelope, witness, new Answer.HeartbeatAcked(EPOCH, sequence, revision));
  }

  @Test
  void s10TheLeaseRunsFromTheSendingOfWhatAMajorityAcknowledged() {
    long before = System.nanoTime();
    Envelope envelope = begin(1);
    long sent = System.nanoTime();

    acknowledge(envelope, MessagingFixture.MASTER, 1);
    coordinator.expectNoMessage();

    acknowledge(envelope, MessagingFixture.ARBITER, 1);
    Event.LeaseExtended lease = coordinator.expectMessageClass(Event.LeaseExtended.class);
    assertThat(lease.epoch()).isEqualTo(EPOCH);
    assertThat(lease.until().nanos() - LEASE.toNanos()).isBetween(before, sent);
  }

  @Test
  void s10AnAcknowledgementGrantsTheLeaseThatItsHeartbeatAskedFor() {
    Duration longer = Duration.ofHours(1);
    Envelope first = begin(1);
    heartbeat.tell(new Heartbeat.SetTiming(INTERVAL, longer, false, GONE));
    acknowledgeAll(first, MessagingFixture.MASTER, MessagingFixture.ARBITER);

    Event.LeaseExtended lease = coordinator.expectMessageClass(Event.LeaseExtended.class);
    assertThat(lease.until()).isEqualTo(lease.sentAt().plus(LEASE));
    assertThat(begin(1).request()).isEqualTo(new Request.Heartbeat(EPOCH, 1, 2, longer.toNanos()));
  }

  @Test
  void s10AfterTheLeaseIsLoweredHeartbeatsAskForTheRestOfTheLongerOne() {
    PendingHeartbeats pending = PendingHeartbeats.NONE.send(0, 1000).cleared().send(300, 100);
    assertThat(pending.askedNanos()).isEqualTo(700);
    assertThat(pending.send(950, 100).askedNanos()).isEqualTo(100);
  }

  @Test
  void s1OneWitnessTwiceIsNoMajority() {
    Envelope envelope = begin(1);
    acknowledge(envelope, MessagingFixture.ARBITER, 1);
    acknowledge(envelope, MessagingFixture.ARBITER, 1);
    coordinator.expectNoMessage();
  }

  @Test
  void everyWitnessGetsAHeartbeatInEveryInterval() {
    Envelope first = begin(4);
    assertThat(first.request()).isEqualTo(new Request.Heartbeat(EPOCH, 4, 1, LEASE.toNanos()));
    stage.passes(INTERVAL);
    assertThat(stage.envelopes(3).request())
        .isEqualTo(new Request.Heartbeat(EPOCH, 4, 2, LEASE.toNanos()));
    stage.passes(INTERVAL);
    assertThat(stage.envelopes(3).request())
        .isEqualTo(new Request.Heartbeat(EPOCH, 4, 3, LEASE.toNanos()));
  }

  @Test
  void anArbiterGetsOnlyEverySecondHeartbeatWhileAllAnswer() {
    acknowledgeAll(
        begin(1), MessagingFixture.MASTER, MessagingFixture.SLAVE, MessagingFixture.ARBITER);
    stage.passes(INTERVAL);
    acknowledgeAll(stage.envelopes(2), MessagingFixture.MASTER, MessagingFixture.SLAVE);
    stage.noEnvelopes();
    stage.passes(INTERVAL);
    acknowledgeAll(stage.envelopes(3), MessagingFixture.MASTER, MessagingFixture.ARBITER);
    stage.passes(INTERVAL);
    stage.envelopes(3); // The standby is silent.
  }

  @Test
  void s10TheArbiterIsAskedSoonWhenTheStandbyIsSilent() {
    acknowledgeAll(
        begin(1), MessagingFixture.MASTER, MessagingFixture.SLAVE, MessagingFixture.ARBITER);
    stage.passes(INTERVAL);
    acknowledgeAll(stage.envelopes(2), MessagingFixture.MASTER);
    stage.passes(INTERVAL.dividedBy(2));
    stage.envelopes(3);
    stage.passes(INTERVAL.dividedBy(2));
    stage.envelopes(3);
  }

  private void acknowledgeAll(Envelope envelope, MemberId... witnesses) {
    for (MemberId witness : witnesses) {
      acknowledge(envelope, witness, 1);
    }
  }

  @Test
  void s10AnAnswerToAnOlderHeartbeatDoesNotLengthenTheLease() {
    Envelope first = begin(1);
    long sent = System.nanoTime();
    stage.passes(INTERVAL);
    Envelope second = stage.envelopes(3);
    acknowledge(second, MessagingFixture.MASTER, 1);
    acknowledge(first, MessagingFixture.ARBITER, 1);
    acknowledge(first, MessagingFixture.SLAVE, 1);
    // This answer arrives after all the others.
    stage.answer(first, MessagingFixture.SLAVE, refused());
    Event event = coordinator.receiveMessage();
    if (event instanceof Event.LeaseExtended lease) {
      assertThat(lease.until().nanos() - LEASE.toNanos()).isLessThan(sent);
      event = coordinator.receiveMessage();
    }
    assertThat(event).isInstanceOf(Event.HeartbeatRefused.class);
  }

  @Test
  void anAcknowledgementOfAnotherEpochIsIgnored() {
    Envelope envelope = begin(1);
    for (MemberId witness :
        new MemberId[] {
          MessagingFixture.MASTER, MessagingFixture.SLAVE, MessagingFixture.ARBITER
        }) {
      stage.answer(envelope, witness, new Answer.HeartbeatAcked(new Epoch(2), 1, 1));
    }
    coordinator.expectNoMessage();
  }

  @Test
  void aWitnessThatLagsIsReported() {
    Envelope envelope = begin(5);
    acknowledge(envelope, MessagingFixture.ARBITER, 4);
    coordinator.expectMessage(new Event.WitnessBehind(MessagingFixture.ARBITER, 4));
  }

  @Test
  void s12ARefusedHeartbeatIsReportedToTheCoordinator() {
    Envelope envelope = begin(1);
    stage.answer(envelope, MessagingFixture.ARBITER, refused());
    coordinator.expectMessage(
        new Event.HeartbeatRefused(new Epoch(9), Optional.empty(), Optional.empty()));
  }

  private static Answer refused() {
    return new Answer.Refused(new Epoch(9), Optional.empty(), Optional.empty(), Refusal.PROMISED);
  }

  @Test
  void s14AfterHeartbeatsAreStoppedNoneIsSentAndNoLeaseIsExtended() {
    Envelope envelope = begin(1);
    heartbeat.tell(new Heartbeat.End());
    acknowledge(envelope, MessagingFixture.MASTER, 1);
    acknowledge(envelope, MessagingFixture.ARBITER, 1);
    stage.passes(INTERVAL.multipliedBy(5));
    stage.noEnvelopes();
    coordinator.expectNoMessage();
  }

  @Test
  void aNewRevisionTriggersAHeartbeatAtOnce() {
    begin(1);
    assertThat(begin(2).request()).isEqualTo(new Request.Heartbeat(EPOCH, 2, 2, LEASE.toNanos()));
    stage.passes(INTERVAL);
    assertThat(stage.envelopes(3).request())
        .isEqualTo(new Request.Heartbeat(EPOCH, 2, 3, LEASE.toNanos()));
  }

  @Test
  void sequenceNumbersContinueWhenHeartbeatsRestart() {
    begin(1);
    heartbeat.tell(new Heartbeat.End());
    assertThat(begin(1).request())
        .isInstanceOfSatisfying(
            Request.Heartbeat.class,
            heartbeat -> assertThat(heartbeat.sequence()).isGreaterThan(1));
  }

  @Test
  void s10AnAnswerThatComesAfterTheNextHeartbeatCountsForItsOwn() {
    Envelope first = begin(1);
    stage.passes(INTERVAL);
    stage.envelopes(3);
    acknowledge(first, MessagingFixture.MASTER, 1);
    acknowledge(first, MessagingFixture.ARBITER, 1);
    coordinator.expectMessageClass(Event.LeaseExtended.class);
  }
}
