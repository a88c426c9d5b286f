package dev.regent.node.observation.metrics;

import dev.regent.core.report.Observation;
import dev.regent.node.observation.SharedCall;
import dev.regent.node.postgres.values.WalUsage;
import dev.regent.node.runtime.Threads;
import dev.regent.protocol.messages.MemberStatus;
import dev.regent.protocol.status.ClusterStatus;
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
import java.time.Duration;
import java.time.Instant;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.Supplier;
import java.util.function.ToDoubleFunction;
import java.util.stream.Collectors;

/**
 * A member's Prometheus metrics. Values are read only during a scrape. A scrape queries PostgreSQL
 * for slots and archiving, and uses the previous values if PostgreSQL hangs.
 */
public final class Metrics {
  private static final List<String> ROLES = List.of("primary", "standby", "arbiter", "none");
  private static final long QUERY_TIMEOUT_MILLIS = 500;
  private static final double MILLIS_PER_SECOND = 1000;

  /** How long a query's result is reused, because each query costs a PostgreSQL session. */
  private static final Duration CACHE_LIFETIME = Duration.ofSeconds(1);

  private final PrometheusRegistry registry = new PrometheusRegistry();
  private final ExpositionFormats formats = ExpositionFormats.init();
  private final Supplier<Observation> member;
  private final SharedCall<WalUsage> wal;
  private volatile WalUsage usage = WalUsage.NONE;

  /** Registers the metrics that every member has. */
  public Metrics(
      Supplier<Observation> member, Supplier<CompletionStage<WalUsage>> wal, Tally tally) {
    this.member = member;
    this.wal =
        new SharedCall<>(CACHE_LIFETIME, () -> wal.get().exceptionally(failure -> WalUsage.NONE));
    tally.register(registry);
    addMemberMetrics();
    addLeaseMetrics(tally);
    ofReplication();
    ofWal();
    ofBackups();
    ofVacuum();
    ProcessMetrics.builder().register(registry);
    JvmRuntimeInfoMetric.builder().register(registry);
    JvmMemoryMetrics.builder().register(registry);
    JvmThreadsMetrics.builder().register(registry);
    JvmGarbageCollectorMetrics.builder().register(registry);
  }

  /** Returns the registry, in which add-ons register their metrics. */
  public PrometheusRegistry registry() {
    return registry;
  }

  /** Adds the names of this member and its cluster, which the scrape configuration should match. */
  public Metrics withNames(String cluster, String name) {
    gauge(
        "regent_member",
        "Always 1; the labels are the names in this member's configuration.",
        gauge -> gauge.call(1, cluster, name),
        "cluster_name",
        "member_name");
    return this;
  }

  /** Adds the expiry time of this member's certificate. */
  public Metrics withCertificate(Supplier<Instant> expires) {
    gauge(
        "regent_certificate_expiration_timestamp_seconds",
        "When this member's certificate expires.",
        gauge -> gauge.call((double) expires.get().getEpochSecond()));
    return this;
  }

  /**
   * Adds the replication lag of the other sites.
   *
   * @param siteOf returns a member's site; empty if the member has been removed
   * @param lastSeen each member's lag in bytes, from the latest cluster status. Unlike the
   *     primary's own figures, it includes standbys that receive WAL from another standby or from
   *     the archive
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
            lags.putAll(minimumPerSite(lastSeen.get(), siteOf));
          }
          Map<String, Long> streaming = new HashMap<>();
          status
              .standbys()
              .forEach(it -> streaming.merge(it.member().name(), it.lagBytes(), Math::min));
          lags.putAll(minimumPerSite(streaming, siteOf));
          siteOf.apply(status.member().name()).ifPresent(lags::remove);
          lags.forEach((site, lag) -> gauge.call((double) lag, site));
        },
        "site");
    return this;
  }

  private static Map<String, Long> minimumPerSite(
      Map<String, Long> lags, Function<String, Optional<String>> siteOf) {
    Map<String, Long> least = new HashMap<>();
    lags.forEach(
        (member, lag) -> siteOf.apply(member).ifPresent(site -> least.merge(site, lag, Math::min)));
    return least;
  }

  /** Adds the estimate of the latest cluster status, if that status shows a primary. */
  public Metrics withFailoverTime(Supplier<Optional<ClusterStatus>> status) {
    gauge(
        "regent_failover_estimate_seconds",
        "How long a failover would take now; +Inf if none is possible or replay has stopped.",
        gauge ->
            status
                .get()
                .filter(it -> it.servingPrimary().isPresent())
                .map(
                    it ->
                        it.failoverMillis()
                            .map(millis -> millis / MILLIS_PER_SECOND)
                            .orElse(Double.POSITIVE_INFINITY))
                .ifPresent(gauge::call));
    return this;
  }

  /** Adds the cluster's current problems, as this member sees them. */
  public Metrics withFindings(Supplier<List<Finding>> findings) {
    gauge(
        "regent_findings",
        "The number of problems that regent status reports, by severity.",
        gauge -> {
          List<Finding> found = findings.get();
          for (Tone tone : List.of(Tone.BAD, Tone.UNKNOWN, Tone.WARNING)) {
            gauge.call(
                (double) found.stream().filter(it -> it.tone() == tone).count(), label(tone));
          }
        },
        "tone");
    gauge(
        "regent_problems",
        "The number of current findings with this problem code; absent if there are none.",
        gauge ->
            findings.get().stream()
                .collect(
                    Collectors.groupingBy(
                        it ->
                            List.of(
                                it.code().name(),
                                label(it.tone()),
                                String.join(", ", it.members())),
                        Collectors.counting()))
                .forEach(
                    (labels, count) ->
                        gauge.call(count.doubleValue(), labels.toArray(String[]::new))),
        "code",
        "tone",
        "affected");
    return this;
  }

  private static String label(Tone tone) {
    return tone.name().toLowerCase(Locale.ROOT);
  }

  /** The metrics in the format that the {@code Accept} header asked for. */
  public record Page(String contentType, String content) {}

  /** Collects and formats the current metrics. */
  public CompletionStage<Page> scrape(String accept) {
    return wal.request()
        .completeOnTimeout(usage, QUERY_TIMEOUT_MILLIS, TimeUnit.MILLISECONDS)
        .thenApplyAsync(
            now -> {
              usage = now;
              return write(formats.findWriter(accept));
            },
            Threads.virtualPerTask("metrics")); // Formatting takes too long for the actors' thread.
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

  private void addMemberMetrics() {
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
        "regent_manual_failover",
        "1 while this member replaces a failed primary only on a command.",
        now -> is(now.status().manualFailover()));
    value(
        "regent_paused",
        "1 while automatic failover is paused.",
        now -> is(now.status().clusterState().filter(known -> known.paused()).isPresent()));
  }

  private void addLeaseMetrics(Tally tally) {
    value("regent_client_access", "1 while clients can write here.", now -> is(now.serves()));
    value(
        "regent_sessions_held",
        "1 while the lease has expired and established sessions are held.",
        now -> is(now.status().fence().holdsSessions()));
    value(
        "regent_lease_remaining_seconds",
        "The remaining time of the primary's lease.",
        now -> now.status().leaseLeftMillis() / MILLIS_PER_SECOND);
    value(
        "regent_witnesses_answering",
        "Witnesses that acknowledge this primary's heartbeats.",
        now -> now.answering().size());
    value(
        "regent_heartbeat_round_trip_seconds",
        "The time that a majority took to acknowledge the last heartbeat.",
        now -> tally.roundTripSeconds());
  }

  private void ofReplication() {
    value(
        "regent_wal_position_bytes",
        "This member's WAL position (LSN).",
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
        "The configured apply delay of a delayed standby.",
        now -> now.status().replayDelayMillis() / MILLIS_PER_SECOND);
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
        "How long a standby has left WAL unconfirmed, as the primary sees it.",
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
        "1 while a client streams from this slot.",
        gauge -> usage.slots().forEach(slot -> gauge.call(is(slot.active()), slot.name())),
        "slot");
    gauge(
        "regent_replication_slot_state",
        "1 for the state of each logical slot: failover, local, unsupported or lost on a"
            + " primary; copy or former on a standby.",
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
        "When a WAL segment was last archived; absent before the first.",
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

  private void ofVacuum() {
    gauge(
        "regent_xmin_horizon_age",
        "The age in transactions of the oldest xmin that a role's sessions or prepared"
            + " transactions, or a slot, hold.",
        gauge -> usage.holders().forEach(it -> gauge.call((double) it.age(), it.kind(), it.name())),
        "kind",
        "holder");
    gauge(
        "regent_database_xid_age",
        "The age of a database's oldest unfrozen transaction ID. Writes stop at about two billion.",
        gauge -> usage.databases().forEach(it -> gauge.call((double) it.transactions(), it.name())),
        "database");
    gauge(
        "regent_database_multixact_age",
        "The age of a database's oldest multixact ID.",
        gauge -> usage.databases().forEach(it -> gauge.call((double) it.multixacts(), it.name())),
        "database");
  }

  private void ofBackups() {
    gauge(
        "regent_archive_waiting_segments",
        "Complete WAL segments that this primary has not archived.",
        gauge -> usage.archive().ifPresent(archive -> gauge.call((double) archive.waiting())));
    lastTime(
        "regent_backup_last_end_timestamp_seconds",
        "When the last backup ended; absent before the first.",
        archive -> (double) archive.backupSeconds());
  }

  /**
   * Registers a gauge for the time of an event. The gauge has no value until the event has happened
   * once.
   */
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
