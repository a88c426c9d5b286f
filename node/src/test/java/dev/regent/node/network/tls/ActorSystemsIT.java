package dev.regent.node.network.tls;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatExceptionOfType;

import com.typesafe.config.ConfigFactory;
import dev.regent.node.runtime.EventLoop;
import dev.regent.protocol.values.Member;
import dev.regent.protocol.values.MemberBuilder;
import dev.regent.protocol.values.MemberList;
import java.net.Socket;
import java.net.SocketException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HexFormat;
import java.util.List;
import java.util.Optional;
import org.apache.pekko.actor.ActorRef;
import org.apache.pekko.actor.Kill;
import org.apache.pekko.actor.PoisonPill;
import org.apache.pekko.actor.typed.ActorRefResolver;
import org.apache.pekko.actor.typed.ActorSystem;
import org.apache.pekko.actor.typed.Props;
import org.apache.pekko.actor.typed.javadsl.Adapter;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Connects the control systems of members and of untrusted clients over loopback. */
class ActorSystemsIT extends ControlSystems {
  private static final int COMPRESSION_MILLIS = 100;

  @TempDir private Path folder;

  @Test
  void onlyMessagesFromMembersAreDelivered() throws Exception {
    Member called = member("called");
    Member caller = member("caller");
    MemberList all = new MemberList(List.of(called, caller));
    TestCertificates certificates = new TestCertificates(folder.resolve("ours"));
    start(called, Optional.of(certificates.member(called, all)));

    ActorSystem<String> plain = start(member("plain"), Optional.empty());
    TestCertificates others = new TestCertificates(folder.resolve("others"));
    ActorSystem<String> foreign = start(member("foreign"), Optional.of(others.member(caller, all)));
    ActorSystem<String> ours = start(caller, Optional.of(certificates.member(caller, all)));

    String word =
        firstWord(
            attempt -> {
              tell(plain, called, "plain");
              tell(foreign, called, "foreign");
              if (attempt > 10) { // Until now, only the untrusted clients have tried to connect.
                tell(ours, called, "ours");
              }
            });
    assertThat(word).isEqualTo("ours");
  }

  @ParameterizedTest
  @ValueSource(strings = {"::1", "LocalHost"})
  void aMemberIsReachedWithAnyHostName(String host) throws Exception {
    Member called = MemberBuilder.from(member("called")).host(host).build();
    Member caller = MemberBuilder.from(member("caller")).host(host).build();
    MemberList all = new MemberList(List.of(called, caller));
    TestCertificates certificates = new TestCertificates(folder);
    start(called, Optional.of(certificates.member(called, all)));

    ActorSystem<String> ours = start(caller, Optional.of(certificates.member(caller, all)));
    assertThat(firstWord(attempt -> tell(ours, called, "ours"))).isEqualTo("ours");
  }

  @Test
  void idleConnectionsDoNotBlockMembers() throws Exception {
    Member called = member("called");
    Member caller = member("caller");
    MemberList all = new MemberList(List.of(called, caller));
    TestCertificates certificates = new TestCertificates(folder);
    start(called, Optional.of(certificates.member(called, all)));
    List<Socket> strangers = new ArrayList<>();
    try {
      for (int i = 0; i < 1000; i++) {
        strangers.add(new Socket(called.host(), called.port()));
      }
      strangers.getFirst().setSoTimeout(60_000);
      assertThatExceptionOfType(SocketException.class)
          .isThrownBy(() -> strangers.getFirst().getInputStream().read())
          .withMessage("Connection reset");
      assertThat(EventLoop.timers().getLargestPoolSize())
          .as("threads in the burst")
          .isGreaterThan(3);

      ActorSystem<String> ours = start(caller, Optional.of(certificates.member(caller, all)));
      assertThat(firstWord(attempt -> tell(ours, called, "ours"))).isEqualTo("ours");
    } finally {
      for (Socket each : strangers) {
        each.close();
      }
    }
  }

  /**
   * Pekko compresses the names of actors that get many messages, and would cache an actor that did
   * not yet exist as missing.
   */
  @Test
  void anActorThatStartsLateReceivesAllLaterMessages() throws Exception {
    Member called = member("called");
    ActorSystem<String> host = start(called, Optional.empty());
    ActorSystem<String> caller = start(member("caller"), Optional.empty());
    assertThat(firstWord(attempt -> tell(caller, called, "connected"))).isEqualTo("connected");
    tell(caller, called, "system/late", "lost");
    tell(caller, called, "after it");
    awaitWord("after it");

    host.systemActorOf(listener(), "late", Props.empty());
    for (int i = 0; i < 10; i++) {
      tell(caller, called, "system/late", "word " + i);
      awaitWord("word " + i);
      Thread.sleep(COMPRESSION_MILLIS);
    }
  }

  /** The holder of a member's certificate can send what a member sends, and no more. */
  @Test
  void aMemberCannotStopAnotherMembersActor() throws Exception {
    Member called = member("called");
    start(called, Optional.empty());
    ActorSystem<String> caller = start(member("caller"), Optional.empty());
    assertThat(firstWord(attempt -> tell(caller, called, "connected"))).isEqualTo("connected");
    ActorRef listener =
        Adapter.toClassic(
            ActorRefResolver.get(caller).<String>resolveActorRef(path(called, "user")));
    listener.tell(PoisonPill.getInstance(), ActorRef.noSender());
    listener.tell(Kill.getInstance(), ActorRef.noSender());
    tell(caller, called, "still there");
    awaitWord("still there");
  }

  /** Sent in the format of SSL 2 and as an alert, the record does not fit into Pekko's buffer. */
  @ParameterizedTest
  @ValueSource(strings = {"ffff010301", "1503037fff"})
  void anEndlessTlsRecordIsResetAndDoesNotBlockMembers(String beginning) throws Exception {
    Member called = member("called");
    Member caller = member("caller");
    MemberList all = new MemberList(List.of(called, caller));
    TestCertificates certificates = new TestCertificates(folder);
    start(called, Optional.of(certificates.member(called, all)));
    try (Socket stranger = new Socket(called.host(), called.port())) {
      byte[] bytes = HexFormat.of().parseHex(beginning);
      stranger.getOutputStream().write(Arrays.copyOf(bytes, 30_000));
      stranger.setSoTimeout(60_000);
      assertThatExceptionOfType(SocketException.class)
          .isThrownBy(() -> stranger.getInputStream().read())
          .withMessage("Connection reset");

      ActorSystem<String> ours = start(caller, Optional.of(certificates.member(caller, all)));
      assertThat(firstWord(attempt -> tell(ours, called, "ours"))).isEqualTo("ours");
    }
  }

  private ActorSystem<String> start(Member me, Optional<MemberTls> tls) {
    return start(
        me,
        tls,
        ConfigFactory.parseString(
            "pekko.remote.artery.advanced.compression.actor-refs.advertisement-interval = %d ms"
                .formatted(COMPRESSION_MILLIS)));
  }
}
