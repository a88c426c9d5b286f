package dev.regent.node.addon.pooler.polling;

import com.sun.net.httpserver.HttpServer;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.URI;
import java.time.Duration;
import java.util.Map;
import org.apache.pekko.http.javadsl.model.Uri;

/** Serves a member's health checks for a role that the test sets. */
public final class FakeMember implements AutoCloseable {
  public volatile String role;
  public volatile boolean upgrading;
  public volatile int leaseMillis = 900;

  /** Whether health checks end without an answer. */
  public volatile boolean silent;

  public final KnownPoolers poolers = new KnownPoolers(() -> true, Duration.ofSeconds(30));

  private final HttpServer http;
  private final int postgresPort;

  public FakeMember(String role, int postgresPort) throws IOException {
    this.role = role;
    this.postgresPort = postgresPort;
    http = HttpServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 0);
    http.createContext(
        "/",
        exchange -> {
          if (silent) {
            exchange.close();
            return;
          }
          exchange.getResponseHeaders().add(PoolerRoutes.MEMBER, address());
          exchange.getResponseHeaders().add(PoolerRoutes.LEASE, Integer.toString(leaseMillis));
          exchange.getResponseHeaders().add(PoolerRoutes.HOLD, "10000");
          String wanted =
              exchange.getRequestURI().getPath().equals("/replica") ? "standby" : "primary";
          Map<String, String> query = query(exchange.getRequestURI());
          poolers
              .polled(query.getOrDefault("name", ""), query)
              .ifPresent(id -> exchange.getResponseHeaders().add(PoolerRoutes.CHECK, id));
          if (upgrading) {
            exchange.getResponseHeaders().add(PoolerRoutes.UPGRADE, "yes");
          }
          exchange.sendResponseHeaders(this.role.equals(wanted) ? 200 : 503, -1);
          exchange.close();
        });
    http.start();
  }

  private static Map<String, String> query(URI uri) {
    return Uri.create(uri.toString()).query().toMap();
  }

  public String address() {
    return "127.0.0.1:%d:%d".formatted(postgresPort, http.getAddress().getPort());
  }

  @Override
  public void close() {
    http.stop(0);
  }
}
