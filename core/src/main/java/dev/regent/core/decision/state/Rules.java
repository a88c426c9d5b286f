package dev.regent.core.decision.state;

import dev.regent.protocol.messages.Request;
import dev.regent.protocol.values.ClusterState;
import dev.regent.protocol.values.Member;
import dev.regent.protocol.values.Member.Role;
import dev.regent.protocol.values.MemberId;
import dev.regent.protocol.values.MemberList;
import dev.regent.protocol.values.Voters;
import io.soabase.recordbuilder.core.RecordBuilder;
import java.time.Duration;
import java.util.Comparator;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;

/**
 * The member list and the configuration, on which decisions depend in addition to events. Apart
 * from {@code me}, the rules are the same on every member.
 */
public final class Rules {
  /** The longest lease that a primary asks for automatically. */
  public static final Duration LONGEST_ADAPTED_LEASE = Duration.ofSeconds(5);

  /**
   * The timeout for detaching, in lease periods. Detaching normally takes milliseconds, but a busy
   * machine needs more time.
   */
  private static final int DETACH_LEASES = 5;

  /**
   * How many promotions the history in the cluster state holds. They take about 20 kB and are sent
   * with every vote. A standby that has missed more promotions than this must be cloned.
   */
  private static final int MAX_RECORDED_PROMOTIONS = 200;

  private final MemberId me;
  private final MemberList memberList;
  private final String site;
  private final List<MemberId> data;
  private final List<MemberId> arbiters;
  private final List<MemberId> promotable;
  private final Commits commits;
  private final Timing timing;
  private final int promotions;

  public Rules(MemberId me, MemberList memberList, Commits commits, Timing timing) {
    this(me, memberList, firstSite(memberList), commits, timing, MAX_RECORDED_PROMOTIONS);
  }

  private Rules(
      MemberId me,
      MemberList memberList,
      String site,
      Commits commits,
      Timing timing,
      int promotions) {
    this.me = me;
    this.memberList = memberList;
    this.site = site;
    this.data = memberList.names(Role.DATA);
    this.arbiters = memberList.names(Role.ARBITER);
    this.promotable =
        memberList.members().stream()
            .filter(member -> member.promotable() && !member.leaving())
            .filter(member -> member.site().equals(site))
            .sorted(Comparator.comparingInt(Member::priority).reversed())
            .map(Member::name)
            .toList();
    this.commits = commits;
    this.timing = timing;
    this.promotions = promotions;
  }

  /** Returns these rules with another limit for the promotions that the cluster state records. */
  public Rules withPromotionLimit(int most) {
    return new Rules(me, memberList, site, commits, timing, most);
  }

  /**
   * The settings for synchronous commits.
   *
   * @param acks how many standbys must confirm each commit; fewer if fewer are in sync
   * @param asynchronous whether commits do not wait for standbys ({@code synchronous_commit} is off
   *     or local); a standby that lags too far then leaves the in-sync set
   * @param maximumLag the largest lag, in bytes, that the target of a switchover may have. With
   *     asynchronous commits it is also the largest lag of an in-sync standby
   * @param strict whether clients are blocked while no standby can confirm their commits
   */
  public record Commits(int acks, boolean asynchronous, long maximumLag, boolean strict) {}

  /**
   * Durations that decisions depend on.
   *
   * @param lease how long clients are admitted after a heartbeat that a majority acknowledged (S10)
   * @param dropAfter how long commits may wait for a standby that makes no progress, before it is
   *     removed from the in-sync set (S7)
   * @param dropSlowAfter how long commits may wait for a standby that makes progress
   * @param goneAfter how long commits may wait for a standby whose connection is lost
   * @param finalWalTimeout how long after a resignation a standby is not promoted if it lacks some
   *     of the old primary's WAL (S14)
   * @param handover how long a planned stop may take to hand over
   * @param timeout how long a standby waits for WAL before it reconnects or is cloned
   * @param witnessGone how long a voter may be unreachable before it is removed from the voters
   * @param unresponsive how long PostgreSQL may fail to answer while its processes run
   * @param hold how long a primary holds its sessions after its lease has expired
   */
  @RecordBuilder
  public record Timing(
      Duration lease,
      Duration dropAfter,
      Duration dropSlowAfter,
      Duration goneAfter,
      Duration finalWalTimeout,
      Duration handover,
      Duration timeout,
      Duration witnessGone,
      Duration unresponsive,
      Duration hold) {}

  /**
   * Returns these rules adapted to a cluster state. They use the member list of the cluster state,
   * if it has one, and the site of its primary.
   */
  public Rules of(Optional<ClusterState> known) {
    MemberList members = known.flatMap(ClusterState::memberList).orElse(memberList);
    String where =
        known
            .flatMap(clusterState -> members.member(clusterState.primary()))
            .map(Member::site)
            .orElseGet(() -> firstSite(members));
    return members.equals(memberList) && where.equals(site)
        ? this
        : new Rules(me, members, where, commits, timing, promotions);
  }

  /** The site in which the cluster is created: that of the first data member. */
  private static String firstSite(MemberList members) {
    return members.members().stream()
        .filter(member -> member.role() == Role.DATA)
        .findFirst()
        .map(Member::site)
        .orElse("");
  }

  /** Returns these rules with the reloaded settings for synchronous commits, if there are any. */
  public Rules with(Optional<Commits> reloaded) {
    return reloaded
        .filter(it -> !it.equals(commits))
        .map(it -> new Rules(me, memberList, site, it, timing, promotions))
        .orElse(this);
  }

  /** Returns these rules with reloaded durations. */
  public Rules withTiming(Timing reloaded) {
    return new Rules(me, memberList, site, commits, reloaded, promotions);
  }

  public MemberId me() {
    return me;
  }

  public MemberList memberList() {
    return memberList;
  }

  /**
   * The members with a PostgreSQL server, in the order of the member list. The first one creates
   * the cluster.
   */
  public List<MemberId> data() {
    return data;
  }

  /** The members without a PostgreSQL server. */
  public List<MemberId> arbiters() {
    return arbiters;
  }

  /**
   * The members that may be in sync and be promoted, by descending priority. All of them are in the
   * primary's site.
   */
  public List<MemberId> promotable() {
    return promotable;
  }

  public Commits commits() {
    return commits;
  }

  /** How many promotions the cluster state records. */
  public int promotions() {
    return promotions;
  }

  public Timing timing() {
    return timing;
  }

  public Set<MemberId> members() {
    Set<MemberId> all = new LinkedHashSet<>(data);
    all.addAll(arbiters);
    return all;
  }

  /** Whether that member is being removed. */
  public boolean isLeaving(MemberId member) {
    return memberList.member(member).filter(Member::leaving).isPresent();
  }

  /**
   * Whether the member is in a different site from the primary. Such a member follows the primary,
   * but does not vote or confirm commits. It is promoted only at an operator's request.
   */
  public boolean isRemote(MemberId member) {
    return !memberList.siteOf(member).equals(site);
  }

  /** Every member but this one. */
  public Set<MemberId> others() {
    Set<MemberId> others = members();
    others.remove(me);
    return others;
  }

  /** The voters to use until the first cluster state exists: all members in the first site (S1). */
  public Voters initialVoters() {
    return Voters.of(members().stream().filter(member -> !isRemote(member)).toList());
  }

  /** This member's rank, as defined by {@code place(MemberId)}. */
  public int place() {
    return place(me);
  }

  /**
   * The member's rank as a successor, where 0 is the promotable member with the highest priority.
   * Members that are not promotable rank after all promotable members.
   */
  public int place(MemberId member) {
    return promotable.contains(member)
        ? promotable.indexOf(member)
        : promotable.size() + data.indexOf(member);
  }

  public boolean isArbiter() {
    return arbiters.contains(me);
  }

  public Duration lease() {
    return timing.lease();
  }

  /**
   * How long an election may wait for standbys to detach before the candidate and the standbys give
   * up.
   */
  public Duration detachTimeout() {
    return Durations.times(DETACH_LEASES, lease());
  }

  /**
   * Returns how long a witness refuses to vote for another member after it has granted this lease.
   */
  public static Duration withClockMargin(Duration lease) {
    return Duration.ofNanos(Request.Heartbeat.withClockMargin(lease.toNanos()));
  }
}
