package dev.regent.node.network.messaging;

import static dev.regent.node.network.messaging.MessagingFixture.ARBITER;
import static dev.regent.node.network.messaging.MessagingFixture.MASTER;
import static dev.regent.node.network.messaging.MessagingFixture.SLAVE;
import static org.assertj.core.api.Assertions.assertThat;

import dev.regent.core.values.Marking;
import dev.regent.protocol.messages.Answer;
import dev.regent.protocol.messages.Envelope;
import dev.regent.protocol.messages.Reply;
import dev.regent.protocol.messages.Request;
import dev.regent.protocol.values.ClusterHash;
import dev.regent.protocol.values.MemberId;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

class PeersTest {
  private static final MemberId NEW = new MemberId("pg-new");

  @Test
  void anAddedMemberCanSendAndReceiveMessages() {
    try (MessagingFixture stage = new MessagingFixture()) {
      stage.setMembers(MASTER, SLAVE, ARBITER, NEW);
      assertThat(stage.peers().others()).containsExactly(SLAVE, ARBITER, NEW);
      send(stage, NEW);
      assertThat(stage.envelopes(1).request()).isInstanceOf(Request.Inquire.class);
      assertThat(stage.peers().isOurs(envelope(stage, NEW))).isTrue();
    }
  }

  @Test
  void aRemovedMemberCanNeitherSendNorReceiveMessages() {
    try (MessagingFixture stage = new MessagingFixture()) {
      assertThat(stage.peers().isOurs(envelope(stage, SLAVE))).isTrue();
      stage.setMembers(MASTER, ARBITER);
      assertThat(stage.peers().members()).containsExactly(MASTER, ARBITER);
      send(stage, SLAVE);
      stage.noEnvelopes();
      assertThat(stage.peers().isOurs(envelope(stage, SLAVE))).isFalse();
    }
  }

  @Test
  void aNodeThatIsNotAMemberCanStillMessageItself() {
    try (MessagingFixture stage = new MessagingFixture()) {
      stage.setMembers(SLAVE, ARBITER);
      send(stage, MASTER);
      stage.envelopes(1);
      assertThat(stage.peers().isOurs(envelope(stage, MASTER))).isTrue();
    }
  }

  /** Other connections from its machine cannot be distinguished from its own. */
  @Test
  void anOlderMemberIsNoticedByItsAnswers() {
    try (MessagingFixture stage = new MessagingFixture()) {
      List<Marking> noticed = new ArrayList<>();
      stage.currentMembers().onMarking(() -> noticed.add(stage.currentMembers().marking(SLAVE)));
      Marking of030 = new Marking(false, true);
      Marking of040 = new Marking(true, true);
      for (Marking marking : List.of(Marking.USUAL, of030, of030, of040, Marking.USUAL)) {
        answer(stage, SLAVE, marking);
        answer(stage, ARBITER, of030);
      }
      assertThat(noticed).containsExactly(of030, of040, Marking.USUAL);
    }
  }

  private static void answer(MessagingFixture stage, MemberId from, Marking marking) {
    Reply reply =
        new Reply(
            stage.peers().cluster(),
            from,
            1,
            new Answer.Noted(),
            marking.marksConnections(),
            !marking.needsReservedPorts());
    assertThat(stage.peers().recordAndCheckSender(reply)).isTrue();
  }

  private static void send(MessagingFixture stage, MemberId to) {
    stage.peers().send(to, new Request.Inquire(), 1, stage.probe(Reply.class).getRef());
  }

  private static Envelope envelope(MessagingFixture stage, MemberId from) {
    return new Envelope(
        ClusterHash.of("regent"),
        from,
        1,
        new Request.Inquire(),
        stage.probe(Reply.class).getRef());
  }
}
