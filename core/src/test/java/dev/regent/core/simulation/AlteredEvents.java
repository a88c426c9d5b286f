package dev.regent.core.simulation;

import dev.regent.core.decision.state.Event;
import dev.regent.core.decision.state.Event.Answered;
import dev.regent.core.decision.state.Phase;
import dev.regent.core.decision.state.Rules;
import dev.regent.core.decision.state.State;
import dev.regent.core.values.Health;
import dev.regent.core.values.ReplicationView;
import dev.regent.protocol.messages.Answer;
import dev.regent.protocol.messages.KnownBuilder;
import dev.regent.protocol.values.ClusterState;
import dev.regent.protocol.values.ClusterStateBuilder;
import dev.regent.protocol.values.Epoch;
import dev.regent.protocol.values.Lsn;
import dev.regent.protocol.values.Position;
import dev.regent.protocol.values.Resignation;
import dev.regent.protocol.values.Suspect;
import java.util.Optional;
import java.util.function.UnaryOperator;

/** Events altered on their way to the decision, so that it breaks one clause of a rule. */
final class AlteredEvents {
  private static final Lsn EVERYTHING = new Lsn(Long.MAX_VALUE);
  private static final Position LITTLE = new Position(1, Lsn.ZERO);

  private AlteredEvents() {}

  /** S4: the other members of the in-sync set seem to have little WAL. */
  static Event othersHaveLittle(Rules rules, State state, Event event) {
    return event instanceof Answered(long round, var from, Answer.Detached told)
        ? new Answered(round, from, new Answer.Detached(told.epoch(), told.copy(), LITTLE))
        : event;
  }

  /** S4: a member that reported a lower position seems to have reported the same one. */
  static Event othersHaveAsMuch(Rules rules, State state, Event event) {
    boolean less =
        event instanceof Answered(long round, var from, Answer.Detached told)
            && state.phase() instanceof Phase.Elected phase
            && phase.own().filter(own -> own.position().isAfter(told.position())).isPresent();
    if (less
        && event instanceof Answered(long round, var from, Answer.Detached told)
        && state.phase() instanceof Phase.Elected phase) {
      return new Answered(
          round,
          from,
          new Answer.Detached(told.epoch(), told.copy(), phase.own().orElseThrow().position()));
    }
    return event;
  }

  /** S4: votes come without the cluster state that their witnesses know. */
  static Event votesWithoutClusterStates(Rules rules, State state, Event event) {
    return event instanceof Answered(long round, var from, Answer.VoteGranted vote)
            && !from.equals(rules.me())
            && !(state.phase() instanceof Phase.Primary)
        ? new Answered(round, from, silent(vote))
        : event;
  }

  private static Answer.VoteGranted silent(Answer.VoteGranted vote) {
    return new Answer.VoteGranted(vote.epoch(), Optional.empty(), vote.resignation());
  }

  /** S7: every standby has confirmed everything. */
  static Event allIsConfirmed(Rules rules, State state, Event event) {
    return event instanceof Event.ReplicationSeen(ReplicationView seen) && !seen.inRecovery()
        ? new Event.ReplicationSeen(
            new ReplicationView(
                false,
                seen.timeline(),
                seen.lsn(),
                seen.standbys().stream()
                    .map(
                        each ->
                            new ReplicationView.Standby(
                                each.applicationName(), each.state(), EVERYTHING, EVERYTHING))
                    .toList(),
                seen.receiving(),
                seen.sourceEnd(),
                seen.replayed()))
        : event;
  }

  /** S4: no cluster state names the primary's copy. */
  static Event unnamedCopies(Rules rules, State state, Event event) {
    return AlteredClusterState.telling(
        event, clusterState -> clusterState.map(AlteredEvents::unnamed));
  }

  private static ClusterState unnamed(ClusterState clusterState) {
    return ClusterStateBuilder.from(clusterState).primaryCopy(Optional.empty()).build();
  }

  /** S12: a primary is never told of a successor. */
  static Event noSuccessor(Rules rules, State state, Event event) {
    return state.phase() instanceof Phase.Writable writable
        ? AlteredClusterState.telling(
            event, clusterState -> notNewer(clusterState, writable.clusterState()))
        : event;
  }

  private static Optional<ClusterState> notNewer(
      Optional<ClusterState> clusterState, ClusterState own) {
    return clusterState.filter(m -> !m.epoch().isAfter(own.epoch()));
  }

  /** S12: a primary is never told that a higher epoch was promised. */
  static Event noPromise(Rules rules, State state, Event event) {
    if (!(state.phase() instanceof Phase.Writable)) {
      return event;
    }
    return switch (event) {
      case Event.WitnessReported e ->
          new Event.WitnessReported(Epoch.NONE, e.clusterState(), e.resignation(), e.detached());
      case Event.HeartbeatRefused e ->
          new Event.HeartbeatRefused(Epoch.NONE, e.clusterState(), e.resignation());
      case Answered(long round, var from, Answer.Refused no) ->
          new Answered(
              round,
              from,
              new Answer.Refused(Epoch.NONE, no.clusterState(), no.resignation(), no.reason()));
      case Event.Ticked other -> event;
      case Event.FromMembers other -> event;
      case Event.FromDatabase other -> event;
      case Event.FromOperator other -> event;
    };
  }

  /** S12: a primary that asks for re-election is not told of a newer cluster state. */
  static Event renewalWithoutClusterStates(Rules rules, State state, Event event) {
    return event instanceof Answered(long round, var from, Answer.VoteGranted vote)
            && !from.equals(rules.me())
            && state.phase() instanceof Phase.Writable
        ? new Answered(round, from, silent(vote))
        : event;
  }

  /** S13: the data directory does not show that a promotion was begun in it. */
  static Event noMarker(Rules rules, State state, Event event) {
    return event instanceof Event.DirectoryFound(Event.Directory found)
        ? new Event.DirectoryFound(
            new Event.Directory(
                found.copy(), found.systemId(), Optional.empty(), found.foreignReason()))
        : event;
  }

  /** S14: only the primary that resigned knows where its WAL ended. */
  static Event noFinalPosition(Rules rules, State state, Event event) {
    return telling(
        event,
        told ->
            told.primary().equals(rules.me())
                ? told
                : new Resignation(
                    told.epoch(), told.primary(), Optional.empty(), Optional.empty()));
  }

  /** S14: a primary that is being shut down seems to have crashed. */
  static Event overWhenAhead(Rules rules, State state, Event event) {
    return telling(
        event,
        told ->
            told.isAhead() && !told.primary().equals(rules.me())
                ? new Resignation(told.epoch(), told.primary(), Optional.empty(), Optional.empty())
                : told);
  }

  private static Event telling(Event event, UnaryOperator<Resignation> lie) {
    return switch (event) {
      case Event.WitnessReported e ->
          new Event.WitnessReported(
              e.promise(), e.clusterState(), e.resignation().map(lie), e.detached());
      case Event.HeartbeatRefused e ->
          new Event.HeartbeatRefused(e.promise(), e.clusterState(), e.resignation().map(lie));
      case Answered(long round, var from, Answer.VoteGranted vote) ->
          new Answered(
              round,
              from,
              new Answer.VoteGranted(
                  vote.epoch(), vote.clusterState(), vote.resignation().map(lie)));
      case Answered(long round, var from, Answer.Refused no) ->
          new Answered(
              round,
              from,
              new Answer.Refused(
                  no.promise(), no.clusterState(), no.resignation().map(lie), no.reason()));
      case Answered(long round, var from, Answer.Known known) ->
          new Answered(
              round,
              from,
              KnownBuilder.from(known).resignation(known.resignation().map(lie)).build());
      case Event.Ticked other -> event;
      case Event.FromMembers other -> event;
      case Event.FromDatabase other -> event;
      case Event.FromOperator other -> event;
    };
  }

  /** S5: a standby seems to have all WAL, whatever it has. */
  static Event standbysHaveAll(Rules rules, State state, Event event) {
    return event instanceof Event.ReplicationSeen(ReplicationView seen) && seen.inRecovery()
        ? new Event.ReplicationSeen(
            new ReplicationView(
                true,
                seen.timeline(),
                EVERYTHING,
                seen.standbys(),
                seen.receiving(),
                seen.sourceEnd(),
                seen.replayed()))
        : event;
  }

  /** S3: every probe reports a healthy database, whatever it finds. */
  static Event alwaysWell(Rules rules, State state, Event event) {
    return event instanceof Event.Probed ? new Event.Probed(new Health.Well()) : event;
  }

  /** S3: a slow PostgreSQL is taken for a stopped one. */
  static Event stoppedWhenSlow(Rules rules, State state, Event event) {
    return event instanceof Event.Probed(Health.Unresponsive(String reason))
        ? new Event.Probed(new Health.Stopped(reason))
        : event;
  }

  /** S17: every member claims to have been running while there was a primary. */
  static Event everybodyHeardAPrimary(Rules rules, State state, Event event) {
    return event instanceof Event.Answered(long round, var from, Answer.Known known)
        ? new Event.Answered(round, from, known.withHeardPrimary(true))
        : event;
  }

  /** A standby always believes that its checkpointer has read its list. */
  static Event commitsAlwaysWait(Rules rules, State state, Event event) {
    return event instanceof Event.Detached it
        ? new Event.Detached(it.epoch(), it.position(), true)
        : event;
  }

  /** A standby never sees a subscription. */
  static Event noSubscriptions(Rules rules, State state, Event event) {
    return event instanceof Event.ReplicationSeen(var view)
        ? new Event.ReplicationSeen(view.withWithoutWorkers(true))
        : event;
  }

  /** S20: a member that has not examined its copy seems to have found it intact. */
  static Event everyCopyIsIntact(Rules rules, State state, Event event) {
    return event instanceof Answered(long round, var from, Answer.StatusReported told)
        ? new Answered(
            round,
            from,
            new Answer.StatusReported(
                told.status(),
                state.facts().health().fault().suspect().map(it -> new Suspect.Examined(it, true))))
        : event;
  }

  /** S20: a standby does not learn that its primary is damaged. */
  static Event noExaminationIsRequested(Rules rules, State state, Event event) {
    return event instanceof Event.ExaminationRequested ? new Event.Ticked() : event;
  }

  /** S20: lost rows seem to be an ordinary damaged file. */
  static Event noRowsAreLost(Rules rules, State state, Event event) {
    return event instanceof Event.Probed(Health.Faulty fault)
            && fault.extent() == Health.Extent.ROWS
        ? new Event.Probed(new Health.Faulty(fault.reason(), Health.Extent.DATABASE, true))
        : event;
  }

  static Event loginsFailOnlyOnceItServes(Rules rules, State state, Event event) {
    return event instanceof Event.Probed(Health.Faulty fault)
            && fault.extent() == Health.Extent.SERVER
            && state.phase() instanceof Phase.InRecovery
            && state
                .facts()
                .clusterState()
                .filter(it -> it.primary().equals(rules.me()))
                .isPresent()
        ? new Event.Probed(new Health.Well())
        : event;
  }
}
