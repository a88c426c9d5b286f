package dev.regent.node.fencing;

import java.io.IOException;
import java.io.OutputStream;
import java.net.DatagramPacket;
import java.net.DatagramSocket;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.NetworkInterface;
import java.net.SocketException;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * A virtual IPv4 address for the primary. This machine holds the address only while its lease is
 * being renewed: the kernel removes the address one second after the last renewal, even if this
 * process hangs or dies. The address only routes clients; the fence decides whether they are
 * admitted.
 */
public final class VirtualAddress {
  private static final Logger LOG = LoggerFactory.getLogger(VirtualAddress.class);
  private static final String PROGRAM = "ip";
  private static final Duration TIMEOUT = Duration.ofSeconds(2);

  /**
   * The number of initial renewals that also announce the address by ARP. One announcement is not
   * enough, because a neighbour ignores an ARP update that arrives within a second of the previous
   * update.
   */
  private static final int ANNOUNCEMENTS = 10;

  /** The discard port. The datagram only serves to make the kernel send an ARP request. */
  private static final int DISCARD_PORT = 9;

  private final String address;
  private final String own;
  private final List<String> neighbours;
  private final ExecutorService thread =
      Executors.newSingleThreadExecutor(
          Thread.ofPlatform().daemon().name("virtual address").factory());
  private final AtomicBoolean due = new AtomicBoolean();
  private volatile boolean wanted;
  private int announced;
  private @Nullable Process renewing;
  private String lastError = "";

  /**
   * Creates the object without assigning the virtual IP.
   *
   * @param own an IP address or host name of this machine in the virtual IP's network
   * @param neighbours the IP addresses or host names of other machines in that network; at least
   *     one
   */
  public VirtualAddress(String address, String own, List<String> neighbours) {
    this.address = address;
    this.own = own;
    this.neighbours = List.copyOf(neighbours);
  }

  /**
   * Assigns or renews the virtual IP if {@code open} is true, and removes it otherwise. Call this
   * method at each renewal of client access, and when access is blocked. It does not block.
   */
  public void follow(boolean open) {
    wanted = open;
    if (!due.getAndSet(true)) {
      thread.execute(this::apply);
    }
  }

  private void apply() {
    due.set(false);
    try {
      if (wanted) {
        hold();
      } else if (announced > 0) {
        announced = 0;
        run("addr del %s/32 dev %s\n".formatted(address, network()));
      }
    } catch (IOException e) {
      String reason = String.valueOf(e.getMessage());
      if (!reason.equals(lastError)) {
        LOG.error(
            "cannot assign the virtual IP {}, so clients cannot reach this primary there: {}",
            address,
            reason);
        lastError = reason;
      }
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    }
  }

  private void hold() throws IOException, InterruptedException {
    String network = network();
    String renewal =
        "addr replace %s/32 dev %s valid_lft 1 preferred_lft 1\n".formatted(address, network);
    if (announced >= ANNOUNCEMENTS) {
      renew(renewal);
      return;
    }
    List<InetSocketAddress> known =
        neighbours.stream()
            .map(neighbour -> new InetSocketAddress(neighbour, DISCARD_PORT))
            .filter(neighbour -> !neighbour.isUnresolved())
            .toList();
    // Deleting the neighbour entries makes the kernel broadcast ARP requests from the virtual IP.
    String forgotten =
        known.stream()
            .map(
                neighbour ->
                    "neigh del %s dev %s\n"
                        .formatted(neighbour.getAddress().getHostAddress(), network))
            .collect(Collectors.joining());
    String output = run(renewal + forgotten);
    try (DatagramSocket socket = new DatagramSocket(new InetSocketAddress(address, 0))) {
      for (InetSocketAddress neighbour : known) {
        socket.send(new DatagramPacket(new byte[0], 0, neighbour));
      }
    } catch (SocketException e) {
      throw new IOException(output.lines().findFirst().orElse(String.valueOf(e.getMessage())), e);
    }
    announced++;
  }

  private String network() throws IOException {
    NetworkInterface found = NetworkInterface.getByInetAddress(InetAddress.getByName(own));
    if (found == null) {
      throw new IOException("no network interface of this machine has the address " + own);
    }
    return found.getName();
  }

  /**
   * Renews the address through one long-running process, because this happens several times a
   * second.
   */
  private void renew(String renewal) throws IOException {
    Process current = renewing;
    if (current == null || !current.isAlive()) {
      current = start();
      renewing = current;
    }
    try {
      write(current.getOutputStream(), renewal);
    } catch (IOException e) {
      current.destroyForcibly();
      throw e;
    }
  }

  private static String run(String batch) throws IOException, InterruptedException {
    Process process = start(ProcessBuilder.Redirect.PIPE);
    try (OutputStream orders = process.getOutputStream()) {
      write(orders, batch);
    }
    if (!process.waitFor(TIMEOUT.toMillis(), TimeUnit.MILLISECONDS)) {
      process.destroyForcibly();
      throw new IOException(PROGRAM + " does not answer");
    }
    return new String(process.getInputStream().readNBytes(1000), StandardCharsets.UTF_8);
  }

  private static void write(OutputStream orders, String batch) throws IOException {
    orders.write(batch.getBytes(StandardCharsets.UTF_8));
    orders.flush();
  }

  private static Process start() throws IOException {
    return start(ProcessBuilder.Redirect.DISCARD);
  }

  private static Process start(ProcessBuilder.Redirect output) throws IOException {
    return new ProcessBuilder(PROGRAM, "-force", "-batch", "-")
        .redirectErrorStream(true)
        .redirectOutput(output)
        .start();
  }
}
