package dev.regent.docker;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import dev.regent.testing.Area;
import dev.regent.testing.Await;
import dev.regent.testing.cluster.RunningWriter;
import dev.regent.testing.cluster.TestCluster;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.URI;
import java.net.URLEncoder;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.net.http.HttpResponse.BodyHandlers;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;

/** Tests what load balancers, monitoring and the history show of a cluster and its failover. */
@OnContainers
@Area("clients")
final class ObserveIT {
  /** Prevents all logins for three seconds, so that PostgreSQL appears to hang. */
  private static final String NOBODY_CAN_CONNECT =
      "begin; lock table pg_database, pg_authid in access exclusive mode; select pg_sleep(3); commit";

  /** The second hook is refused, which adds an entry to the history. */
  private static final Map<String, String> HOOKS =
      Map.of(
          "hooks.failover",
          "cat>/tmp/failover.json",
          "hooks.access",
          "http://%s:7626/primary".formatted(Member.ARBITER.address()));

  private static final HttpClient HTTP =
      HttpClient.newBuilder()
          .version(HttpClient.Version.HTTP_1_1)
          .connectTimeout(Duration.ofSeconds(1))
          .build();

  @Test
  void theHealthCheckOfAHealthyPrimaryAlwaysReturns200(ContainerCluster cluster) {
    cluster.redundant(CommitLevel.REMOTE_APPLY);
    Member primary = cluster.primary();
    Instant begin = Instant.now();
    try (HealthCheck check = HealthCheck.begin(primary, "/primary")) {
      cluster.network().cutGossip(primary);
      cluster.awaitLogLine(primary, begin, "restarting gossip");
      cluster.network().heal(primary);
      cluster.awaitLogLine(primary, begin, "watching the other members by gossip");
      cluster.sql(primary, NOBODY_CAN_CONNECT);

      assertThat(check.codes()).containsOnly(200);
      Output.measured(
          "/primary: median of %d answers".formatted(check.codes().size()), check.median());
    }
    cluster.awaitRedundant();
  }

  @Test
  void aFailoverShowsInHealthChecksMetricsHooksAndTheHistory(ContainerCluster cluster)
      throws IOException {
    cluster.redundant(CommitLevel.REMOTE_APPLY);
    cluster.startBeside("haproxy", "haproxy");
    cluster.startBeside("observe", "prometheus");
    Member old = cluster.primary();
    Member next = old.partner();
    cluster.renew(next, HOOKS);
    everyRouteAnswers(old, next);
    new Await()
        .until(
            "HAProxy's reader is on " + next,
            TestCluster.TIMEOUT,
            () -> isRecovering(cluster, old));
    new Await().until("Prometheus sees " + old, TestCluster.TIMEOUT, () -> serves(old));
    assertThat(
            cluster
                .execBeside("observe", "prometheus", metrics(old), "promtool", "check", "metrics")
                .orFail()
                .errors())
        .as("names and units by Prometheus' conventions")
        .isEmpty();
    RunningWriter run = cluster.writeTo("haproxy:5000");
    Path events = Output.file("events", "followed.txt");
    Process follower =
        cluster.start(Member.ARBITER, events, "timeout", "600", "regent", "events", "--follow");
    CompletableFuture<Boolean> streamed = failoverIn(next);

    try (HealthCheck before = HealthCheck.begin(old, "/primary");
        HealthCheck after = HealthCheck.begin(next, "/primary")) {
      cluster.network().isolate(old); // HAProxy and these checks still reach it.
      cluster.await("the other takes over", now -> now.serves(next.service()));
      run.awaitWrites();
      assertThat(code("GET", next, "/primary")).isEqualTo(200);
      assertThat(before.endedBefore(after)).as("one /primary at a time").isTrue();
    }
    new Await().until("Prometheus sees " + next, TestCluster.TIMEOUT, () -> serves(next));
    assertThat(metric("regent_promotions_total{kind=\"failover\"} > 0")).isNotEmpty();
    String told = next + " is primary, ";
    new Await()
        .until("regent events tells it", TestCluster.TIMEOUT, () -> read(events).contains(told));
    follower.destroy();
    assertThat(streamed).as("/regent/events").succeedsWithin(TestCluster.TIMEOUT).isEqualTo(true);
    new Await()
        .until(
            "the hook's command gets it",
            TestCluster.TIMEOUT,
            () -> cluster.tryExec(next, "cat", "/tmp/failover.json").output().contains(told));
    cluster.network().heal(old);
    cluster.awaitRedundant();

    run.finish().assertNothingLost();
    everyRouteAnswers(next, old);
    assertThat(history(cluster))
        .anySatisfy(
            entry -> {
              assertThat(entry.path("kind").asText()).isEqualTo("failover");
              assertThat(entry.path("facts").path("from").asText()).isEqualTo(old.service());
              assertThat(entry.path("facts").path("stagesMillis").has("open")).isTrue();
            })
        .anySatisfy(
            entry -> {
              assertThat(entry.path("member").asText()).isEqualTo(next.service());
              assertThat(entry.path("sentence").asText())
                  .startsWith("the hook for access failed: HTTP status 4");
            });
  }

  /** Returns a future that completes when this member's events include a failover. */
  private static CompletableFuture<Boolean> failoverIn(Member member) {
    URI uri = URI.create("http://127.0.0.1:%d/regent/events".formatted(member.managementPort()));
    return HTTP.sendAsync(HttpRequest.newBuilder(uri).build(), BodyHandlers.ofLines())
        .thenApplyAsync(response -> response.body().anyMatch("event:failover"::equals));
  }

  private static String read(Path file) {
    try {
      return Files.readString(file);
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  private static void everyRouteAnswers(Member primary, Member standby) {
    // A standby whose replay has lagged fails this check until commits wait for its replay again.
    Await await = new Await();
    await.until("/sync succeeds", TestCluster.TIMEOUT, () -> code("GET", standby, "/sync") == 200);
    for (String method : List.of("GET", "HEAD", "OPTIONS")) {
      for (String path : List.of("/", "/primary", "/read-write", "/leader")) {
        assertThat(code(method, primary, path)).as(method + path).isEqualTo(200);
        assertThat(code(method, standby, path)).as(method + path).isEqualTo(503);
        assertThat(code(method, Member.ARBITER, path)).as(method + path).isEqualTo(503);
      }
      for (String path :
          List.of("/replica?lag=1MB&replication_state=streaming", "/sync", "/quorum")) {
        assertThat(code(method, primary, path)).as(method + path).isEqualTo(503);
        assertThat(code(method, standby, path)).as(method + path).isEqualTo(200);
      }
      for (String path :
          List.of(
              "/read-only",
              "/read-only-sync",
              "/read-only-quorum",
              "/health",
              "/readiness?lag=1MB",
              "/readiness?lag=1MB&mode=write",
              "/liveness")) {
        assertThat(code(method, primary, path)).as(method + path).isEqualTo(200);
        assertThat(code(method, standby, path)).as(method + path).isEqualTo(200);
      }
      assertThat(code(method, standby, "/async")).as(method).isEqualTo(503);
    }
    for (String path :
        List.of(
            "/metrics",
            "/regent/history",
            "/regent/status",
            "/cluster/members",
            "/alive",
            "/ready")) {
      assertThat(code("GET", primary, path)).as(path).isEqualTo(200);
    }
  }

  /** Whether HAProxy's read-only port leads to a standby. */
  private static boolean isRecovering(ContainerCluster cluster, Member from) {
    String script =
        "PGPASSWORD=$(cat /run/regent/secrets/app) psql -h haproxy -p 5001 -U app -d app -XAtc"
            + " 'select pg_is_in_recovery()'";
    return cluster.tryExec(from, "sh", "-c", script).output().strip().equals("t");
  }

  private static boolean serves(Member member) {
    return !metric("regent_client_access{member=\"%s\"} == 1".formatted(member)).isEmpty();
  }

  /** Queries Prometheus; the result is empty while it does not answer. */
  private static JsonNode metric(String query) {
    HttpRequest request =
        HttpRequest.newBuilder(
                URI.create(
                    "http://127.0.0.1:9090/api/v1/query?query="
                        + URLEncoder.encode(query, StandardCharsets.UTF_8)))
            .build();
    try {
      HttpResponse<String> response = HTTP.send(request, BodyHandlers.ofString());
      return new ObjectMapper().readTree(response.body()).path("data").path("result");
    } catch (IOException e) {
      return new ObjectMapper().createArrayNode();
    } catch (InterruptedException e) {
      throw interrupted(e);
    }
  }

  private static List<JsonNode> history(ContainerCluster cluster) throws IOException {
    String lines = cluster.exec(Member.ARBITER, "regent", "history", "--json").output();
    return new ObjectMapper().readerFor(JsonNode.class).<JsonNode>readValues(lines).readAll();
  }

  private static String metrics(Member member) throws IOException {
    URI uri = URI.create("http://127.0.0.1:%d/metrics".formatted(member.managementPort()));
    try {
      return HTTP.send(HttpRequest.newBuilder(uri).build(), BodyHandlers.ofString()).body();
    } catch (InterruptedException e) {
      throw interrupted(e);
    }
  }

  private static int code(String method, Member member, String path) {
    try {
      return HealthCheck.code(method, member, path);
    } catch (IOException e) {
      throw new AssertionError(member + path, e);
    }
  }

  private static IllegalStateException interrupted(InterruptedException e) {
    Thread.currentThread().interrupt();
    return new IllegalStateException("interrupted", e);
  }
}
