package dev.regent.node.fencing;

import static org.assertj.core.api.Assertions.assertThat;

import dev.regent.testing.Await;
import dev.regent.testing.NeedsRoot;
import java.io.IOException;
import java.net.Socket;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Duration;
import java.util.concurrent.Callable;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.api.parallel.ResourceLock;

/** The real kernel: a member in a network namespace, a client outside. */
@NeedsRoot
@ResourceLock(Net.NAME)
class VirtualAddressIT {
  private static final Duration TIMEOUT = Duration.ofSeconds(60);
  private static final String ADDRESS = "198.51.100.9";

  /** The MAC address of the machine that had the virtual IP before. */
  private static final String FORMER = "02:00:00:00:00:99";

  @TempDir Path folder;
  private Net net;
  private @Nullable Process holder;

  @BeforeEach
  void makes() throws Exception {
    net = Net.make(folder);
  }

  @AfterEach
  void removes() {
    if (holder != null) {
      holder.destroyForcibly().onExit().join();
    }
    if (net != null) {
      net.close();
    }
  }

  @Test
  void theAddressIsAnnouncedFollowsTheLeaseAndKeepsItsSessions() throws Exception {
    assertThat(inside("echo 2 >/proc/sys/net/ipv4/conf/all/arp_announce")).isTrue();
    assertThat(inside("ip addr add 198.51.100.20/24 dev rg-in")).isTrue();
    assertThat(inside("ip addr add %s/32 dev rg-in".formatted(ADDRESS))).isTrue();
    Process node = hold();
    holder = node;
    await("the address of an earlier process is removed", () -> !isAssigned());

    // The client sends nothing, so only an announcement can correct its ARP entry.
    type("ip route add %s dev rg-out".formatted(ADDRESS));
    type("ip neigh replace %s lladdr %s dev rg-out nud reachable".formatted(ADDRESS, FORMER));
    lease(node, 600);
    String entry =
        "ip neigh show %s dev rg-out | grep lladdr | grep -qv %s".formatted(ADDRESS, FORMER);
    await("the client learns the new MAC address", () -> succeeds(entry));
    assertThat(inside("ip -o addr | grep -Eq '%s/32.*valid_lft (5..|60.)sec'".formatted(ADDRESS)))
        .as("the address lasts as long as the lease")
        .isTrue();

    try (Socket session = new Socket(ADDRESS, Net.PORT)) {
      session.setSoTimeout((int) TIMEOUT.toMillis());
      Net.echo(session);
      lease(node, 0);
      await("the address is removed with the lease", () -> !isAssigned());
      session.getOutputStream().write(7);
      lease(node, 600);
      assertThat(session.getInputStream().read()).as("the session continues").isEqualTo(7);
    }

    lease(node, 1);
    await("the kernel removes an address that is not renewed", () -> !isAssigned());
  }

  private static void lease(Process node, int seconds) throws IOException {
    node.getOutputStream().write((seconds + "\n").getBytes(StandardCharsets.UTF_8));
    node.getOutputStream().flush();
  }

  private static void await(String what, Callable<Boolean> condition) throws Exception {
    new Await(Duration.ofMillis(50)).until(what, TIMEOUT, condition);
  }

  private static boolean isAssigned() throws InterruptedException {
    return inside("ip addr | grep -q " + ADDRESS);
  }

  private static boolean inside(String command) throws InterruptedException {
    return Net.inside("sh", "-c", command);
  }

  private static boolean succeeds(String command) throws Exception {
    return new ProcessBuilder("sh", "-c", command).inheritIO().start().waitFor() == 0;
  }

  private static void type(String command) throws Exception {
    assertThat(succeeds(command)).as(command).isTrue();
  }

  private static Process hold() throws IOException {
    String path =
        System.getProperty("surefire.test.class.path", System.getProperty("java.class.path"));
    return Net.start(
        Path.of(System.getProperty("java.home", ""), "bin", "java").toString(),
        "-cp",
        path,
        AddressHolder.class.getName(),
        ADDRESS,
        Net.INSIDE);
  }
}
