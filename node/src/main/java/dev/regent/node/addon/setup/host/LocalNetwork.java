package dev.regent.node.addon.setup.host;

import dev.regent.node.addresses.PathProbe;
import dev.regent.node.runtime.Deadline;
import dev.regent.protocol.status.MemberRow;
import java.io.Closeable;
import java.io.IOException;
import java.io.InputStream;
import java.io.InterruptedIOException;
import java.math.BigInteger;
import java.net.HttpURLConnection;
import java.net.InetAddress;
import java.net.InterfaceAddress;
import java.net.NetworkInterface;
import java.net.Proxy;
import java.net.ServerSocket;
import java.net.URI;
import java.net.URISyntaxException;
import java.net.UnknownHostException;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/** This machine's real network. */
public final class LocalNetwork implements Network {
  private static final int CONNECT_MILLIS = 5_000;
  private static final int READ_MILLIS = 7_000;
  private static final int MAX_BODY_BYTES = 1 << 20;
  private static final Duration RETRY_INTERVAL = Duration.ofSeconds(1);

  /** Connections are never accepted, so the backlog must hold all of them. */
  private static final int BACKLOG = 1000;

  @Override
  public List<String> addresses() throws IOException {
    return own().stream().map(LocalNetwork::text).toList();
  }

  private static String text(InetAddress address) {
    return address.getHostAddress().replaceFirst("%.*", "");
  }

  /** Returns the addresses with IPv4 first, in the order of the network interfaces. */
  private static List<InetAddress> own() throws IOException {
    return NetworkInterface.networkInterfaces()
        .sorted((one, other) -> Integer.compare(one.getIndex(), other.getIndex()))
        .flatMap(NetworkInterface::inetAddresses)
        .filter(each -> !each.isLoopbackAddress() && !each.isLinkLocalAddress())
        .sorted((one, other) -> Integer.compare(one.getAddress().length, other.getAddress().length))
        .toList();
  }

  @Override
  public List<String> resolve(String host) {
    try {
      return Stream.of(InetAddress.getAllByName(host)).map(LocalNetwork::text).toList();
    } catch (UnknownHostException e) {
      return List.of();
    }
  }

  @Override
  public boolean isNeighbor(String address) throws IOException {
    byte[] other = InetAddress.getByName(address).getAddress();
    return NetworkInterface.networkInterfaces()
        .flatMap(each -> each.getInterfaceAddresses().stream())
        .anyMatch(own -> isInSubnet(other, own));
  }

  private static boolean isInSubnet(byte[] other, InterfaceAddress own) {
    byte[] bytes = own.getAddress().getAddress();
    int hostBits = bytes.length * Byte.SIZE - own.getNetworkPrefixLength();
    return bytes.length == other.length
        && new BigInteger(1, bytes).xor(new BigInteger(1, other)).bitLength() <= hostBits;
  }

  @Override
  public PathProbe.Port probe(String host, int port) {
    return PathProbe.connect(host, port);
  }

  @Override
  public Optional<String> lostLargePackets(String host, int port) {
    return PathProbe.lostLargePackets(host, port);
  }

  @Override
  public Optional<Response> get(String host, int port, String path) {
    try {
      // The constructor with a separate host would reject names that contain an underscore.
      URI uri = new URI("http://" + MemberRow.address(host, port) + path);
      HttpURLConnection request = (HttpURLConnection) uri.toURL().openConnection(Proxy.NO_PROXY);
      request.setConnectTimeout(CONNECT_MILLIS);
      request.setReadTimeout(READ_MILLIS);
      request.setInstanceFollowRedirects(false);
      try {
        return response(request);
      } finally {
        request.disconnect();
      }
    } catch (IOException | URISyntaxException e) {
      return Optional.empty();
    }
  }

  private static Optional<Response> response(HttpURLConnection request) throws IOException {
    boolean hasBody = request.getResponseCode() == HttpURLConnection.HTTP_OK;
    if (request.getDate() == 0) {
      return Optional.empty();
    }
    Duration offset = Duration.ofMillis(request.getDate() - System.currentTimeMillis()).abs();
    try (InputStream body = hasBody ? request.getInputStream() : InputStream.nullInputStream()) {
      return Optional.of(
          new Response(
              offset, new String(body.readNBytes(MAX_BODY_BYTES), StandardCharsets.UTF_8)));
    }
  }

  @Override
  public Closeable listen(List<Integer> ports) throws IOException {
    List<ServerSocket> open = new ArrayList<>();
    Closeable all =
        () -> {
          for (ServerSocket each : open) {
            each.close();
          }
        };
    for (int port : ports) {
      try {
        open.add(new ServerSocket(port, BACKLOG));
      } catch (IOException e) {
        all.close();
        throw new IOException("cannot listen on port %d: %s".formatted(port, e.getMessage()), e);
      }
    }
    return all;
  }

  @Override
  public <T> Optional<T> retry(Duration limit, Deadline.Attempt<T, IOException> attempt)
      throws IOException {
    try {
      return Deadline.after(limit).poll(RETRY_INTERVAL, attempt);
    } catch (InterruptedException e) {
      throw new InterruptedIOException("interrupted");
    }
  }
}
