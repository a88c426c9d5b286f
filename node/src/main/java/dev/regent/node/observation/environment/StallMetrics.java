package dev.regent.node.observation.environment;

import io.prometheus.metrics.core.metrics.Counter;
import io.prometheus.metrics.core.metrics.Histogram;
import io.prometheus.metrics.model.registry.PrometheusRegistry;
import java.util.stream.Stream;

/** The Prometheus metrics of pauses, round trips, fsync times and lease renewals. */
final class StallMetrics {
  private static final double NANOS_PER_SECOND = 1e9;
  private static final double[] LATENCIES = {0.001, 0.005, 0.025, 0.1, 0.25, 0.5, 1, 2, 5};

  private final Histogram pauses =
      Histogram.builder()
          .name("regent_node_pause_seconds")
          .help("Pauses of this node that lasted at least 0.25 s.")
          .classicOnly()
          .classicUpperBounds(0.5, 1, 2, 5, 10, 30)
          .build();
  private final Counter jumps =
      Counter.builder()
          .name("regent_clock_jump_seconds_total")
          .help("How far the wall clock has jumped forward, for example after a suspension.")
          .build();
  private final Histogram roundTrips =
      Histogram.builder()
          .name("regent_heartbeat_latency_seconds")
          .help("How long a majority took to acknowledge this primary's heartbeats.")
          .classicOnly()
          .classicUpperBounds(LATENCIES)
          .build();
  private final Histogram fsyncs =
      Histogram.builder()
          .name("regent_fsync_seconds")
          .help("How long writes of the witness record and WAL flushes of the health check took.")
          .classicOnly()
          .classicUpperBounds(LATENCIES)
          .build();
  private final Counter nearMisses =
      Counter.builder()
          .name("regent_lease_near_misses_total")
          .help("How often this primary renewed its lease with less than a quarter of it left.")
          .build();
  private final Counter lapses =
      Counter.builder()
          .name("regent_lease_lapses_total")
          .help("How often this primary's lease expired, whether or not a failover followed.")
          .build();

  void register(PrometheusRegistry registry) {
    Stream.of(pauses, jumps, roundTrips, fsyncs, nearMisses, lapses).forEach(registry::register);
  }

  void count(Stall.Kind kind, long nanos) {
    double seconds = nanos / NANOS_PER_SECOND;
    switch (kind) {
      case PAUSE -> pauses.observe(seconds);
      case CLOCK_JUMP -> jumps.inc(seconds);
      case ROUND_TRIP -> roundTrips.observe(seconds);
      case FSYNC -> fsyncs.observe(seconds);
      case NEAR_MISS -> nearMisses.inc();
      case LAPSE, FAILOVER_AFTER_PAUSE, FAILOVER_AFTER_LAPSE -> lapses.inc();
    }
  }
}
