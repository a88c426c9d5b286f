package dev.regent.node.fencing;

import dev.regent.node.runtime.AddressBook;
import dev.regent.node.runtime.Deadline;
import dev.regent.node.runtime.OwnAddress;
import dev.regent.node.runtime.Program;
import dev.regent.node.runtime.RunningProgram;
import dev.regent.node.runtime.Threads;
import dev.regent.protocol.text.BoundedText;
import java.io.IOException;
import java.net.InetAddress;
import java.net.NetworkInterface;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * A virtual IPv4 address for the primary. This machine has the address only during its lease: the
 * kernel removes the address soon after the lease has ended, even if this process hangs or dies.
 * The address only routes clients; the fence decides whether they are admitted.
 *
 * <p>The address is not kept while sessions are held, because a successor may have it by then. TCP
 * connections survive the removal of their address, and continue when it returns.
 */
public final class VirtualAddress {
  private static final Logger LOG = LoggerFactory.getLogger(VirtualAddress.class);
  private static final String PROGRAM = "ip";
  private static final Duration TIMEOUT = Duration.ofSeconds(2);

  /**
   * When the announcement is repeated, in milliseconds. A packet may be lost, and the machine of a
   * hung primary may answer ARP requests for up to two seconds after its lease has ended.
   */
  private static final List<Integer> REPEAT_AFTER = List.of(250, 1000, 2000, 3000);

  /** How long the kernel gets to send an ARP request, which it does at its next timer tick. */
  private static final Duration SEND_TIME = Duration.ofMillis(30);

  /** The kernel may remove an address up to 20 ms before its lifetime has ended. */
  private static final Duration LIFETIME_MARGIN = Duration.ofMillis(50);

  private final String address;
  private final String own;
  private final ScheduledExecutorService thread = Threads.scheduler("virtual address");
  private final AtomicBoolean due = new AtomicBoolean();
  private volatile boolean wanted;
  private volatile long leaseEnd = System.nanoTime();
  private boolean assigned;

  /** Also true after a failed attempt, which may have added the address anyway. */
  private boolean mayBeAssigned;

  /** The network interface. It is kept, so that renewals and the removal do not depend on DNS. */
  private String device = "";

  private @Nullable RunningProgram renewing;
  private String lastError = "";

  private interface Step {
    void run() throws IOException, InterruptedException;
  }

  /**
   * Creates the object without assigning the virtual IP.
   *
   * @param own an IP address or host name of this machine in the virtual IP's network
   */
  public VirtualAddress(String address, String own) {
    this.address = address;
    this.own = own;
  }

  /**
   * Removes the address if an earlier node process has left it behind. A successor may be elected
   * before the address expires, because a restarted primary can resign. Does not block.
   */
  public void removeLeftover() {
    thread.execute(
        () ->
            attempt(
                () -> {
                  findDevice();
                  run(removal());
                }));
  }

  /** Sets the end of the lease for later calls of {@link #follow}, by {@link System#nanoTime}. */
  public void leaseEndsAt(long nanos) {
    leaseEnd = nanos;
  }

  /**
   * Assigns or renews the virtual IP if {@code open} is true, and removes it otherwise. Call this
   * method at each renewal of client access, and when access is blocked. It does not block.
   */
  public void follow(boolean open) {
    wanted = open;
    if (!due.getAndSet(true)) {
      thread.execute(() -> attempt(this::apply));
    }
  }

  private void apply() throws IOException, InterruptedException {
    due.set(false);
    if (!isLeased()) {
      assigned = false;
      if (mayBeAssigned) {
        send(removal());
        mayBeAssigned = false;
      }
      return;
    }
    if (!assigned) {
      assign();
    }
    if (isLeased()) { // Assigning the address takes time.
      send(renewal());
    }
  }

  /** Whether clients are admitted. The lease may have ended since, if this process was paused. */
  private boolean isLeased() {
    return wanted && leaseEnd - System.nanoTime() > 0;
  }

  private void assign() throws IOException, InterruptedException {
    findDevice();
    mayBeAssigned = true;
    String output = run(renewal() + announcement());
    endAnnouncement();
    if (NetworkInterface.getByInetAddress(InetAddress.getByName(address)) == null) {
      throw new IOException(output.lines().findFirst().orElse("the kernel did not keep it"));
    }
    assigned = true;
    if (!output.isEmpty()) {
      LOG.warn(
          "cannot announce the virtual IP {}, so clients find it only when their ARP entries expire: {}",
          address,
          output.lines().findFirst().orElseThrow());
    }
    for (int millis : REPEAT_AFTER) {
      var unused =
          thread.schedule(() -> attempt(this::announceAgain), millis, TimeUnit.MILLISECONDS);
    }
  }

  private void announceAgain() throws IOException, InterruptedException {
    if (assigned && isLeased()) {
      send(announcement());
      endAnnouncement();
    }
  }

  /**
   * Returns the commands that send a gratuitous ARP request.
   *
   * <p>The node may not open raw sockets, so it makes the kernel probe the virtual IP like a
   * neighbor that has the broadcast MAC address. The sender of such a probe is the interface's
   * first address whose network contains the target, whatever {@code arp_announce} is. An address
   * with link scope comes first, so the virtual IP is briefly added a second time with that scope.
   */
  private String announcement() {
    return "addr replace %s/31 dev %s scope link noprefixroute valid_lft 1 preferred_lft 1\n"
            .formatted(address, device)
        + "neigh replace %s dev %s lladdr ff:ff:ff:ff:ff:ff nud probe\n".formatted(address, device);
  }

  private void endAnnouncement() throws IOException, InterruptedException {
    Deadline.pause(SEND_TIME);
    send("neigh del %1$s dev %2$s\naddr del %1$s/31 dev %2$s\n".formatted(address, device));
  }

  private String renewal() {
    long left = leaseEnd - System.nanoTime() + LIFETIME_MARGIN.toNanos();
    long seconds = Math.max(1, Math.ceilDiv(left, TimeUnit.SECONDS.toNanos(1)));
    return "addr replace %1$s/32 dev %2$s valid_lft %3$d preferred_lft %3$d\n"
        .formatted(address, device, seconds);
  }

  private String removal() {
    return "addr del %s/32 dev %s\n".formatted(address, device);
  }

  private void attempt(Step step) {
    try {
      step.run();
    } catch (IOException e) {
      String reason = String.valueOf(e.getMessage());
      if (!reason.equals(lastError)) {
        LOG.error(
            "cannot assign the virtual IP {}, so clients cannot reach this member there while it is the primary: {}",
            address,
            reason);
        lastError = reason;
      }
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    }
  }

  /** Looks the network interface up once, because a DNS lookup would delay a failover. */
  private void findDevice() throws IOException {
    if (!device.isEmpty() && NetworkInterface.getByName(device) != null) {
      return;
    }
    InetAddress local = InetAddress.getByName(own);
    if (local.isLoopbackAddress() && !AddressBook.isAddress(own)) {
      // Debian's /etc/hosts maps the machine's own name to 127.0.1.1.
      local = OwnAddress.towards(address).orElse(local);
    }
    NetworkInterface found = NetworkInterface.getByInetAddress(local);
    if (found == null) {
      throw new IOException("no network interface of this machine has the address " + own);
    }
    device = found.getName();
  }

  /**
   * Passes commands to one long-running process, because renewals happen several times a second.
   * That process also keeps a removal from overtaking a renewal.
   */
  private void send(String batch) throws IOException {
    RunningProgram current = renewing;
    if (current == null || !current.isRunning()) {
      current = program().start();
      renewing = current;
    }
    try {
      current.send(batch);
    } catch (IOException e) {
      current.kill();
      throw e;
    }
  }

  private static String run(String batch) throws IOException, InterruptedException {
    BoundedText output = new BoundedText();
    Program ip =
        program().input(batch.getBytes(StandardCharsets.UTF_8)).output(in -> in.transferTo(output));
    if (ip.run(TIMEOUT).isEmpty()) {
      throw new IOException(PROGRAM + " does not answer");
    }
    return output.toString();
  }

  private static Program program() {
    return Program.of(PROGRAM, "-force", "-batch", "-").errorsToOutput();
  }
}
