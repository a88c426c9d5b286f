package dev.regent.node.addon.fleet.process;

import dev.regent.protocol.status.ClusterStatus.Tone;
import dev.regent.protocol.status.FleetStatus;
import dev.regent.protocol.status.FleetStatus.Line;
import io.prometheus.metrics.core.metrics.GaugeWithCallback;
import io.prometheus.metrics.expositionformats.ExpositionFormatWriter;
import io.prometheus.metrics.expositionformats.ExpositionFormats;
import io.prometheus.metrics.instrumentation.jvm.JvmGarbageCollectorMetrics;
import io.prometheus.metrics.instrumentation.jvm.JvmMemoryMetrics;
import io.prometheus.metrics.instrumentation.jvm.JvmThreadsMetrics;
import io.prometheus.metrics.instrumentation.jvm.ProcessMetrics;
import io.prometheus.metrics.model.registry.PrometheusRegistry;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.util.Locale;
import java.util.function.Consumer;
import java.util.function.Supplier;
import java.util.function.ToDoubleFunction;
import java.util.stream.Stream;

/** The Prometheus metrics of all clusters of a shared arbiter, served as one target. */
final class FleetMetrics {
  private final PrometheusRegistry registry = new PrometheusRegistry();
  private final ExpositionFormats formats = ExpositionFormats.init();
  private final Supplier<FleetStatus> status;

  FleetMetrics(Supplier<FleetStatus> status, ResourceMonitor load) {
    this.status = status;
    perCluster(
        "regent_cluster_writable",
        "1 while a primary of this cluster accepts clients.",
        line -> is(line.primary().isPresent()));
    perCluster(
        "regent_cluster_safe",
        "1 while commits survive the loss of the primary.",
        line -> is(line.commitsTone() == Tone.GOOD));
    perCluster(
        "regent_cluster_epoch",
        "The epoch of the cluster's primary; each election raises it.",
        line -> (double) line.epoch());
    gauge(
        "regent_cluster_state",
        "1 for the cluster's current state: good, warning, unknown or bad.",
        gauge ->
            clusters()
                .forEach(
                    line -> {
                      for (Tone tone : Tone.values()) {
                        gauge.call(
                            is(tone == line.tone()),
                            line.cluster(),
                            tone.name().toLowerCase(Locale.ROOT));
                      }
                    }),
        "cluster",
        "tone");
    gauge(
        "regent_cluster_problem",
        "1 for the code of the cluster's most urgent problem; absent if it has none.",
        gauge ->
            clusters()
                .forEach(
                    line ->
                        line.code().ifPresent(code -> gauge.call(1, line.cluster(), code.name()))),
        "cluster",
        "code");
    gauge(
        "regent_arbiter_busy_ratio",
        "Utilization of the event loop that all clusters share, from 0 to 1.",
        gauge -> gauge.call(load.busy()));
    gauge(
        "regent_arbiter_memory_ratio",
        "Fraction of the heap in use after the last garbage collection.",
        gauge -> gauge.call(load.memory()));
    gauge(
        "regent_arbiter_room_clusters",
        "Estimated number of additional clusters that this arbiter can serve.",
        gauge -> status.get().room().ifPresent(room -> gauge.call(room.clusters())));
    ProcessMetrics.builder().register(registry);
    JvmMemoryMetrics.builder().register(registry);
    JvmThreadsMetrics.builder().register(registry);
    JvmGarbageCollectorMetrics.builder().register(registry);
  }

  private void perCluster(String name, String help, ToDoubleFunction<Line> value) {
    gauge(
        name,
        help,
        gauge ->
            clusters()
                .filter(Line::known)
                .forEach(line -> gauge.call(value.applyAsDouble(line), line.cluster())),
        "cluster");
  }

  private Stream<Line> clusters() {
    return status.get().clusters().stream();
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

  /** The response to a scrape. */
  record Page(String contentType, String content) {}

  /** Renders the metrics in the format that the {@code Accept} header requests. */
  Page scrape(String accept) throws IOException {
    ExpositionFormatWriter writer = formats.findWriter(accept);
    ByteArrayOutputStream content = new ByteArrayOutputStream();
    writer.write(content, registry.scrape());
    return new Page(writer.getContentType(), content.toString(StandardCharsets.UTF_8));
  }

  private static double is(boolean so) {
    return so ? 1 : 0;
  }
}
