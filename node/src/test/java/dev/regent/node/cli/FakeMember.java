package dev.regent.node.cli;

import com.sun.net.httpserver.HttpServer;
import com.typesafe.config.Config;
import com.typesafe.config.ConfigFactory;
import dev.regent.node.http.OperatorToken;
import dev.regent.node.observation.status.Statuses;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.function.IntSupplier;
import java.util.function.UnaryOperator;

/** An HTTP server that imitates a member. The test sets its responses. */
public final class FakeMember implements AutoCloseable {
  private final HttpServer server;

  private FakeMember(HttpServer server) {
    this.server = server;
  }

  public static FakeMember start() throws IOException {
    HttpServer server =
        HttpServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 0);
    server.start();
    return new FakeMember(server);
  }

  /** Starts a member that gives the same response to every status request. */
  public static FakeMember telling(int status, String document) throws IOException {
    return start().answers("/regent/status", status, question -> document);
  }

  /** Sets the function that maps a request body to the response for this path. */
  public FakeMember answers(String path, int status, UnaryOperator<String> answer) {
    return answers(path, () -> status, answer);
  }

  /** Sets a response whose HTTP status may change with each request. */
  public FakeMember answers(String path, IntSupplier status, UnaryOperator<String> answer) {
    server.createContext(
        path,
        exchange -> {
          String asked =
              new String(exchange.getRequestBody().readAllBytes(), StandardCharsets.UTF_8);
          byte[] bytes = answer.apply(asked).getBytes(StandardCharsets.UTF_8);
          exchange.sendResponseHeaders(status.getAsInt(), bytes.length);
          exchange.getResponseBody().write(bytes);
          exchange.close();
        });
    return this;
  }

  public int port() {
    return server.getAddress().getPort();
  }

  /** Runs a command against this member, with the token file in the given directory. */
  public TypedCommand exec(Path folder, String... words) {
    return exec(folder, ConfigFactory.empty(), words);
  }

  /** Runs a command against this member, with additional settings. */
  public TypedCommand exec(Path folder, Config changes, String... words) {
    Path token = folder.resolve("operator.token");
    try {
      OperatorToken.in(token);
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
    Config config =
        ConfigFactory.parseString(
                "regent {witness.directory = \"%s\", management.token-file = \"%s\"}"
                    .formatted(folder, token))
            .withFallback(changes)
            .withFallback(Statuses.config(port()));
    return TypedCommand.command((settings, written) -> 0, config, words);
  }

  @Override
  public void close() {
    server.stop(0);
  }
}
