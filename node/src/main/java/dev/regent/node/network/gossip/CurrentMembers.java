package dev.regent.node.network.gossip;

import dev.regent.core.values.Marking;
import dev.regent.protocol.values.Member;
import dev.regent.protocol.values.Member.Role;
import dev.regent.protocol.values.MemberId;
import dev.regent.protocol.values.MemberList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;

/**
 * The current member list. It comes from this node's configuration until a cluster state replaces
 * it. Thread-safe. The list can change at any time, so callers must not cache it.
 */
public final class CurrentMembers {
  private final Member me;
  private final MemberList configured;

  /**
   * Current and former members. A former member's address may still be needed to block connections
   * to it or to clone its data.
   */
  private final Map<MemberId, Member> ever = new ConcurrentHashMap<>();

  private final Map<MemberId, Marking> markings = new ConcurrentHashMap<>();
  private volatile Runnable onMarking = () -> {};
  private volatile MemberList now;

  /** Starts with the member list from the configuration. */
  public CurrentMembers(Member me, MemberList configured) {
    this.me = me;
    this.configured = configured;
    this.now = configured;
    ever.put(me.name(), me);
    remember(configured);
  }

  public void setMembers(MemberList memberList) {
    remember(memberList);
    now = memberList;
  }

  private void remember(MemberList memberList) {
    for (Member member : memberList.members()) {
      // This node listens on its configured address, even if the cluster state lists another one.
      ever.put(member.name(), member.name().equals(me.name()) ? member.withAddressOf(me) : member);
    }
  }

  /** This node's name, whether or not it is a member. */
  public MemberId me() {
    return me.name();
  }

  public boolean isMember() {
    return now.contains(me.name());
  }

  /** Whether the members, or their addresses, differ from this node's configuration. */
  public boolean differs() {
    return !now.equals(configured);
  }

  public MemberList memberList() {
    return now;
  }

  /** Returns the names of all members, in the order of the member list. */
  public Set<MemberId> members() {
    return new LinkedHashSet<>(now.names());
  }

  /**
   * Returns the members in this member's site, including this member. Each site has its own gossip
   * ring (a group of members that monitor each other), so a failed network link between sites does
   * not affect gossip.
   */
  public MemberList inMySite() {
    String mine = now.member(me.name()).orElse(me).site();
    return new MemberList(
        now.members().stream().filter(member -> member.site().equals(mine)).toList());
  }

  /** Returns all members except this one. */
  public List<Member> others() {
    return now.members().stream().filter(member -> !member.name().equals(me.name())).toList();
  }

  /** The other members that have a PostgreSQL server. */
  public List<Member> otherData() {
    return others().stream().filter(member -> member.role() == Role.DATA).toList();
  }

  /** Returns the marking that the member has reported last, or the usual one until it answers. */
  public Marking marking(MemberId member) {
    return markings.getOrDefault(member, Marking.USUAL);
  }

  public void setMarking(MemberId member, Marking marking) {
    Marking before = Objects.requireNonNullElse(markings.put(member, marking), Marking.USUAL);
    if (!marking.equals(before) && otherData().stream().anyMatch(it -> it.name().equals(member))) {
      onMarking.run();
    }
  }

  /** Runs the listener whenever the {@link #marking} of another data member has changed. */
  public void onMarking(Runnable listener) {
    onMarking = listener;
  }

  /** Looks up a current or former member. Returns empty if the name was never a member. */
  public Optional<Member> member(MemberId member) {
    return Optional.ofNullable(ever.get(member));
  }
}
