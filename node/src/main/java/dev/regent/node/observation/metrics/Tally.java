package dev.regent.node.observation.metrics;

import dev.regent.core.decision.state.Event;
import dev.regent.core.report.Change;
import dev.regent.core.report.Change.Kind;
import dev.regent.core.report.ChangeRecorder;
import dev.regent.protocol.messages.Answer;
import io.prometheus.metrics.core.metrics.Counter;
import io.prometheus.metrics.core.metrics.Histogram;
import io.prometheus.metrics.model.registry.PrometheusRegistry;
import java.util.Map;
import java.util.Set;
import java.util.stream.Stream;

/** Counts events as they happen, for metrics that cannot be read at scrape time. */
public final class Tally {
  private static final double MILLIS_PER_SECOND = 1000;
  private static final double NANOS = 1e9;

  private final Counter promotions =
      Counter.builder()
          .name("regent_promotions_total")
          .help("How often this member became the primary, by cause.")
          .labelNames("kind", "cause")
          .build();
  private final Counter withheld =
      Counter.builder()
          .name("regent_failovers_withheld_total")
          .help("How often this member would have replaced the primary, but failover was manual.")
          .build();
  private final Histogram stages =
      Histogram.builder()
          .name("regent_promotion_stage_seconds")
          .help("How long each stage of becoming the primary took.")
          .labelNames("stage")
          .classicOnly()
          .classicUpperBounds(0.01, 0.025, 0.05, 0.1, 0.25, 0.5, 1, 2.5, 5, 10)
          .build();
  private final Counter changes =
      Counter.builder()
          .name("regent_changes_total")
          .help("Entries in this member's history, by kind.")
          .labelNames("kind")
          .build();
  private final Counter holds =
      Counter.builder()
          .name("regent_session_holds_total")
          .help("How often held sessions continued or were reset.")
          .labelNames("outcome")
          .build();
  private final Counter refused =
      Counter.builder()
          .name("regent_requests_refused_total")
          .help("Requests of this member that witnesses refused.")
          .labelNames("request")
          .build();
  private final Counter rejected =
      Counter.builder()
          .name("regent_messages_rejected_total")
          .help(
              "Messages that this member rejected because they came from another cluster or a non-member.")
          .build();
  private volatile double roundTrip;

  public Tally() {
    // Start every series at zero, or Prometheus would miss its first increase.
    ChangeRecorder.causes().forEach((cause, kind) -> promotions.initLabelValues(kind.key(), cause));
    holds.initLabelValues("continued");
    holds.initLabelValues("reset");
    refused.initLabelValues("heartbeat");
    refused.initLabelValues("other");
    for (Kind kind : Kind.values()) {
      changes.initLabelValues(kind.key());
    }
  }

  void register(PrometheusRegistry registry) {
    Stream.of(promotions, withheld, stages, changes, holds, refused, rejected)
        .forEach(registry::register);
  }

  /** Returns how long a majority took to acknowledge the last heartbeat; 0 before the first. */
  double roundTripSeconds() {
    return roundTrip;
  }

  /** Counts an event of the coordinator. */
  public void count(Event event, long now) {
    if (event instanceof Event.LeaseExtended extended) {
      roundTrip = (now - extended.sentAt().nanos()) / NANOS;
    } else if (event instanceof Event.HeartbeatRefused) {
      refused.labelValues("heartbeat").inc();
    } else if (event instanceof Event.Answered answered
        && answered.answer() instanceof Answer.Refused) {
      refused.labelValues("other").inc();
    }
  }

  /** Counts a message from another cluster or from a non-member. */
  public void countRejected() {
    rejected.inc();
  }

  /** Counts a history entry. */
  public void count(Change change) {
    changes.labelValues(change.kind().key()).inc();
    if (ChangeRecorder.WITHHELD_FAILOVER.equals(change.facts().get("reason"))) {
      withheld.inc();
    }
    if (change.kind() == Kind.SESSIONS
        && !Set.of("held", "ended").contains(String.valueOf(change.facts().get("state")))) {
      holds.labelValues(String.valueOf(change.facts().get("state"))).inc();
    }
    if (change.facts().get("stagesMillis") instanceof Map<?, ?> millis) {
      promotions
          .labelValues(change.kind().key(), String.valueOf(change.facts().get("cause")))
          .inc();
      millis.forEach(
          (stage, took) ->
              stages
                  .labelValues(String.valueOf(stage))
                  .observe(((Number) took).doubleValue() / MILLIS_PER_SECOND));
    }
  }
}
