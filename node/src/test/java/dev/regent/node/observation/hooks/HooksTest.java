package dev.regent.node.observation.hooks;

import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;

import com.sun.net.httpserver.HttpServer;
import dev.regent.core.report.Change;
import dev.regent.node.observation.history.Entry;
import dev.regent.node.observation.history.History;
import dev.regent.node.settings.NodeSettings;
import dev.regent.protocol.values.MemberId;
import java.io.IOException;
import java.io.OutputStream;
import java.io.UncheckedIOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicReference;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class HooksTest {
  private static final Change FAILOVER =
      new Change(Change.Kind.FAILOVER, "pg-1 is primary", Map.of("epoch", 2));

  @TempDir private Path folder;
  private History history;
  private final BlockingQueue<Entry> entries = new LinkedBlockingQueue<>();

  @BeforeEach
  void begin() {
    history = new History(new MemberId("pg-1"), folder);
    history.followNew(entries::add);
  }

  /** Otherwise the history would write while its directory is being deleted. */
  @AfterEach
  void end() {
    assertThat(history.awaitSaved(Duration.ofSeconds(20))).isTrue();
  }

  @Test
  void aCommandGetsTheChangeAsJson() throws Exception {
    Path told = folder.resolve("told");
    follow("failover", "cat > " + told + "; exit 3", Duration.ofSeconds(20));
    history.add(FAILOVER);

    assertThat(next().kind()).isEqualTo("failover");
    assertThat(next().json()).contains("the hook for failover failed: exit status 3");
    assertThat(told).content().contains("\"kind\":\"failover\"", "\"facts\":{\"epoch\":2}");
  }

  @Test
  void aHookThatHangsIsKilledAndDelaysNoOtherEntry() throws Exception {
    follow("failover", "sleep 1000", Duration.ofMillis(200));
    history.add(FAILOVER);
    history.add(new Change(Change.Kind.ACCESS, "clients are let in", Map.of()));

    assertThat(next().kind()).isEqualTo("failover");
    assertThat(next().kind()).isEqualTo("access");
    assertThat(next().json()).contains("killed after 200 ms");
  }

  @Test
  void aUrlHookGetsTheChangeInAPostRequest() throws Exception {
    BlockingQueue<String> posted = new LinkedBlockingQueue<>();
    HttpServer server =
        HttpServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 0);
    server.createContext(
        "/",
        exchange -> {
          posted.add(new String(exchange.getRequestBody().readAllBytes(), StandardCharsets.UTF_8));
          exchange.sendResponseHeaders(204, -1);
          exchange.close();
        });
    server.start();
    try {
      follow(
          "failover",
          "http://127.0.0.1:%d/told".formatted(server.getAddress().getPort()),
          Duration.ofSeconds(20));
      history.add(FAILOVER);

      assertThat(posted.poll(20, TimeUnit.SECONDS)).contains("pg-1 is primary");
    } finally {
      server.stop(0);
    }
  }

  @Test
  void anEndlessResponseTimesOut() throws Exception {
    try (ServerSocket server = new ServerSocket(0, 1, InetAddress.getLoopbackAddress())) {
      Thread.ofPlatform().daemon().start(() -> answerWithoutEnd(server));
      follow(
          "failover",
          "http://127.0.0.1:%d/".formatted(server.getLocalPort()),
          Duration.ofMillis(500));
      history.add(FAILOVER);

      assertThat(next().kind()).isEqualTo("failover");
      assertThat(next().json()).contains("no complete answer within 500 ms");
    }
  }

  private static void answerWithoutEnd(ServerSocket server) {
    try (Socket client = server.accept()) {
      client
          .getOutputStream()
          .write("HTTP/1.1 200 OK\r\nContent-Length: 9\r\n\r\n1".getBytes(StandardCharsets.UTF_8));
      client.getInputStream().transferTo(OutputStream.nullOutputStream());
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  @Test
  void aSlowHookDoesNotDelayHooksOfOtherKinds() throws Exception {
    Hooks.follow(
        history,
        () ->
            new NodeSettings.Hooks(
                Duration.ofSeconds(60), Map.of("failover", "sleep 50", "access", "exit 4")));
    history.add(FAILOVER);
    history.add(new Change(Change.Kind.ACCESS, "clients are let in", Map.of()));

    assertThat(next().kind()).isEqualTo("failover");
    assertThat(next().kind()).isEqualTo("access");
    assertThat(next().json()).contains("the hook for access failed: exit status 4");
  }

  @Test
  void eventsStayInOrderWhenTheirHookIsReplaced() throws Exception {
    Path release = folder.resolve("release");
    AtomicReference<Map<String, String>> hooks = new AtomicReference<>(Map.of());
    Hooks.follow(
        history, () -> new NodeSettings.Hooks(Duration.ofSeconds(60), requireNonNull(hooks.get())));

    for (String hook :
        List.of("until [ -e %s ]; do sleep 0.05; done; exit 3".formatted(release), "exit 4")) {
      hooks.set(Map.of("failover", hook));
      history.add(FAILOVER);
      assertThat(history.awaitSaved(Duration.ofSeconds(30))).isTrue();
      assertThat(next().kind()).isEqualTo("failover");
    }
    Files.createFile(release);

    assertThat(next().json()).contains("exit status 3");
    assertThat(next().json()).contains("exit status 4");
  }

  private void follow(String kind, String hook, Duration deadline) {
    Hooks.follow(history, () -> new NodeSettings.Hooks(deadline, Map.of(kind, hook)));
  }

  private Entry next() throws InterruptedException {
    Entry entry = entries.poll(30, TimeUnit.SECONDS);
    assertThat(entry).isNotNull();
    return entry;
  }
}
