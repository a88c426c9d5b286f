package dev.regent.node.network.messaging;

import static dev.regent.node.network.messaging.MessagingFixture.ARBITER;
import static dev.regent.node.network.messaging.MessagingFixture.MASTER;
import static dev.regent.node.network.messaging.MessagingFixture.SLAVE;
import static org.assertj.core.api.Assertions.assertThat;

import dev.regent.protocol.messages.Answer;
import dev.regent.protocol.messages.Envelope;
import dev.regent.protocol.messages.Reply;
import dev.regent.protocol.messages.Request;
import dev.regent.protocol.values.ClusterHash;
import dev.regent.protocol.values.Member;
import dev.regent.protocol.values.MemberId;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

class PeersTest {
  private static final MemberId NEW = new MemberId("pg-new");

  @Test
  void whoIsAddedIsWrittenToAndHeard() {
    try (MessagingFixture stage = new MessagingFixture()) {
      stage.setMembers(MASTER, SLAVE, ARBITER, NEW);
      assertThat(stage.peers().others()).containsExactly(SLAVE, ARBITER, NEW);
      send(stage, NEW);
      assertThat(stage.envelopes(1).request()).isInstanceOf(Request.Inquire.class);
      assertThat(stage.peers().isOurs(envelope(stage, NEW))).isTrue();
    }
  }

  @Test
  void whoIsRemovedIsAStranger() {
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
  void whoIsNoMemberSpeaksWithItself() {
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
      List<Boolean> noticed = new ArrayList<>();
      Member slave = stage.currentMembers().member(SLAVE).orElseThrow();
      stage
          .currentMembers()
          .onReservedPorts(() -> noticed.add(stage.currentMembers().usesReservedPorts(slave)));
      for (boolean reservedPorts : new boolean[] {true, false, false, true, true}) {
        answer(stage, SLAVE, reservedPorts);
        answer(stage, ARBITER, false);
      }
      assertThat(noticed).containsExactly(false, true);
    }
  }

  private static void answer(MessagingFixture stage, MemberId from, boolean reservedPorts) {
    assertThat(
            stage
                .peers()
                .isOurs(envelope(stage, MASTER).reply(from, new Answer.Noted(), reservedPorts)))
        .isTrue();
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
