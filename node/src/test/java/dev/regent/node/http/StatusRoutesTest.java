package dev.regent.node.http;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.ObjectMapper;
import dev.regent.node.observation.status.Answers;
import dev.regent.node.observation.status.Statuses;
import dev.regent.node.settings.NodeSettings;
import java.net.http.HttpRequest.BodyPublishers;
import java.net.http.HttpResponse;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.Stream;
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

  @Test
  void thousandsOfClientsShareCollectionsThatBeginAfterTheirRequests() {
    NodeSettings settings = Statuses.settings(7626);
    AtomicInteger collections = new AtomicInteger();
    StatusRoutes routes =
        new StatusRoutes(
            () -> settings,
            Statuses.currentMembers(settings),
            () -> {
              collections.incrementAndGet();
              return answers;
            });
    long start = System.nanoTime();

    Stream.generate(routes::document)
        .limit(5000)
        .toList()
        .forEach(it -> it.toCompletableFuture().join());

    long intervals =
        Duration.ofNanos(System.nanoTime() - start).dividedBy(StatusRoutes.MIN_INTERVAL);
    assertThat(collections.get()).isLessThanOrEqualTo((int) intervals + 1);
    int before = collections.get();
    routes.document().toCompletableFuture().join();
    assertThat(collections).as("no result is reused").hasValue(before + 1);
  }
}
