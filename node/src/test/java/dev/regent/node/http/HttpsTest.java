package dev.regent.node.http;

import static org.apache.pekko.http.javadsl.server.Directives.complete;
import static org.apache.pekko.http.javadsl.server.Directives.concat;
import static org.apache.pekko.http.javadsl.server.Directives.extractRequest;
import static org.apache.pekko.http.javadsl.server.Directives.path;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatExceptionOfType;

import dev.regent.node.certificates.Authority;
import dev.regent.node.network.tls.CertificateName;
import dev.regent.node.network.tls.CredentialsFolder;
import dev.regent.node.network.tls.HttpTls;
import dev.regent.node.settings.NodeSettings.Management.Reading;
import dev.regent.protocol.values.MemberId;
import java.io.IOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpRequest.BodyPublishers;
import java.net.http.HttpResponse;
import java.net.http.HttpResponse.BodyHandlers;
import java.nio.file.Path;
import java.security.KeyStore;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import javax.net.ssl.SSLContext;
import javax.net.ssl.TrustManagerFactory;
import org.apache.pekko.http.javadsl.server.Route;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** One port serves plain HTTP, and TLS with or without a client certificate. */
class HttpsTest {
  private static final String SHOWN = "Bearer open-sesame";

  @TempDir private static Path folder;
  private static Authority authority;
  private static Pages pages;

  @BeforeAll
  static void start() throws Exception {
    authority = Authority.in(folder.resolve("ours"), Instant.now());
    CrossSiteProtection sites = CrossSiteProtectionTest.sites();
    pages =
        Pages.open(
            sites.hidden(
                sites.readable(
                    concat(
                        path("closed", () -> behindTheGate(Reading.TOKEN)),
                        behindTheGate(Reading.OPEN)))),
            Optional.of(tls(authority, "p")::server),
            Duration.ofSeconds(10));
  }

  private static Route behindTheGate(Reading reading) {
    return new Authorization(
            new OperatorToken("open-sesame"),
            reading,
            shown -> shown.isOperator() || shown.name().equals("s"))
        .before(
            extractRequest(
                request ->
                    complete(
                        request.method().value().equals("POST")
                            ? Operator.of(request).toString()
                            : "read")));
  }

  @AfterAll
  static void stop() {
    pages.close();
  }

  @Test
  void theTlsPortAlsoServesPlainHttp() throws Exception {
    assertThat(pages.get("/").body()).isEqualTo("read");
  }

  @Test
  void theTokenAuthorizesACommandOverTls() throws Exception {
    SSLContext anybody = trusting(authority);

    assertThat(order(anybody, "").statusCode()).isEqualTo(401);
    assertThat(order(anybody, SHOWN).body()).isEqualTo("operator's token, from 127.0.0.1");
  }

  @Test
  void aMembersCertificateAuthorizesACommandWithoutTheToken() throws Exception {
    assertThat(order(tls(authority, "s").context(), "").body())
        .isEqualTo("certificate of s, from 127.0.0.1");
    assertThat(order(tls(authority, "removed").context(), "").statusCode()).isEqualTo(401);
  }

  /** A browser presents its certificate regardless of which site triggered the request. */
  @Test
  void aCrossSiteBrowserRequestCannotSendACommand() throws Exception {
    SSLContext browser = tls(authority, "s").context();
    String own = "https://127.0.0.1:" + pages.port();

    assertThat(order(browser, "Origin", "https://shop.example").statusCode()).isEqualTo(401);
    assertThat(order(browser, "Origin", "null").statusCode()).isEqualTo(401);
    assertThat(order(browser, "Sec-Fetch-Site", "cross-site").statusCode()).isEqualTo(401);
    assertThat(order(browser, "Sec-Fetch-Site", "same-site").statusCode()).isEqualTo(401);
    assertThat(order(browser, "Origin", own).statusCode()).isEqualTo(200);
    assertThat(order(browser, "Sec-Fetch-Site", "same-origin").statusCode()).isEqualTo(200);
  }

  /** What Chromium sends for a page of {@code http://localhost:8000}, with the certificate. */
  @ParameterizedTest
  @CsvSource(
      quoteCharacter = '"',
      textBlock =
          """
          POST,    cors,     empty,  Content-Type,                   text/plain;charset=UTF-8
          POST,    no-cors,  empty,  Content-Type,                   text/plain;charset=UTF-8
          POST,    navigate, iframe, Content-Type,                   text/plain
          OPTIONS, cors,     empty,  Access-Control-Request-Headers, authorization
          GET,     cors,     empty,  Accept,                         text/event-stream
          GET,     no-cors,  script, Accept,                         */*
          GET,     navigate, object, Accept,                         text/html
          """)
  void aCrossSiteRequestCannotReadAResponse(
      String method, String mode, String destination, String header, String value)
      throws Exception {
    HttpRequest.Builder request =
        HttpRequest.newBuilder(URI.create("https://127.0.0.1:%d/closed".formatted(pages.port())))
            .method(method, BodyPublishers.ofString(method.equals("POST") ? "{}" : ""))
            .header("Sec-Fetch-Site", "cross-site")
            .header("Sec-Fetch-Mode", mode)
            .header("Sec-Fetch-Dest", destination)
            .header(header, value);
    if (mode.equals("cors") || method.equals("POST")) {
      request.header("Origin", "http://localhost:8000");
    }
    HttpResponse<String> answer = send(tls(authority, "s").context(), request.build());

    // A browser sends a preflight request first, and needs the third header to send the command.
    assertThat(answer.statusCode()).isEqualTo(method.equals("OPTIONS") ? 200 : 401);
    assertThat(answer.headers().map())
        .containsEntry("cross-origin-resource-policy", List.of("same-origin"))
        .containsEntry("content-security-policy", List.of("frame-ancestors 'none'"))
        .doesNotContainKey("access-control-allow-origin");
  }

  @Test
  void anOperatorsCertificateWithAMembersNameIsStillAnOperators() throws Exception {
    Path to = folder.resolve("operator");
    authority.issueOperator(to, new MemberId("s"), Instant.now());
    CredentialsFolder own = CredentialsFolder.open(to);

    assertThat(order(new HttpTls(own).context(), "").body())
        .isEqualTo("certificate of operator s, from 127.0.0.1");
    assertThat(CertificateName.of(own.current().chain().getFirst()))
        .hasToString("operator s"); // This is the certificate that members use with each other.
  }

  @Test
  void aCertificateOfAnotherClusterIsRefused() throws Exception {
    Authority another = Authority.in(folder.resolve("another"), Instant.now());

    assertThatExceptionOfType(IOException.class)
        .isThrownBy(() -> order(tls(another, "s").context(), SHOWN));
    assertThat(pages.get("/").statusCode()).isEqualTo(200);
  }

  private static HttpTls tls(Authority by, String member) throws Exception {
    Path to = folder.resolve(by.certificate().getSerialNumber() + member);
    by.issue(to, new MemberId(member), "127.0.0.1", Instant.now());
    return new HttpTls(CredentialsFolder.open(to));
  }

  private static SSLContext trusting(Authority one) throws Exception {
    KeyStore anchors = KeyStore.getInstance(KeyStore.getDefaultType());
    anchors.load(null, null);
    anchors.setCertificateEntry("one", one.certificate());
    TrustManagerFactory trust = TrustManagerFactory.getInstance("PKIX");
    trust.init(anchors);
    SSLContext context = SSLContext.getInstance("TLSv1.3");
    context.init(null, trust.getTrustManagers(), null);
    return context;
  }

  private static HttpResponse<String> order(SSLContext by, String shown) throws Exception {
    return order(by, "Authorization", shown);
  }

  private static HttpResponse<String> order(SSLContext by, String header, String value)
      throws Exception {
    URI uri = URI.create("https://127.0.0.1:%d/any".formatted(pages.port()));
    HttpRequest.Builder request = HttpRequest.newBuilder(uri).POST(BodyPublishers.ofString("{}"));
    return send(by, (value.isEmpty() ? request : request.header(header, value)).build());
  }

  private static HttpResponse<String> send(SSLContext by, HttpRequest request) throws Exception {
    try (HttpClient client = HttpClient.newBuilder().sslContext(by).build()) {
      return client.send(request, BodyHandlers.ofString());
    }
  }
}
