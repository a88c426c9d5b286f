package dev.regent.node.fencing;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import dev.regent.core.values.Marking;
import dev.regent.testing.Await;
import dev.regent.testing.NeedsRoot;
import java.io.IOException;
import java.net.ConnectException;
import java.net.Socket;
import java.net.SocketException;
import java.net.SocketTimeoutException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletionStage;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.api.parallel.ResourceLock;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests held sessions against the real kernel, in a network namespace (S10). */
@NeedsRoot
@ResourceLock(Net.NAME)
class SessionHoldIT {
  private static final Duration LONG = Duration.ofMinutes(1);
  private static final Duration SILENCE = Duration.ofMillis(300);
  private static final int PRIMARY_PORT = Net.PORT + 1;
  private static final int RESERVED = 778;

  @TempDir Path folder;
  private Net net;
  private Fence fence;

  @BeforeEach
  void startServing() throws Exception {
    net = Net.make(folder);
    fence = installed();
    renew();
  }

  @AfterEach
  void removeNamespace() {
    if (net != null) {
      net.close();
    }
  }

  @Test
  void heldSessionsContinueWhenTheLeaseIsRenewed() throws Exception {
    assumeTrue(Net.addIpv6(), "SKIPPED: this needs IPv6");
    try (Socket direct = Net.connect();
        Socket redirected = Net.connectTo(PRIMARY_PORT);
        Socket ipv6 = Net.connect(0, Net.INSIDE6, Net.PORT);
        Socket member = Net.connect(RESERVED)) {
      List<Socket> clients = List.of(direct, redirected, ipv6);
      holdFor(LONG);
      for (Socket client : clients) {
        assertHeld(client, 1);
      }
      assertThatThrownBy(Net::connect).isInstanceOf(ConnectException.class);
      assertThatThrownBy(() -> Net.connectTo(PRIMARY_PORT)).isInstanceOf(ConnectException.class);
      assertThatThrownBy(() -> Net.connect(0, Net.INSIDE6, Net.PORT))
          .isInstanceOf(ConnectException.class);
      member.getOutputStream().write(1);
      assertThat(response(member)).as("replication is not held").isOne();
      assertThat(done(fence.verify())).isTrue();

      renew();

      for (Socket client : clients) {
        assertThat(response(client)).isOne();
      }
    }
  }

  /** Neither a member's new connection nor a notice during the lease ends the hold. */
  @Test
  void sessionSurvivesANodeThatStallsBeforeItArmsTheHold() throws Exception {
    try (Socket client = Net.connect()) {
      prepareHold(LONG, Marking.USUAL);
      electSuccessor(Net.INSIDE);
      Net.echo(client);
      expireLease();
      assertHeld(client, 1);
      assertThatThrownBy(Net::connect).isInstanceOf(ConnectException.class);
      String member = "exec 3<>/dev/tcp/%s/%d".formatted(Net.INSIDE, fence.portTo(Net.PORT));
      assertThat(Net.inside("bash", "-c", member)).isTrue();
      assertHeld(client, 1);
      assertThat(done(fence.verify())).isTrue();

      renew();

      assertThat(response(client)).isOne();
      assertThat(response(client)).isOne();
    }
  }

  @ParameterizedTest
  @ValueSource(strings = {Net.INSIDE, Net.INSIDE6})
  void successorResetsTheSessionsOfAStalledNode(String address) throws Exception {
    assumeTrue(address.equals(Net.INSIDE) || Net.addIpv6(), "SKIPPED: this needs IPv6");
    try (Socket client = Net.connect();
        Socket waiting = Net.connect()) {
      prepareHold(LONG.multipliedBy(10), Marking.USUAL);
      expireLease();
      assertHeld(client, 1);

      electSuccessor(address);

      assertReset(client);
      assertReset(waiting);
      assertThat(done(fence.verify())).isTrue();
    }
  }

  @ParameterizedTest
  @ValueSource(strings = {"blocked", "expired", "disabled", "member cannot send a notice"})
  void sessionIsNotHeldProvisionally(String reason) throws Exception {
    try (Socket client = Net.connect()) {
      prepareHold(LONG.multipliedBy(10), Marking.USUAL);
      switch (reason) {
        case "blocked" -> done(fence.close());
        case "expired" -> {
          fence.setTiming(SILENCE, SILENCE);
          var unused = done(fence.open(System.nanoTime() + SILENCE.toNanos()));
        }
        case "disabled" -> prepareHold(Duration.ZERO, Marking.USUAL);
        default -> prepareHold(LONG.multipliedBy(10), new Marking(false, false));
      }
      expireLease();

      client.getOutputStream().write(1);

      assertReset(client);
    }
  }

  /** The node removes the virtual IP while it has no lease. */
  @Test
  void heldSessionSurvivesTheRemovalOfItsVirtualIp() throws Exception {
    assertThat(Net.inside("ip", "addr", "add", Net.BEYOND + "/32", "dev", "rg-in")).isTrue();
    try (Socket client = Net.connectThrough(Net.PORT)) {
      holdFor(LONG);
      assertHeld(client, 1);
      assertThat(Net.inside("ip", "addr", "del", Net.BEYOND + "/32", "dev", "rg-in")).isTrue();
      assertHeld(client, 1);

      renew();
      assertThat(Net.inside("ip", "addr", "add", Net.BEYOND + "/32", "dev", "rg-in")).isTrue();

      assertThat(response(client)).isOne();
      assertThat(response(client)).isOne();
    }
  }

  /** The node does nothing after it has armed the hold, and the client only waits. */
  @Test
  void kernelResetsHeldSessionsWhenTheHoldExpires() throws Exception {
    try (Socket waiting = Net.connect();
        Socket idle = Net.connect()) {
      long start = System.nanoTime();
      Duration hold = Duration.ofSeconds(1);
      holdFor(hold);
      waiting.getOutputStream().write(1);

      assertReset(waiting);
      assertThat(System.nanoTime() - start).isGreaterThan(hold.minusMillis(50).toNanos());
      assertReset(idle);
    }
  }

  @Test
  void blockingResetsHeldSessions() throws Exception {
    try (Socket client = Net.connect()) {
      holdFor(LONG);
      assertHeld(client, 1);

      done(fence.close());

      assertReset(client);
    }
  }

  /**
   * The server closes its socket with a held response in it. The network is down while clients are
   * blocked, so the client gets no reset and is still waiting when clients are admitted again.
   */
  @ParameterizedTest(name = "{0}, IPv6: {1}")
  @CsvSource({"standby, false", "primary, true", "restarted node, false"})
  void heldResponseOfAnExitedServerNeverArrives(String role, boolean ipv6) throws Exception {
    assumeTrue(!ipv6 || Net.addIpv6(), "SKIPPED: this needs IPv6");
    try (Socket client = Net.connect(0, ipv6 ? Net.INSIDE6 : Net.INSIDE, PRIMARY_PORT)) {
      holdFor(LONG);
      assertHeld(client, EchoServer.LAST);
      new Await(SILENCE).until(LONG, () -> net.orphans().find().size() == 1);
      assertThat(
              Net.inside(
                  "nft",
                  "add table inet cut; add chain inet cut out { type filter hook postrouting priority 0; };"
                      + " add rule inet cut out meta l4proto tcp drop"))
          .isTrue();

      if (role.equals("restarted node")) {
        fence = installed();
      } else {
        done(fence.close());
      }
      if (role.equals("primary")) {
        renew();
      } else {
        done(fence.readers(true));
      }
      assertThat(done(fence.verify())).isTrue();
      assertThat(Net.inside("nft", "delete table inet cut")).isTrue();

      assertReset(client);
      try (Socket next = Net.connect()) {
        next.getOutputStream().write(1);
        assertThat(response(next)).isOne();
      }
    }
  }

  /** Arms the hold, and ends the lease. */
  private void holdFor(Duration hold) {
    done(fence.hold(System.nanoTime() + hold.toNanos()));
    expireLease();
  }

  private void expireLease() {
    assertThat(done(fence.open(System.nanoTime()))).isFalse();
  }

  /** Renews the lease with this {@code timing.hold}. The namespace is its own peer. */
  private void prepareHold(Duration hold, Marking marking) {
    done(fence.peers(List.of(new Fence.Peer(List.of(Net.INSIDE, Net.INSIDE6), marking))));
    fence.setTiming(LONG, hold);
    renew();
  }

  private static void electSuccessor(String oldPrimary) throws InterruptedException {
    String java = Path.of(System.getProperty("java.home", ""), "bin", "java").toString();
    String classes = System.getProperty("java.class.path", "");
    assertThat(Net.inside(java, "-cp", classes, Successor.class.getName(), oldPrimary)).isTrue();
  }

  /** Detaches from an old primary. Its packets pass the rules that the test has installed. */
  static final class Successor {
    private Successor() {}

    public static void main(String[] oldPrimary) {
      Fence fence =
          new NftablesFence(
              batch -> new Nft.Outcome(true, ""),
              System::nanoTime,
              new Ruleset(Net.PORT, 0),
              Set::of,
              List.of(),
              Duration.ofSeconds(1));
      fence.install().toCompletableFuture().join();
      fence.block(List.of(oldPrimary)).toCompletableFuture().join();
    }
  }

  private void renew() {
    assertThat(done(fence.open(System.nanoTime() + LONG.toNanos()))).isTrue();
  }

  private static void assertHeld(Socket client, int request) throws IOException {
    client.getOutputStream().write(request);
    client.setSoTimeout((int) SILENCE.toMillis());
    assertThatThrownBy(() -> client.getInputStream().read())
        .isInstanceOf(SocketTimeoutException.class);
  }

  private static void assertReset(Socket client) {
    assertThatThrownBy(() -> response(client))
        .isInstanceOf(SocketException.class)
        .hasMessageContaining("reset");
  }

  private static int response(Socket client) throws IOException {
    client.setSoTimeout((int) LONG.dividedBy(2).toMillis());
    return client.getInputStream().read();
  }

  private Fence installed() throws Exception {
    Net.endNft();
    Ruleset rules = new Ruleset(Net.PORT, PRIMARY_PORT);
    Fence created =
        new NftablesFence(
            new Nft(net.nft(""), rules.adopt())::apply,
            System::nanoTime,
            rules,
            net.orphans()::find,
            List.of(new Fence.Peer(List.of(Net.OUTSIDE), Marking.USUAL)),
            LONG);
    done(created.install());
    return created;
  }

  private static <T> T done(CompletionStage<T> stage) {
    return stage.toCompletableFuture().join();
  }
}
