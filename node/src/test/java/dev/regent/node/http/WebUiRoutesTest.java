package dev.regent.node.http;

import static org.assertj.core.api.Assertions.assertThat;

import dev.regent.node.observation.status.Statuses;
import dev.regent.node.settings.NodeSettings;
import java.net.http.HttpResponse;
import java.util.List;
import java.util.regex.Pattern;
import org.apache.pekko.http.javadsl.server.Directives;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;

class WebUiRoutesTest {
  private static final Pattern FILE = Pattern.compile("(?:href|src)=\"(/page/[^\"]+)\"");
  private static Pages pages;

  @BeforeAll
  static void open() throws Exception {
    NodeSettings settings = Statuses.settings(7626);
    pages =
        Pages.open(
            Directives.concat(
                new WebUiRoutes(settings.management(), Statuses.currentMembers(settings)).routes(),
                Directives.complete("a health check")));
  }

  @AfterAll
  static void close() {
    pages.close();
  }

  @Test
  void aBrowserGetsTheWebUiAndAllOfItsFiles() throws Exception {
    HttpResponse<String> page =
        pages.send("/", request -> request.header("Accept", "text/html,*/*;q=0.8"));

    assertThat(page.headers().firstValue("Content-Security-Policy").orElseThrow())
        .startsWith(
            "default-src 'self'; connect-src 'self' 127.0.0.1:7626 127.0.0.2:7626 127.0.0.3:7626;");
    List<String> files = FILE.matcher(page.body()).results().map(found -> found.group(1)).toList();
    assertThat(files).contains("/page/uplot.js", "/page/page.js");
    for (String file : files) {
      assertThat(pages.get(file).statusCode()).as(file).isEqualTo(200);
    }
  }

  @Test
  void aLoadBalancerGetsItsHealthCheck() throws Exception {
    assertThat(pages.get("/").body()).isEqualTo("a health check");
  }

  @Test
  void nothingElseIsServed() throws Exception {
    assertThat(pages.get("/page/..%2Freference.conf").body()).isEqualTo("a health check");
    assertThat(pages.get("/page/nothing.js").body()).isEqualTo("a health check");
  }
}
