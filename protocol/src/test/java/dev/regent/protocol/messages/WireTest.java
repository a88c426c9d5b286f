package dev.regent.protocol.messages;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.databind.ObjectMapper;
import com.fasterxml.jackson.databind.node.ObjectNode;
import com.fasterxml.jackson.dataformat.cbor.CBORFactory;
import com.typesafe.config.ConfigFactory;
import dev.regent.protocol.status.Finding;
import dev.regent.protocol.status.PhaseCode;
import dev.regent.protocol.status.ProblemCode;
import dev.regent.protocol.values.ClusterState;
import java.io.NotSerializableException;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.apache.pekko.actor.testkit.typed.javadsl.ActorTestKit;
import org.apache.pekko.actor.testkit.typed.javadsl.SerializationTestKit;
import org.apache.pekko.actor.typed.ActorRef;
import org.apache.pekko.actor.typed.javadsl.Adapter;
import org.apache.pekko.serialization.SerializationExtension;
import org.apache.pekko.serialization.jackson.JacksonCborSerializer;
import org.apache.pekko.serialization.jackson.JacksonObjectMapperProvider;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/** Every request and answer survives a round trip through CBOR. */
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
class WireTest {
  private final ActorTestKit actors =
      ActorTestKit.create("wire", ConfigFactory.parseString("pekko.loglevel = WARNING"));

  private final SerializationTestKit wire = actors.serializationTestKit();
  private final ActorRef<Reply> replyTo = actors.<Reply>createTestProbe().getRef();

  @AfterAll
  void end() {
    actors.shutdownTestKit();
  }

  @ParameterizedTest
  @MethodSource("dev.regent.protocol.messages.Samples#requests")
  void everyRequestArrivesAsItWasSent(Request request) {
    Envelope envelope = new Envelope(Samples.CLUSTER, Samples.MASTER, -7, request, replyTo);
    assertThat(wire.verifySerialization(envelope, true)).isEqualTo(envelope);
  }

  @ParameterizedTest
  @MethodSource("dev.regent.protocol.messages.Samples#answers")
  void everyAnswerArrivesAsItWasSent(Answer answer) {
    Reply reply =
        new Envelope(Samples.CLUSTER, Samples.MASTER, 7, new Request.Inquire(), replyTo)
            .reply(Samples.SLAVE, answer, true);
    assertThat(reply).isEqualTo(new Reply(Samples.CLUSTER, Samples.SLAVE, 7, answer, true, true));
    assertThat(wire.verifySerialization(reply, true)).isEqualTo(reply);
  }

  /** Older members send a cluster state without the primary's copy. */
  @Test
  void aClusterStateWithoutThePrimarysCopyNamesNone() throws JsonProcessingException {
    ObjectMapper mapper =
        JacksonObjectMapperProvider.get(Adapter.toClassic(actors.system()))
            .getOrCreate("jackson-cbor", Optional.of(new CBORFactory()));
    ObjectNode sent = mapper.valueToTree(Samples.CLUSTER_STATE);
    assertThat(sent.remove("primaryCopy")).isNotNull();
    ClusterState read = mapper.treeToValue(sent, ClusterState.class);
    assertThat(read.primaryCopy()).isEmpty();
    assertThat(read.inSync()).isEqualTo(Samples.CLUSTER_STATE.inSync());
  }

  @Test
  void aStatusWithoutCodesGetsThemFromItsTexts() throws JsonProcessingException {
    ObjectMapper mapper =
        JacksonObjectMapperProvider.get(Adapter.toClassic(actors.system()))
            .getOrCreate("jackson-cbor", Optional.of(new CBORFactory()));
    ObjectNode sent = mapper.valueToTree(Samples.status());
    sent.remove(List.of("phaseCode", "findings"));
    sent.put("phase", "handing over: checkpoint").put("trouble", "cannot be cloned: no space");

    MemberStatus read = mapper.treeToValue(sent, MemberStatus.class);

    assertThat(read.phaseCode()).isEqualTo(PhaseCode.HANDING_OVER);
    assertThat(read.findings()).extracting(Finding::code).containsExactly(ProblemCode.CLONE_FAILED);
  }

  @Test
  void theCodesAndFieldsOfALaterVersionAreTolerated() throws JsonProcessingException {
    ObjectMapper mapper =
        JacksonObjectMapperProvider.get(Adapter.toClassic(actors.system()))
            .getOrCreate("jackson-cbor", Optional.of(new CBORFactory()));
    ObjectNode sent = mapper.valueToTree(Samples.status());
    sent.put("phaseCode", "LATER").put("laterField", 1);
    sent.withObject("/findings/0").put("code", "LATER");

    MemberStatus read = mapper.treeToValue(sent, MemberStatus.class);

    assertThat(read.phaseCode()).isEqualTo(PhaseCode.UNKNOWN);
    assertThat(read.findings()).extracting(Finding::code).containsExactly(ProblemCode.UNCLASSIFIED);
  }

  @Test
  void aRewordedMessageKeepsThePrefixThatEarlierVersionsMatch() {
    Finding full = Finding.warning(ProblemCode.DISK_ALMOST_FULL, "5 MB are free", "enlarge it");
    MemberStatus status = MemberStatusBuilder.from(Samples.status()).trouble("").build();

    assertThat(status.withFindings(List.of(full)).trouble())
        .isEqualTo("disk almost full: 5 MB are free");
  }

  /** Older members send no such field. */
  @Test
  void replyOfAnOlderMemberClaimsNoMarking() throws JsonProcessingException {
    ObjectMapper mapper =
        JacksonObjectMapperProvider.get(Adapter.toClassic(actors.system()))
            .getOrCreate("jackson-cbor", Optional.of(new CBORFactory()));
    ObjectNode sent =
        mapper.valueToTree(
            new Reply(Samples.CLUSTER, Samples.SLAVE, 7, new Answer.Noted(), true, true));
    assertThat(sent.remove("reservedPorts")).isNotNull();
    assertThat(sent.remove("anyPort")).isNotNull();
    assertThat(mapper.treeToValue(sent, Reply.class))
        .isEqualTo(new Reply(Samples.CLUSTER, Samples.SLAVE, 7, new Answer.Noted(), false, false));
  }

  /** Artery's limit is 256 KiB. A larger message is never sent, so no election could succeed. */
  @Test
  void aVoteIsSmallAfterTenThousandPromotions() {
    ClusterState clusterState = Samples.CLUSTER_STATE;
    for (int i = 0; i < 10_000; i++) {
      clusterState = clusterState.withPromotion(Samples.CLUSTER_STATE.history().getLast(), 200);
    }
    Reply reply =
        new Envelope(Samples.CLUSTER, Samples.MASTER, 7, new Request.Inquire(), replyTo)
            .reply(
                Samples.SLAVE,
                new Answer.VoteGranted(
                    clusterState.epoch(), Optional.of(clusterState), Optional.empty()),
                true);
    byte[] sent =
        SerializationExtension.get(Adapter.toClassic(actors.system())).serialize(reply).get();
    assertThat(sent.length).isLessThan(32_768);
  }

  @Test
  void envelopesAreSerializedAsCbor() throws NotSerializableException {
    var serialization = SerializationExtension.get(Adapter.toClassic(actors.system()));
    for (Class<?> envelope : new Class<?>[] {Envelope.class, Reply.class}) {
      assertThat(serialization.serializerFor(envelope))
          .as("%s", envelope)
          .isInstanceOf(JacksonCborSerializer.class);
    }
  }

  @Test
  void thereIsASampleOfEveryRequestAndAnswer() {
    assertThat(kinds(Samples.requests())).containsAll(permitted(Request.class));
    assertThat(kinds(Samples.answers())).containsAll(permitted(Answer.class));
  }

  private static Iterable<Class<?>> kinds(Stream<?> samples) {
    return samples.<Class<?>>map(Object::getClass).distinct().toList();
  }

  private static List<Class<?>> permitted(Class<?> type) {
    return type.isSealed()
        ? Arrays.stream(type.getPermittedSubclasses())
            .flatMap(each -> permitted(each).stream())
            .collect(Collectors.toList())
        : List.of(type);
  }
}
