package dev.regent.node.fencing;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import dev.regent.core.values.Marking;
import dev.regent.testing.Area;
import dev.regent.testing.NeedsRoot;
import java.io.IOException;
import java.net.ConnectException;
import java.net.ServerSocket;
import java.net.Socket;
import java.net.SocketException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.atomic.AtomicLong;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.api.parallel.ResourceLock;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** The real kernel, in a network namespace of its own. */
@NeedsRoot
@ResourceLock(Net.NAME)
class NftablesFenceIT {
  private static final Logger LOG = LoggerFactory.getLogger(NftablesFenceIT.class);
  private static final Duration LEASE = Duration.ofSeconds(1);

  /** This lease does not expire during a test, however busy the machine is. */
  private static final Duration LONG_LEASE = Duration.ofMinutes(5);

  /**
   * Clients may be cut off this long before the lease ends, so that a slow call cannot extend it.
   */
  private static final Duration EARLY = Duration.ofMillis(120);

  private static final Duration TOLERANCE = Duration.ofMillis(50);

  private static final Marking UNMARKED = new Marking(false, false);
  private static final Marking OF_0_4_0 = new Marking(true, true);
  private static final int RESERVED = 777;
  private static final int PRIMARY_PORT = Net.PORT + 1;

  private static final String TABLE = "regent_" + Net.PORT;

  @TempDir Path folder;
  private Net net;
  private Fence fence;

  @BeforeEach
  void installs() throws Exception {
    net = Net.make(folder);
    fence = fence("", List.of(member("192.0.2.77"), member("2001:db8::1")));
    done(fence.install());
  }

  @AfterEach
  void removes() throws Exception {
    if (net != null) {
      net.close();
    }
  }

  @Test
  void theFenceIsClosedByDefaultAndRefusesConnectionsAtOnce() {
    // If the first SYN were dropped, the attempt would time out before its retransmission.
    assertThatThrownBy(Net::connect).isInstanceOf(ConnectException.class);
  }

  /** S10: a pooler on the database's own machine is a client, too. */
  @Test
  void loopbackConnectionsAreFencedToo() throws Exception {
    String[] connect = {"bash", "-c", "exec 3<>/dev/tcp/127.0.0.1/" + Net.PORT};
    assertThat(Net.inside(connect)).isFalse();
    done(fence.open(System.nanoTime() + LONG_LEASE.toNanos()));
    assertThat(Net.inside(connect)).isTrue();
    done(fence.close());
    assertThat(Net.inside(connect)).isFalse();
  }

  /** S10: the kernel holds the lease. */
  @Test
  void openSessionIsCutWhenTheLeaseEnds() throws Exception {
    for (int round = 0; round < 10; round++) {
      long start = System.nanoTime();
      long end = start + Duration.ofMillis(600).toNanos();
      assertThat(done(fence.open(end))).isTrue();
      long call = System.nanoTime() - start;
      try (Socket session = Net.connect()) {
        assertThat(lastServed(session) - end).isLessThan(TOLERANCE.toNanos());
      }
      long late = System.nanoTime() - end;
      LOG.info("cut {} ms after the lease's end", late / 1e6);
      // The fence shortens the lease by the time that it expects a call to take.
      assertThat(late).isGreaterThan(-EARLY.toNanos() - call);
    }
    assertThatThrownBy(Net::connect).isInstanceOf(IOException.class);
  }

  /** A client that waits for an answer has nothing to send that could be rejected. */
  @Test
  void aResponseAfterTheLeaseHasEndedBecomesAReset() throws Exception {
    done(fence.open(System.nanoTime() + LONG_LEASE.toNanos()));
    try (Socket session = Net.connect()) {
      Net.echo(session); // The server is slow to start its first session.
      done(fence.open(System.nanoTime() + Duration.ofMillis(400).toNanos()));
      long start = System.nanoTime();
      session.getOutputStream().write(EchoServer.SLOW);
      assertThatThrownBy(() -> session.getInputStream().read())
          .isInstanceOf(SocketException.class)
          .hasMessageContaining("reset");
      took("answer", start);
      assertThat(System.nanoTime() - start).isLessThan(Duration.ofMillis(800).toNanos());
    }
  }

  @Test
  void renewedLeaseKeepsTheSession() throws Exception {
    done(fence.open(System.nanoTime() + LEASE.toNanos()));
    try (Socket session = Net.connect()) {
      for (int heartbeat = 0; heartbeat < 20; heartbeat++) {
        long until = System.nanoTime() + LEASE.toNanos();
        assertThat(done(fence.open(until))).isTrue();
        while (System.nanoTime() < until - Duration.ofMillis(900).toNanos()) {
          Net.echo(session);
        }
      }
      assertThat(done(fence.verify())).isTrue();
      done(fence.close());
      assertThatThrownBy(() -> Net.echo(session)).isInstanceOf(IOException.class);
    }
  }

  @Test
  void aLateBatchDoesNotOpenTheFence() throws Exception {
    Net.endNft();
    Ruleset rules = new Ruleset(Net.PORT, 0);
    Nft nft = new Nft(net.nft(""), rules.adopt());
    assertThat(nft.apply(() -> rules.open(100)).done()).isFalse(); // Nothing is prepared.
    assertThat(nft.apply(() -> rules.prepare(LONG_LEASE.toMillis())).done()).isTrue();
    assertThatThrownBy(Net::connect).isInstanceOf(IOException.class);
    assertThat(nft.apply(() -> rules.open(LONG_LEASE.toMillis())).done()).isTrue();
    try (Socket session = Net.connect()) {
      assertThat(nft.apply(() -> rules.extend(100)).done()).isTrue();
      lastServed(session);
    }
    assertThat(nft.apply(() -> rules.extend(1000)).done()).isFalse();
    assertThat(nft.apply(() -> rules.prepare(50)).done()).isTrue();
    assertThat(Net.inside("sleep", "0.1")).isTrue();
    assertThat(nft.apply(() -> rules.open(1000)).done()).isFalse();
    assertThatThrownBy(Net::connect).isInstanceOf(IOException.class);
    assertThat(done(fence.open(System.nanoTime() - 1))).isFalse();
  }

  @Test
  void slowCallsOpenAccessAndLeaveItOpenNoLongerThanTheLease() throws Exception {
    Fence slow = fence("sleep 0.06", List.of());
    done(slow.install());
    // Opening access takes at least three slow calls, all of which must end within the lease.
    long end = System.nanoTime() + LEASE.multipliedBy(3).toNanos();
    assertThat(done(slow.open(end))).isTrue();
    try (Socket session = Net.connect()) {
      assertThat(lastServed(session) - end).isLessThan(TOLERANCE.toNanos());
    }
  }

  @Test
  void memberOfVersion040GetsInFromAReservedPort() throws Exception {
    Fence friendly = fence("", List.of(new Fence.Peer(List.of(Net.OUTSIDE), OF_0_4_0)));
    done(friendly.install());
    try (Socket session = Net.connect(RESERVED)) {
      Net.echo(session);
    }
    assertThatThrownBy(Net::connect).isInstanceOf(IOException.class);
  }

  @Test
  void anOlderMembersMachineGetsIn() throws Exception {
    Fence friendly = fence("", List.of(new Fence.Peer(List.of(Net.OUTSIDE), UNMARKED)));
    done(friendly.install());
    try (Socket session = Net.connect()) {
      Net.echo(session);
    }
  }

  /** S5: these connections can still be blocked like all others. */
  @Test
  void connectionsToAMemberOfVersion040ComeFromReservedPorts() throws Exception {
    Fence friendly = fence("", List.of(new Fence.Peer(List.of(Net.OUTSIDE), OF_0_4_0)));
    done(friendly.install());
    assertThat(friendly.portTo(Net.PORT)).isNotEqualTo(Net.PORT);
    try (ServerSocket other = new ServerSocket(Net.PORT)) {
      other.setSoTimeout(5000);
      Process program =
          Net.start(
              "bash",
              "-c",
              "exec 3<>/dev/tcp/%s/%d; cat <&3".formatted(Net.OUTSIDE, friendly.portTo(Net.PORT)));
      try (Socket session = other.accept()) {
        assertThat(session.getPort()).isBetween(512, 1023);
        session.getOutputStream().write('a');
        assertThat(program.getInputStream().read()).isEqualTo('a');
        done(friendly.block(List.of(Net.OUTSIDE)));
        session.getOutputStream().write('b');
        assertThatThrownBy(
                () -> {
                  while (true) {
                    session.getOutputStream().write('c');
                  }
                })
            .isInstanceOf(IOException.class);
      } finally {
        program.destroyForcibly();
      }
    }
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void memberWithTwoAddressesConnectsFromTheConfiguredOne(boolean reserved) throws Exception {
    String configured = "198.51.100.22";
    assertThat(Net.inside("ip", "addr", "add", configured + "/32", "dev", "rg-in")).isTrue();
    Net.route(configured);
    NftablesFence friendly =
        fence("", List.of(new Fence.Peer(List.of(Net.OUTSIDE), new Marking(true, reserved))));
    friendly.connectFrom("2001:db8:0:0:0:0:0:22");
    done(friendly.install());
    assertThat(friendly.portTo(Net.PORT)).as("the IPv6 rule is valid").isNotEqualTo(Net.PORT);
    friendly.connectFrom(configured);
    done(friendly.install());
    assertThat(done(friendly.verify())).isTrue();
    try (ServerSocket other = new ServerSocket(Net.PORT)) {
      other.setSoTimeout(30_000);
      Process program =
          Net.start(
              "bash",
              "-c",
              "exec 3<>/dev/tcp/%s/%d; cat <&3".formatted(Net.OUTSIDE, friendly.portTo(Net.PORT)));
      try (Socket session = other.accept()) {
        assertThat(session.getInetAddress().getHostAddress()).isEqualTo(configured);
        assertThat(session.getPort() < 1024).isEqualTo(reserved);
      } finally {
        program.destroyForcibly();
      }
    }
  }

  /** A member that is added or removed changes nothing about clients. */
  @Test
  void aChangeOfPeersDoesNotChangeClientAccess() throws Exception {
    done(fence.open(System.nanoTime() + LONG_LEASE.toNanos()));
    try (Socket client = Net.connect()) {
      done(fence.peers(List.of(new Fence.Peer(List.of(Net.OUTSIDE), UNMARKED))));
      Net.echo(client);
      assertThat(done(fence.verify())).isTrue();
      done(fence.close());
      Net.echo(client);
      done(fence.peers(List.of(member("192.0.2.78"))));
      assertThatThrownBy(() -> Net.echo(client)).isInstanceOf(IOException.class);
    }
    assertThat(done(fence.verify())).isTrue();
    Net.endNft();
    assertThat(Net.inside("nft", "flush", "ruleset")).isTrue();
    done(fence.peers(List.of(new Fence.Peer(List.of(Net.OUTSIDE), UNMARKED))));
    assertThat(done(fence.verify())).isFalse();
    Net.connect().close();
  }

  /** S9: read-only clients are admitted separately. */
  @Test
  void readersAreAdmittedAndBlocked() throws Exception {
    done(fence.readers(true));
    try (Socket session = Net.connect()) {
      Net.echo(session);
      assertThat(done(fence.verify())).isTrue();
      done(fence.readers(false));
      assertThatThrownBy(() -> Net.echo(session)).isInstanceOf(IOException.class);
    }
  }

  /** S5: the fence blocks the member's way to the old primary. */
  @Test
  void oldPrimaryCannotBeReached() throws Exception {
    try (ServerSocket oldPrimary = new ServerSocket(Net.PORT)) {
      assertThat(oldPrimary.isBound()).isTrue();
      String[] connect = {"bash", "-c", "exec 3<>/dev/tcp/%s/%d".formatted(Net.OUTSIDE, Net.PORT)};
      assertThat(Net.inside(connect)).isTrue();
      done(fence.block(List.of(Net.OUTSIDE)));
      assertThat(Net.inside(connect)).isFalse();
      Net.endNft();
      assertThat(Net.inside("nft", "delete", "table", "inet", TABLE)).isTrue();
      assertThat(done(fence.verify())).isFalse();
      assertThat(Net.inside(connect)).isFalse();
      done(fence.block(List.of()));
      assertThat(Net.inside(connect)).isTrue();
    }
  }

  /** S10: reloading the machine's own firewall rules begins with a flush. */
  @Test
  @Area("networks")
  void noOtherProgramCanFlushTheTable() throws Exception {
    assumeTrue(
        Net.inside("nft", "add table inet probe { flags owner, persist; }"),
        "SKIPPED: persistent tables with an owner need Linux 6.9 and nft 1.1");
    assertThat(Net.inside("nft", "flush", "ruleset")).isTrue();
    assertThat(Net.inside("nft", "delete", "table", "inet", TABLE)).isFalse();
    assertThatThrownBy(Net::connect).isInstanceOf(IOException.class);
    assertThat(done(fence.verify())).isTrue();
  }

  @Test
  void flushedTableIsPutBackClosed() throws Exception {
    done(fence.open(System.nanoTime() + LEASE.toNanos()));
    Net.endNft();
    assertThat(Net.inside("nft", "flush", "ruleset")).isTrue();
    assertThat(done(fence.verify())).isFalse();
    assertThatThrownBy(Net::connect).isInstanceOf(IOException.class);
    assertThat(done(fence.verify())).isTrue();
    Net.endNft();
    assertThat(Net.inside("nft", "flush", "chain", "inet", TABLE, "clients_in")).isTrue();
    assertThat(done(fence.verify())).isFalse();
    assertThat(done(fence.verify())).isTrue();
  }

  private static Fence.Peer member(String address) {
    return new Fence.Peer(List.of(address), Marking.USUAL);
  }

  /** This port is for clients that use the first server that accepts them. */
  @Test
  void thePrimaryPortIsOpenOnlyOnAPrimary() throws Exception {
    String[] here = {"bash", "-c", "exec 3<>/dev/tcp/127.0.0.1/" + PRIMARY_PORT};
    done(fence.readers(true)); // As on a standby.
    Net.connect().close();
    assertThatThrownBy(() -> Net.connectTo(PRIMARY_PORT)).isInstanceOf(IOException.class);
    assertThat(Net.inside(here)).isFalse();
    done(fence.readers(false));

    assertThat(done(fence.open(System.nanoTime() + LONG_LEASE.toNanos()))).isTrue();
    assertThat(Net.inside(here)).isTrue();
    try (Socket session = Net.connectTo(PRIMARY_PORT)) {
      assertThat(done(fence.open(System.nanoTime() + LONG_LEASE.toNanos()))).isTrue();
      Net.echo(session);
      done(fence.open(System.nanoTime() + LEASE.toNanos()));
      lastServed(session);
    }
    assertThatThrownBy(() -> Net.connectTo(PRIMARY_PORT)).isInstanceOf(IOException.class);
  }

  /** Containers, virtual machines or a VPN may use a member's machine as their router. */
  @Test
  void primaryPortLeavesRoutedConnectionsAlone() {
    assertThat(done(fence.open(System.nanoTime() + Duration.ofMinutes(1).toNanos()))).isTrue();
    assertThatThrownBy(() -> Net.connectThrough(PRIMARY_PORT).close())
        .isInstanceOf(IOException.class);
  }

  /**
   * Sends requests until the session is reset, and returns when the last answered one was sent.
   * Unlike the time of the error, that time is not later if this thread is delayed.
   */
  private static long lastServed(Socket session) throws IOException {
    session.setSoTimeout((int) Duration.ofMinutes(1).toMillis());
    AtomicLong served = new AtomicLong(System.nanoTime() - LONG_LEASE.toNanos());
    assertThatThrownBy(
            () -> {
              while (true) {
                long sent = System.nanoTime();
                Net.echo(session);
                served.set(sent);
              }
            })
        .isInstanceOf(SocketException.class);
    return served.get();
  }

  /** Creates a fence that replaces the previous one. */
  private NftablesFence fence(String before, List<Fence.Peer> peers) throws Exception {
    Net.endNft();
    Ruleset rules = new Ruleset(Net.PORT, PRIMARY_PORT);
    // The search for orphaned sockets is left out, because it would use up part of a short lease.
    return new NftablesFence(
        new Nft(net.nft(before), rules.adopt())::apply,
        System::nanoTime,
        rules,
        Set::of,
        peers,
        LEASE);
  }

  private static <T> T done(CompletionStage<T> stage) {
    long start = System.nanoTime();
    T answer = stage.toCompletableFuture().join();
    took("call", start);
    return answer;
  }

  private static void took(String what, long start) {
    LOG.info("{}: {} ms", what, (System.nanoTime() - start) / 1e6);
  }
}
