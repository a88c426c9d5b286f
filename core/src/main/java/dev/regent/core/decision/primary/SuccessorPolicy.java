package dev.regent.core.decision.primary;

import dev.regent.core.decision.state.DatabaseHealth;
import dev.regent.core.decision.state.DecisionContext;
import dev.regent.core.decision.state.Phase.Primary;
import dev.regent.core.decision.state.Standbys;
import dev.regent.protocol.messages.Answer;
import dev.regent.protocol.values.Copy;
import dev.regent.protocol.values.Member;
import dev.regent.protocol.values.MemberId;
import dev.regent.protocol.values.MemberList;
import dev.regent.protocol.values.Shortfall;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;

/**
 * Chooses the standby that can take over from this primary without losing commits, and says why
 * others cannot.
 */
public final class SuccessorPolicy {
  private SuccessorPolicy() {}

  /** The standby that takes over when this node stops; empty during a pause. */
  public static Optional<MemberId> successor(Primary phase, DecisionContext context) {
    return phase.committed().paused() ? Optional.empty() : target(phase, context);
  }

  /** The in-sync standby that has confirmed the most WAL. Among equals the higher priority wins. */
  public static Optional<MemberId> target(Primary phase, DecisionContext context) {
    Standbys standbys = phase.replication().standbys();
    return phase.committed().inSync().copies().stream()
        .filter(copy -> standbys.fault(copy, context.rules()).isEmpty())
        .filter(copy -> standbys.streams(copy))
        .max(
            Comparator.comparing((Copy copy) -> standbys.confirmed(copy))
                .thenComparing(copy -> -context.rules().place(copy.member())))
        .map(Copy::member);
  }

  /**
   * Whether no change of the cluster state is pending. A revision that this member's own witness
   * cannot write, for example to a full disk, does not count as pending, because no other witness
   * has seen that revision.
   */
  public static boolean isSettled(Primary primary, DecisionContext context) {
    return primary.update().filter(it -> !it.isStuck(context)).isEmpty()
        && primary.renewal().isEmpty();
  }

  /** Why an accepted switchover would lose commits or stall now; empty if it would not. */
  public static Optional<String> hindrance(
      MemberId target, Primary primary, DecisionContext context) {
    return health(context)
        .or(() -> objection(target, primary, context).map(Answer.Declined::reason));
  }

  /**
   * Why PostgreSQL is not healthy enough for a handover; empty if it is. Failed probes are ignored
   * if the disk is full, because a full disk is itself a reason to hand over.
   */
  public static Optional<String> health(DecisionContext context) {
    DatabaseHealth health = context.facts().health();
    return health
        .since()
        .filter(then -> context.facts().data().shortage().isEmpty())
        .map(then -> "PostgreSQL is failing its health checks: " + health.reason());
  }

  /** Why the member cannot take over without a loss or a delay; empty if it can. */
  public static Optional<Answer.Declined> objection(
      MemberId target, Primary primary, DecisionContext context) {
    boolean passing = mayBeTemporary(target, primary, context);
    // regent switchover ends a standby's replay delay if it has a shortfall. The shortfalls
    // therefore come after the reasons that ending the delay would not remove.
    Optional<String> other = unfitness(target, primary, context);
    if (other.isPresent()) {
      return Optional.of(new Answer.Declined(other.get(), passing));
    }
    Optional<Copy> copy = copyOf(target, primary, context);
    if (copy.isEmpty()) {
      String reason = "%s does not stream from %s".formatted(target, context.me());
      return Optional.of(new Answer.Declined(reason, passing, Shortfall.STREAM));
    }
    Standbys standbys = primary.replication().standbys();
    long lag = standbys.lsn().bytesAfter(standbys.confirmed(copy.get()));
    if (lag > context.rules().commits().maximumLag()) {
      String reason = "%s lags by %d bytes: clients would wait for it".formatted(target, lag);
      return Optional.of(new Answer.Declined(reason, passing));
    }
    long backlog = standbys.unreplayed(copy.get());
    if (backlog > context.rules().commits().maximumLag()) {
      String reason =
          "%s has yet to replay %d bytes: clients would wait for it".formatted(target, backlog);
      return Optional.of(new Answer.Declined(reason, passing, Shortfall.REPLAY));
    }
    return Optional.empty();
  }

  private static Optional<String> unfitness(
      MemberId target, Primary primary, DecisionContext context) {
    if (target.equals(context.me())) {
      return Optional.of("%s is already the primary".formatted(target));
    }
    if (!context.rules().data().contains(target)) {
      return Optional.of(
          "%s is not a data member; those are %s".formatted(target, context.rules().data()));
    }
    if (context.rules().isRemote(target)) {
      boolean answers = context.facts().heard().answering().contains(target);
      return objectionInAnotherSite(target, context)
          .or(
              () ->
                  Optional.of(target + " does not answer, so it cannot be elected")
                      .filter(it -> !answers));
    }
    if (!context.rules().promotable().contains(target)) {
      return Optional.of("%s is configured with nofailover or nosync".formatted(target));
    }
    Optional<Copy> copy = primary.committed().inSync().copyOf(target);
    if (copy.isEmpty()) {
      return Optional.of(
          "%s is not in sync: commits that it lacks would be lost".formatted(target));
    }
    Optional<String> fault = primary.replication().standbys().fault(copy.get(), context.rules());
    if (fault.isPresent()) {
      return Optional.of("%s is not ready: %s".formatted(target, fault.get()));
    }
    return Optional.of(target + " is unreachable, so it cannot be elected")
        .filter(it -> context.facts().lost().contains(target));
  }

  /**
   * Whether the reason for rejecting this member as a successor may be temporary. Gossip notices a
   * standby's return some seconds later than replication does, and a standby that streams usually
   * catches up.
   */
  private static boolean mayBeTemporary(MemberId target, Primary primary, DecisionContext context) {
    return context.facts().lost().contains(target)
        || (context.rules().isRemote(target) && objectionInAnotherSite(target, context).isEmpty())
        || isCatchingUp(target, primary, context);
  }

  /** Whether a standby may soon be in sync, although none is now. */
  public static boolean isAnyCatchingUp(Primary primary, DecisionContext context) {
    return context.rules().promotable().stream().anyMatch(it -> isCatchingUp(it, primary, context));
  }

  private static boolean isCatchingUp(MemberId member, Primary primary, DecisionContext context) {
    return context.rules().promotable().contains(member)
        && primary.replication().standbys().streaming(member).isPresent();
  }

  /**
   * Why a member in another site cannot take over even when it has caught up. It does not have to
   * be in sync, because it takes over only after it has received all WAL up to the primary's
   * shutdown (S14).
   */
  private static Optional<String> objectionInAnotherSite(MemberId target, DecisionContext context) {
    MemberList all = context.rules().memberList();
    List<MemberId> promotable =
        all.members().stream()
            .filter(it -> it.site().equals(all.siteOf(target)) && it.promotable() && !it.leaving())
            .map(Member::name)
            .toList();
    if (!promotable.contains(target)) {
      return Optional.of(target + " is being removed, or configured with nofailover or nosync");
    }
    return context.rules().commits().strict() && promotable.size() == 1
        ? Optional.of(
            target
                + " has no standby in its site, so it would admit no clients (replication.strict)")
        : Optional.empty();
  }

  /**
   * The successor's data directory. A successor in this site must be in sync, and a successor in
   * another site must be streaming; otherwise the result is empty.
   */
  public static Optional<Copy> copyOf(MemberId target, Primary primary, DecisionContext context) {
    return context.rules().isRemote(target)
        ? primary.replication().standbys().streaming(target)
        : primary.committed().inSync().copyOf(target);
  }
}
