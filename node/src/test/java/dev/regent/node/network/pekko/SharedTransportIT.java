package dev.regent.node.network.pekko;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.fail;

import com.typesafe.config.Config;
import com.typesafe.config.ConfigFactory;
import dev.regent.node.network.tls.ControlSystems;
import dev.regent.node.network.tls.MemberTls;
import dev.regent.node.network.tls.TestCertificates;
import dev.regent.protocol.values.Member;
import dev.regent.protocol.values.MemberBuilder;
import dev.regent.protocol.values.MemberList;
import dev.regent.testing.Area;
import java.io.BufferedOutputStream;
import java.io.DataInputStream;
import java.io.OutputStream;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HexFormat;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.locks.LockSupport;
import org.apache.pekko.actor.ActorRef;
import org.apache.pekko.actor.ExtendedActorSystem;
import org.apache.pekko.actor.Kill;
import org.apache.pekko.actor.PoisonPill;
import org.apache.pekko.actor.typed.ActorRefResolver;
import org.apache.pekko.actor.typed.ActorSystem;
import org.apache.pekko.actor.typed.Props;
import org.apache.pekko.actor.typed.javadsl.Adapter;
import org.apache.pekko.actor.typed.javadsl.Behaviors;
import org.apache.pekko.remote.RemoteActorRefProvider;
import org.apache.pekko.remote.UniqueAddress;
import org.apache.pekko.remote.artery.ActorSystemTerminating;
import org.apache.pekko.remote.artery.ActorSystemTerminatingAck;
import org.apache.pekko.remote.artery.OutboundHandshake.HandshakeReq;
import org.apache.pekko.remote.artery.ThisActorSystemQuarantinedEvent;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;
import scala.Option;

/** An arbiter with the shared transport, and a member with Pekko's own. */
@Area("reconfiguration")
class SharedTransportIT extends ControlSystems {
  /** Serializes strings in the same way as members' messages. */
  private static final Config WORDS =
      ConfigFactory.parseString(
          "pekko.actor.serialization-bindings {\"java.lang.String\" = jackson-cbor}");

  private static final Config SHARED = ActorSystems.resource("shared.conf").withFallback(WORDS);

  /** Makes Pekko compress actor names immediately. */
  private static final Config PEKKO =
      ConfigFactory.parseString(
              """
          pekko.remote.artery.advanced.compression.actor-refs {max = 256, advertisement-interval = 100 ms}
          """)
          .withFallback(WORDS);

  @TempDir private Path folder;
  private Member arbiter = member("arbiter");
  private Member member = member("member");
  private int conversations;

  private Optional<MemberTls> tls(Member me) {
    return Optional.of(
        new TestCertificates(folder.resolve("ours"))
            .member(me, new MemberList(List.of(arbiter, member))));
  }

  private ActorSystem<String> startArbiter() {
    return start(arbiter, tls(arbiter), SHARED);
  }

  private ActorSystem<String> startMember() {
    return start(member, tls(member), PEKKO);
  }

  private static Codec codec(ActorSystem<?> system) {
    return new Codec(extended(system), (serializer, manifest, message) -> true);
  }

  /** Sends a new string repeatedly until it arrives. */
  private void reaches(ActorSystem<String> from, Member to) throws InterruptedException {
    String word = "word " + ++conversations;
    while (!firstWord(attempt -> tell(from, to, word)).equals(word)) {
      Thread.onSpinWait(); // An earlier string has arrived again.
    }
  }

  @ParameterizedTest
  @ValueSource(strings = {"127.0.0.1", "::1", "LocalHost"})
  void arbiterAndMemberReachEachOtherWithAnyHostName(String host) throws Exception {
    arbiter = MemberBuilder.from(arbiter).host(host).build();
    member = MemberBuilder.from(member).host(host).build();
    ActorSystem<String> shared = startArbiter();
    reaches(startMember(), arbiter);
    reaches(shared, member);
  }

  @Test
  void aLongMessageArrivesWholeInPlainTextToo() throws Exception {
    ActorSystem<String> shared = start(arbiter, Optional.empty(), SHARED);
    ActorSystem<String> pekko = start(member, Optional.empty(), PEKKO);
    reaches(shared, member);
    reaches(pekko, arbiter);
    tell(pekko, arbiter, "a".repeat(60_000));
    awaitWord("a".repeat(60_000));
    tell(shared, member, "b".repeat(60_000));
    awaitWord("b".repeat(60_000));
  }

  @Test
  void arbiterAndMemberReconnectAfterEitherRestarts() throws Exception {
    ActorSystem<String> shared = startArbiter();
    ActorSystem<String> pekko = startMember();
    reaches(pekko, arbiter);
    reaches(shared, member);

    end(pekko);
    pekko = startMember();
    reaches(shared, member);
    reaches(pekko, arbiter);

    end(shared);
    shared = startArbiter();
    reaches(pekko, arbiter);
    reaches(shared, member);
  }

  @Test
  void thePortIsFreeAfterAShutdownEvenIfTheThreadIsBusy() throws Exception {
    ActorSystem<String> shared = startArbiter();
    AtomicBoolean busy = new AtomicBoolean(true);
    try {
      occupy(busy);
      end(shared);
      try (ServerSocket port =
          new ServerSocket(arbiter.port(), 1, InetAddress.getLoopbackAddress())) {
        assertThat(port.isBound()).isTrue();
      }
    } finally {
      busy.set(false);
    }
  }

  /** Keeps the thread busy with tasks, so that it rarely polls its sockets. */
  private static void occupy(AtomicBoolean busy) {
    NettyLoop.THREAD.execute(
        () -> {
          if (busy.get()) {
            LockSupport.parkNanos(2_000_000);
            occupy(busy);
          }
        });
  }

  @Test
  void aMessageFromAMembersReceptionistIsDroppedWithoutDeserializingIt() {
    Codec codec =
        new Codec(
            extended(startArbiter()),
            (serializer, manifest, message) -> fail("a refusal would be logged as a warning"));
    String sender = path(member, "system/clusterReceptionist/replicator");

    assertThat(codec.read(new Frame(1, 6, sender, "/", "", ByteBuffer.allocate(0)))).isEmpty();
  }

  /** A member announces its shutdown on each of its streams, and counts the answers. */
  @Test
  void everyTerminationNoticeIsAcknowledged() throws Exception {
    ActorSystem<String> shared = start(arbiter, Optional.empty(), SHARED);
    ActorSystem<String> pekko = start(member, Optional.empty(), PEKKO);
    reaches(shared, member);
    int notices = 50;
    CountDownLatch answers = new CountDownLatch(notices);
    pekko.systemActorOf(
        Behaviors.<ActorSystemTerminatingAck>receiveMessage(
            answer -> {
              answers.countDown();
              return Behaviors.same();
            }),
        "ending",
        Props.empty());
    UniqueAddress ending = new UniqueAddress(pekko.address(), extended(pekko).uid());
    byte[] notice =
        codec(pekko).write(new ActorSystemTerminating(ending), path(member, "system/ending"), "");
    try (Socket socket = new Socket(arbiter.host(), arbiter.port())) {
      OutputStream out = new BufferedOutputStream(socket.getOutputStream());
      out.write("AKKA\1".getBytes(StandardCharsets.US_ASCII));
      for (int i = 0; i < notices; i++) {
        out.write(notice);
      }
      out.flush();
      assertThat(answers.await(1, TimeUnit.MINUTES)).as("%s", answers).isTrue();
    }
  }

  /** The member has already negotiated compressed actor names with its former arbiter. */
  @Test
  void theSharedTransportReplacesAnArbiterWithPekkosTransport() throws Exception {
    ActorSystem<String> former = start(arbiter, tls(arbiter), PEKKO);
    ActorSystem<String> pekko = startMember();
    for (int i = 0; i < 20; i++) {
      reaches(pekko, arbiter);
      reaches(former, member);
    }
    end(former);

    reaches(startArbiter(), member);
    reaches(pekko, arbiter);
  }

  /**
   * Pekko ignores a handshake that arrives just as it drops the previous system at that address.
   */
  @Test
  void theHandshakeIsRepeatedOnAnOpenConnection() throws Exception {
    ActorSystem<String> shared = start(arbiter, Optional.empty(), SHARED);
    Codec codec = codec(shared);
    try (ServerSocket port = new ServerSocket(member.port(), 1, InetAddress.getLoopbackAddress())) {
      port.setSoTimeout(60_000);
      tell(shared, member, "first");
      try (Socket socket = port.accept()) {
        socket.setSoTimeout(60_000);
        DataInputStream in = new DataInputStream(socket.getInputStream());
        in.skipNBytes("AKKA\1".length());
        int greetings = 0;
        for (int frames = 0; greetings < 2; frames++) {
          assertThat(frames).isLessThan(1000);
          byte[] frame = in.readNBytes(Integer.reverseBytes(in.readInt()));
          if (Frame.of(frame).flatMap(codec::read).orElseThrow() instanceof HandshakeReq) {
            greetings++;
          } else {
            Thread.sleep(10);
            tell(shared, member, "next");
          }
        }
      }
    }
  }

  @Test
  void messagesWithoutATrustedCertificateAreNotDelivered() throws Exception {
    startArbiter();
    ActorSystem<String> plain = start(member("plain"), Optional.empty(), SHARED);
    MemberTls others =
        new TestCertificates(folder.resolve("others"))
            .member(member, new MemberList(List.of(arbiter, member)));
    ActorSystem<String> foreign = start(member("foreign"), Optional.of(others), SHARED);
    ActorSystem<String> ours = startMember();

    String word =
        firstWord(
            attempt -> {
              tell(plain, arbiter, "plain");
              tell(foreign, arbiter, "foreign");
              if (attempt > 10) { // Until now, only the untrusted clients have tried to connect.
                tell(ours, arbiter, "ours");
              }
            });
    assertThat(word).isEqualTo("ours");
  }

  @Test
  void idleConnectionsDoNotDisplaceAMembersConnection() throws Exception {
    start(arbiter, Optional.empty(), SHARED);
    ActorSystem<String> pekko = start(member, Optional.empty(), PEKKO);
    reaches(pekko, arbiter);
    List<Socket> strangers = new ArrayList<>();
    try {
      for (int i = 0; i < 2 * NettyLoop.MAX_CONNECTIONS; i++) {
        strangers.add(new Socket(arbiter.host(), arbiter.port()));
      }
      assertClosed(strangers.get(NettyLoop.MAX_CONNECTIONS - 1));
      tell(pekko, arbiter, "said once");
      awaitWord("said once");
    } finally {
      for (Socket each : strangers) {
        each.close();
      }
    }
  }

  /**
   * The inputs are another protocol, and frames that are too long, negative, too short or of
   * version 1.
   */
  @ParameterizedTest
  @ValueSource(
      strings = {
        "474554202f",
        "414b4b4101 01000400",
        "414b4b4101 ffffffff",
        "414b4b4101 02000000 0000",
        "414b4b4101 02000000 0100"
      })
  void garbageClosesOnlyItsOwnConnection(String bytes) throws Exception {
    start(arbiter, Optional.empty(), SHARED);
    ActorSystem<String> pekko = start(member, Optional.empty(), PEKKO);
    reaches(pekko, arbiter);
    try (Socket stranger = new Socket(arbiter.host(), arbiter.port())) {
      stranger.getOutputStream().write(HexFormat.of().parseHex(bytes.replace(" ", "")));
      assertClosed(stranger);
    }
    tell(pekko, arbiter, "said once");
    awaitWord("said once");
  }

  /** The LZ4 message would expand to 2 GB. The others use a serializer that no member uses. */
  @ParameterizedTest
  @CsvSource({"33, java.lang.String, 87d96df67ffffff000", "20, '', 6e6f", "17, j, 00"})
  void aMessageOfAnUnexpectedTypeIsDropped(int serializer, String manifest, String bytes)
      throws Exception {
    ActorSystem<String> shared = start(arbiter, Optional.empty(), SHARED);
    String user = path(arbiter, "user");
    ByteBuffer payload = ByteBuffer.wrap(HexFormat.of().parseHex(bytes));
    try (Socket socket = new Socket(arbiter.host(), arbiter.port())) {
      OutputStream out = socket.getOutputStream();
      out.write("AKKA\1".getBytes(StandardCharsets.US_ASCII));
      out.write(new Frame(1, serializer, "", user, manifest, payload).bytes());
      out.write(codec(shared).write("after it", "", user));
      assertThat(firstWord(attempt -> {})).isEqualTo("after it");
    }
  }

  private static void assertClosed(Socket socket) throws Exception {
    socket.setSoTimeout(60_000);
    assertThat(socket.getInputStream().read()).isEqualTo(-1);
  }

  @Test
  void aMemberCannotStopAnActorAndALateActorReceivesMessages() throws Exception {
    ActorSystem<String> shared = startArbiter();
    ActorSystem<String> pekko = startMember();
    reaches(pekko, arbiter);
    ActorRef guardian =
        Adapter.toClassic(
            ActorRefResolver.get(pekko).<String>resolveActorRef(path(arbiter, "user")));
    guardian.tell(PoisonPill.getInstance(), ActorRef.noSender());
    guardian.tell(Kill.getInstance(), ActorRef.noSender());
    tell(pekko, arbiter, "system/late", "lost");
    tell(pekko, arbiter, "still there");
    awaitWord("still there");

    shared.systemActorOf(listener(), "late", Props.empty());
    tell(pekko, arbiter, "system/late", "found");
    awaitWord("found");
  }

  /** This is how a member learns that it was removed from the ring while it was unreachable. */
  @ParameterizedTest
  @ValueSource(booleans = {true, false})
  void aQuarantinedSystemIsNotified(boolean byArbiter) throws Exception {
    ActorSystem<String> shared = startArbiter();
    ActorSystem<String> pekko = startMember();
    reaches(pekko, arbiter);
    ActorSystem<String> judge = byArbiter ? shared : pekko;
    ActorSystem<String> banned = byArbiter ? pekko : shared;
    var told =
        banned.systemActorOf(
            Behaviors.<ThisActorSystemQuarantinedEvent>receiveMessage(
                event -> {
                  banned.tell("quarantined");
                  return Behaviors.same();
                }),
            "told",
            Props.empty());
    Adapter.toClassic(banned)
        .eventStream()
        .subscribe(Adapter.toClassic(told), ThisActorSystemQuarantinedEvent.class);

    ((RemoteActorRefProvider) extended(judge).provider())
        .quarantine(banned.address(), Option.apply(extended(banned).uid()), "removed");
    tell(banned, byArbiter ? arbiter : member, "unheard");
    awaitWord("quarantined");
  }

  private static ExtendedActorSystem extended(ActorSystem<?> system) {
    return (ExtendedActorSystem) Adapter.toClassic(system);
  }

  @Test
  void aPortThatIsTakenIsNamed() {
    startArbiter();
    assertThatThrownBy(this::startArbiter)
        .hasMessageContainingAll("port " + arbiter.port(), "already in use");
  }
}
