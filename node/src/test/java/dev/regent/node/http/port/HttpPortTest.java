package dev.regent.node.http.port;

import static org.apache.pekko.http.javadsl.server.Directives.complete;
import static org.apache.pekko.http.javadsl.server.Directives.entity;
import static org.assertj.core.api.Assertions.assertThat;

import dev.regent.node.http.Pages;
import java.io.IOException;
import java.io.InputStream;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.net.SocketException;
import java.net.SocketTimeoutException;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Random;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.apache.pekko.http.javadsl.server.Directives;
import org.apache.pekko.http.javadsl.server.Route;
import org.apache.pekko.http.javadsl.unmarshalling.Unmarshaller;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.parallel.Isolated;

/** A misbehaving client does not keep others from being answered. */
@Timeout(120)
@Isolated // It measures how long other clients wait.
class HttpPortTest {
  /** A second local address, because clients are identified by their addresses. */
  private static final String STRANGER = "127.0.0.2";

  private static final byte[] QUESTION =
      "GET / HTTP/1.1\r\nHost: p\r\n\r\n".getBytes(StandardCharsets.US_ASCII);

  /** This is below the accept backlog, so that no connection is retried after a second. */
  private static final int A_FEW = 50;

  private static Pages pages;

  @BeforeAll
  static void start() throws Exception {
    pages =
        Pages.open(
            entity(Unmarshaller.entityToString(), body -> complete("well")),
            Optional.empty(),
            Duration.ofSeconds(2));
  }

  @AfterAll
  static void stop() {
    pages.close();
  }

  @Test
  void aThousandIdleConnectionsAreClosedAndBlockNoOtherClient() throws Exception {
    List<Socket> idle = new ArrayList<>();
    for (int i = 0; i < 1000; i++) {
      idle.add(connect());
      if (i % A_FEW == 0) {
        allAreAccepted();
      }
    }
    othersAreAnswered();

    assertThat(idle.stream().filter(HttpPortTest::isClosed)).hasSize(1000);
    try (Socket again = connect()) {
      again.getOutputStream().write(QUESTION);
      assertThat(again.getInputStream().read()).as("the first letter of HTTP").isEqualTo('H');
    }
  }

  @Test
  void aClientThatSendsTooSlowlyIsDisconnected() throws Exception {
    try (Socket slow = connect()) {
      long begin = System.nanoTime();
      try {
        for (byte letter :
            "GET /%s".formatted("x".repeat(1000)).getBytes(StandardCharsets.US_ASCII)) {
          slow.getOutputStream().write(letter);
          TimeUnit.MILLISECONDS.sleep(50);
        }
      } catch (IOException e) {
        // The connection is expected to fail.
      }
      assertThat(Duration.ofNanos(System.nanoTime() - begin)).isLessThan(Duration.ofSeconds(30));
    }
    othersAreAnswered();
  }

  @Test
  void anEndlessRequestBodyIsCutOff() throws Exception {
    for (String header : List.of("Content-Length: 9999999999", "Transfer-Encoding: chunked")) {
      try (Socket large = connect()) {
        byte[] chunk =
            "10000\r\n%s\r\n".formatted("x".repeat(0x10000)).getBytes(StandardCharsets.US_ASCII);
        large
            .getOutputStream()
            .write(
                "POST / HTTP/1.1\r\nHost: p\r\n%s\r\n\r\n"
                    .formatted(header)
                    .getBytes(StandardCharsets.US_ASCII));
        long sent = 0;
        try {
          while (sent < 1_000_000_000) {
            large.getOutputStream().write(chunk);
            sent += chunk.length;
          }
        } catch (IOException e) {
          // The connection is expected to fail.
        }
        assertThat(sent).as(header).isLessThan(100_000_000);
      }
      othersAreAnswered();
    }
  }

  @Test
  void randomBytesDoNotAffectOtherClients() throws Exception {
    Random random = new Random(15);
    for (int i = 0; i < 2000; i++) {
      byte[] noise = new byte[random.nextInt(5000)];
      random.nextBytes(noise);
      if (i % 2 == 0) { // Begin with valid input.
        System.arraycopy(
            QUESTION, 0, noise, 0, Math.min(noise.length, random.nextInt(QUESTION.length)));
      }
      try (Socket noisy = connect()) {
        noisy.getOutputStream().write(noise);
      } catch (IOException e) {
        // The server may close the connection at any time.
      }
      if (i % A_FEW == 0) {
        allAreAccepted();
      }
    }
    othersAreAnswered();
  }

  private static Socket connect() throws IOException {
    Socket socket = new Socket();
    socket.bind(new InetSocketAddress(InetAddress.getByName(STRANGER), 0));
    socket.connect(new InetSocketAddress(InetAddress.getLoopbackAddress(), pages.port()));
    return socket;
  }

  /** The requests are sequential, so the one that is answered or refused is the last one. */
  private static void allAreAccepted() throws IOException {
    try (Socket last = connect()) {
      last.getOutputStream().write(QUESTION);
      assertThat(last.getInputStream().read()).isIn(-1, (int) 'H');
    } catch (SocketException e) {
      // Refused.
    }
  }

  /** Waits for the server to close the socket. */
  private static boolean isClosed(Socket socket) {
    try (socket) {
      socket.setSoTimeout(20_000);
      InputStream in = socket.getInputStream();
      return in.read() < 0;
    } catch (SocketTimeoutException e) {
      return false;
    } catch (IOException e) {
      return true;
    }
  }

  private static void othersAreAnswered() throws Exception {
    long begin = System.nanoTime();
    assertThat(pages.get("/").body()).isEqualTo("well");
    assertThat(Duration.ofNanos(System.nanoTime() - begin)).isLessThan(Duration.ofSeconds(5));
  }

  @Test
  void aRouteThatHasWaitedDoesNotContinueOnTheThreadOfTheActors() throws Exception {
    Route slow =
        Directives.get(
            () ->
                Directives.onSuccess(
                    new CompletableFuture<String>()
                        .completeOnTimeout("", 200, TimeUnit.MILLISECONDS),
                    result -> Directives.complete(Thread.currentThread().getName())));
    try (Pages member = Pages.open(slow)) {
      assertThat(member.get("/").body()).contains("management-dispatcher");
    }
  }
}
