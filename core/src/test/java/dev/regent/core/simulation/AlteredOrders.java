package dev.regent.core.simulation;

import dev.regent.core.decision.state.Effect;
import dev.regent.core.decision.state.Event;
import dev.regent.core.decision.state.Moment;
import dev.regent.core.decision.state.Phase;
import dev.regent.core.decision.state.Rules;
import dev.regent.core.decision.state.State;
import dev.regent.core.decision.state.Transition;
import dev.regent.core.values.Retention;
import dev.regent.protocol.messages.Request;
import dev.regent.protocol.values.ClusterState;
import dev.regent.protocol.values.InSyncSet;
import dev.regent.protocol.values.Resignation;
import java.util.List;
import java.util.Optional;
import java.util.function.Predicate;

/** Effects that are altered after the decision, so that one clause of a rule is broken. */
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

  /**
   * S6: the synchronous standbys are cleared before the removal of the last one has been recorded.
   */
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

  /** S6: a standby becomes synchronous before it has been recorded in the in-sync set. */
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
    return event instanceof Event.LeaseExtended(var epoch, Moment until, Moment sentAt)
            && decided.next().phase() instanceof Phase.Primary primary
            && !primary.access().permitted()
        ? Cores.and(decided.effects(), new Effect.OpenClientAccess(until))
        : decided.effects();
  }

  /** S10: a primary keeps client access open without a lease. */
  static List<Effect> servingWithoutLease(
      Rules rules, State before, Event event, Transition decided, long now) {
    return event instanceof Event.Ticked
            && decided.next().phase() instanceof Phase.Primary primary
            && primary.access().permitted()
        ? Cores.and(
            decided.effects(),
            new Effect.OpenClientAccess(new Moment(now + rules.lease().toNanos())))
        : decided.effects();
  }

  /**
   * S11: a primary acts as a lone primary until its first standby is recorded, although it must
   * stop when it proposes that revision.
   */
  static List<Effect> aloneUntilRecorded(
      Rules rules, State before, Event event, Transition decided, long now) {
    boolean believesAlone =
        decided.next().phase() instanceof Phase.Primary primary
            && primary.committed().inSync().isEmpty()
            && primary.update().isPresent()
            && primary.access().permitted();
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

  /** S12: a primary that must step down leaves its PostgreSQL running. */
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

  /** S16: a clone does not set the old data directory aside, and saves no WAL instead. */
  static List<Effect> settingNothingAside(
      Rules rules, State before, Event event, Transition decided, long now) {
    return decided.effects().stream()
        .map(
            it ->
                it instanceof Effect.Clone(var source, Retention retention)
                        && retention.scope() != Retention.Scope.WAL
                    ? new Effect.Clone(source, Retention.NONE)
                    : it)
        .toList();
  }
}
