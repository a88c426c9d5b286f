package dev.regent.core.decision.primary;

import dev.regent.core.decision.state.DatabaseHealth;
import dev.regent.core.decision.state.DecisionContext;
import dev.regent.core.decision.state.Phase.Primary;
import dev.regent.core.decision.state.Standbys;
import dev.regent.protocol.values.Copy;
import dev.regent.protocol.values.MemberId;
import dev.regent.protocol.values.MemberList;
import dev.regent.protocol.values.Shortfall;
import java.util.Comparator;
import java.util.Optional;

/**
 * Chooses the standby that can take over from this primary without losing commits, and says why
 * others cannot.
 */
public final class SuccessorPolicy {
  private SuccessorPolicy() {}

  /** Why a member cannot take over. */
  public record Objection(String reason, Shortfall shortfall) {
    static Objection of(String reason) {
      return new Objection(reason, Shortfall.NONE);
    }
  }

  /**
   * Returns the member that should be the only voter if just two members are left and this primary
   * is stopping. That member is the successor, so that the successor can elect itself after this
   * node has stopped. If there is no successor, this member is returned.
   */
  public static MemberId soleVoter(Primary phase, DecisionContext context) {
    return successor(phase, context).orElse(context.me());
  }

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
    return health(context).or(() -> objection(target, primary, context).map(Objection::reason));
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
  public static Optional<Objection> objection(
      MemberId target, Primary primary, DecisionContext context) {
    Standbys standbys = primary.replication().standbys();
    Optional<Copy> copy = copyOf(target, primary, context);
    // regent switchover ends a standby's replay delay if it has a shortfall. The shortfalls
    // therefore come after the reasons that ending the delay would not remove.
    Optional<String> other = unfitness(target, primary, context);
    if (other.isPresent()) {
      return other.map(Objection::of);
    }
    if (copy.isEmpty()) {
      String reason = "%s does not stream from %s".formatted(target, context.me());
      return Optional.of(new Objection(reason, Shortfall.STREAM));
    }
    return lag(target, standbys.lsn().bytesAfter(standbys.confirmed(copy.get())), context)
        .map(Objection::of)
        .or(() -> backlog(target, standbys.unreplayed(copy.get()), context));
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
      return objectionInAnotherSite(target, context);
    }
    if (!context.rules().promotable().contains(target)) {
      return Optional.of("%s is configured with nofailover or nosync".formatted(target));
    }
    Optional<Copy> copy = primary.committed().inSync().copyOf(target);
    if (copy.isEmpty()) {
      return Optional.of(
          "%s is not in sync: commits that it lacks would be lost".formatted(target));
    }
    return primary
        .replication()
        .standbys()
        .fault(copy.get(), context.rules())
        .map(fault -> "%s is not ready: %s".formatted(target, fault))
        .or(() -> lost(target, context));
  }

  /**
   * Whether the reason for rejecting this member as a successor may be temporary. Gossip notices a
   * standby's return some seconds later than replication does, and a standby that streams usually
   * catches up.
   */
  public static boolean mayBeTemporary(MemberId target, Primary primary, DecisionContext context) {
    return context.facts().lost().contains(target)
        || canTakeOverOnceCaughtUp(target, context)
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

  private static Optional<String> lag(MemberId target, long bytes, DecisionContext context) {
    return bytes > context.rules().commits().maximumLag()
        ? Optional.of("%s lags by %d bytes: clients would wait for it".formatted(target, bytes))
        : Optional.empty();
  }

  /**
   * Why a member in another site cannot take over; empty if it can. It does not have to be in sync,
   * because it takes over only after it has received all WAL up to the primary's shutdown (S14).
   */
  private static Optional<String> objectionInAnotherSite(MemberId target, DecisionContext context) {
    Optional<String> permanent = permanentObjectionInAnotherSite(target, context);
    return permanent.isPresent() || context.facts().heard().answering().contains(target)
        ? permanent
        : Optional.of("%s does not answer, so it cannot be elected".formatted(target));
  }

  /** Whether a member in another site can take over as soon as it has caught up. */
  private static boolean canTakeOverOnceCaughtUp(MemberId target, DecisionContext context) {
    return context.rules().isRemote(target)
        && permanentObjectionInAnotherSite(target, context).isEmpty();
  }

  private static Optional<String> permanentObjectionInAnotherSite(
      MemberId target, DecisionContext context) {
    boolean mayBePrimary =
        context
            .rules()
            .memberList()
            .member(target)
            .filter(member -> member.promotable() && !member.leaving())
            .isPresent();
    if (!mayBePrimary) {
      return Optional.of(
          "%s is being removed, or configured with nofailover or nosync".formatted(target));
    }
    return context.rules().commits().strict() && isAloneInItsSite(target, context)
        ? Optional.of(
            "%s has no standby in its site, so it would admit no clients (replication.strict)"
                .formatted(target))
        : Optional.empty();
  }

  private static Optional<Objection> backlog(MemberId target, long bytes, DecisionContext context) {
    return bytes > context.rules().commits().maximumLag()
        ? Optional.of(
            new Objection(
                "%s has yet to replay %d bytes: clients would wait for it".formatted(target, bytes),
                Shortfall.REPLAY))
        : Optional.empty();
  }

  private static boolean isAloneInItsSite(MemberId target, DecisionContext context) {
    MemberList all = context.rules().memberList();
    return all.members().stream()
        .filter(member -> member.site().equals(all.siteOf(target)))
        .filter(member -> member.promotable() && !member.leaving())
        .allMatch(member -> member.name().equals(target));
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

  private static Optional<String> lost(MemberId target, DecisionContext context) {
    return context.facts().lost().contains(target)
        ? Optional.of("%s is unreachable, so it cannot be elected".formatted(target))
        : Optional.empty();
  }
}
