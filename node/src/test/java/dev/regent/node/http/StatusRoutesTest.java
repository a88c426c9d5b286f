package dev.regent.node.http;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.ObjectMapper;
import dev.regent.node.observation.status.Answers;
import dev.regent.node.observation.status.Statuses;
import dev.regent.node.settings.NodeSettings;
import java.net.http.HttpRequest.BodyPublishers;
import java.net.http.HttpResponse;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

class StatusRoutesTest {
  private static volatile CompletableFuture<Answers> answers = new CompletableFuture<>();

  private static Pages pages;

  @BeforeAll
  static void start() throws Exception {
    NodeSettings settings = Statuses.settings(7626);
    pages =
        Pages.open(
            new StatusRoutes(() -> settings, Statuses.currentMembers(settings), () -> answers)
                .routes());
  }

  @AfterAll
  static void stop() {
    pages.close();
  }

  @BeforeEach
  void everybodyIsWell() {
    answers = CompletableFuture.completedFuture(Statuses.answers(List.of(Statuses.primary(true))));
  }

  @Test
  void theStatusRouteReturnsTheStatusDocument() throws Exception {
    HttpResponse<String> response = get("/regent/status");

    assertThat(response.statusCode()).isEqualTo(200);
    assertThat(response.headers().firstValue("content-type")).contains("application/json");
    assertThat(new ObjectMapper().readTree(response.body()))
        .isEqualTo(
            new ObjectMapper().readTree(Statuses.document(Statuses.primary(true)).toString()));
  }

  @Test
  void aFailedStatusQueryReturns503() throws Exception {
    answers = CompletableFuture.failedFuture(new IllegalStateException("no coordinator"));

    assertThat(get("/regent/status").statusCode()).isEqualTo(503);
  }

  @Test
  void aStatusQueryThatHangsReturns503() throws Exception {
    answers = new CompletableFuture<>();

    assertThat(get("/regent/status").statusCode()).isEqualTo(503);
  }

  @Test
  void nothingCanBeChanged() throws Exception {
    HttpResponse<String> response =
        pages.send("/regent/status", request -> request.PUT(BodyPublishers.ofString("")));

    assertThat(response.statusCode()).isEqualTo(405);
  }

  private static HttpResponse<String> get(String path) throws Exception {
    return pages.get(path);
  }
}
