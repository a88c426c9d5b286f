package dev.regent.node.http;

import static org.apache.pekko.http.javadsl.server.Directives.complete;
import static org.assertj.core.api.Assertions.assertThat;

import dev.regent.node.http.port.Connection;
import dev.regent.node.observation.status.Statuses;
import dev.regent.node.settings.NodeSettings;
import java.net.InetAddress;
import java.util.Optional;
import org.apache.pekko.http.javadsl.model.HttpRequest;
import org.apache.pekko.http.javadsl.model.headers.RawHeader;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests which web pages may read a member's responses. The members are 127.0.0.1 to 127.0.0.3. */
class CrossSiteProtectionTest {
  private static final CrossSiteProtection SITES = sites();

  /** Uses the configured members, 127.0.0.1 to 127.0.0.3. */
  static CrossSiteProtection sites() {
    NodeSettings settings = Statuses.settings(7626);
    return new CrossSiteProtection(settings.management(), Statuses.currentMembers(settings));
  }

  private static Pages pages;

  @BeforeAll
  static void open() throws Exception {
    pages = Pages.open(SITES.readable(complete("the state")));
  }

  @AfterAll
  static void close() {
    pages.close();
  }

  private static Optional<String> allowed(String origin) throws Exception {
    return pages
        .send("/", request -> request.header("Origin", origin))
        .headers()
        .firstValue("Access-Control-Allow-Origin");
  }

  @Test
  void aMembersWebUiMayReadOtherMembers() throws Exception {
    assertThat(allowed("http://127.0.0.2:7626")).contains("http://127.0.0.2:7626");
    assertThat(allowed("http://localhost:7626")).contains("http://localhost:7626");
  }

  @ParameterizedTest
  @ValueSource(strings = {"https://shop.example", "http://127.0.0.2:8000", "null"})
  void otherOriginsAreNotAllowed(String origin) throws Exception {
    assertThat(allowed(origin)).isEmpty();
  }

  private static boolean isMistaken(String host, boolean browser) throws Exception {
    Connection connection =
        new Connection(InetAddress.getByName("192.0.2.1"), false, Optional.empty());
    HttpRequest request =
        connection.mark(HttpRequest.create("/").addHeader(RawHeader.create("Host", host)));
    return SITES.isDnsRebinding(
        browser ? request.addHeader(RawHeader.create("Accept-Language", "en")) : request);
  }

  /**
   * In DNS rebinding, a site points its name at a member, so the browser considers both the same
   * site.
   */
  @Test
  void aBrowserRequestWithAForeignHostNameIsDetected() throws Exception {
    assertThat(isMistaken("shop.example:7626", true)).isTrue();
    assertThat(isMistaken("shop.example", true)).isTrue();
    for (String own :
        new String[] {"192.0.2.7:7626", "[2001:db8::7]:7626", "pg-1:7626", "localhost"}) {
      assertThat(isMistaken(own, true)).as(own).isFalse();
    }
    assertThat(isMistaken("pg-1.example:7626", false)).as("a program that has no tabs").isFalse();
  }
}
