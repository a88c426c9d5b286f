package dev.regent.core.decision;

import dev.regent.core.decision.state.ClusterStateUpdate;
import dev.regent.core.decision.state.Effect;
import dev.regent.core.decision.state.Event;
import dev.regent.core.decision.state.Phase;
import dev.regent.core.decision.state.Rules;
import dev.regent.core.decision.state.State;
import dev.regent.core.decision.state.Transition;
import dev.regent.protocol.messages.Answer;
import dev.regent.protocol.messages.Request;
import dev.regent.protocol.values.ClusterState;
import dev.regent.protocol.values.ClusterStateBuilder;
import dev.regent.protocol.values.Voters;
import java.util.List;
import java.util.Optional;

/** Deliberately wrong changes of the voters (S1). The simulator must detect them. */
public final class MutatedVoters {
  private MutatedVoters() {}

  /** Alters the decision so that all leaving voters are removed at once. */
  public static Transition allAtOnce(Rules rules, State before, Transition decided) {
    boolean begun = before.phase() instanceof Phase.Primary earlier && earlier.update().isEmpty();
    if (begun
        && decided.next().phase() instanceof Phase.Primary primary
        && primary.update().isPresent()
        && shrinks(primary)) {
      ClusterStateUpdate sent = primary.update().get();
      ClusterState alone = counting(sent.clusterState(), Voters.of(List.of(rules.me())));
      Phase phase =
          primary.update(
              new ClusterStateUpdate(
                  alone, sent.round(), sent.recordedBy(), sent.begunAt(), sent.askedAt()));
      List<Effect> effects =
          decided.effects().stream().map(effect -> instead(effect, alone)).toList();
      return new Transition(new State(decided.next().facts(), phase), effects);
    }
    return decided;
  }

  private static boolean shrinks(Phase.Primary primary) {
    return primary.clusterState().voters().members().size()
        < primary.committed().voters().members().size();
  }

  private static Effect instead(Effect effect, ClusterState other) {
    return effect instanceof Effect.Ask(long round, var to, Request.RecordClusterState sent)
        ? new Effect.Ask(round, to, new Request.RecordClusterState(other))
        : effect;
  }

  /** Alters votes so that their cluster states list every configured member as a voter. */
  public static Event everybodyCounts(Rules rules, State state, Event event) {
    return event instanceof Event.Answered(long round, var from, Answer.VoteGranted vote)
        ? new Event.Answered(round, from, counting(vote, rules.initialVoters()))
        : event;
  }

  private static Answer counting(Answer.VoteGranted vote, Voters voters) {
    Optional<ClusterState> clusterState = vote.clusterState().map(known -> counting(known, voters));
    return new Answer.VoteGranted(vote.epoch(), clusterState, vote.resignation());
  }

  private static ClusterState counting(ClusterState clusterState, Voters voters) {
    return ClusterStateBuilder.from(clusterState).voters(voters).build();
  }
}
