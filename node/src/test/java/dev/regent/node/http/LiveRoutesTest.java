package dev.regent.node.http;

import static org.assertj.core.api.Assertions.assertThat;

import dev.regent.node.http.port.Connection;
import dev.regent.protocol.status.ClusterStatus;
import dev.regent.protocol.status.ClusterStatusBuilder;
import java.io.BufferedReader;
import java.io.InputStreamReader;
import java.net.InetSocketAddress;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.atomic.AtomicInteger;
import org.apache.pekko.http.javadsl.model.HttpRequest;
import org.apache.pekko.http.javadsl.model.HttpResponse;
import org.apache.pekko.http.javadsl.model.StatusCodes;
import org.apache.pekko.japi.function.Function;
import org.apache.pekko.stream.javadsl.Sink;
import org.apache.pekko.util.ByteString;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

@Timeout(60)
class LiveRoutesTest {
  private final AtomicInteger asked = new AtomicInteger();
  private volatile CompletableFuture<String> first = CompletableFuture.completedFuture("at once");
  private Pages pages;

  @BeforeEach
  void open() throws Exception {
    pages = Pages.open(new LiveRoutes(this::status).routes());
  }

  @AfterEach
  void close() {
    pages.close();
  }

  private CompletionStage<ClusterStatus> status() {
    int number = asked.incrementAndGet();
    ClusterStatus document = ClusterStatusBuilder.builder().leaseMillis(number).build();
    return number == 1
        ? first.thenApply(done -> document)
        : CompletableFuture.completedStage(document);
  }

  @Test
  void viewersShareOnePollThatStopsWhenTheLastOneLeaves() throws Exception {
    assertThat(asked).hasValue(0);
    try (BufferedReader one = view();
        BufferedReader other = view()) {
      int seen = next(one);
      while (next(one) < seen + 3) {}
      assertThat(next(other)).isLessThanOrEqualTo(asked.get());
    }
    int before = -1;
    // The polling stops once the server notices that the connections are closed.
    while (before != asked.get()) {
      before = asked.get();
      Thread.sleep(1500);
    }
  }

  @Test
  void anAnswerThatComesLateIsNotShownAfterANewerOne() throws Exception {
    first = new CompletableFuture<>();
    try (BufferedReader viewer = view()) {
      assertThat(next(viewer)).isEqualTo(2);
      first.complete("at last");
      assertThat(next(viewer)).isEqualTo(3);
    }
  }

  /** A client with one IPv6 address has 2^64 of them, and may use all at once. */
  @Test
  void oneNetworkDoesNotTakeAllStreams() throws Exception {
    CompletableFuture<ClusterStatus> status = new CompletableFuture<>();
    Function<HttpRequest, CompletionStage<HttpResponse>> live =
        new LiveRoutes(() -> status).routes().handler(pages.system());
    List<HttpResponse> begun = new ArrayList<>();
    for (int number = 0; number <= LiveRoutes.MOST_OF_ONE; number++) {
      begun.add(ask(live, "2001:db8::" + Integer.toHexString(number)));
    }
    assertThat(begun).allMatch(response -> response.status().isSuccess());
    List<CompletionStage<Optional<ByteString>>> seen =
        begun.stream()
            .map(
                response ->
                    response.entity().getDataBytes().runWith(Sink.headOption(), pages.system()))
            .toList();

    assertThat(ask(live, "2001:db8::ffff").status()).isEqualTo(StatusCodes.SERVICE_UNAVAILABLE);
    assertThat(ask(live, "2001:db8:0:1::1").status()).isEqualTo(StatusCodes.OK);
    status.complete(ClusterStatusBuilder.builder().build());
    assertThat(seen.stream().filter(one -> one.toCompletableFuture().join().isPresent()))
        .hasSize(LiveRoutes.MOST_OF_ONE);
  }

  private static HttpResponse ask(
      Function<HttpRequest, CompletionStage<HttpResponse>> live, String address) throws Exception {
    Connection connection =
        new Connection(new InetSocketAddress(address, 0).getAddress(), false, Optional.empty());
    return live.apply(connection.mark(HttpRequest.create("/regent/live")))
        .toCompletableFuture()
        .join();
  }

  private BufferedReader view() throws Exception {
    var connection =
        URI.create("http://127.0.0.1:%d/regent/live".formatted(pages.port()))
            .toURL()
            .openConnection();
    return new BufferedReader(
        new InputStreamReader(connection.getInputStream(), StandardCharsets.UTF_8));
  }

  private static int next(BufferedReader events) throws Exception {
    String line = events.readLine();
    while (!line.startsWith("data:")) {
      line = events.readLine();
    }
    return Integer.parseInt(line.replaceAll(".*leaseMillis\":(\\d+).*", "$1"));
  }
}
