package dev.regent.node.http;

import com.typesafe.config.Config;
import com.typesafe.config.ConfigFactory;
import dev.regent.node.http.port.HttpPort;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.net.http.HttpResponse.BodyHandlers;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;
import java.util.function.UnaryOperator;
import javax.net.ssl.SSLEngine;
import org.apache.pekko.actor.ActorSystem;
import org.apache.pekko.http.javadsl.server.Route;
import org.apache.pekko.testkit.javadsl.TestKit;

/** Serves routes over HTTP on a free port, as a member does. */
public final class Pages implements AutoCloseable {
  private final ActorSystem system;
  private final int port;
  private final HttpClient client = HttpClient.newHttpClient();

  private Pages(ActorSystem system, int port) {
    this.system = system;
    this.port = port;
  }

  public static Pages open(Route routes) throws Exception {
    return open(routes, Optional.empty(), Duration.ofSeconds(10));
  }

  /** Serves the routes with optional TLS and a custom request timeout. */
  public static Pages open(Route routes, Optional<Supplier<SSLEngine>> tls, Duration patience)
      throws Exception {
    Config control = ConfigFactory.parseResources("control.conf");
    ActorSystem system =
        ActorSystem.create(
            "pages",
            ConfigFactory.parseString(
                    """
                    pekko.coordinated-shutdown.exit-jvm = off
                    pekko.loglevel = WARNING
                    """)
                .withFallback(control.withOnlyPath("pekko.http"))
                .withFallback(control.withOnlyPath("management-dispatcher"))
                .withFallback(ConfigFactory.load()));
    return new Pages(
        system,
        new HttpPort(system, HttpPort.handler(routes, system), tls, patience)
            .bind(system, "127.0.0.1", 0)
            .toCompletableFuture()
            .get(20, TimeUnit.SECONDS)
            .localAddress()
            .getPort());
  }

  /** Returns the actor system in which the routes run. */
  ActorSystem system() {
    return system;
  }

  public int port() {
    return port;
  }

  public HttpResponse<String> get(String path) throws Exception {
    return send(path, request -> request);
  }

  /** Sends a request for this path. The function customizes the request. */
  public HttpResponse<String> send(String path, UnaryOperator<HttpRequest.Builder> made)
      throws Exception {
    URI uri = URI.create("http://127.0.0.1:" + port + path);
    return client.send(made.apply(HttpRequest.newBuilder(uri)).build(), BodyHandlers.ofString());
  }

  @Override
  public void close() {
    TestKit.shutdownActorSystem(system);
    client.close();
  }
}
