package dev.regent.docker;

import dev.regent.testing.Await;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.ConnectException;
import java.net.InetAddress;
import java.net.Socket;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpRequest.BodyPublishers;
import java.net.http.HttpResponse.BodyHandlers;
import java.nio.ByteBuffer;
import java.security.NoSuchAlgorithmException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Random;
import javax.net.ssl.SSLContext;
import javax.net.ssl.SSLEngine;
import javax.net.ssl.SSLException;

/** A hostile non-member that can reach a member's ports. */
record Stranger(Member member) {
  static final int MANAGEMENT = 7626;
  static final int POSTGRES = 5432;

  /** The ports that members use among themselves. */
  static final List<Integer> OF_MEMBERS = List.of(7355, 7356);

  private static final int LONGEST = 20_000;
  private static final Duration OPEN = Duration.ofSeconds(30);

  /** This rate is high, but below a flood, which only a firewall could stop. */
  private static final Await PACE = new Await(Duration.ofMillis(20));

  /** Sends a command with the given token, and returns the HTTP status. */
  int order(String token, String order) throws IOException, InterruptedException {
    URI uri = URI.create("http://127.0.0.1:%d/regent/orders".formatted(member.managementPort()));
    try (HttpClient client = HttpClient.newHttpClient()) {
      return client
          .send(
              HttpRequest.newBuilder(uri)
                  .header("Authorization", "Bearer " + token)
                  .POST(BodyPublishers.ofString(order))
                  .build(),
              BodyHandlers.discarding())
          .statusCode();
    }
  }

  /** Keeps this many idle connections open, and sends garbage on other connections. */
  void trouble(int port, int idle, Duration during) throws IOException {
    List<Socket> open = new ArrayList<>();
    try {
      for (int i = 0; i < idle; i++) {
        open.add(connectWhenOpen(port));
      }
      long end = System.nanoTime() + during.toNanos();
      Random random = new Random(port);
      byte[] hello = hello();
      PACE.until(
          "enough",
          during.multipliedBy(10),
          () -> {
            send(port, nonsense(random, hello));
            return System.nanoTime() > end;
          });
    } finally {
      for (Socket each : open) {
        each.close();
      }
    }
  }

  private void send(int port, byte[] bytes) {
    try (Socket noisy = connect(port)) {
      noisy.getOutputStream().write(bytes);
    } catch (IOException e) {
      // The member may close it at any time.
    }
  }

  /** Returns a valid TLS ClientHello. */
  private static byte[] hello() throws SSLException {
    try {
      SSLEngine engine = SSLContext.getDefault().createSSLEngine();
      engine.setUseClientMode(true);
      ByteBuffer first = ByteBuffer.allocate(engine.getSession().getPacketBufferSize());
      engine.wrap(ByteBuffer.allocate(0), first);
      return Arrays.copyOf(first.array(), first.position());
    } catch (NoSuchAlgorithmException e) {
      throw new IllegalStateException(e);
    }
  }

  /** Returns random bytes, or a truncated, reordered or repeated ClientHello. */
  private static byte[] nonsense(Random random, byte[] hello) {
    int cut = random.nextInt(hello.length);
    ByteBuffer both = ByteBuffer.allocate(2 * hello.length);
    switch (random.nextInt(4)) {
      case 0 -> both.put(hello, 0, cut);
      case 1 -> both.put(hello, cut, hello.length - cut).put(hello, 0, cut);
      case 2 -> both.put(hello).put(hello);
      default -> {
        byte[] noise = new byte[random.nextInt(LONGEST)];
        random.nextBytes(noise);
        return noise;
      }
    }
    return Arrays.copyOf(both.array(), both.position());
  }

  /** A member that has just come back opens its port for gossip some seconds later. */
  private Socket connectWhenOpen(int port) {
    List<Socket> made = new ArrayList<>();
    PACE.until(
        "port %d of %s is open".formatted(port, member),
        OPEN,
        () -> {
          try {
            return made.add(connect(port));
          } catch (ConnectException e) {
            return false;
          } catch (IOException e) {
            throw new UncheckedIOException(e);
          }
        });
    return made.getFirst();
  }

  /** Connects to the member's own address, because Docker's port proxy would fail first. */
  private Socket connect(int port) throws IOException {
    return new Socket(InetAddress.getAllByName(member.address())[0], port);
  }
}
