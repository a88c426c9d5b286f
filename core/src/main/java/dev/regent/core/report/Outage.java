package dev.regent.core.report;

import dev.regent.core.decision.state.Event;
import dev.regent.core.decision.state.Facts;
import dev.regent.core.decision.state.Moment;
import dev.regent.core.decision.state.Phase;
import dev.regent.core.decision.state.Rules;
import dev.regent.core.decision.state.State;
import dev.regent.protocol.messages.Answer;
import dev.regent.protocol.status.Wait;
import dev.regent.protocol.values.MemberId;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.stream.Collectors;

/**
 * Explains why this member knows of no working primary: it neither serves clients itself nor
 * receives a primary's heartbeats. Each reason that lasts longer than a normal failover is reported
 * once.
 */
final class Outage {
  private static final long REPORT_AFTER_NANOS = 5_000_000_000L;

  /**
   * The age at which a member's answer is considered stale. A candidate polls the members more
   * often than this.
   */
  private static final long FRESH_NANOS = 3_000_000_000L;

  private final Rules rules;
  private final Map<MemberId, Heard> answers = new HashMap<>();

  /** How long each reason has applied during this outage. A candidate alternates between some. */
  private final Map<String, Long> lasted = new HashMap<>();

  private Optional<String> reason = Optional.empty();
  private long decidedAt;

  Outage(Rules rules) {
    this.rules = rules;
  }

  private record Heard(String answer, long at) {}

  Optional<Change> decided(Event event, State after, long now) {
    if (event instanceof Event.Answered(long round, MemberId from, Answer answer)) {
      String said = answer instanceof Answer.Refused no ? no.reason().sentence() : "answers";
      answers.put(from, new Heard(said, now));
    }
    boolean isOutage = isOutage(after, now);
    Optional<Wait> wait = isOutage ? Waits.of(rules, after, new Moment(now)) : Optional.empty();
    Optional<String> before = reason;
    long elapsed = now - decidedAt;
    decidedAt = now;
    reason = isOutage ? reason(wait, after) : Optional.empty();
    if (!isOutage) {
      lasted.clear();
    }
    return reason
        .filter(why -> before.equals(reason) && recordAndCheckDue(why, elapsed))
        .map(why -> change(why, wait, after, now));
  }

  private boolean recordAndCheckDue(String why, long elapsed) {
    long total = lasted.merge(why, elapsed, Long::sum);
    return total > REPORT_AFTER_NANOS && total - elapsed <= REPORT_AFTER_NANOS;
  }

  private boolean isOutage(State state, long now) {
    Facts facts = state.facts();
    if (state.phase() instanceof Phase.Serving) {
      return state.phase() instanceof Phase.Primary && !facts.fence().open();
    }
    boolean isHeard = now <= facts.witnesses().leaseEnd(rules.lease()).nanos();
    return facts
        .clusterState()
        .filter(it -> it.primary().equals(rules.me()) || facts.hasResigned(it.epoch()) || !isHeard)
        .isPresent();
  }

  /** The value of {@code reason} in the history. Hooks match on it, so several waits share one. */
  private static Optional<String> reason(Optional<Wait> wait, State state) {
    if (state.phase() instanceof Phase.Primary) {
      return Optional.of("blocked");
    }
    if (state.phase() instanceof Phase.WithoutServer) {
      return Optional.of("arbiter").filter(it -> state.phase() instanceof Phase.Arbiter);
    }
    return wait.map(
            it ->
                switch (it.reason()) {
                  case OPERATOR -> state.facts().paused() ? "paused" : "waits";
                  case POSTGRES_START, COPY -> "database";
                  case ELIGIBLE_MEMBER -> "not-in-sync";
                  case VOTES, LEASE, SHUTDOWN -> "votes";
                  case DETACHMENT -> "standbys";
                  case MISSING_WAL -> "missing-wal";
                  case RECORDING -> "recording";
                  case REPLAY -> "replay";
                  case OTHER_CANDIDATE,
                      OTHER_SITE,
                      WAL_POSITION,
                      HEARTBEAT,
                      CONFIRMATION,
                      STANDBY,
                      UNKNOWN ->
                      "waits";
                  // A promotion has its own entry, and that of a new cluster is no outage.
                  case PROMOTION, UPGRADE -> "";
                })
        .filter(key -> !key.isEmpty());
  }

  private Change change(String why, Optional<Wait> wait, State after, long now) {
    Map<String, String> voters = new TreeMap<>();
    after
        .facts()
        .clusterState()
        .map(known -> known.voters().members())
        .orElse(List.of())
        .forEach(voter -> voters.put(voter.name(), describeVoter(voter, after, now)));
    return new Change(
        Change.Kind.OUTAGE,
        "no primary is known to serve clients for %d s: %s (%s)"
            .formatted(
                REPORT_AFTER_NANOS / 1_000_000_000,
                wait.map(Wait::text)
                    .orElse(
                        rules.me()
                            + (after.phase() instanceof Phase.Primary
                                ? " is primary and blocks clients"
                                : " receives no heartbeats from a primary")),
                voters.entrySet().stream()
                    .map(each -> each.getKey() + ": " + each.getValue())
                    .collect(Collectors.joining("; "))),
        Map.of("reason", why, "voters", voters));
  }

  private String describeVoter(MemberId voter, State after, long now) {
    if (after.phase() instanceof Phase.Primary) {
      return after.facts().heard().answering().contains(voter) ? "answers" : "no answer";
    }
    return Optional.ofNullable(answers.get(voter))
        .filter(heard -> now - heard.at() < FRESH_NANOS)
        .map(Heard::answer)
        .orElse(voter.equals(rules.me()) ? "answers" : "no answer");
  }
}
