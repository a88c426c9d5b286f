package dev.regent.node.http.health;

import static org.assertj.core.api.Assertions.assertThat;

import dev.regent.core.report.Observation;
import dev.regent.node.http.Observations;
import dev.regent.node.http.Pages;
import java.io.InputStream;
import java.io.OutputStream;
import java.net.InetAddress;
import java.net.Socket;
import java.net.http.HttpRequest.BodyPublishers;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class HealthRoutesTest {
  private static final long MEGABYTE = 1 << 20;
  private static volatile Observation member = Observations.primary(true);
  private static volatile boolean isTakingOver;

  private static Pages pages;

  @BeforeAll
  static void start() throws Exception {
    pages =
        Pages.open(
            new HealthRoutes(() -> member, () -> Duration.ZERO, MEGABYTE, () -> isTakingOver)
                .routes());
  }

  @AfterAll
  static void stop() {
    pages.close();
  }

  /**
   * The columns are a serving primary, an isolated primary, an in-sync standby, a lagging standby
   * and an arbiter.
   */
  @ParameterizedTest
  @CsvSource({
    "/, 200, 503, 503, 503, 503",
    "/primary, 200, 503, 503, 503, 503",
    "/read-write, 200, 503, 503, 503, 503",
    "/leader, 200, 503, 503, 503, 503",
    "/standby-leader, 503, 503, 503, 503, 503",
    "/replica, 503, 503, 200, 200, 503",
    "/replica?lag=1MB, 503, 503, 200, 503, 503",
    "/replica?lag=2097152, 503, 503, 200, 200, 503",
    "/replica?replication_state=streaming, 503, 503, 200, 200, 503",
    "/replica?replication_state=in%20archive%20recovery, 503, 503, 503, 503, 503",
    "/replica?tag_clonefrom=true, 503, 503, 503, 503, 503",
    "/read-only, 200, 503, 200, 200, 503",
    "/read-only?lag=1MB, 200, 503, 200, 503, 503",
    "/sync, 503, 503, 200, 503, 503",
    "/quorum, 503, 503, 200, 503, 503",
    "/read-only-sync, 200, 503, 200, 503, 503",
    "/async, 503, 503, 503, 200, 503",
    "/async?lag=1MB, 503, 503, 503, 503, 503",
    "/health, 200, 200, 200, 200, 503",
    "/liveness, 200, 200, 200, 200, 200",
    "/readiness, 200, 503, 200, 503, 503",
    "/readiness?lag=10MB, 200, 503, 200, 200, 503",
    "/readiness?mode=apply, 200, 503, 200, 503, 503",
    "/readiness?lag=1MB&mode=apply, 200, 503, 200, 503, 503",
    "/readiness?lag=1MB&mode=write, 200, 503, 200, 200, 503",
    "/replica?lag=1MB&mode=write, 503, 503, 200, 503, 503",
  })
  void aCheckAnswersAsPatroniDoes(
      String check, int serving, int cutOff, int inSync, int lagging, int arbiter)
      throws Exception {
    assertThat(codes(check)).containsExactly(serving, cutOff, inSync, lagging, arbiter);
  }

  @ParameterizedTest
  @CsvSource({"/, 200", "/primary, 200", "/replica, 503", "/readiness, 503"})
  void aMemberThatTakesOverFromPatroniPassesOnlyThePrimarysChecks(String check, int notServing)
      throws Exception {
    isTakingOver = true;
    try {
      assertThat(codes(check)).element(1).isEqualTo(notServing);
    } finally {
      isTakingOver = false;
    }
  }

  private static List<Integer> codes(String check) throws Exception {
    List<Integer> codes = new ArrayList<>();
    for (Observation each :
        List.of(
            Observations.primary(true),
            Observations.primary(false),
            Observations.standby(true, 0),
            Observations.standby(false, 2 * MEGABYTE),
            Observations.arbiter())) {
      member = each;
      codes.add(pages.get(check).statusCode());
    }
    return codes;
  }

  @Test
  void aStandbyThatReceivesNothingDoesNotKnowItsLag() throws Exception {
    member = Observations.cutOff();

    assertThat(pages.get("/replica").statusCode()).isEqualTo(200);
    assertThat(pages.get("/replica?lag=1TB").statusCode()).isEqualTo(503);
    assertThat(pages.get("/replica?replication_state=streaming").statusCode()).isEqualTo(503);
    assertThat(pages.get("/readiness").statusCode()).isEqualTo(503);
  }

  @Test
  void aLoadBalancerAsksByHEADOrOPTIONSAndGetsNoBody() throws Exception {
    member = Observations.primary(true);
    for (String method : List.of("HEAD", "OPTIONS")) {
      assertThat(ask(method, "/primary"))
          .as(method)
          .startsWith("HTTP/1.1 200")
          .endsWith("\r\n\r\n");
      assertThat(ask(method, "/replica"))
          .as(method)
          .startsWith("HTTP/1.1 503")
          .endsWith("\r\n\r\n");
    }
  }

  @Test
  void nothingCanBePosted() throws Exception {
    assertThat(
            pages
                .send("/primary", request -> request.POST(BodyPublishers.ofString("")))
                .statusCode())
        .isIn(404, 405);
  }

  @Test
  void aliveAlwaysSucceedsAndReadyFollowsTheMembersReadiness() throws Exception {
    member = Observations.primary(false);
    assertThat(pages.get("/alive").statusCode()).isEqualTo(200);
    assertThat(pages.get("/startup").statusCode()).as("its former name").isEqualTo(200);
    assertThat(pages.get("/ready").statusCode()).isEqualTo(500);

    member = Observations.primary(true);
    assertThat(pages.get("/ready").statusCode()).isEqualTo(200);
  }

  /** Sends a request like HAProxy's {@code option httpchk}: HTTP/1.0, without headers. */
  private static String ask(String method, String path) throws Exception {
    try (Socket socket = new Socket(InetAddress.getLoopbackAddress(), pages.port())) {
      OutputStream out = socket.getOutputStream();
      out.write(
          "%s %s HTTP/1.0\r\n\r\n".formatted(method, path).getBytes(StandardCharsets.US_ASCII));
      InputStream in = socket.getInputStream();
      return new String(in.readAllBytes(), StandardCharsets.US_ASCII);
    }
  }
}
