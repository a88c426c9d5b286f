package dev.regent.node.addresses;

import dev.regent.node.runtime.Threads;
import java.io.IOException;
import java.net.ConnectException;
import java.net.InetSocketAddress;
import java.net.Proxy;
import java.net.Socket;
import java.net.SocketTimeoutException;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;

/** Tests the network path to another member, for setup and the doctor. All methods block. */
public final class PathProbe {
  /** What to do if {@link #lostLargePackets} finds a loss. */
  public static final String MTU_REMEDY =
      "the MTU of the path is probably smaller than that of the network interfaces: lower the MTU"
          + " on both machines, or let the routers and firewalls between them pass ICMP";

  private static final Duration CONNECT_TIMEOUT = Duration.ofMillis(1500);
  private static final int SMALL_MILLIS = 700;
  private static final int LARGE_MILLIS = 1800;

  /** More than a jumbo frame holds. */
  private static final int LARGE_BYTES = 12_000;

  private static final String SMALL_PAGE = "/alive";
  private static final String LARGE_PAGE = "/regent/openapi";

  /** A member accepts headers of up to 8 kB each. */
  private static final String PADDING =
      ("X-Padding: " + "x".repeat(LARGE_BYTES / 2) + "\r\n").repeat(2);

  private PathProbe() {}

  /** The result of a connection attempt. */
  public enum Port {
    OPEN,
    /** The machine was reached, but nothing listens there, or a firewall rejects the connection. */
    REFUSED,
    /** A firewall drops the packets, or the machine is down. */
    UNREACHABLE
  }

  private enum Exchange {
    COMPLETE,
    STALLED,
    FAILED
  }

  public static Port connect(String host, int port) {
    return connect(host, port, CONNECT_TIMEOUT);
  }

  public static Port connect(String host, int port, Duration timeout) {
    try (Socket socket = new Socket(Proxy.NO_PROXY)) {
      socket.connect(new InetSocketAddress(host, port), (int) timeout.toMillis());
      return Port.OPEN;
    } catch (ConnectException e) {
      return Port.REFUSED;
    } catch (IOException e) {
      return Port.UNREACHABLE;
    }
  }

  /**
   * Sends a large request to a member's management port, and fetches a large response. A stall
   * counts only if small requests are answered promptly before and after it, and if it happens
   * twice, because a busy machine causes single stalls.
   *
   * @return the direction in which large packets are lost: "to", "from" or "to and from"
   */
  public static Optional<String> lostLargePackets(String host, int port) {
    InetSocketAddress member = new InetSocketAddress(host, port);
    return lostLargePackets(member).filter(it -> lostLargePackets(member).equals(Optional.of(it)));
  }

  private static Optional<String> lostLargePackets(InetSocketAddress member) {
    if (!answersPromptly(member)) {
      return Optional.empty();
    }
    CompletableFuture<Exchange> sending =
        CompletableFuture.supplyAsync(
            () -> exchange(member, SMALL_PAGE, PADDING, LARGE_MILLIS),
            Threads.platformPerTask("path probe"));
    boolean from = exchange(member, LARGE_PAGE, "", LARGE_MILLIS) == Exchange.STALLED;
    boolean to = sending.join() == Exchange.STALLED;
    if (!(to || from) || !answersPromptly(member)) {
      return Optional.empty();
    }
    return Optional.of(to && from ? "to and from" : to ? "to" : "from");
  }

  private static boolean answersPromptly(InetSocketAddress member) {
    return exchange(member, SMALL_PAGE, "", SMALL_MILLIS) == Exchange.COMPLETE;
  }

  private static Exchange exchange(
      InetSocketAddress member, String page, String headers, int timeoutMillis) {
    String request = "GET %s HTTP/1.0\r\n%s\r\n".formatted(page, headers);
    try (Socket socket = new Socket(Proxy.NO_PROXY)) {
      socket.connect(member, timeoutMillis);
      socket.setSoTimeout(timeoutMillis);
      socket.getOutputStream().write(request.getBytes(StandardCharsets.US_ASCII));
      try {
        var unused = socket.getInputStream().readNBytes(LARGE_BYTES);
        return Exchange.COMPLETE;
      } catch (SocketTimeoutException e) {
        return Exchange.STALLED;
      }
    } catch (IOException e) {
      return Exchange.FAILED;
    }
  }
}
