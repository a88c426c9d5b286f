package dev.regent.core.report;

import dev.regent.core.decision.StandbyPolicy;
import dev.regent.core.decision.state.DecisionContext;
import dev.regent.core.decision.state.Event;
import dev.regent.core.decision.state.Facts;
import dev.regent.core.decision.state.Moment;
import dev.regent.core.decision.state.Phase;
import dev.regent.core.decision.state.Phase.ServerState;
import dev.regent.core.decision.state.Rules;
import dev.regent.core.decision.state.State;
import dev.regent.protocol.messages.Answer;
import dev.regent.protocol.values.ClusterState;
import dev.regent.protocol.values.MemberId;
import dev.regent.protocol.values.Position;
import dev.regent.protocol.values.Resignation;
import java.util.EnumSet;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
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
  private final Set<Reason> reported = EnumSet.noneOf(Reason.class);
  private Optional<Reason> reason = Optional.empty();
  private long since;
  private Optional<Long> candidateAt = Optional.empty();
  private Optional<Long> electedAt = Optional.empty();

  Outage(Rules rules) {
    this.rules = rules;
  }

  private record Heard(String answer, long at) {}

  private enum Reason {
    BLOCKED("%s is primary and blocks clients"),
    PAUSED("automatic failover is paused"),
    DATABASE("PostgreSQL on %s is not running"),
    NOT_IN_SYNC("%s cannot take over: its copy of the data is not in sync"),
    WAITS("%s lets another member take over first"),
    VOTES("%s cannot take over: no majority votes for it"),
    STANDBYS(
        "%s was elected, but too few of the in-sync standbys have reported their WAL position"),
    MISSING_WAL("%s was elected, but lacks WAL that the old primary has"),
    RECORDING("%s was elected, but no majority has recorded the election"),
    ARBITER("%s receives no heartbeats from a primary");

    private final String sentence;

    Reason(String sentence) {
      this.sentence = sentence;
    }
  }

  Optional<Change> decided(Event event, State after, long now) {
    if (event instanceof Event.Answered(long round, MemberId from, Answer answer)) {
      String said = answer instanceof Answer.Refused no ? no.reason().sentence() : "answers";
      answers.put(from, new Heard(said, now));
    }
    Optional<Reason> next = trackReason(after, now);
    if (next.isEmpty()) {
      reported.clear();
    }
    if (!next.equals(reason)) {
      reason = next;
      since = now;
    }
    return reason
        .filter(why -> now - since > REPORT_AFTER_NANOS && reported.add(why))
        .map(why -> change(why, after, now));
  }

  private Optional<Reason> trackReason(State after, long now) {
    Optional<ClusterState> known = after.facts().clusterState();
    if (after.phase() instanceof Phase.Primary) {
      return after.facts().fence().open() ? Optional.empty() : Optional.of(Reason.BLOCKED);
    }
    return known
        .filter(it -> !isHeard(it, after.facts(), now))
        .flatMap(it -> trackPhase(it, after, now));
  }

  private boolean isHeard(ClusterState known, Facts facts, long now) {
    return !known.primary().equals(rules.me())
        && !facts.hasResigned(known.epoch())
        && now <= facts.witnesses().leaseEnd(rules.lease()).nanos();
  }

  private Optional<Reason> trackPhase(ClusterState known, State after, long now) {
    return switch (after.phase()) {
      case Phase.Arbiter arbiter -> Optional.of(Reason.ARBITER);
      case Phase.Standby standby -> Optional.of(idle(standby, known, after.facts(), now));
      case Phase.Detaching detaching ->
          Optional.of(idle(detaching.base(), known, after.facts(), now));
      case Phase.Candidate candidate -> {
        candidateAt = Optional.of(now);
        yield Optional.of(unelected(known, after.facts(), now));
      }
      case Phase.Elected elected -> {
        electedAt = Optional.of(now);
        yield Optional.of(unelected(known, after.facts(), now));
      }
      case Phase.Promoting promoting ->
          switch (promoting.step()) {
            case RECORDING_ELECTION, RECORDING_SYSTEM, RECORDING_PROMOTION ->
                Optional.of(Reason.RECORDING);
            case INITIALIZING, STARTING, FETCHING_WAL, SETTING_SYNC_STANDBYS, PROMOTING ->
                Optional.empty();
          };
      case Phase.Serving p -> Optional.empty();
      case Phase.WithoutServer p -> Optional.empty();
    };
  }

  /**
   * Returns the reason for the outage on a standby that is between two rounds of voting, or is not
   * a candidate at all.
   */
  private Reason idle(Phase.Standby standby, ClusterState known, Facts facts, long now) {
    if (StandbyPolicy.mayBeCandidate(
        standby, known, new DecisionContext(rules, facts, new Moment(now)))) {
      return isFresh(candidateAt, now) ? unelected(known, facts, now) : Reason.WAITS;
    }
    if (known.paused()) {
      return Reason.PAUSED;
    }
    return standby.server() == ServerState.RUNNING ? Reason.NOT_IN_SYNC : Reason.DATABASE;
  }

  private Reason unelected(ClusterState known, Facts facts, long now) {
    if (!isFresh(electedAt, now)) {
      return Reason.VOTES;
    }
    Optional<Position> end = facts.resignation(known.epoch()).flatMap(Resignation::finalPosition);
    return end.filter(it -> it.isAfter(facts.data().position())).isPresent()
        ? Reason.MISSING_WAL
        : Reason.STANDBYS;
  }

  private static boolean isFresh(Optional<Long> at, long now) {
    return at.filter(then -> now - then < FRESH_NANOS).isPresent();
  }

  private Change change(Reason why, State after, long now) {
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
                why.sentence.formatted(rules.me()),
                voters.entrySet().stream()
                    .map(each -> each.getKey() + ": " + each.getValue())
                    .collect(Collectors.joining("; "))),
        Map.of("reason", why.name().toLowerCase(Locale.ROOT).replace('_', '-'), "voters", voters));
  }

  private String describeVoter(MemberId voter, State after, long now) {
    if (after.phase() instanceof Phase.Primary) {
      return after.facts().heard().answering().contains(voter) ? "answers" : "no answer";
    }
    return Optional.ofNullable(answers.get(voter))
        .filter(heard -> isFresh(Optional.of(heard.at()), now))
        .map(Heard::answer)
        .orElse(voter.equals(rules.me()) ? "answers" : "no answer");
  }
}
