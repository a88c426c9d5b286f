package dev.regent.node.core.decision;

import dev.regent.protocol.values.Member;
import dev.regent.protocol.values.Member.Role;
import dev.regent.protocol.values.MemberId;
import dev.regent.protocol.values.MemberList;
import java.util.List;
import java.util.stream.Stream;

/** Builds member lists from names. The addresses are never used. */
public final class MemberLists {
  private MemberLists() {}

  /**
   * Builds a member list.
   *
   * @param promotable the data members that may be promoted, in order of priority
   */
  public static MemberList of(
      List<MemberId> data, List<MemberId> arbiters, List<MemberId> promotable) {
    Stream<Member> first = data.stream().map(name -> data(name, promotable));
    return new MemberList(
        Stream.concat(first, arbiters.stream().map(MemberLists::arbiter)).toList());
  }

  private static Member data(MemberId name, List<MemberId> promotable) {
    int place = promotable.indexOf(name);
    return member(name, Role.DATA, place < 0 ? 0 : promotable.size() - place, place >= 0);
  }

  public static Member arbiter(MemberId name) {
    return member(name, Role.ARBITER, 0, false);
  }

  /** A data member that may be promoted, with the lowest priority. */
  public static Member data(MemberId name) {
    return member(name, Role.DATA, 0, true);
  }

  private static Member member(MemberId name, Role role, int priority, boolean promotable) {
    return new Member(name, role, name.name(), 7355, 7356, 5432, 7626, priority, promotable, false);
  }
}
