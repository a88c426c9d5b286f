package dev.regent.node.fencing;

import static org.assertj.core.api.Assertions.assertThat;

import dev.regent.testing.NeedsRoot;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.nio.file.Path;
import java.time.Duration;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.api.parallel.ResourceLock;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** The real kernel: a member in a network namespace, a client outside. */
@NeedsRoot
@ResourceLock(Net.NAME)
class VirtualAddressIT {
  private static final Logger LOG = LoggerFactory.getLogger(VirtualAddressIT.class);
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
  void clientsFindTheNewMachineAtOnceAndAFrozenOneLosesTheAddress() throws Exception {
    type("ip route add %s dev rg-out".formatted(ADDRESS));
    type("ip neigh replace %s lladdr %s dev rg-out nud reachable".formatted(ADDRESS, FORMER));
    // For this long, a neighbor ignores updates of an ARP entry that it has just learned.
    Thread.sleep(1100);
    assertThat(answers()).isFalse();

    holder = hold();
    long begin = System.nanoTime();
    while (!Net.inside("sh", "-c", "ip addr | grep -q " + ADDRESS)) {
      assertThat(System.nanoTime() - begin).isLessThan(Duration.ofSeconds(20).toNanos());
    }
    long held = System.nanoTime();
    while (!answers()) {
      assertThat(System.nanoTime() - held).isLessThan(Duration.ofSeconds(5).toNanos());
    }
    long found = System.nanoTime() - held;
    LOG.info("a client found the address {} ms after it was there", found / 1e6);
    assertThat(found).isLessThan(Duration.ofSeconds(1).toNanos());

    Thread.sleep(3000); // Later renewals use another process.
    assertThat(answers()).isTrue();
    type("kill -STOP " + holder.pid());
    Thread.sleep(1500);
    assertThat(answers()).as("nobody has told the kernel to remove it").isFalse();
  }

  private static boolean answers() {
    try (Socket socket = new Socket()) {
      socket.connect(new InetSocketAddress(ADDRESS, Net.PORT), 100);
      return true;
    } catch (IOException e) {
      return false;
    }
  }

  private static void type(String command) throws Exception {
    assertThat(new ProcessBuilder("sh", "-c", command).inheritIO().start().waitFor()).isZero();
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
        Net.INSIDE,
        Net.OUTSIDE);
  }
}
