package dev.regent.core.decision;

import dev.regent.core.decision.state.ClusterStateUpdate;
import dev.regent.core.decision.state.Effect;
import dev.regent.core.decision.state.Phase;
import dev.regent.core.decision.state.State;
import dev.regent.core.decision.state.Transition;
import dev.regent.protocol.messages.Request;
import dev.regent.protocol.values.ClusterState;
import dev.regent.protocol.values.ClusterStateBuilder;
import dev.regent.protocol.values.InSyncSet;
import java.util.List;

/** A deliberately wrong re-election that changes k (S12). The simulator must detect it. */
public final class MutatedRenewal {
  private MutatedRenewal() {}

  /** Alters the decision so that the whole in-sync set must confirm after a re-election. */
  public static Transition withEveryAck(State before, Transition decided) {
    boolean renewed = before.phase() instanceof Phase.Primary primary && primary.update().isEmpty();
    if (renewed
        && decided.next().phase() instanceof Phase.Primary primary
        && primary.update().isPresent()
        && primary.clusterState().epoch().isAfter(primary.committed().epoch())) {
      ClusterStateUpdate sent = primary.update().get();
      ClusterState more = withEveryAck(sent.clusterState());
      Phase phase =
          primary.update(
              new ClusterStateUpdate(
                  more, sent.round(), sent.recordedBy(), sent.begunAt(), sent.askedAt()));
      List<Effect> effects =
          decided.effects().stream().map(effect -> instead(effect, more)).toList();
      return new Transition(new State(decided.next().facts(), phase), effects);
    }
    return decided;
  }

  private static Effect instead(Effect effect, ClusterState more) {
    return effect instanceof Effect.Ask(long round, var to, Request.RecordClusterState sent)
        ? new Effect.Ask(round, to, new Request.RecordClusterState(more))
        : effect;
  }

  private static ClusterState withEveryAck(ClusterState clusterState) {
    InSyncSet set = clusterState.inSync();
    return ClusterStateBuilder.from(clusterState)
        .inSync(InSyncSet.of(set.copies(), set.copies().size()))
        .build();
  }
}
