package dev.regent.node.metrics;

import dev.regent.node.postgres.api.WalUsage;
import dev.regent.node.report.Observation;
import dev.regent.protocol.messages.MemberStatus;
import dev.regent.protocol.status.ClusterStatus.Tone;
import dev.regent.protocol.status.Finding;
import dev.regent.protocol.values.Lsn;
import io.prometheus.metrics.core.metrics.CounterWithCallback;
import io.prometheus.metrics.core.metrics.GaugeWithCallback;
import io.prometheus.metrics.expositionformats.ExpositionFormatWriter;
import io.prometheus.metrics.expositionformats.ExpositionFormats;
import io.prometheus.metrics.instrumentation.jvm.JvmGarbageCollectorMetrics;
import io.prometheus.metrics.instrumentation.jvm.JvmMemoryMetrics;
import io.prometheus.metrics.instrumentation.jvm.JvmRuntimeInfoMetric;
import io.prometheus.metrics.instrumentation.jvm.JvmThreadsMetrics;
import io.prometheus.metrics.instrumentation.jvm.ProcessMetrics;
import io.prometheus.metrics.model.registry.PrometheusRegistry;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.time.Instant;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.Supplier;
import java.util.function.ToDoubleFunction;
import java.util.stream.Collectors;

/**
 * A member's metrics. Nothing is measured between two scrapes; PostgreSQL is asked about its slots
 * and its archive during one, and not waited for when it hangs.
 */
public final class Metrics {
  private static final List<String> ROLES = List.of("primary", "standby", "arbiter", "none");
  private static final long PATIENCE_MILLIS = 500;
  private static final double MILLIS = 1000;

  /** An answer is good for so long: each question is a session of PostgreSQL's. */
  private static final long FRESH_NANOS = 1_000_000_000L;

  private final PrometheusRegistry registry = new PrometheusRegistry();
  private final ExpositionFormats formats = ExpositionFormats.init();
  private final Supplier<Observation> member;
  private final Supplier<CompletionStage<WalUsage>> wal;
  private volatile WalUsage usage = WalUsage.NONE;
  private CompletableFuture<WalUsage> asked = CompletableFuture.completedFuture(usage);
  private long askedAt = System.nanoTime() - FRESH_NANOS;

  /** All that can be said of a member. */
  public Metrics(
      Supplier<Observation> member, Supplier<CompletionStage<WalUsage>> wal, Tally tally) {
    this.member = member;
    this.wal = wal;
    tally.register(registry);
    ofTheMember();
    ofTheLease(tally);
    ofReplication();
    ofWal();
    ofBackups();
    ProcessMetrics.builder().register(registry);
    JvmRuntimeInfoMetric.builder().register(registry);
    JvmMemoryMetrics.builder().register(registry);
    JvmThreadsMetrics.builder().register(registry);
    JvmGarbageCollectorMetrics.builder().register(registry);
  }

  /** Adds when this member's certificate expires. */
  public Metrics withCertificate(Supplier<Instant> expires) {
    gauge(
        "regent_certificate_expiration_timestamp_seconds",
        "When this member's certificate expires.",
        gauge -> gauge.call((double) expires.get().getEpochSecond()));
    return this;
  }

  /**
   * Adds how far other sites are behind.
   *
   * @param siteOf the site of a member; empty if it was removed since
   * @param lastSeen how many bytes each member was behind at the last look at the status: for those
   *     that a standby or the archive feeds
   */
  public Metrics withSites(
      Function<String, Optional<String>> siteOf, Supplier<Map<String, Long>> lastSeen) {
    gauge(
        "regent_site_lag_bytes",
        "WAL that no standby in another site has confirmed, as the primary sees it.",
        gauge -> {
          MemberStatus status = member.get().status();
          Map<String, Long> lags = new HashMap<>();
          if (status.role().equals("primary")) {
            lags.putAll(leastOfEachSite(lastSeen.get(), siteOf));
          }
          Map<String, Long> streaming = new HashMap<>();
          status
              .standbys()
              .forEach(it -> streaming.merge(it.member().name(), it.lagBytes(), Math::min));
          lags.putAll(leastOfEachSite(streaming, siteOf));
          siteOf.apply(status.member().name()).ifPresent(lags::remove);
          lags.forEach((site, lag) -> gauge.call((double) lag, site));
        },
        "site");
    return this;
  }

  private static Map<String, Long> leastOfEachSite(
      Map<String, Long> lags, Function<String, Optional<String>> siteOf) {
    Map<String, Long> least = new HashMap<>();
    lags.forEach(
        (member, lag) -> siteOf.apply(member).ifPresent(site -> least.merge(site, lag, Math::min)));
    return least;
  }

  /** Adds how much is wrong with the cluster, as this member sees it. */
  public Metrics withFindings(Supplier<List<Finding>> findings) {
    GaugeWithCallback.builder()
        .name("regent_findings")
        .help("What regent status names as wrong: bad now, or a warning before the next failure.")
        .labelNames("tone")
        .callback(
            gauge -> {
              List<Finding> found = findings.get();
              for (Tone tone : List.of(Tone.BAD, Tone.UNKNOWN, Tone.WARNING)) {
                gauge.call(
                    (double) found.stream().filter(it -> it.tone() == tone).count(), label(tone));
              }
            })
        .register(registry);
    GaugeWithCallback.builder()
        .name("regent_problems")
        .help("The number of current findings with this problem code; absent if there are none.")
        .labelNames("code", "tone")
        .callback(
            gauge ->
                findings.get().stream()
                    .collect(
                        Collectors.groupingBy(
                            it -> List.of(it.code().name(), label(it.tone())),
                            Collectors.counting()))
                    .forEach(
                        (labels, count) ->
                            gauge.call(count.doubleValue(), labels.toArray(String[]::new))))
        .register(registry);
    return this;
  }

  private static String label(Tone tone) {
    return tone.name().toLowerCase(Locale.ROOT);
  }

  /** In the format that the header {@code Accept} asks for. */
  public record Page(String contentType, String content) {}

  /** The metrics now. */
  public CompletionStage<Page> scrape(String accept) {
    return ask()
        .completeOnTimeout(usage, PATIENCE_MILLIS, TimeUnit.MILLISECONDS)
        .thenApplyAsync(
            now -> {
              usage = now;
              return write(formats.findWriter(accept));
            },
            Thread::startVirtualThread); // Not on the thread of the actors: it takes milliseconds.
  }

  /** One question at a time, however often metrics are scraped. */
  private synchronized CompletableFuture<WalUsage> ask() {
    long now = System.nanoTime();
    if (asked.isDone() && now - askedAt >= FRESH_NANOS) {
      askedAt = now;
      asked = wal.get().exceptionally(failure -> WalUsage.NONE).toCompletableFuture();
    }
    return asked.copy();
  }

  private Page write(ExpositionFormatWriter writer) {
    ByteArrayOutputStream content = new ByteArrayOutputStream();
    try {
      writer.write(content, registry.scrape());
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
    return new Page(writer.getContentType(), content.toString(StandardCharsets.UTF_8));
  }

  private void ofTheMember() {
    gauge(
        "regent_role",
        "1 for the role that this member has.",
        gauge -> {
          String role = member.get().status().role();
          ROLES.forEach(each -> gauge.call(is(each.equals(role)), each));
        },
        "role");
    value("regent_ready", "1 while this member is ready.", now -> is(now.status().ready()));
    value("regent_postgres_up", "1 while PostgreSQL runs and answers.", now -> is(now.running()));
    value(
        "regent_epoch",
        "The epoch of the newest cluster state that this member knows.",
        now -> now.status().clusterState().map(known -> known.epoch().number()).orElse(0L));
    value("regent_timeline", "PostgreSQL's timeline.", now -> now.status().timeline());
    value(
        "regent_paused",
        "1 while automatic failover is paused.",
        now -> is(now.status().clusterState().filter(known -> known.paused()).isPresent()));
  }

  private void ofTheLease(Tally tally) {
    value("regent_client_access", "1 while clients can write here.", now -> is(now.serves()));
    value(
        "regent_lease_remaining_seconds",
        "What is left of the primary's lease.",
        now -> now.status().leaseLeftMillis() / MILLIS);
    value(
        "regent_witnesses_answering",
        "Witnesses that acknowledge this primary's heartbeats.",
        now -> now.answering().size());
    value(
        "regent_heartbeat_round_trip_seconds",
        "From a heartbeat to its acknowledgement by a majority, the last time.",
        now -> tally.roundTripSeconds());
  }

  private void ofReplication() {
    value(
        "regent_wal_position_bytes",
        "How far this member's WAL reaches.",
        now -> now.status().lsn().bytesAfter(Lsn.ZERO));
    gauge(
        "regent_replication_lag_bytes",
        "WAL of the primary that this standby has not received.",
        gauge -> member.get().lag().ifPresent(lag -> gauge.call((double) lag.unreceived())));
    gauge(
        "regent_replay_lag_bytes",
        "WAL of the primary that this standby has not replayed: its queries do not see it.",
        gauge -> member.get().lag().ifPresent(lag -> gauge.call((double) lag.unreplayed())));
    value(
        "regent_replay_delay_seconds",
        "How long after each commit this standby replays that, as configured.",
        now -> now.status().replayDelayMillis() / MILLIS);
    value("regent_in_sync", "1 for a standby that may take over.", now -> is(now.inSync()));
    value(
        "regent_in_sync_standbys",
        "Standbys that may take over.",
        now -> now.status().clusterState().map(known -> known.inSync().copies().size()).orElse(0));
    gauge(
        "regent_standby_lag_bytes",
        "WAL that a standby has not confirmed, as the primary sees it.",
        gauge ->
            standbys().forEach(each -> gauge.call((double) each.lagBytes(), each.member().name())),
        "standby");
    gauge(
        "regent_standby_lag_seconds",
        "For how long a standby has not confirmed what it should, as the primary sees it.",
        gauge ->
            member.get().lateSeconds().forEach((standby, late) -> gauge.call(late, standby.name())),
        "standby");
  }

  private List<MemberStatus.Standby> standbys() {
    return member.get().status().standbys();
  }

  private void ofWal() {
    gauge(
        "regent_replication_slot_retained_bytes",
        "WAL that a replication slot keeps on the disk.",
        gauge ->
            usage.slots().forEach(slot -> gauge.call((double) slot.retainedBytes(), slot.name())),
        "slot");
    gauge(
        "regent_replication_slot_active",
        "1 while somebody streams by that slot.",
        gauge -> usage.slots().forEach(slot -> gauge.call(is(slot.active()), slot.name())),
        "slot");
    gauge(
        "regent_replication_slot_state",
        "1 for the state of each logical slot: failover, local, unsupported or lost, on a standby copy or former.",
        gauge ->
            usage.slots().stream()
                .flatMap(slot -> slot.logical().stream())
                .forEach(
                    slot ->
                        gauge.call(1, slot.name(), slot.state().name().toLowerCase(Locale.ROOT))),
        "slot",
        "state");
    lastTime(
        "regent_archive_last_success_timestamp_seconds",
        "When a WAL segment was last archived; nothing if none ever was.",
        WalUsage.Archive::lastSeconds);
    counter(
        "regent_archive_segments_total",
        "WAL segments that were archived.",
        counter -> usage.archive().ifPresent(archive -> counter.call((double) archive.archived())));
    counter(
        "regent_archive_failures_total",
        "Failed attempts to archive a WAL segment.",
        counter -> usage.archive().ifPresent(archive -> counter.call((double) archive.failed())));
  }

  private void ofBackups() {
    gauge(
        "regent_archive_waiting_segments",
        "Complete WAL segments that this primary has not archived.",
        gauge -> usage.archive().ifPresent(archive -> gauge.call((double) archive.waiting())));
    lastTime(
        "regent_backup_last_end_timestamp_seconds",
        "When the last backup ended; nothing if none ever did.",
        archive -> (double) archive.backupSeconds());
  }

  /** Nothing as long as it has not happened. */
  private void lastTime(String name, String help, Function<WalUsage.Archive, Double> seconds) {
    gauge(
        name,
        help,
        gauge -> usage.archive().map(seconds).filter(last -> last > 0).ifPresent(gauge::call));
  }

  private void value(String name, String help, ToDoubleFunction<Observation> value) {
    gauge(name, help, gauge -> gauge.call(value.applyAsDouble(member.get())));
  }

  private void gauge(
      String name, String help, Consumer<GaugeWithCallback.Callback> values, String... labels) {
    GaugeWithCallback.builder()
        .name(name)
        .help(help)
        .labelNames(labels)
        .callback(values)
        .register(registry);
  }

  private void counter(String name, String help, Consumer<CounterWithCallback.Callback> values) {
    CounterWithCallback.builder().name(name).help(help).callback(values).register(registry);
  }

  private static double is(boolean so) {
    return so ? 1 : 0;
  }
}
