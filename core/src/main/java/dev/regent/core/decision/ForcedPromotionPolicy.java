package dev.regent.core.decision;

import dev.regent.core.decision.primary.PrimaryCopy;
import dev.regent.core.decision.state.DecisionContext;
import dev.regent.core.decision.state.Effect;
import dev.regent.core.decision.state.ForcedPromotion;
import dev.regent.core.decision.state.Phase;
import dev.regent.core.decision.state.Phase.Demoting;
import dev.regent.core.decision.state.Phase.DemotionReason;
import dev.regent.core.decision.state.Phase.Primary;
import dev.regent.core.decision.state.Phase.ServerState;
import dev.regent.core.decision.state.Phase.Standby;
import dev.regent.core.decision.state.Phase.Writable;
import dev.regent.core.decision.state.Rules;
import dev.regent.protocol.messages.Answer;
import dev.regent.protocol.messages.OperatorCommand;
import dev.regent.protocol.values.ClusterState;
import dev.regent.protocol.values.Epoch;
import dev.regent.protocol.values.MemberId;
import dev.regent.protocol.values.TimelineNumbers;
import java.util.Optional;
import java.util.Set;

/**
 * Promotes a standby without an election, for a cluster that has permanently lost a majority of its
 * voters. The operator takes responsibility for the checks that an election would have made.
 */
final class ForcedPromotionPolicy {
  private ForcedPromotionPolicy() {}

  static Phase onCommand(
      OperatorCommand.ForcePromotion command, CommandReply reply, DecisionContext context) {
    Phase phase = reply.phase();
    if (phase instanceof Writable writable
        && writable.clusterState().epoch().generation() >= command.generation()
        && !hasLostMajority(phase, writable.clusterState(), command.off(), context)) {
      // The command is repeated because its answer was lost. The generation alone does not prove
      // that, because an earlier promotion may have been forced with a clock that was ahead.
      return reply.accept("%s is being promoted", context.me());
    }
    ClusterState last = context.facts().clusterState().orElse(null);
    if (last == null) {
      String reason = "%s has not joined a cluster yet".formatted(context.me());
      return reply.send(new Answer.Declined(reason, isStarting(phase)));
    }
    Optional<String> hindrance = hindrance(phase, last, command.off(), context);
    if (hindrance.isPresent()) {
      boolean passing =
          isStarting(phase)
              || hasJustFailed(phase, last, command.off(), context)
              || hasLostMajority(phase, last, command.off(), context);
      reply.send(new Answer.Declined(hindrance.get(), passing));
      return phase instanceof Primary primary && passing
          ? DemotionPolicy.demote(DemotionReason.FAILED, primary.clusterState(), context)
          : phase;
    }
    Epoch epoch =
        TimelineNumbers.forcedEpoch(
            last, context.facts().witnesses().promise(), command.generation());
    String possibleLoss = PossibleLoss.beforeFetching(last, context);
    context.recordForcedPromotion(
        new ForcedPromotion(
            epoch, last, context.facts().witnesses(), command.off(), Optional.empty()));
    context.warn(
        "promoted by force for epoch %s, without a majority of votes: %s", epoch, possibleLoss);
    String warnings = clientAccess(context) + oldSite(context);
    reply.accept("%s is promoted for epoch %s: %s%s", context.me(), epoch, possibleLoss, warnings);
    context.emit(new Effect.BlockUpstream(Optional.of(last.primary())));
    ClusterState mine = context.facts().systemId().map(last::withCurrentSystem).orElse(last);
    return PromotionPolicy.begin(mine.forcedBy(epoch, context.me()), context);
  }

  /** Whether the operator says that the primary is off, although it was heard a moment ago. */
  private static boolean hasJustFailed(
      Phase phase, ClusterState last, Set<MemberId> off, DecisionContext context) {
    return standby(phase).filter(Standby::isRunning).isPresent()
        && off.contains(last.primary())
        && context.hears(last);
  }

  private static boolean isStarting(Phase phase) {
    return phase instanceof Demoting
        || standby(phase).filter(it -> it.server() == ServerState.STARTING).isPresent();
  }

  /**
   * Whether this member is the primary named in the cluster state, has lost its majority, and has
   * no other obstacle to a forced promotion. Only a standby can be promoted by force. Such a
   * primary therefore restarts PostgreSQL as a standby and rejects the command as temporary. The
   * repeated command then promotes it.
   */
  private static boolean hasLostMajority(
      Phase phase, ClusterState last, Set<MemberId> off, DecisionContext context) {
    boolean shut =
        phase instanceof Primary primary
            ? !primary.isAlone() && !primary.access().lease().isAfter(context.now())
            : standby(phase).isPresent();
    return shut && last.primary().equals(context.me()) && objection(last, off, context).isEmpty();
  }

  /**
   * Returns this member's {@code Standby} phase, if it has one. A candidate counts as a standby
   * here, because it cannot win its election without a majority. So does an elected member that
   * still waits for other standbys.
   */
  private static Optional<Standby> standby(Phase phase) {
    if (phase instanceof Phase.Electing electing && !(phase instanceof Phase.Detaching)) {
      return Optional.of(electing.base());
    }
    return phase instanceof Standby standby ? Optional.of(standby) : Optional.empty();
  }

  /** Why this member cannot be promoted; empty if it can. */
  private static Optional<String> hindrance(
      Phase phase, ClusterState last, Set<MemberId> off, DecisionContext context) {
    if (context.rules().isArbiter()) {
      return Optional.of("%s is an arbiter and has no data".formatted(context.me()));
    }
    if (phase instanceof Primary || phase instanceof Demoting) {
      return Optional.of(
          "%s is already the primary; you can force its promotion only if it has lost its majority"
              .formatted(context.me()));
    }
    if (phase instanceof Phase.Rejoining) {
      return Optional.of(
          "%s is being cloned or rewound: try again when regent status shows that this has ended"
              .formatted(context.me()));
    }
    if (standby(phase).filter(Standby::isRunning).isEmpty()) {
      return Optional.of(
          "%s is not a standby with a running PostgreSQL: see regent status"
              .formatted(context.me()));
    }
    if (context.hears(last)) {
      return Optional.of(
          "%s was primary a moment ago: if it is powered off, repeat the command; otherwise use regent switchover"
              .formatted(last.primary()));
    }
    return objection(last, off, context);
  }

  /**
   * A reason to refuse the promotion that does not depend on this member's phase; empty if there is
   * none.
   */
  private static Optional<String> objection(
      ClusterState last, Set<MemberId> off, DecisionContext context) {
    if (off.contains(context.me())) {
      return Optional.of("%s is running, but was listed in --off".formatted(context.me()));
    }
    if (!last.primary().equals(context.me()) && !off.contains(last.primary())) {
      return Optional.of(
          "%s is the recorded primary and may serve clients: power it off, and list it in --off"
              .formatted(last.primary()));
    }
    Set<MemberId> on = context.rules().members();
    on.removeAll(off);
    boolean unfit =
        SnapshotPolicy.problem(context.rules(), context.facts()).isPresent()
            || context.facts().health().fault().hasLostRows()
            || FailingLoginsPolicy.preventsElection(last, context);
    long holders = last.inSync().members().stream().filter(on::contains).count();
    // Such a standby is not a candidate, but it still detaches for another in-sync standby.
    boolean withoutCandidate = unfit && holders == 1 && context.facts().isNamedIn(last);
    boolean electable =
        // The old primary can be re-elected only if it is this member. Any other old primary is
        // powered off, as checked above.
        (PrimaryCopy.isHere(last, context) && !unfit)
            || (!last.inSync().isEmpty()
                && holders >= last.inSync().votersNeeded()
                && !withoutCandidate);
    return last.voters().hasMajority(on) && electable
        ? Optional.of(
            ("%s were not listed in --off: they are a majority of %s, and can elect a"
                    + " member that has every commit")
                .formatted(on, last.voters()))
        : Optional.empty();
  }

  /** Warns that {@code replication.strict} blocks clients until a standby confirms. */
  private static String clientAccess(DecisionContext context) {
    return context.rules().commits().strict()
        ? ". Clients stay blocked until a standby has confirmed (replication.strict)"
        : "";
  }

  /** Warns that the old site does not ask a member with {@code nofailover} before an election. */
  private static String oldSite(DecisionContext context) {
    Rules rules = context.rules();
    return rules.isRemote(context.me())
            && rules.memberList().member(context.me()).filter(it -> !it.promotable()).isPresent()
        ? ". This member has nofailover, so the old site would elect a second primary without asking it: start that site only while it can reach this member"
        : "";
  }
}
