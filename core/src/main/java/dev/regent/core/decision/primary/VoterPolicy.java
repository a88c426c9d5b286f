package dev.regent.core.decision.primary;

import dev.regent.core.decision.state.DecisionContext;
import dev.regent.core.decision.state.Durations;
import dev.regent.core.decision.state.Phase.Primary;
import dev.regent.protocol.values.ClusterState;
import dev.regent.protocol.values.Copy;
import dev.regent.protocol.values.InSyncSet;
import dev.regent.protocol.values.MemberId;
import dev.regent.protocol.values.Voters;
import java.time.Duration;
import java.util.Comparator;
import java.util.HashSet;
import java.util.Optional;
import java.util.Set;

/**
 * Decides which members are voters (S1). All reachable members in the primary's site vote, if there
 * are at least three. If there are only two, just one of them votes, because with two voters the
 * loss of either would leave no majority. S1 in docs/design/elections.md explains why this is safe.
 */
public final class VoterPolicy {
  private VoterPolicy() {}

  /** The smallest number of voters that still has a majority after losing one voter. */
  static final int MIN_VOTERS = 3;

  /**
   * The next list of voters that this primary needs; empty if no change is needed or possible. If
   * just two members are left and this one is stopping, its successor becomes the only voter, so
   * that the successor can elect itself afterwards.
   */
  public static Optional<Voters> wanted(Primary phase, DecisionContext context) {
    if (phase.committed().paused()) {
      return Optional.empty();
    }
    MemberId soleVoter =
        context.facts().stopping()
            ? SuccessorPolicy.successor(phase, context).orElse(context.me())
            : context.me();
    Voters current = phase.committed().voters();
    Set<MemberId> silent =
        needsOwnMajority(phase, soleVoter, context)
            ? Set.copyOf(current.members())
            : context.facts().heard().silent();
    return next(current, soleVoter, silent, context);
  }

  /**
   * Proposes the wanted voters, if they may change now. At least one lease must pass between two
   * changes (S10). After one change, every majority of the new voters still includes a voter that
   * granted the current lease, and that voter prevents an election. After two changes, another
   * member could be elected while the lease is still running.
   */
  public static Optional<Primary> change(Primary phase, DecisionContext context) {
    Optional<Voters> next = wanted(phase, context);
    if (next.isEmpty() || !phase.hasSettledVoters(context.rules().lease(), context.now())) {
      return Optional.empty();
    }
    logChange(phase.committed().voters(), next.get(), context);
    return Optional.of(phase.propose(phase.committed().withVoters(next.get()), context));
  }

  /**
   * Whether this primary is stopping, and its successor would need a majority that it will not have
   * afterwards: for its lease, or for its election after a long replay. Voters that do not answer
   * then lose their vote at once.
   */
  private static boolean needsOwnMajority(
      Primary phase, MemberId successor, DecisionContext context) {
    InSyncSet inSync = phase.committed().inSync();
    Optional<Copy> copy = inSync.copyOf(successor);
    if (copy.isEmpty() || !context.facts().heard().answering().contains(successor)) {
      return false;
    }
    Set<MemberId> remaining = new HashSet<>(context.facts().heard().answering());
    remaining.remove(context.me());
    return !phase.committed().voters().hasMajority(remaining)
        && (inSync.copies().size() > 1
            || phase.replication().standbys().unreplayed(copy.get())
                > context.rules().commits().maximumLag());
  }

  private static void logChange(Voters before, Voters next, DecisionContext context) {
    next.members().stream()
        .filter(member -> !before.contains(member))
        .forEach(member -> context.log("%s is now a voter: it is reachable", member));
    for (MemberId member : before.members()) {
      if (next.contains(member)) {
        continue;
      }
      if (context.rules().isLeaving(member)) {
        context.log("%s is no longer a voter: it is being removed", member);
      } else if (context.rules().isRemote(member)) {
        context.log("%s is no longer a voter: it is in another site than the primary", member);
      } else if (context.facts().heard().silent().contains(member)) {
        context.warn(
            "%s is no longer a voter: unreachable for %d s; it will be a voter again once it answers",
            member, context.rules().timing().witnessGone().toSeconds());
      } else if (!answering(context).contains(member)) {
        context.warn(
            "%s is no longer a voter: it does not answer, and the primary is stopping", member);
      } else {
        context.warn("%s is no longer a voter: only one of the last two members can vote", member);
      }
    }
  }

  /**
   * Withdraws a change of voters that no majority has stored in time, because the pending revision
   * blocks all other changes. The time is two leases, or {@code replication.patience} while a
   * majority of the new voters acknowledges heartbeats and may therefore be merely slow. A new
   * revision proposes the current voters again. The withdrawn list and the current list differ by
   * only one member, so the proof of S1 still holds.
   */
  public static Primary withdrawStalledChange(Primary phase, DecisionContext context) {
    Voters inForce = phase.committed().voters();
    ClusterState proposed = phase.clusterState();
    if (proposed.voters().equals(inForce)) {
      return phase;
    }
    Duration limit = Durations.times(2, context.rules().lease());
    if (proposed.voters().hasMajority(answering(context))) {
      limit = Durations.max(limit, context.rules().timing().timeout());
    }
    if (!phase.update().orElseThrow().begunAt().isOlderThan(limit, context.now())) {
      return phase;
    }
    context.warn("no majority recorded the new voters %s: keeping %s", proposed.voters(), inForce);
    return phase.propose(proposed.withVoters(inForce), context);
  }

  /** This member, and those that have acknowledged one of its recent heartbeats. */
  static Set<MemberId> answering(DecisionContext context) {
    Set<MemberId> answering = new HashSet<>(context.facts().heard().answering());
    answering.add(context.me());
    return answering;
  }

  /**
   * The next list of voters, which differs from the current list by one member. Returns empty if no
   * change is needed, or if too few members answer to record the change.
   *
   * @param soleVoter the only voter when just two members are left
   * @param silent the voters that lose their vote unless they answer
   */
  public static Optional<Voters> next(
      Voters current, MemberId soleVoter, Set<MemberId> silent, DecisionContext context) {
    Set<MemberId> answering = answering(context);
    Set<MemberId> eligible = eligible(current, answering, silent, context);
    Set<MemberId> goal = eligible.size() < MIN_VOTERS ? Set.of(soleVoter) : eligible;
    return step(current, goal, answering, soleVoter).filter(next -> next.hasMajority(answering));
  }

  /**
   * The members that should vote. A voter that stops answering remains a voter until the {@code
   * witnessGone} timeout. A member that is not a voter becomes one only if it answers.
   */
  private static Set<MemberId> eligible(
      Voters current, Set<MemberId> answering, Set<MemberId> silent, DecisionContext context) {
    Set<MemberId> eligible = context.rules().members();
    eligible.removeIf(context.rules()::isLeaving);
    eligible.removeIf(context.rules()::isRemote);
    eligible.removeIf(
        member ->
            !answering.contains(member) && (silent.contains(member) || !current.contains(member)));
    return eligible;
  }

  private static Optional<Voters> step(
      Voters current, Set<MemberId> goal, Set<MemberId> answering, MemberId soleVoter) {
    return goal.stream()
        .filter(member -> !current.contains(member))
        .min(Comparator.naturalOrder())
        .map(current::with)
        .or(
            () ->
                current.members().stream()
                    .filter(member -> !goal.contains(member) && !member.equals(soleVoter))
                    .min(Comparator.comparing(answering::contains))
                    .map(current::without));
  }
}
