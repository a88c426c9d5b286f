package dev.regent.node.addon.pooler.proxy;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.regent.node.addon.pooler.polling.Endpoint;
import dev.regent.node.addon.pooler.polling.FakeMember;
import dev.regent.node.addon.pooler.polling.MemberSource;
import dev.regent.protocol.FreePorts;
import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.sql.DriverManager;
import java.sql.SQLException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.LinkedBlockingQueue;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** The proxy in front of two members whose PostgreSQL ports are plain sockets. */
@Timeout(value = 60, threadMode = Timeout.ThreadMode.SEPARATE_THREAD)
class ProxyTest {
  private static final InetAddress LOOPBACK = InetAddress.getLoopbackAddress();

  private final ExecutorService threads = Executors.newCachedThreadPool();
  private final BlockingQueue<String> log = new LinkedBlockingQueue<>();
  @TempDir Path folder;
  private ServerSocket firstServer;
  private ServerSocket secondServer;
  private FakeMember first;
  private FakeMember second;
  private Proxy.Settings settings;
  private final List<AutoCloseable> opened = new ArrayList<>();

  @BeforeEach
  void prepare() throws IOException {
    firstServer = new ServerSocket(0, 10, LOOPBACK);
    secondServer = new ServerSocket(0, 10, LOOPBACK);
    first = new FakeMember("primary", firstServer.getLocalPort());
    second = new FakeMember("down", secondServer.getLocalPort());
    settings =
        new Proxy.Settings(
            "127.0.0.1",
            FreePorts.choose(),
            FreePorts.choose(),
            Duration.ofMinutes(1),
            Duration.ofMinutes(1),
            Duration.ofSeconds(10));
  }

  @AfterEach
  void stop() throws Exception {
    threads.shutdownNow();
    opened.addAll(List.of(first, second, firstServer, secondServer));
    for (AutoCloseable each : opened) {
      each.close();
    }
  }

  @Test
  void aSessionSurvivesFailedHealthChecksButNotANewPrimary() throws Exception {
    start();
    try (Socket client = new Socket(LOOPBACK, settings.port());
        Socket server = accept(firstServer, client)) {
      first.role = "down";
      awaitLog("new connections are waiting");
      assertLinked(client, server);

      try (Socket waiting = new Socket(LOOPBACK, settings.port())) {
        second.role = "primary";
        try (Socket next = accept(secondServer, waiting)) {
          assertLinked(waiting, next);
        }
      }
      assertThat(client.getInputStream().read()).as("the old primary is silent").isNegative();
    }
  }

  @Test
  void theReadPortLeadsToAStandby() throws Exception {
    first.role = "down";
    second.role = "standby";
    start();
    try (Socket client = new Socket(LOOPBACK, settings.readPort());
        Socket server = accept(secondServer, client)) {
      first.role = "primary";
      awaitLog("routing clients to");
      assertLinked(client, server);
    }
  }

  @Test
  void withoutAStandbyTheReadPortLeadsToThePrimary() throws Exception {
    start();
    try (Socket client = new Socket(LOOPBACK, settings.readPort());
        Socket server = accept(firstServer, client)) {
      assertLinked(client, server);
      client.shutdownOutput();
      assertThat(server.getInputStream().read()).isNegative();
    }
  }

  @Test
  void withoutAPrimaryADriverGetsARetryableError() throws Exception {
    first.role = "standby";
    settings =
        new Proxy.Settings(
            "127.0.0.1",
            settings.port(),
            0,
            Duration.ofMillis(200),
            Duration.ofMinutes(1),
            Duration.ofSeconds(10));
    start();
    String url = "jdbc:postgresql://127.0.0.1:%d/app?sslmode=disable".formatted(settings.port());

    assertThatThrownBy(() -> DriverManager.getConnection(url, "app", "secret").close())
        .hasMessageContaining("found no server that accepts connections")
        .isInstanceOfSatisfying(
            SQLException.class, e -> assertThat(e.getSQLState()).isEqualTo("57P03"));
  }

  @Test
  void aCancelRequestReachesASessionThatFellBackToThePrimary() throws Exception {
    byte[] cancel = ByteBuffer.allocate(16).putInt(16).putInt(80_877_102).putLong(42).array();
    start();
    try (Socket client = new Socket(LOOPBACK, settings.readPort());
        Socket server = accept(firstServer, client)) {
      assertLinked(client, server);
      first.role = "down";
      awaitLog("new connections are waiting");
      second.role = "standby";

      try (Socket canceller = new Socket(LOOPBACK, settings.readPort())) {
        canceller.getOutputStream().write(cancel);
        acceptRequest(firstServer, cancel).close();
        acceptRequest(secondServer, cancel).close();
      }
    }
  }

  @Test
  void aClientAddressKeepsItsStandbyWhileThatAcceptsClients() {
    Endpoint one = Endpoint.parse("one");
    Endpoint other = Endpoint.parse("other");
    StandbyChoice choice = new StandbyChoice();

    assertThat(choice.choose(LOOPBACK, List.of(one))).contains(one);
    for (int i = 0; i < 50; i++) {
      assertThat(choice.choose(LOOPBACK, List.of(other, one))).contains(one);
    }
    assertThat(choice.choose(LOOPBACK, List.of(other))).contains(other);
  }

  @Test
  void aSessionSurvivesAnotherNameForThePrimary() throws Exception {
    start();
    try (Socket client = new Socket(LOOPBACK, settings.port());
        Socket server = accept(firstServer, client)) {
      assertLinked(client, server);

      Files.writeString(
          folder.resolve("members"), first.address().replace("127.0.0.1", "localhost"));

      awaitLog("routing clients to localhost");
      assertLinked(client, server);
    }
  }

  @Test
  void theLastKnownPrimaryIsTriedOnlyWhileItsHealthCheckDoesNotAnswer() throws Exception {
    settings =
        new Proxy.Settings(
            "127.0.0.1",
            settings.port(),
            0,
            settings.maxWait(),
            Duration.ZERO,
            Duration.ofSeconds(10));
    start();
    first.silent = true;
    awaitLog("trying its PostgreSQL");
    try (Socket client = new Socket(LOOPBACK, settings.port());
        Socket server = accept(firstServer, client)) {
      assertLinked(client, server);
    }

    first.role = "standby";
    first.silent = false;
    awaitLog("no primary is accepting connections");
  }

  private void start() throws IOException, InterruptedException {
    Files.write(folder.resolve("members"), List.of(first.address(), second.address()));
    Proxy proxy =
        new Proxy(new MemberSource(List.of(), folder.resolve("members")), settings, log::add);
    opened.add(proxy);
    proxy.listen();
    var unused =
        threads.submit(
            () -> {
              proxy.run();
              return null;
            });
    if (first.role.equals("primary")) {
      awaitLog("routing clients to");
    }
  }

  private void awaitLog(String fragment) throws InterruptedException {
    while (!log.take().contains(fragment)) {
      // Skips earlier messages.
    }
  }

  /** Returns the server's end of this client's session. */
  private static Socket accept(ServerSocket server, Socket client) throws IOException {
    client.getOutputStream().write(0);
    return acceptRequest(server, new byte[1]);
  }

  /** Skips the empty connections with which the proxy tests the port of a slow member. */
  private static Socket acceptRequest(ServerSocket server, byte[] request) throws IOException {
    while (true) {
      Socket socket = server.accept();
      byte[] received = socket.getInputStream().readNBytes(request.length);
      if (received.length > 0) {
        assertThat(received).isEqualTo(request);
        return socket;
      }
      socket.close();
    }
  }

  private static void assertLinked(Socket client, Socket server) throws IOException {
    client.getOutputStream().write(1);
    assertThat(server.getInputStream().read()).isEqualTo(1);
    server.getOutputStream().write(2);
    assertThat(client.getInputStream().read()).isEqualTo(2);
  }
}
