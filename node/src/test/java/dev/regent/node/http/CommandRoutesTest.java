package dev.regent.node.http;

import static org.assertj.core.api.Assertions.assertThat;

import java.net.http.HttpRequest.BodyPublishers;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;

class CommandRoutesTest {
  private static Pages pages;

  @BeforeAll
  static void start() throws Exception {
    pages =
        Pages.open(
            new CommandRoutes(
                    (order, words, terminal) ->
                        CompletableFuture.completedStage(
                            Optional.of("%s %s %s".formatted(order, words, terminal))
                                .filter(output -> !words.isEmpty())))
                .routes());
  }

  @AfterAll
  static void stop() {
    pages.close();
  }

  @Test
  void argumentsArePassedInOrder() throws Exception {
    assertThat(pages.get("/regent/command?word=url&word=--hosts&word=a%20b&terminal=yes").body())
        .isEqualTo("false [url, --hosts, a b] true");
  }

  @Test
  void aPostRequestMayChangeTheCluster() throws Exception {
    assertThat(
            pages
                .send(
                    "/regent/command?word=pause", request -> request.POST(BodyPublishers.noBody()))
                .body())
        .isEqualTo("true [pause] false");
  }

  @Test
  void aCommandThatTheNodeDoesNotRunReturns503() throws Exception {
    assertThat(pages.get("/regent/command").statusCode()).isEqualTo(503);
  }
}
