package dev.regent.node.consensus.witness;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.regent.core.decision.state.Event;
import dev.regent.core.voter.Records;
import dev.regent.core.voter.WitnessRecord;
import dev.regent.node.disk.LocalDisk;
import dev.regent.node.network.messaging.MessagingFixture;
import dev.regent.protocol.messages.Answer;
import dev.regent.protocol.messages.Envelope;
import dev.regent.protocol.messages.Refusal;
import dev.regent.protocol.messages.Request;
import dev.regent.protocol.values.ClusterHash;
import dev.regent.protocol.values.Epoch;
import dev.regent.protocol.values.MemberId;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import org.apache.pekko.actor.testkit.typed.javadsl.TestProbe;
import org.apache.pekko.actor.typed.ActorRef;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** S2: the witness on a real disk that sometimes cannot be written. */
class WitnessTest {
  private static final Epoch FIRST = new Epoch(1);
  private static final Request.ToWitness HEARTBEAT =
      new Request.Heartbeat(FIRST, 1, 7, 1_000_000_000);

  @TempDir private Path folder;
  private final MessagingFixture stage = new MessagingFixture();
  private final TestProbe<Event> coordinator = stage.probe(Event.class);
  private final TestProbe<Answer> asker = stage.probe(Answer.class);
  private final TestProbe<String> troubles = stage.probe(String.class);

  @AfterEach
  void end() {
    stage.close();
  }

  private WitnessIdentity identity(ClusterHash cluster, MemberId me) {
    return new WitnessIdentity(
        cluster,
        me,
        Records.CONFIGURED,
        false,
        Optional.empty(),
        Duration.ofSeconds(1),
        new LocalRecord(folder));
  }

  private ActorRef<Witness.Command> witness() {
    return witness(identity(Records.CLUSTER, MessagingFixture.MASTER));
  }

  private ActorRef<Witness.Command> witness(WitnessIdentity who) {
    return stage.spawn(
        Witness.create(who, stage.peers(), coordinator.getRef(), troubles.getRef()::tell));
  }

  private void ask(ActorRef<Witness.Command> witness, Request.ToWitness request) {
    witness.tell(new Witness.Asked(MessagingFixture.SLAVE, request, asker.getRef()::tell));
  }

  private RecordFile file() {
    return new RecordFile(new LocalDisk(), folder);
  }

  private void stopTakingRecords() throws IOException {
    Files.createFile(Files.createDirectory(folder.resolve("record.json.tmp")).resolve("x"));
  }

  private void takeRecordsAgain() throws IOException {
    Files.delete(folder.resolve("record.json.tmp/x"));
  }

  @Test
  void s2AWitnessAcknowledgesNothingUntilItsRecordIsWritten() throws IOException {
    file().write(WitnessRecord.empty(Records.CLUSTER, MessagingFixture.MASTER));
    ActorRef<Witness.Command> witness = witness();
    stopTakingRecords();
    ask(witness, HEARTBEAT);
    ask(witness, HEARTBEAT);
    ask(witness, new Request.Inquire());
    assertThat(asker.receiveMessage())
        .isInstanceOfSatisfying(
            Answer.Known.class, known -> assertThat(known.promise()).isEqualTo(Epoch.NONE));
    assertThat(troubles.receiveMessage())
        .contains("cannot write the witness's record", folder.toString());

    takeRecordsAgain();
    ask(witness, HEARTBEAT);
    assertThat(asker.receiveMessage()).isEqualTo(new Answer.HeartbeatAcked(FIRST, 7, 0));
    troubles.expectMessage("");
    assertThat(file().read().map(it -> it.record().promise())).contains(FIRST);
  }

  /** A witness whose write of the first heartbeat ends only when this future does. */
  private ActorRef<Witness.Command> writingUntil(CompletableFuture<Boolean> done)
      throws IOException {
    file().write(WitnessRecord.empty(Records.CLUSTER, MessagingFixture.MASTER));
    Consumer<String> slow =
        trouble -> {
          troubles.getRef().tell(trouble);
          if (trouble.isEmpty()) {
            done.join();
          }
        };
    WitnessIdentity me = identity(Records.CLUSTER, MessagingFixture.MASTER);
    ActorRef<Witness.Command> witness =
        stage.spawn(Witness.create(me, stage.peers(), coordinator.getRef(), slow));
    stopTakingRecords();
    ask(witness, HEARTBEAT);
    assertThat(troubles.receiveMessage()).isNotEmpty();
    takeRecordsAgain();
    ask(witness, HEARTBEAT);
    troubles.expectMessage("");
    return witness;
  }

  @Test
  void s2RequestsDuringAWriteAreAnsweredAfterItInOrder() throws IOException {
    CompletableFuture<Boolean> done = new CompletableFuture<>();
    ActorRef<Witness.Command> witness = writingUntil(done);
    ask(witness, new Request.Heartbeat(new Epoch(2), 1, 8, 1_000_000_000));
    ask(witness, HEARTBEAT);
    asker.expectNoMessage();

    done.complete(true);
    asker.expectMessage(new Answer.HeartbeatAcked(FIRST, 7, 0));
    asker.expectMessage(new Answer.HeartbeatAcked(new Epoch(2), 8, 0));
    assertThat(asker.expectMessageClass(Answer.Refused.class).reason()).isEqualTo(Refusal.PROMISED);
  }

  @Test
  void s2AWitnessHasNoRecordUntilTheRecoveredOneIsWritten() throws IOException {
    stopTakingRecords();
    ActorRef<Witness.Command> witness = witness();
    saysThatItHasNoRecord(witness);
    stage.passes(Duration.ZERO);
    Envelope envelope = stage.envelopes(2);
    answer(envelope);
    assertThat(troubles.receiveMessage()).contains("cannot write the witness's record");
    saysThatItHasNoRecord(witness);

    takeRecordsAgain();
    answer(envelope);
    assertThat(coordinator.expectMessageClass(Event.WitnessReported.class).promise())
        .isEqualTo(new Epoch(3));
    assertThat(file().read().map(it -> it.record().promise())).contains(new Epoch(3));
    troubles.expectMessage("");
  }

  private void saysThatItHasNoRecord(ActorRef<Witness.Command> witness) {
    ask(witness, new Request.Inquire());
    assertThat(asker.receiveMessage())
        .isInstanceOfSatisfying(
            Answer.Known.class, known -> assertThat(known.recorded()).isFalse());
  }

  private void answer(Envelope envelope) {
    for (MemberId other : List.of(MessagingFixture.SLAVE, MessagingFixture.ARBITER)) {
      stage.answer(
          envelope,
          other,
          new Answer.Known(true, true, new Epoch(3), Optional.empty(), Optional.empty(), 0, 0));
    }
  }

  /** A database that is marked for adoption is not a member's copy yet. */
  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void anInquiryIsAnsweredWithTheSystemToAdopt(boolean recorded) throws IOException {
    if (recorded) {
      file().write(WitnessRecord.empty(Records.CLUSTER, MessagingFixture.MASTER));
    }
    Optional<String> system = Optional.of("7412345678901234567");
    WitnessIdentity me =
        new WitnessIdentity(
            Records.CLUSTER,
            MessagingFixture.MASTER,
            Records.CONFIGURED,
            false,
            system,
            Duration.ofSeconds(1),
            new LocalRecord(folder));
    ask(witness(me), new Request.Inquire());
    assertThat(asker.receiveMessage())
        .isEqualTo(
            new Answer.Known(
                recorded,
                false,
                Epoch.NONE,
                Optional.empty(),
                Optional.empty(),
                0,
                0,
                system,
                Records.CONFIGURED,
                0,
                false,
                Optional.empty(),
                false));
  }

  @Test
  void s13ARecordOfAnotherMemberOrClusterIsRefusedAndLeftUnchanged() throws IOException {
    file().write(Records.full());
    byte[] before = Files.readAllBytes(folder.resolve("record.json"));
    assertThatThrownBy(() -> Witness.verify(identity(Records.CLUSTER, MessagingFixture.MASTER)))
        .isInstanceOf(IllegalStateException.class)
        .hasMessageContaining("belongs to member arbiter, but this member is pg-master")
        .hasMessageContaining("its own witness.directory");
    ClusterHash another = ClusterHash.of("another");
    assertThatThrownBy(() -> Witness.verify(identity(another, MessagingFixture.ARBITER)))
        .isInstanceOf(IllegalStateException.class)
        .hasMessageContaining("belongs to another cluster")
        .hasMessageContaining("correct");
    assertThat(folder.resolve("record.json")).hasBinaryContent(before);
    Witness.verify(identity(Records.CLUSTER, MessagingFixture.ARBITER));
  }
}
