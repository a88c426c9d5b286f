package dev.regent.protocol.values;

import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * The members with their addresses. {@link Voters} lists those that vote.
 *
 * @param members each name once; in the order of the configuration, followed by members that were
 *     added later
 */
public record MemberList(List<Member> members) {
  /** Copies the list. */
  public MemberList {
    members = List.copyOf(members);
  }

  public Optional<Member> member(MemberId name) {
    for (Member member : members) { // This runs for every message, and a stream would be too slow.
      if (member.name().equals(name)) {
        return Optional.of(member);
      }
    }
    return Optional.empty();
  }

  public boolean contains(MemberId name) {
    return member(name).isPresent();
  }

  /** The site of this member; empty if it is unknown, or if the cluster has a single site. */
  public String siteOf(MemberId name) {
    return member(name).map(Member::site).orElse("");
  }

  /** Every member's name, in order. */
  public List<MemberId> names() {
    return members.stream().map(Member::name).toList();
  }

  /** Returns the names of the members with this role, in order. */
  public List<MemberId> names(Member.Role role) {
    return members.stream().filter(member -> member.role() == role).map(Member::name).toList();
  }

  /** Adds a member, or replaces the one with the same name. */
  public MemberList with(Member member) {
    return contains(member.name())
        ? new MemberList(
            members.stream().map(old -> old.name().equals(member.name()) ? member : old).toList())
        : new MemberList(Stream.concat(members.stream(), Stream.of(member)).toList());
  }

  /** Removes a member. */
  public MemberList without(MemberId name) {
    return new MemberList(members.stream().filter(member -> !member.name().equals(name)).toList());
  }

  @Override
  public String toString() {
    return members.stream()
        .map(member -> member.leaving() ? member.name() + " (leaving)" : member.name().name())
        .toList()
        .toString();
  }
}
