package dev.regent.node.simulation;

import dev.regent.node.core.decision.state.Effect;
import dev.regent.node.core.decision.state.Event;
import dev.regent.node.core.decision.state.Moment;
import dev.regent.node.core.decision.state.Phase;
import dev.regent.node.core.decision.state.Rules;
import dev.regent.node.core.decision.state.State;
import dev.regent.node.core.decision.state.Transition;
import dev.regent.protocol.messages.Request;
import dev.regent.protocol.values.ClusterState;
import dev.regent.protocol.values.InSyncSet;
import dev.regent.protocol.values.Resignation;
import java.util.List;
import java.util.Optional;
import java.util.function.Predicate;

/** Orders altered after the decision gave them, which breaks one clause of a rule. */
final class AlteredOrders {
  private AlteredOrders() {}

  private static Optional<ClusterState> sent(Transition decided) {
    return decided.effects().stream()
        .filter(Effect.Ask.class::isInstance)
        .map(effect -> ((Effect.Ask) effect).request())
        .filter(Request.RecordClusterState.class::isInstance)
        .map(request -> ((Request.RecordClusterState) request).clusterState())
        .findFirst();
  }

  /** S6: the list is emptied when the removal of its last name is sent, not once it is recorded. */
  static List<Effect> emptyingTooEarly(
      Rules rules, State before, Event event, Transition decided, long now) {
    boolean last =
        sent(decided).filter(m -> m.inSync().isEmpty()).isPresent()
            && before.phase() instanceof Phase.Primary primary
            && !primary.committed().inSync().isEmpty();
    return last
        ? Cores.and(decided.effects(), new Effect.SetSyncStandbys(InSyncSet.EMPTY))
        : decided.effects();
  }

  /** S6: a further name is put into the list when it is sent to be recorded, not once it is. */
  static List<Effect> listedTooEarly(
      Rules rules, State before, Event event, Transition decided, long now) {
    Optional<ClusterState> sent = sent(decided);
    boolean grows =
        sent.isPresent()
            && before.phase() instanceof Phase.Primary primary
            && !primary.committed().inSync().isEmpty()
            && sent.get().inSync().copies().size() > primary.committed().inSync().copies().size();
    return grows
        ? Cores.and(decided.effects(), new Effect.SetSyncStandbys(sent.orElseThrow().inSync()))
        : decided.effects();
  }

  /** S9: client access opens with the first lease. */
  static List<Effect> showingAtOnce(
      Rules rules, State before, Event event, Transition decided, long now) {
    return event instanceof Event.LeaseExtended(var epoch, Moment until)
            && decided.next().phase() instanceof Phase.Primary primary
            && !primary.access().shown()
        ? Cores.and(decided.effects(), new Effect.OpenClientAccess(until))
        : decided.effects();
  }

  /** S10: a primary keeps client access open, lease or not. */
  static List<Effect> servingWithoutLease(
      Rules rules, State before, Event event, Transition decided, long now) {
    return event instanceof Event.Ticked
            && decided.next().phase() instanceof Phase.Primary primary
            && primary.access().shown()
        ? Cores.and(
            decided.effects(),
            new Effect.OpenClientAccess(new Moment(now + rules.lease().toNanos())))
        : decided.effects();
  }

  /** S11: a primary counts as alone until the first name is recorded, not only until it is sent. */
  static List<Effect> aloneUntilRecorded(
      Rules rules, State before, Event event, Transition decided, long now) {
    boolean believesAlone =
        decided.next().phase() instanceof Phase.Primary primary
            && primary.committed().inSync().isEmpty()
            && primary.update().isPresent()
            && primary.access().shown();
    return event instanceof Event.Ticked && believesAlone
        ? Cores.and(
            decided.effects(),
            new Effect.OpenClientAccess(new Moment(now + rules.lease().toNanos())))
        : decided.effects();
  }

  /** S11: a lone primary, too, needs a lease from the others. */
  static List<Effect> leasedThoughAlone(
      Rules rules, State before, Event event, Transition decided, long now) {
    return event instanceof Event.Ticked && decided.next().phase() instanceof Phase.Primary
        ? without(decided.effects(), Effect.OpenClientAccess.class::isInstance)
        : decided.effects();
  }

  /** S12: a primary that must demote lets its PostgreSQL run. */
  static List<Effect> lettingItRun(
      Rules rules, State before, Event event, Transition decided, long now) {
    return before.phase() instanceof Phase.Writable
            && decided.next().phase() instanceof Phase.Demoting
        ? without(
            decided.effects(),
            effect -> effect instanceof Effect.Kill || effect instanceof Effect.BlockClientAccess)
        : decided.effects();
  }

  /** S14: a primary resigns before its PostgreSQL has ended, without a final position. */
  static List<Effect> resigningTooEarly(
      Rules rules, State before, Event event, Transition decided, long now) {
    boolean begins =
        before.phase() instanceof Phase.Primary
            && decided.next().phase() instanceof Phase.HandingOver;
    if (!begins || !(before.phase() instanceof Phase.Primary primary)) {
      return decided.effects();
    }
    Resignation early =
        new Resignation(
            primary.committed().epoch(), rules.me(), Optional.empty(), Optional.empty());
    return Cores.and(
        decided.effects(), new Effect.Ask(-1, rules.members(), new Request.Resign(early)));
  }

  private static List<Effect> without(List<Effect> effects, Predicate<Effect> what) {
    return effects.stream().filter(what.negate()).toList();
  }
}
