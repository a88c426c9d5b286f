package dev.regent.core.simulation;

import dev.regent.core.decision.state.Event;
import dev.regent.core.decision.state.Facts;
import dev.regent.core.decision.state.Moment;
import dev.regent.core.decision.state.Rules;
import dev.regent.core.decision.state.SnapshotCheck;
import dev.regent.core.decision.state.SnapshotCheckBuilder;
import dev.regent.core.decision.state.State;
import dev.regent.core.decision.state.Transition;
import dev.regent.core.simulation.member.Environment.Core;
import dev.regent.protocol.messages.Answer;
import dev.regent.protocol.values.Epoch;
import dev.regent.protocol.values.Position;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.function.UnaryOperator;

/** The decision without one detail of S18 that concerns snapshots. */
final class AlteredSnapshotChecks {
  private AlteredSnapshotChecks() {}

  /** The recorded primary is not told how far the other members' WAL reaches. */
  static Event primaryDoesNotCompare(Rules rules, State state, Event event) {
    return isRecordedPrimary(rules, state) ? withoutWal(event) : event;
  }

  /** The other members are not told how far the primary's WAL reaches. */
  static Event standbyDoesNotCompare(Rules rules, State state, Event event) {
    return isRecordedPrimary(rules, state) ? event : withoutWal(event);
  }

  /** An old primary does not read the position that it has stored as confirmed. */
  static Event nothingConfirmed(Rules rules, State state, Event event) {
    return event instanceof Event.Started started ? new Event.Started(started.end()) : event;
  }

  /** A vote never says that its witness has restarted. */
  static Event noVoterRestarted(Rules rules, State state, Event event) {
    return event instanceof Event.Answered(long round, var from, Answer.VoteGranted vote)
        ? new Event.Answered(
            round,
            from,
            new Answer.VoteGranted(vote.epoch(), vote.clusterState(), vote.resignation()))
        : event;
  }

  /** A member trusts its data directory after a start. */
  static UnaryOperator<Core> trustingAfterAStart() {
    return core ->
        (rules, state, event, now) -> {
          Facts facts = state.facts();
          State trusting =
              new State(
                  facts.withSnapshotCheck(facts.snapshotCheck().withPassed(true)), state.phase());
          return core.decide(rules, trusting, event, now);
        };
  }

  /** A restored member assumes that the members that have not answered have no WAL. */
  static List<Event> silentMembersHaveNoWal(Rules rules, Transition decided, Event event) {
    SnapshotCheck check = decided.next().facts().snapshotCheck();
    Answer.Known nothing =
        new Answer.Known(true, false, Epoch.NONE, Optional.empty(), Optional.empty(), 0, 0)
            .withWal(Optional.of(Position.NONE), false);
    return rules.data().stream()
        .filter(
            it -> check.restored() && !it.equals(rules.me()) && !check.reports().containsKey(it))
        .<Event>map(it -> new Event.Answered(0, it, nothing))
        .toList();
  }

  /** A restarted standby becomes a candidate without fetching the WAL of other members. */
  static UnaryOperator<Core> standbyNeverFetching() {
    return core ->
        (rules, state, event, now) -> {
          Facts facts = state.facts();
          if (facts.snapshotCheck().passed() || !facts.isNamed()) {
            return core.decide(rules, state, event, now);
          }
          SnapshotCheck postponed =
              SnapshotCheckBuilder.from(facts.snapshotCheck())
                  .retryAt(Optional.of(new Moment(now).plus(Duration.ofMillis(1))))
                  .build();
          return core.decide(
              rules, new State(facts.withSnapshotCheck(postponed), state.phase()), event, now);
        };
  }

  private static boolean isRecordedPrimary(Rules rules, State state) {
    return state.facts().clusterState().filter(it -> it.primary().equals(rules.me())).isPresent();
  }

  private static Event withoutWal(Event event) {
    return event instanceof Event.Answered(long round, var from, Answer.Known known)
        ? new Event.Answered(round, from, known.withWal(Optional.empty(), false))
        : event;
  }
}
