package dev.regent.node.addon.fleet.process;

import com.fasterxml.jackson.databind.ObjectMapper;
import com.sun.net.httpserver.HttpExchange;
import com.sun.net.httpserver.HttpServer;
import dev.regent.node.runtime.Threads;
import dev.regent.protocol.status.FleetStatus;
import dev.regent.protocol.text.PlainJson;
import java.io.IOException;
import java.io.InputStream;
import java.net.InetSocketAddress;
import java.nio.charset.StandardCharsets;
import java.util.Map;
import java.util.function.Supplier;
import java.util.regex.Pattern;

/**
 * The read-only HTTP server of a shared arbiter. It serves the web UI, {@code /regent/clusters} and
 * {@code /metrics}. Commands go to the individual clusters instead.
 */
public final class FleetServer implements AutoCloseable {
  private static final ObjectMapper JSON = PlainJson.mapper();
  private static final String HTML = "text/html; charset=utf-8";

  /** The content type of each static file, by URL path. */
  private static final Map<String, String> FILES =
      Map.of(
          "/", HTML,
          "/page/fleet.js", "text/javascript; charset=utf-8",
          "/page/page.css", "text/css; charset=utf-8",
          "/page/icon.svg", "image/svg+xml");

  /**
   * Matches a {@code Host} header that is an IP address or an unqualified name. Rejecting other
   * names prevents DNS rebinding, by which a website could read this server through an operator's
   * browser.
   */
  private static final Pattern LOCAL_HOST_HEADER =
      Pattern.compile("(\\[.*]|[\\d.]+|[^.:]+)(:\\d+)?");

  static {
    // Limit how long and how many clients can hold a connection.
    System.setProperty("sun.net.httpserver.maxReqTime", "10");
    System.setProperty("sun.net.httpserver.maxRspTime", "10");
    System.setProperty("jdk.httpserver.maxConnections", "200");
  }

  private final HttpServer server;
  private final Supplier<FleetStatus> status;
  private final FleetMetrics metrics;

  private FleetServer(HttpServer server, Supplier<FleetStatus> status, ResourceMonitor load) {
    this.server = server;
    this.status = status;
    this.metrics = new FleetMetrics(status, load);
  }

  /**
   * Opens the port.
   *
   * @param status supplies the status of all clusters, and may block for a second or two
   */
  public static FleetServer open(
      InetSocketAddress address, Supplier<FleetStatus> status, ResourceMonitor load)
      throws IOException {
    FleetServer fleet = new FleetServer(HttpServer.create(address, 0), status, load);
    fleet.server.setExecutor(Threads.virtualPerTask("web UI"));
    fleet.server.createContext("/", fleet::answer);
    fleet.server.start();
    return fleet;
  }

  /** Returns the port that the server listens on. */
  public int port() {
    return server.getAddress().getPort();
  }

  @Override
  public void close() {
    server.stop(0);
  }

  private void answer(HttpExchange exchange) throws IOException {
    try (exchange) {
      String path = exchange.getRequestURI().getPath();
      if (!exchange.getRequestMethod().equals("GET")) {
        send(exchange, 405, "text/plain", "This server is read-only.\n");
      } else if (!hasLocalHostHeader(exchange)) {
        send(
            exchange,
            403,
            "text/plain",
            "Use the host's IP address or unqualified name in the URL.\n");
      } else if (path.equals("/regent/clusters")) {
        String json = JSON.valueToTree(status.get()).toPrettyString();
        send(exchange, 200, "application/json", json + "\n");
      } else if (path.equals("/metrics")) {
        String accept = exchange.getRequestHeaders().getFirst("Accept");
        FleetMetrics.Page page = metrics.scrape(accept == null ? "" : accept);
        send(exchange, 200, page.contentType(), page.content());
      } else if (FILES.containsKey(path)) {
        send(exchange, 200, FILES.getOrDefault(path, HTML), file(path));
      } else {
        send(exchange, 404, "text/plain", "There is no such page.\n");
      }
    }
  }

  private static boolean hasLocalHostHeader(HttpExchange exchange) {
    String host = exchange.getRequestHeaders().getFirst("Host");
    return host == null || LOCAL_HOST_HEADER.matcher(host).matches();
  }

  private static String file(String path) throws IOException {
    String name = path.equals("/") ? "/page/fleet.html" : path;
    try (InputStream in = FleetServer.class.getResourceAsStream(name)) {
      if (in == null) {
        throw new IOException("no resource " + name);
      }
      return new String(in.readAllBytes(), StandardCharsets.UTF_8);
    }
  }

  private static void send(HttpExchange exchange, int code, String type, String text)
      throws IOException {
    byte[] content = text.getBytes(StandardCharsets.UTF_8);
    var headers = exchange.getResponseHeaders();
    headers.set("Content-Type", type);
    headers.set("Cache-Control", "no-store");
    headers.set("X-Content-Type-Options", "nosniff");
    headers.set("Cross-Origin-Resource-Policy", "same-origin");
    headers.set(
        "Content-Security-Policy",
        "default-src 'self'; frame-ancestors 'none'; base-uri 'none'; form-action 'none'");
    headers.set("Referrer-Policy", "no-referrer");
    exchange.sendResponseHeaders(code, content.length);
    exchange.getResponseBody().write(content);
  }
}
