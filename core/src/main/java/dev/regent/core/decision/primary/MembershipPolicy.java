package dev.regent.core.decision.primary;

import dev.regent.core.decision.state.DecisionContext;
import dev.regent.core.decision.state.Phase.Primary;
import dev.regent.protocol.messages.OperatorCommand;
import dev.regent.protocol.values.ClusterState;
import dev.regent.protocol.values.Copy;
import dev.regent.protocol.values.Member;
import dev.regent.protocol.values.Member.Role;
import dev.regent.protocol.values.MemberId;
import dev.regent.protocol.values.MemberList;
import dev.regent.protocol.values.Voters;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.Predicate;

/**
 * Decides which nodes are members. Members do not automatically vote or confirm commits: {@link
 * VoterPolicy} and {@link InSyncPolicy} decide that. A member is removed in three steps: it is
 * marked as leaving, it is removed from the voters and the in-sync set, and finally it is removed
 * from the member list.
 */
public final class MembershipPolicy {
  private MembershipPolicy() {}

  private static final int MIN_DATA_MEMBERS = 2;

  /**
   * The member list that a command asks for; it is the current list if there is nothing to do.
   *
   * @param objection why the change is rejected
   * @param reasonToWait why the change is not possible yet
   */
  public record Proposal(
      MemberList members, Optional<String> objection, Optional<String> reasonToWait) {}

  public static Proposal add(Member member, DecisionContext context) {
    MemberList next = context.rules().memberList().with(member);
    return new Proposal(next, objectionToAdd(member, context), Optional.empty());
  }

  /** Proposes to mark the member as leaving. */
  public static Proposal remove(MemberId member, Primary primary, DecisionContext context) {
    MemberList now = context.rules().memberList();
    return new Proposal(
        now.member(member).map(it -> now.with(it.asLeaving())).orElse(now),
        objectionToRemove(member, primary, context),
        reasonToKeep(member, primary, context));
  }

  /**
   * Proposes a new address. A data member that still answers at the old one would share its name
   * and its vote with the node at the new one (S1). An arbiter moves while it runs, because {@code
   * regent arbiter move} stops it before the new node starts.
   */
  public static Proposal move(
      OperatorCommand.Move command, Primary primary, DecisionContext context) {
    MemberList now = context.rules().memberList();
    Member before = now.member(command.member()).orElse(null);
    if (before == null || before.leaving()) {
      String reason = "%s is not a member, or is being removed".formatted(command.member());
      return new Proposal(now, Optional.of(reason), Optional.empty());
    }
    Member after = before.withHost(command.host());
    boolean runs =
        before.role() == Role.DATA && VoterPolicy.answering(context).contains(before.name());
    String wait =
        "%s still answers at %s: stop that node first".formatted(before.name(), before.host());
    return new Proposal(
        now.with(after),
        objectionToMove(after, primary, context),
        Optional.of(wait).filter(it -> runs));
  }

  /**
   * Why the member cannot be moved; empty if it can. A member does not vote while it is being
   * moved, so the other voters must form a majority without it.
   */
  private static Optional<String> objectionToMove(
      Member moved, Primary primary, DecisionContext context) {
    MemberId member = moved.name();
    if (member.equals(context.me())) {
      return Optional.of("%s is the primary: run regent switchover first".formatted(member));
    }
    Optional<String> taken = takenBy(moved, context);
    Set<MemberId> answering = answeringWithout(member, context);
    Voters voters = primary.committed().voters();
    if (taken.isPresent() || !voters.contains(member) || voters.hasMajority(answering)) {
      return taken;
    }
    List<MemberId> silent =
        voters.members().stream()
            .filter(it -> !it.equals(member) && !answering.contains(it))
            .toList();
    return Optional.of(
        "the vote of %s is needed now, because these members are unreachable: %s"
            .formatted(member, silent));
  }

  /**
   * Why a standby cannot be removed yet; empty if it can. Another promotable standby must have the
   * data first, or the primary would be left with the only copy.
   */
  private static Optional<String> reasonToKeep(
      MemberId member, Primary primary, DecisionContext context) {
    List<MemberId> awaited = awaitedReplacements(member, primary, context);
    if (!awaited.isEmpty()) {
      return Optional.of(
          "the replacement %s does not answer yet: start its node, and repeat this command"
              .formatted(awaited));
    }
    List<MemberId> standbys = new ArrayList<>(context.rules().promotable());
    standbys.remove(context.me());
    boolean isStandby = standbys.remove(member);
    standbys.retainAll(context.facts().heard().answering());
    if (!isStandby || standbys.stream().anyMatch(other -> hasData(other, primary))) {
      return Optional.empty();
    }
    return Optional.of(
        ("no other standby has the data yet: repeat this command when regent status shows one of"
                + " %s in sync")
            .formatted(standbys));
  }

  private static boolean hasData(MemberId standby, Primary primary) {
    return primary.committed().inSync().copyOf(standby).isPresent()
        || primary.replication().standbys().streaming(standby).isPresent();
  }

  /**
   * Why the member cannot be added; empty if it can. A member that is being removed may be added
   * again.
   */
  private static Optional<String> objectionToAdd(Member configured, DecisionContext context) {
    Optional<Member> before = context.rules().memberList().member(configured.name());
    if (before.filter(it -> it.role() != configured.role()).isPresent()) {
      return Optional.of(
          "%s is a member with another role: remove it first".formatted(configured.name()));
    }
    if (before.filter(it -> !it.hasSameAddress(configured)).isPresent()) {
      // The address cannot change in place, because two nodes could then vote under one name.
      return Optional.of(
          "%s is a member at another address: remove it first".formatted(configured.name()));
    }
    if (before.filter(it -> !it.site().equals(configured.site())).isPresent()) {
      // The site cannot change in place. A standby in another site is not asked to write the marker
      // for remote_write (see RemoteWrite), so it must reconnect to the primary before it may
      // confirm commits (S4). Removing the member and adding it again forces that.
      return Optional.of(
          "%s is a member in another site: remove it first".formatted(configured.name()));
    }
    return takenBy(configured, context);
  }

  private static Optional<String> takenBy(Member configured, DecisionContext context) {
    return context.rules().memberList().members().stream()
        .filter(
            other -> !other.name().equals(configured.name()) && other.sharesPortWith(configured))
        .map(other -> "%s already uses that address".formatted(other.name()))
        .findFirst();
  }

  /** Why the member cannot be removed; empty if it can. */
  private static Optional<String> objectionToRemove(
      MemberId member, Primary primary, DecisionContext context) {
    if (member.equals(context.me())) {
      return Optional.of("%s is the primary: run regent switchover first".formatted(member));
    }
    // For a replacement that is still starting, reasonToKeep rejects the command instead.
    if (!isCounted(member, context) || !awaitedReplacements(member, primary, context).isEmpty()) {
      return Optional.empty();
    }
    Set<MemberId> answering = answeringWithout(member, context);
    List<Member> rest = counted(answering::contains, context);
    if (!survivesFailure(rest)) {
      return Optional.of(
          ("without %s, only %s would be reachable, which is too few to survive a failure: add a"
                  + " replacement first")
              .formatted(member, new MemberList(rest)));
    }
    List<Copy> inSync = primary.committed().inSync().copies();
    if (!inSync.isEmpty() && inSync.stream().allMatch(copy -> copy.member().equals(member))) {
      return Optional.of("%s is the only standby in sync".formatted(member));
    }
    Voters counted = primary.committed().voters();
    return counted.hasMajority(answering)
        ? Optional.empty()
        : Optional.of(
            "without %2$s, too few of the voters %1$s are reachable to form a majority"
                .formatted(counted, member));
  }

  /**
   * The members that were added but do not answer yet, if the removal lacks only them. A new member
   * becomes a voter when it first answers.
   */
  private static List<MemberId> awaitedReplacements(
      MemberId removed, Primary primary, DecisionContext context) {
    Set<MemberId> answering = answeringWithout(removed, context);
    Predicate<MemberId> isAwaited =
        it ->
            !it.equals(removed)
                && !answering.contains(it)
                && !primary.committed().voters().contains(it);
    boolean lacksOnlyThem =
        isCounted(removed, context)
            && !survivesFailure(counted(answering::contains, context))
            && survivesFailure(counted(isAwaited.or(answering::contains), context));
    return lacksOnlyThem
        ? counted(isAwaited, context).stream().map(Member::name).toList()
        : List.of();
  }

  private static Set<MemberId> answeringWithout(MemberId member, DecisionContext context) {
    Set<MemberId> answering = VoterPolicy.answering(context);
    answering.remove(member);
    return answering;
  }

  /** A member that is leaving, or is in another site, does not help to survive a failure. */
  private static boolean isCounted(MemberId member, DecisionContext context) {
    return context.rules().memberList().contains(member)
        && !context.rules().isLeaving(member)
        && !context.rules().isRemote(member);
  }

  private static List<Member> counted(Predicate<MemberId> wanted, DecisionContext context) {
    return context.rules().memberList().members().stream()
        .filter(it -> isCounted(it.name(), context) && wanted.test(it.name()))
        .toList();
  }

  private static boolean survivesFailure(List<Member> members) {
    return members.size() >= VoterPolicy.MIN_VOTERS
        && members.stream().filter(Member::promotable).count() >= MIN_DATA_MEMBERS;
  }

  /**
   * Takes the last step of a removal: returns the member list without one member that is marked as
   * leaving and is neither a voter nor in sync any more. Returns empty if there is no such member,
   * or if the voters changed within the last lease period.
   */
  public static Optional<MemberList> next(Primary phase, DecisionContext context) {
    if (!phase.hasSettledVoters(context.rules().lease(), context.now())) {
      return Optional.empty();
    }
    return context.rules().memberList().members().stream()
        .filter(Member::leaving)
        .map(Member::name)
        .filter(member -> !member.equals(context.me()) && isRemovalComplete(member, phase))
        .findFirst()
        .map(context.rules().memberList()::without);
  }

  private static boolean isRemovalComplete(MemberId member, Primary phase) {
    return !isVoterOrInSync(member, phase.committed())
        && phase.replication().syncStandbys().copyOf(member).isEmpty();
  }

  /**
   * Whether the member is a voter or is in sync. Such a member cannot be dropped yet: its vote may
   * be needed, or it may be the only standby that has some commit.
   */
  private static boolean isVoterOrInSync(MemberId member, ClusterState clusterState) {
    return clusterState.voters().contains(member)
        || clusterState.inSync().copyOf(member).isPresent();
  }

  public static Primary change(Primary phase, MemberList next, DecisionContext context) {
    context.log("changing the members to %s", next);
    return phase.propose(phase.committed().withMemberList(next), context);
  }

  /**
   * Whether this node was removed from the cluster, and is neither a voter nor in sync any more.
   */
  public static boolean isRemovalComplete(DecisionContext context) {
    return isRemovalComplete(context.me(), context);
  }

  public static boolean isRemovalComplete(MemberId member, DecisionContext context) {
    boolean marked =
        !context.rules().memberList().contains(member) || context.rules().isLeaving(member);
    return marked
        && context
            .facts()
            .clusterState()
            .filter(m -> m.memberList().isPresent())
            .filter(m -> !m.primary().equals(member))
            .filter(m -> !isVoterOrInSync(member, m))
            .isPresent();
  }
}
