package dev.regent.node.fencing;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import dev.regent.core.values.Marking;
import dev.regent.testing.NeedsRoot;
import java.net.ConnectException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.net.SocketException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Set;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.api.parallel.ResourceLock;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * S10 on a real kernel. The namespace is its own peer, so one table marks each connection and
 * recognizes it. Clients are blocked unless a test opens the fence.
 */
@NeedsRoot
@ResourceLock(Net.NAME)
class MemberMarksIT {
  private static final int PRIMARY_PORT = Net.PORT + 1;

  @TempDir Path folder;
  private Net net;
  private Fence fence;
  private int entrance;

  @BeforeEach
  void installTheFence() throws Exception {
    net = Net.make(folder);
    Ruleset rules = new Ruleset(Net.PORT, PRIMARY_PORT);
    fence =
        new NftablesFence(
            new Nft(net.nft(""), rules.adopt())::apply,
            System::nanoTime,
            rules,
            Set::of,
            List.of(new Fence.Peer(List.of(Net.INSIDE, Net.INSIDE6), Marking.USUAL)),
            Duration.ofSeconds(1));
    fence.install().toCompletableFuture().join();
    entrance = fence.portTo(Net.PORT);
  }

  @AfterEach
  void removeTheNamespace() throws Exception {
    if (net != null) {
      Net.endNft();
      net.close();
    }
  }

  @ParameterizedTest
  @ValueSource(strings = {Net.INSIDE, Net.INSIDE6})
  void memberPassesAndAClientOnItsMachineDoesNot(String address) throws Exception {
    assumeTrue(address.equals(Net.INSIDE) || Net.addIpv6(), "SKIPPED: the kernel has no IPv6");

    assertThat(echoes(address, entrance)).isTrue();
    assertThat(echoes(address, Net.PORT)).isFalse();
    assertThat(fence.verify().toCompletableFuture().join()).isTrue();
  }

  @Test
  void memberPassesAStatelessFirewallWithoutConnectionTracking() throws Exception {
    String firewall =
        """
        table inet acl {
          chain arriving {
            type filter hook prerouting priority -400;
            notrack;
            tcp dport %1$d accept;
            tcp sport %1$d tcp dport 32768-60999 accept;
            meta l4proto tcp drop;
          };
          chain leaving { type filter hook output priority -400; notrack; };
        }"""
            .formatted(Net.PORT);
    assertThat(Net.inside("nft", firewall.replace('\n', ' '))).isTrue();

    assertThat(echoes(Net.INSIDE, entrance)).isTrue();
    assertThat(echoes(Net.INSIDE, Net.PORT)).isFalse();
  }

  @Test
  void clientDoesNotInheritTheSourcePortOfAMember() throws Exception {
    admit(Net.OUTSIDE);
    markEveryConnection();
    int port;
    try (Socket member = Net.connect()) {
      Net.echo(member);
      port = member.getLocalPort();
      member.setSoLinger(true, 0);
    }
    assertThat(Net.inside("nft", "delete table inet marking")).isTrue();

    assertThatThrownBy(() -> Net.connect(port)).isInstanceOf(ConnectException.class);
  }

  /** The two sockets have different destination ports, so Linux may give them one source port. */
  @Test
  void memberReceivesDataWhileAClientOnItsMachineHasTheSameSourcePort() throws Exception {
    admit(Net.OUTSIDE);
    String firewall =
        "table inet acl { chain arriving { type filter hook input priority 0; tcp sport != %d drop; }; }"
            .formatted(Net.PORT);
    assertThat(Net.inside("nft", firewall)).isTrue();
    String script =
        """
        echo 40000 40000 >/proc/sys/net/ipv4/ip_local_port_range &&
        exec 3<>/dev/tcp/%1$s/%2$d 4<>/dev/tcp/%1$s/%3$d && read -n 1 <&3 && read -n 1 <&4"""
            .formatted(Net.OUTSIDE, entrance, Net.PORT);
    try (ServerSocket server = new ServerSocket(Net.PORT, 0, InetAddress.getByName(Net.OUTSIDE))) {
      server.setSoTimeout(30_000);
      Process machine = Net.start("timeout", "30", "bash", "-c", script);
      try (Socket member = server.accept();
          Socket client = server.accept()) {
        member.getOutputStream().write('a');
        client.getOutputStream().write('a');

        assertThat(machine.waitFor()).isZero();
      }
    }
  }

  /**
   * Two transmissions of a reply get sequence numbers that are 2^31 apart, so that one is far above
   * the window. Every kernel considers that one invalid.
   */
  @Test
  void aSegmentOutsideTheWindowDoesNotResetAMembersConnection() throws Exception {
    admit(Net.OUTSIDE);
    String network =
        """
        table inet network {
          chain arriving {
            type filter hook prerouting priority -400;
            tcp sport %1$d tcp flags & psh == psh numgen inc mod 1000 0 tcp sequence set 0x10000000 accept;
            tcp sport %1$d tcp flags & psh == psh numgen inc mod 1000 0 tcp sequence set 0x90000000 accept;
          };
        }"""
            .formatted(Net.PORT);
    assertThat(Net.inside("nft", network.replace('\n', ' '))).isTrue();
    String script =
        "exec 3<>/dev/tcp/%s/%d && read -n 1 <&3 && printf b >&3".formatted(Net.OUTSIDE, entrance);
    try (ServerSocket server = new ServerSocket(Net.PORT, 0, InetAddress.getByName(Net.OUTSIDE))) {
      server.setSoTimeout(30_000);
      Process machine = Net.start("timeout", "60", "bash", "-c", script);
      try (Socket member = server.accept()) {
        member.setSoTimeout(60_000);
        member.getOutputStream().write('a');

        assertThat(member.getInputStream().read()).isEqualTo('b');
      } finally {
        machine.destroy();
      }
    }
  }

  /** After the redirection, both connections have the same addresses and ports. */
  @Test
  void clientOfThePrimaryPortIsFencedWhenAMemberUsesItsSourcePort() throws Exception {
    // Older kernels choose the client's socket before they translate the member's source port, so
    // that the member must connect again. The client must be fenced there too.
    if (System.getProperty("os.version", "").matches("(5|6\\.[0-6])\\..*")) {
      assertThat(Net.inside("sh", "-c", "echo 0 >/proc/sys/net/ipv4/tcp_early_demux")).isTrue();
    }
    admit(Net.OUTSIDE);
    fence.open(System.nanoTime() + Duration.ofMinutes(10).toNanos()).toCompletableFuture().join();
    try (Socket client = Net.connectTo(PRIMARY_PORT)) {
      Net.echo(client);
      markEveryConnection();
      try (Socket member = Net.connect(client.getLocalPort())) {
        fence.close().toCompletableFuture().join();

        Net.echo(member);
        assertThatThrownBy(() -> Net.echo(client)).isInstanceOf(SocketException.class);
      }
    }
  }

  @Test
  void aMarkCountsOnlyWhileItsMachineBelongsToAMember() throws Exception {
    markEveryConnection();
    assertThatThrownBy(Net::connect).isInstanceOf(ConnectException.class);
    admit(Net.OUTSIDE);
    try (Socket member = Net.connect()) {
      Net.echo(member);

      admit("192.0.2.77");

      assertThatThrownBy(() -> Net.echo(member)).isInstanceOf(SocketException.class);
    }
  }

  private void admit(String address) {
    fence
        .peers(List.of(new Fence.Peer(List.of(address), Marking.USUAL)))
        .toCompletableFuture()
        .join();
  }

  /** Stands in for the fence of the machine that connects. */
  private static void markEveryConnection() throws InterruptedException {
    String table =
        "table inet marking { chain arriving { type filter hook prerouting priority 0;"
            + " tcp flags & syn == syn tcp window set 509; }; }";
    assertThat(Net.inside("nft", table)).isTrue();
  }

  private static boolean echoes(String address, int port) throws InterruptedException {
    String client =
        "exec 3<>/dev/tcp/%s/%d && printf a >&3 && read -n 1 <&3".formatted(address, port);
    return Net.inside("timeout", "30", "bash", "-c", client);
  }
}
