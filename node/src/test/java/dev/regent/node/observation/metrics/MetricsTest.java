package dev.regent.node.observation.metrics;

import static org.assertj.core.api.Assertions.assertThat;

import dev.regent.core.decision.state.Event;
import dev.regent.core.decision.state.Moment;
import dev.regent.core.report.Change;
import dev.regent.node.addresses.PathProbe.Port;
import dev.regent.node.http.MetricsRoutes;
import dev.regent.node.http.Observations;
import dev.regent.node.http.Pages;
import dev.regent.node.observation.status.Incident;
import dev.regent.node.observation.status.Statuses;
import dev.regent.node.postgres.values.WalUsage;
import dev.regent.protocol.messages.MemberStatus;
import dev.regent.protocol.status.ReplayStatus;
import dev.regent.protocol.values.Epoch;
import java.net.http.HttpResponse;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

class MetricsTest {
  private static final WalUsage USAGE =
      new WalUsage(
          List.of(new WalUsage.Slot("regent_s", true, 4096, Optional.empty())),
          Optional.of(new WalUsage.Archive(1.7e9, 12, 3, false, 2, 1_600_000_000, true)),
          List.of(new WalUsage.Holder("slot", "cdc", 70)),
          List.of(new WalUsage.DatabaseAge("app", 90, 5)));

  private final Tally tally = new Tally();

  @Test
  void aPrimaryExportsItsMetrics() throws Exception {
    tally.count(
        new Event.LeaseExtended(new Epoch(2), new Moment(1_000_000_000L), new Moment(0)),
        2_000_000L);
    tally.count(
        new Change(
            Change.Kind.FAILOVER,
            "",
            Map.of("cause", "silent", "stagesMillis", Map.of("voted", 20L))));
    tally.countRejected();
    tally.count(new Change(Change.Kind.SESSIONS, "", Map.of("state", "held")));
    tally.count(new Change(Change.Kind.SESSIONS, "", Map.of("state", "continued")));
    Metrics metrics =
        new Metrics(
            () -> Observations.primary(true),
            () -> CompletableFuture.completedFuture(USAGE),
            tally);
    metrics.withSites(
        member -> Optional.ofNullable(Map.of("s", "b", "archived", "c", "old", "").get(member)),
        () -> Map.of("s", 1L, "archived", 900L, "old", 50L, "removed", 2L));

    try (Pages pages = Pages.open(new MetricsRoutes(metrics).routes())) {
      HttpResponse<String> page = pages.get("/metrics");

      assertThat(page.headers().firstValue("content-type").orElse("")).startsWith("text/plain");
      assertThat(page.body().lines())
          .contains(
              "regent_role{role=\"primary\"} 1.0",
              "regent_role{role=\"standby\"} 0.0",
              "regent_epoch 2.0",
              "regent_xmin_horizon_age{holder=\"cdc\",kind=\"slot\"} 70.0",
              "regent_database_xid_age{database=\"app\"} 90.0",
              "regent_database_multixact_age{database=\"app\"} 5.0",
              "regent_client_access 1.0",
              "regent_sessions_held 0.0",
              "regent_session_holds_total{outcome=\"continued\"} 1.0",
              "regent_session_holds_total{outcome=\"reset\"} 0.0",
              "regent_lease_remaining_seconds 0.84",
              "regent_witnesses_answering 2.0",
              "regent_heartbeat_round_trip_seconds 0.002",
              "regent_standby_lag_bytes{standby=\"s\"} 72.0",
              "regent_site_lag_bytes{site=\"b\"} 72.0",
              "regent_site_lag_bytes{site=\"c\"} 900.0",
              "regent_site_lag_bytes{site=\"\"} 50.0",
              "regent_standby_lag_seconds{standby=\"s\"} 0.25",
              "regent_promotions_total{cause=\"silent\",kind=\"failover\"} 1.0",
              "regent_promotion_stage_seconds_sum{stage=\"voted\"} 0.02",
              "regent_requests_refused_total{request=\"heartbeat\"} 0.0",
              "regent_messages_rejected_total 1.0",
              "regent_replication_slot_retained_bytes{slot=\"regent_s\"} 4096.0",
              "regent_archive_last_success_timestamp_seconds 1.7E9",
              "regent_archive_failures_total 3.0",
              "regent_archive_waiting_segments 2.0",
              "regent_backup_last_end_timestamp_seconds 1.6E9");
      assertThat(page.body()).contains("jvm_memory_used_bytes", "process_cpu_seconds_total");
    }
  }

  @Test
  void concurrentScrapesShareOneQuery() {
    AtomicInteger questions = new AtomicInteger();
    Metrics metrics =
        new Metrics(
            Observations::arbiter,
            () -> {
              questions.incrementAndGet();
              return new CompletableFuture<>();
            },
            tally);
    for (int i = 0; i < 20; i++) {
      metrics.scrape("");
    }

    assertThat(questions).hasValue(1);
  }

  @Test
  void anArchiveThatNeverGotAnythingHasNoLastTime() {
    WalUsage usage =
        new WalUsage(List.of(), Optional.of(new WalUsage.Archive(0, 0, 3, true, 0, 0, true)));
    Metrics metrics =
        new Metrics(Observations::arbiter, () -> CompletableFuture.completedFuture(usage), tally);

    assertThat(metrics.scrape("").toCompletableFuture())
        .succeedsWithin(Duration.ofSeconds(10))
        .satisfies(
            page ->
                assertThat(page.content())
                    .contains("regent_archive_failures_total 3.0")
                    .doesNotContain("regent_archive_last_success_timestamp_seconds 0"));
  }

  @Test
  void theCertificatesExpiryTimeIsExported() {
    Metrics metrics =
        new Metrics(Observations::arbiter, CompletableFuture::new, tally)
            .withCertificate(() -> Instant.ofEpochSecond(2_000_000_000));

    assertThat(metrics.scrape("").toCompletableFuture())
        .succeedsWithin(Duration.ofSeconds(10))
        .satisfies(
            page ->
                assertThat(page.content())
                    .contains("regent_certificate_expiration_timestamp_seconds 2.0E9"));
  }

  @Test
  void theFailoverEstimateIsInfiniteWithoutASuccessorAndAbsentWithoutAPrimary() {
    assertThat(failoverEstimate(replaying(Optional.of(30_000L)))).containsExactly("30.2");
    assertThat(failoverEstimate(replaying(Optional.empty()))).containsExactly("+Inf");
    assertThat(failoverEstimate(new Incident().withoutStandby())).containsExactly("+Inf");
    assertThat(failoverEstimate(new Incident().down(Statuses.P, Port.REFUSED))).isEmpty();
  }

  private static Incident replaying(Optional<Long> millis) {
    return new Incident()
        .change(Statuses.S, it -> it.replay(Optional.of(new ReplayStatus(1 << 25, millis))));
  }

  private static List<String> failoverEstimate(Incident incident) {
    String name = "regent_failover_estimate_seconds ";
    Metrics metrics =
        new Metrics(
                Observations::arbiter, () -> CompletableFuture.completedFuture(USAGE), new Tally())
            .withFailoverTime(() -> Optional.of(incident.seenBy(Statuses.A)));
    return metrics
        .scrape("")
        .toCompletableFuture()
        .join()
        .content()
        .lines()
        .filter(line -> line.startsWith(name))
        .map(line -> line.substring(name.length()))
        .toList();
  }

  @Test
  void aPostgresThatHangsIsNotWaitedFor() {
    Metrics metrics = new Metrics(Observations::arbiter, CompletableFuture::new, tally);

    assertThat(metrics.scrape("").toCompletableFuture())
        .succeedsWithin(Duration.ofSeconds(10))
        .satisfies(page -> assertThat(page.content()).contains("regent_ready 1.0"));
  }

  @Test
  void theMetricsCoverAThousandSlotsInLessThanHalfAMegabyte() {
    List<WalUsage.Slot> slots =
        IntStream.range(0, 1000)
            .mapToObj("%063d"::formatted)
            .map(
                name ->
                    new WalUsage.Slot(
                        name,
                        true,
                        1,
                        Optional.of(
                            new MemberStatus.Slot(name, "", 1, MemberStatus.SlotState.FAILOVER))))
            .toList();
    WalUsage usage = new WalUsage(slots, Optional.empty());
    Metrics metrics =
        new Metrics(
            () -> Observations.primary(true),
            () -> CompletableFuture.completedFuture(usage),
            tally);

    String page = metrics.scrape("").toCompletableFuture().join().content();

    assertThat(page.lines().filter(it -> it.startsWith("regent_replication_slot_"))).hasSize(3000);
    assertThat(page.length()).isLessThan(500_000);
  }
}
