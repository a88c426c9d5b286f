package dev.regent.protocol;

import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.ThreadLocalRandom;

/**
 * Allocates free local ports for playground and test clusters. No port is returned twice, and
 * concurrent processes allocate from different blocks.
 */
public final class FreePorts {
  /**
   * The first port of the range. The range is below Linux's ephemeral ports, so no outgoing
   * connection takes a port after it was allocated. It also avoids the ports that
   * docker-compose.yml publishes.
   */
  private static final int FIRST = 18_000;

  private static final int BLOCK = 50;
  private static final int BLOCKS = 140;

  /** Listening sockets on the first port of each block, which reserve it until the JVM exits. */
  private static final List<ServerSocket> CLAIMS = new ArrayList<>();

  private static int next = FIRST;

  private FreePorts() {}

  /** Returns a free port. */
  public static int choose() {
    return choose(1).getFirst();
  }

  /** Returns the given number of free ports. */
  public static synchronized List<Integer> choose(int count) {
    List<Integer> chosen = new ArrayList<>();
    while (chosen.size() < count) {
      if ((next - FIRST) % BLOCK == 0) {
        next = claimBlock() + 1;
      }
      int port = next++;
      if (isFree(port)) {
        chosen.add(port);
      }
    }
    return List.copyOf(chosen);
  }

  private static int claimBlock() {
    int start = ThreadLocalRandom.current().nextInt(BLOCKS);
    for (int i = 0; i < BLOCKS; i++) {
      int port = FIRST + (start + i) % BLOCKS * BLOCK;
      Optional<ServerSocket> claim = listen(port);
      if (claim.isPresent()) {
        CLAIMS.add(claim.get());
        return port;
      }
    }
    throw new IllegalStateException(
        "no free ports from %d to %d".formatted(FIRST, FIRST + BLOCKS * BLOCK));
  }

  private static boolean isFree(int port) {
    Optional<ServerSocket> socket = listen(port);
    try {
      if (socket.isPresent()) {
        socket.get().close();
      }
      return socket.isPresent();
    } catch (IOException e) {
      return false;
    }
  }

  private static Optional<ServerSocket> listen(int port) {
    try {
      ServerSocket socket = new ServerSocket();
      try {
        socket.bind(new InetSocketAddress(InetAddress.getLoopbackAddress(), port));
        return Optional.of(socket);
      } catch (IOException e) {
        socket.close();
        return Optional.empty();
      }
    } catch (IOException e) {
      return Optional.empty();
    }
  }
}
