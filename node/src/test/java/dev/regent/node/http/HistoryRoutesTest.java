package dev.regent.node.http;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import dev.regent.core.report.Change;
import dev.regent.node.observation.history.History;
import dev.regent.node.observation.status.Statuses;
import java.io.BufferedReader;
import java.io.InputStreamReader;
import java.net.InetAddress;
import java.net.Socket;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

@Timeout(60)
class HistoryRoutesTest {
  @TempDir private Path folder;
  private History history;

  @BeforeEach
  void begin() {
    history = new History(Statuses.P, folder);
  }

  /** Otherwise the history would write while its directory is being deleted. */
  @AfterEach
  void end() {
    assertThat(history.awaitSaved(Duration.ofSeconds(20))).isTrue();
  }

  @Test
  void theHistoryIsServedAsJsonAndAsAnEventStream() throws Exception {
    history.add(new Change(Change.Kind.ACCESS, "clients are let in", Map.of("open", true)));
    try (Pages pages = Pages.open(new HistoryRoutes(history).routes())) {
      JsonNode all = new ObjectMapper().readTree(pages.get("/regent/history").body());
      assertThat(all).hasSize(1);
      assertThat(all.get(0).path("facts").path("open").asBoolean()).isTrue();

      var connection =
          URI.create("http://127.0.0.1:%d/regent/events".formatted(pages.port()))
              .toURL()
              .openConnection();
      // The client was disconnected before the first event.
      connection.setRequestProperty("Last-Event-ID", "0");
      try (BufferedReader events =
          new BufferedReader(
              new InputStreamReader(connection.getInputStream(), StandardCharsets.UTF_8))) {
        assertThat(event(events)).contains("event:access", "id:1");
        history.add(new Change(Change.Kind.FAILOVER, "p is primary", Map.of()));
        assertThat(event(events)).contains("event:failover", "id:2");
      }
    }
  }

  @Test
  void theNumberOfEventStreamsIsLimited() throws Exception {
    history.add(new Change(Change.Kind.ACCESS, "clients are let in", Map.of("open", true)));
    try (Pages pages = Pages.open(new HistoryRoutes(history).routes())) {
      List<Socket> followers = new ArrayList<>();
      for (int i = 0; i < 16; i++) {
        followers.add(new Socket(InetAddress.getLoopbackAddress(), pages.port()));
        assertThat(follow(followers.getLast())).contains("200");
      }
      assertThat(pages.get("/regent/events").statusCode()).isEqualTo(503);

      // A reset makes the server notice the disconnect at once.
      followers.getFirst().setSoLinger(true, 0);
      followers.getFirst().close();
      String status = "";
      while (!status.contains("200")) {
        try (Socket next = new Socket(InetAddress.getLoopbackAddress(), pages.port())) {
          status = follow(next);
        }
      }
      for (Socket follower : followers) {
        follower.close();
      }
    }
  }

  /** Returns the status line, when the first event has arrived. */
  private static String follow(Socket socket) throws Exception {
    socket
        .getOutputStream()
        .write(
            "GET /regent/events HTTP/1.1\r\nHost: p\r\nLast-Event-ID: 0\r\n\r\n"
                .getBytes(StandardCharsets.UTF_8));
    BufferedReader lines =
        new BufferedReader(new InputStreamReader(socket.getInputStream(), StandardCharsets.UTF_8));
    String status = lines.readLine();
    String line = status;
    while (status.contains("200") && !line.startsWith("id:")) {
      line = lines.readLine();
    }
    return status;
  }

  private static List<String> event(BufferedReader events) throws Exception {
    List<String> lines = new ArrayList<>();
    for (String line = events.readLine(); !line.isEmpty(); line = events.readLine()) {
      lines.add(line);
    }
    return lines;
  }
}
