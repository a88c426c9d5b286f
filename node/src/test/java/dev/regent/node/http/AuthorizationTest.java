package dev.regent.node.http;

import static org.apache.pekko.http.javadsl.server.Directives.complete;
import static org.assertj.core.api.Assertions.assertThat;

import dev.regent.node.http.port.Connection;
import dev.regent.node.settings.NodeSettings.Management.Reading;
import java.net.InetAddress;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import javax.net.ssl.SSLContext;
import org.apache.pekko.actor.ActorSystem;
import org.apache.pekko.http.javadsl.model.HttpMethod;
import org.apache.pekko.http.javadsl.model.HttpMethods;
import org.apache.pekko.http.javadsl.model.HttpRequest;
import org.apache.pekko.http.javadsl.model.headers.RawHeader;
import org.apache.pekko.testkit.javadsl.TestKit;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.Test;

/** Tests which requests are allowed, depending on their address, encryption and credentials. */
class AuthorizationTest {
  private static final ActorSystem SYSTEM = ActorSystem.create("gate");
  private static final OperatorToken TOKEN = new OperatorToken("open-sesame");
  private static final String SHOWN = "Bearer open-sesame";
  private static final List<HttpMethod> ORDERS =
      List.of(HttpMethods.POST, HttpMethods.PUT, HttpMethods.DELETE, HttpMethods.PATCH);

  private final Connection here = connection("127.0.0.1", true, false);
  private final Connection plain = connection("192.0.2.1", false, false);
  private final Connection encrypted = connection("192.0.2.1", false, true);

  @AfterAll
  static void stop() {
    TestKit.shutdownActorSystem(SYSTEM);
  }

  @Test
  void aCommandNeedsTheTokenAndALocalOrEncryptedConnection() throws Exception {
    for (HttpMethod order : ORDERS) {
      assertThat(ask(Reading.OPEN, order, here, SHOWN)).isEqualTo(200);
      assertThat(ask(Reading.OPEN, order, encrypted, SHOWN)).isEqualTo(200);
      assertThat(ask(Reading.OPEN, order, plain, SHOWN)).isEqualTo(403);
      for (String wrong : List.of("", "Bearer ", "Bearer open", "open-sesame", SHOWN + "s")) {
        assertThat(ask(Reading.OPEN, order, here, wrong)).as(wrong).isEqualTo(401);
        assertThat(ask(Reading.OPEN, order, encrypted, wrong)).as(wrong).isEqualTo(401);
      }
    }
  }

  @Test
  void readingNeedsTheTokenOnlyIfThatIsConfigured() throws Exception {
    assertThat(ask(Reading.OPEN, HttpMethods.GET, plain, "")).isEqualTo(200);
    assertThat(ask(Reading.TOKEN, HttpMethods.GET, plain, SHOWN)).isEqualTo(403);
    assertThat(ask(Reading.TOKEN, HttpMethods.GET, encrypted, "")).isEqualTo(401);
    assertThat(ask(Reading.TOKEN, HttpMethods.GET, encrypted, SHOWN)).isEqualTo(200);
    assertThat(ask(Reading.TOKEN, HttpMethods.GET, here, SHOWN)).isEqualTo(200);
  }

  /** A browser sends a preflight request before it sends the token. */
  @Test
  void aPreflightNeedsNoToken() throws Exception {
    assertThat(ask(Reading.TOKEN, HttpMethods.OPTIONS, encrypted, "")).isEqualTo(200);
  }

  private static Connection connection(String from, boolean local, boolean encrypted) {
    try {
      return new Connection(
          InetAddress.getByName(from),
          local,
          encrypted ? Optional.of(SSLContext.getDefault().createSSLEngine()) : Optional.empty());
    } catch (Exception e) {
      throw new AssertionError(e);
    }
  }

  private static int ask(Reading reading, HttpMethod method, Connection by, String shown)
      throws Exception {
    HttpRequest request = by.mark(HttpRequest.create("/any").withMethod(method));
    return new Authorization(TOKEN, reading, name -> false)
        .before(complete("done"))
        .handler(SYSTEM)
        .apply(
            shown.isEmpty() ? request : request.addHeader(RawHeader.create("Authorization", shown)))
        .toCompletableFuture()
        .get(20, TimeUnit.SECONDS)
        .status()
        .intValue();
  }
}
