package dev.regent.node.addon.pooler;

import com.sun.net.httpserver.HttpServer;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;

/** Serves a member's health checks for a role that the test sets. */
final class FakeMember implements AutoCloseable {
  volatile String role;
  volatile boolean upgrading;

  private final HttpServer http;
  private final int postgresPort;

  FakeMember(String role, int postgresPort) throws IOException {
    this.role = role;
    this.postgresPort = postgresPort;
    http = HttpServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 0);
    http.createContext(
        "/",
        exchange -> {
          String wanted =
              exchange.getRequestURI().getPath().equals("/replica") ? "standby" : "primary";
          if (upgrading) {
            exchange.getResponseHeaders().add(PoolerRoutes.UPGRADE, "yes");
          }
          exchange.sendResponseHeaders(this.role.equals(wanted) ? 200 : 503, -1);
          exchange.close();
        });
    http.start();
  }

  String address() {
    return "127.0.0.1:%d:%d".formatted(postgresPort, http.getAddress().getPort());
  }

  @Override
  public void close() {
    http.stop(0);
  }
}
