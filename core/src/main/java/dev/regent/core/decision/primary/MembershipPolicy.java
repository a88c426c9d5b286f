package dev.regent.core.decision.primary;

import dev.regent.core.decision.state.ClusterStateUpdate;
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
import java.util.HashSet;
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

  /** The member list with the added member; the current list if there is nothing to do. */
  public static MemberList wanted(OperatorCommand.Add command, DecisionContext context) {
    return context.rules().memberList().with(command.member());
  }

  /**
   * The member list in which the member is marked as leaving; the current list if there is nothing
   * to do.
   */
  public static MemberList wanted(OperatorCommand.Remove command, DecisionContext context) {
    MemberList now = context.rules().memberList();
    return now.member(command.member())
        .map(configured -> now.with(configured.asLeaving()))
        .orElse(now);
  }

  /** The member list with the member's new address. */
  public static MemberList wanted(OperatorCommand.Move command, DecisionContext context) {
    MemberList now = context.rules().memberList();
    return now.member(command.member())
        .map(before -> now.with(before.withHost(command.host())))
        .orElse(now);
  }

  /**
   * Why the member cannot be moved; empty if it can. A member does not vote while it is being
   * moved, so the other voters must form a majority without it.
   */
  public static Optional<String> objection(
      OperatorCommand.Move command, Primary primary, DecisionContext context) {
    MemberId member = command.member();
    Optional<Member> before = context.rules().memberList().member(member);
    if (before.isEmpty() || before.get().leaving()) {
      return Optional.of("%s is not a member, or is being removed".formatted(member));
    }
    if (member.equals(context.me())) {
      return Optional.of("%s is the primary: run regent switchover first".formatted(member));
    }
    Member after = before.get().withHost(command.host());
    Optional<String> taken = takenBy(after, context);
    if (taken.isPresent()) {
      return taken;
    }
    Set<MemberId> answering = answeringWithout(member, context);
    Voters voters = primary.committed().voters();
    if (!voters.contains(member) || voters.hasMajority(answering)) {
      return Optional.empty();
    }
    List<MemberId> silent =
        voters.members().stream()
            .filter(voter -> !voter.equals(member) && !answering.contains(voter))
            .toList();
    return Optional.of(
        "the vote of %s is needed now, because these members are unreachable: %s"
            .formatted(member, silent));
  }

  /**
   * Why a data member's address cannot change yet; empty if it can. A node that still answers at
   * the old address would share its name and its vote with the node at the new one (S1). An arbiter
   * moves while it runs, because {@code regent arbiter move} stops it before the new node starts.
   */
  public static Optional<String> reasonToWait(
      OperatorCommand.Move command, DecisionContext context) {
    return context
        .rules()
        .memberList()
        .member(command.member())
        .filter(it -> it.role() == Role.DATA)
        .filter(it -> context.facts().heard().answering().contains(it.name()))
        .map(it -> "%s still answers at %s: stop that node first".formatted(it.name(), it.host()));
  }

  /**
   * Why a standby cannot be removed yet; empty if it can. Another promotable standby must have the
   * data first, or the primary would be left with the only copy.
   */
  public static Optional<String> reasonToWait(
      OperatorCommand.Remove command, Primary primary, DecisionContext context) {
    List<MemberId> awaited = awaitedReplacements(command.member(), primary, context);
    if (!awaited.isEmpty()) {
      return Optional.of(
          "the replacement %s does not answer yet: start its node, and repeat this command"
              .formatted(awaited));
    }
    List<MemberId> standbys =
        counted(it -> !it.equals(context.me()), context).stream()
            .filter(Member::promotable)
            .map(Member::name)
            .toList();
    List<MemberId> others =
        standbys.stream()
            .filter(it -> !it.equals(command.member()))
            .filter(context.facts().heard().answering()::contains)
            .toList();
    if (!standbys.contains(command.member())
        || others.stream().anyMatch(other -> hasData(other, primary))) {
      return Optional.empty();
    }
    return Optional.of(
        ("no other standby has the data yet: repeat this command when regent status shows one of"
                + " %s in sync")
            .formatted(others));
  }

  private static boolean hasData(MemberId standby, Primary primary) {
    return primary.committed().inSync().copyOf(standby).isPresent()
        || primary.replication().standbys().streaming(standby).isPresent();
  }

  /**
   * Why the member cannot be added; empty if it can. A member that is being removed may be added
   * again.
   */
  public static Optional<String> objection(OperatorCommand.Add command, DecisionContext context) {
    Member configured = command.member();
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
  public static Optional<String> objection(
      OperatorCommand.Remove command, Primary primary, DecisionContext context) {
    MemberId member = command.member();
    if (member.equals(context.me())) {
      return Optional.of("%s is the primary: run regent switchover first".formatted(member));
    }
    // For a replacement that is still starting, reasonToWait rejects the command instead.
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
    Set<MemberId> answering = new HashSet<>(context.facts().heard().answering());
    answering.add(context.me());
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
    return phase.update(ClusterStateUpdate.begin(phase.committed().withMemberList(next), context));
  }

  /**
   * Whether this node was removed from the cluster, and is neither a voter nor in sync any more.
   */
  public static boolean isRemovalComplete(DecisionContext context) {
    boolean marked = !context.rules().isMember() || context.rules().isLeaving(context.me());
    return marked
        && context
            .facts()
            .clusterState()
            .filter(m -> m.memberList().isPresent())
            .filter(m -> !m.primary().equals(context.me()))
            .filter(m -> !isVoterOrInSync(context.me(), m))
            .isPresent();
  }
}
