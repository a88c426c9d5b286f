package dev.regent.node.core.decision;

import dev.regent.node.core.decision.state.DecisionContext;
import dev.regent.node.core.decision.state.Effect;
import dev.regent.node.core.decision.state.Facts;
import dev.regent.node.core.decision.state.Moment;
import dev.regent.node.core.decision.state.Phase;
import dev.regent.node.core.decision.state.Phase.Candidate;
import dev.regent.node.core.decision.state.Phase.Demoting;
import dev.regent.node.core.decision.state.Phase.DemotionReason;
import dev.regent.node.core.decision.state.Phase.Primary;
import dev.regent.node.core.decision.state.Phase.ServerState;
import dev.regent.node.core.decision.state.Phase.Standby;
import dev.regent.node.core.decision.state.Phase.Writable;
import dev.regent.node.core.decision.state.Rules;
import dev.regent.node.core.decision.state.State;
import dev.regent.node.core.decision.state.WitnessKnowledge;
import dev.regent.protocol.messages.Answer;
import dev.regent.protocol.messages.OperatorCommand;
import dev.regent.protocol.values.ClusterState;
import dev.regent.protocol.values.Copy;
import dev.regent.protocol.values.Epoch;
import dev.regent.protocol.values.InSyncSet;
import dev.regent.protocol.values.MemberId;
import dev.regent.protocol.values.Position;
import dev.regent.protocol.values.Resignation;
import dev.regent.protocol.values.TimelineNumbers;
import java.util.Locale;
import java.util.Optional;
import java.util.Set;

/**
 * Promotes a standby without an election, for a cluster that has permanently lost a majority of its
 * voters. The operator takes responsibility for the checks that an election would have made.
 */
public final class ForcedPromotionPolicy {
  private ForcedPromotionPolicy() {}

  private static final double NANOS_PER_SECOND = 1e9;

  static Phase onCommand(
      Phase phase, OperatorCommand.ForcePromotion command, long replyId, DecisionContext context) {
    Optional<ClusterState> known = context.facts().clusterState();
    boolean again =
        phase instanceof Writable writable
            && writable.clusterState().epoch().generation() >= command.generation();
    if (again) { // The command is repeated because its answer was lost.
      return context
          .emit(
              new Effect.Reply(
                  replyId, new Answer.Accepted("%s is being promoted".formatted(context.me()))))
          .to(phase);
    }
    Optional<String> hindrance =
        known.isEmpty()
            ? Optional.of("%s has not joined a cluster yet".formatted(context.me()))
            : hindrance(phase, known.get(), command.off(), context);
    if (hindrance.isPresent()) {
      boolean passing =
          isStarting(phase)
              || known
                  .filter(last -> hasLostMajority(phase, last, command.off(), context))
                  .isPresent();
      context.emit(new Effect.Reply(replyId, new Answer.Declined(hindrance.get(), passing)));
      return phase instanceof Primary primary && passing
          ? DemotionPolicy.demote(DemotionReason.FAILED, primary.clusterState(), context)
          : phase;
    }
    ClusterState last = known.get();
    Epoch epoch =
        TimelineNumbers.forcedEpoch(
            last, context.facts().witnesses().promise(), command.generation());
    String possibleLoss = possibleLoss(last, context);
    context.warn(
        "promoted by force for epoch %s, without a majority of votes: %s", epoch, possibleLoss);
    context.emit(
        new Effect.Reply(
            replyId,
            new Answer.Accepted(
                "%s is promoted for epoch %s: %s%s"
                    .formatted(context.me(), epoch, possibleLoss, clientAccess(context)))),
        new Effect.BlockUpstream(Optional.of(last.primary())));
    ClusterState mine = context.facts().systemId().map(last::withCurrentSystem).orElse(last);
    return PromotionPolicy.begin(mine.forcedBy(epoch, context.me()), context);
  }

  private static boolean isStarting(Phase phase) {
    return phase instanceof Demoting
        || standby(phase).filter(it -> it.server() == ServerState.STARTING).isPresent();
  }

  /**
   * Whether this member is a primary that has lost its majority, and nothing else prevents a forced
   * promotion. Such a primary restarts as a standby, so that the repeated command can promote it.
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
   * This member's standby state. A candidate also counts, because without a majority it cannot win.
   */
  private static Optional<Standby> standby(Phase phase) {
    return phase instanceof Candidate candidate
        ? Optional.of(candidate.base())
        : phase instanceof Standby standby ? Optional.of(standby) : Optional.empty();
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
    if (standby(phase).filter(it -> it.server() == ServerState.RUNNING).isEmpty()) {
      return Optional.of(
          "%s is not a standby with a running PostgreSQL: see regent status"
              .formatted(context.me()));
    }
    if (context.facts().witnesses().hears(last, context.now())) {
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
    long holders =
        last.inSync().copies().stream().filter(copy -> on.contains(copy.member())).count();
    boolean electable =
        // If the primary is another member, it is listed in --off (checked above).
        PrimaryCopy.isHere(last, context)
            || (!last.inSync().isEmpty() && holders >= last.inSync().votersNeeded());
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

  /**
   * Describes which commits would be lost if this standby were promoted by force now. Returns empty
   * while the primary's heartbeats arrive.
   */
  public static Optional<String> possibleLoss(Rules rules, State state, Moment now) {
    DecisionContext context = new DecisionContext(rules, state.facts(), now);
    return state
        .facts()
        .clusterState()
        .filter(last -> !state.facts().witnesses().hears(last, now))
        .filter(last -> standby(state.phase()).isPresent() && state.facts().copy().isPresent())
        .filter(last -> !last.primary().equals(context.me()) || last.primaryCopy().isPresent())
        .map(last -> possibleLoss(last, context));
  }

  /** Describes which commits may be lost, as far as this member knows. */
  private static String possibleLoss(ClusterState last, DecisionContext context) {
    Facts.Data data = context.facts().data();
    InSyncSet set = last.inSync();
    Optional<Copy> mine = context.facts().copy().filter(set::contains);
    boolean wasPrimary = PrimaryCopy.isHere(last, context);
    boolean whole = wasPrimary || (set.votersNeeded() == 1 && mine.isPresent());
    String has = "its WAL ends at %s".formatted(data.position());
    if (whole && !context.rules().commits().asynchronous()) {
      return "%s, and lacks no acknowledged commit, judging by the newest known cluster state, %s"
          .formatted(has, last.version());
    }
    if (wasPrimary) {
      return "%s, and is the primary's own WAL: commits that were not on its disk when it crashed are lost"
          .formatted(has);
    }
    if (last.primary().equals(context.me())) {
      return "%s; commits that %s acknowledged after that are lost (%s)"
          .formatted(has, last.primaryCopy().orElseThrow(), missingWal(last, context));
    }
    return ("%s; commits that %s acknowledged after that are lost (%s), unless the WAL archive has them. If"
            + " that member returns with more WAL, it keeps its data until you run regent reinit")
        .formatted(has, last.primary(), missingWal(last, context));
  }

  /**
   * How much WAL this copy lacks: an exact number if the end of the primary's WAL is known,
   * otherwise a minimum.
   */
  private static String missingWal(ClusterState last, DecisionContext context) {
    Facts facts = context.facts();
    Position mine = facts.data().position();
    Optional<Position> ended = facts.resignation(last.epoch()).flatMap(Resignation::finalPosition);
    Optional<Position> end =
        ended
            .or(
                () ->
                    facts
                        .data()
                        .source()
                        .filter(it -> it.epoch().equals(last.epoch()))
                        .map(Facts.Source::end))
            .filter(it -> it.timeline() == mine.timeline());
    if (end.isEmpty()) { // LSNs of different timelines cannot be compared.
      return "the amount is unknown" + missingTime(last, context);
    }
    long bytes = Math.max(0, end.get().lsn().bytesAfter(mine.lsn()));
    return ended.isPresent()
        ? "its WAL ended at %s: %d bytes are missing".formatted(end.get(), bytes)
        : "its WAL reached %s at the last contact: %d bytes are missing, or more%s"
            .formatted(end.get(), bytes, missingTime(last, context));
  }

  /**
   * Describes how long ago this standby was last known to be up to date, and when the last
   * heartbeat arrived. A WAL receiver is slow to notice a broken link, so the standby counts as up
   * to date no later than the primary's last heartbeat.
   */
  private static String missingTime(ClusterState last, DecisionContext context) {
    WitnessKnowledge witnesses = context.facts().witnesses();
    if (!witnesses.heardUnder().equals(last.epoch())) {
      return "; this member has not heard from the primary since it started or learned of its election";
    }
    String upToDate =
        context
            .facts()
            .data()
            .source()
            .filter(source -> source.epoch().equals(last.epoch()))
            .flatMap(Facts.Source::completeAt)
            .map(at -> ago(at.isBefore(witnesses.heardAt()) ? at : witnesses.heardAt(), context))
            .map(age -> "this copy was last known to be up to date %s, and ".formatted(age))
            .orElse("");
    return "; %sthe last contact with the primary was %s"
        .formatted(upToDate, ago(witnesses.heardAt(), context));
  }

  private static String ago(Moment time, DecisionContext context) {
    return String.format(
        Locale.ROOT, "%.1f s ago", context.now().since(time).toNanos() / NANOS_PER_SECOND);
  }
}
