package dev.regent.core.simulation;

import dev.regent.core.decision.state.Effect;
import dev.regent.core.decision.state.Event;
import dev.regent.core.decision.state.Event.Answered;
import dev.regent.core.decision.state.Phase;
import dev.regent.core.decision.state.Rules;
import dev.regent.core.decision.state.Transition;
import dev.regent.core.values.PortState;
import dev.regent.protocol.messages.Answer;
import dev.regent.protocol.messages.Request;
import dev.regent.protocol.values.Epoch;
import dev.regent.protocol.values.Lsn;
import dev.regent.protocol.values.MemberId;
import dev.regent.protocol.values.Position;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/** Forged events that follow a true one, so that the decision breaks one clause of a rule. */
final class ForgedEvents {
  private ForgedEvents() {}

  /** S1: one vote fewer than a majority is enough, because a forged vote is counted. */
  static List<Event> aSecondVote(Rules rules, Transition decided, Event event) {
    return asked(decided)
        .flatMap(
            ask ->
                switch (ask.request()) {
                  case Request.PreVote(Epoch epoch) ->
                      Stream.of(answered(rules, ask, granted(epoch)));
                  case Request.RequestVote(Epoch epoch) when asksOthers(rules, ask) ->
                      Stream.of(answered(rules, ask, granted(epoch)));
                  case Request.ToWitness other -> Stream.<Event>empty();
                  case Request.ToNode other -> Stream.<Event>empty();
                })
        .toList();
  }

  /** S1: one record fewer than a majority is enough. */
  static List<Event> aSecondRecord(Rules rules, Transition decided, Event event) {
    return asked(decided)
        .filter(
            ask -> ask.request() instanceof Request.RecordClusterState && asksOthers(rules, ask))
        .map(
            ask -> {
              var clusterState = ((Request.RecordClusterState) ask.request()).clusterState();
              return answered(
                  rules,
                  ask,
                  new Answer.ClusterStateRecorded(clusterState.epoch(), clusterState.revision()));
            })
        .toList();
  }

  private static Stream<Effect.Ask> asked(Transition decided) {
    return decided.effects().stream()
        .filter(Effect.Ask.class::isInstance)
        .map(Effect.Ask.class::cast);
  }

  private static boolean asksOthers(Rules rules, Effect.Ask ask) {
    return ask.to().equals(rules.others());
  }

  private static Event answered(Rules rules, Effect.Ask ask, Answer answer) {
    MemberId first = rules.others().stream().sorted().findFirst().orElseThrow();
    return new Answered(ask.round(), first, answer);
  }

  private static Answer granted(Epoch epoch) {
    return new Answer.VoteGranted(epoch, Optional.empty(), Optional.empty());
  }

  /** S3: every witness seems ready to vote, so the pre-vote has no effect. */
  static List<Event> everybodyWould(Rules rules, Transition decided, Event event) {
    return asked(decided)
        .filter(ask -> ask.request() instanceof Request.PreVote)
        .flatMap(
            ask ->
                rules.members().stream()
                    .map(
                        from ->
                            (Event)
                                new Answered(
                                    ask.round(),
                                    from,
                                    granted(((Request.PreVote) ask.request()).epoch()))))
        .toList();
  }

  /** S3: a standby suspects a primary that gossip still reaches. */
  static List<Event> everybodyIsLost(Rules rules, Transition decided, Event event) {
    return event instanceof Event.Ticked && decided.next().phase() instanceof Phase.Standby
        ? List.of(
            new Event.GossipObserved(rules.others()), new Event.PrimaryProbed(PortState.CLOSED))
        : List.of();
  }

  /** S4: another member of the in-sync set seems to have detached at this one's position. */
  static List<Event> aSecondTold(Rules rules, Transition decided, Event event) {
    if (!(decided.next().phase() instanceof Phase.Elected phase) || phase.own().isEmpty()) {
      return List.of();
    }
    return phase.newestClusterState().inSync().copies().stream()
        .filter(copy -> !copy.member().equals(rules.me()))
        .filter(copy -> !phase.detachedStandbys().containsKey(copy.member()))
        .limit(1)
        .map(
            copy ->
                (Event)
                    new Answered(
                        phase.round(),
                        copy.member(),
                        new Answer.Detached(phase.epoch(), copy, new Position(1, Lsn.ZERO))))
        .toList();
  }
}
