package dev.regent.node.network.gossip;

import dev.regent.protocol.values.Member;
import dev.regent.protocol.values.Member.Role;
import dev.regent.protocol.values.MemberId;
import dev.regent.protocol.values.MemberList;
import java.util.List;

/** The members that the tests of this package use. */
final class Members {
  static final MemberId A = new MemberId("a");
  static final MemberId B = new MemberId("b");
  static final MemberId C = new MemberId("c");
  static final MemberId D = new MemberId("d");
  static final MemberId E = new MemberId("e");

  private Members() {}

  static Member member(MemberId member, int ringPort) {
    return new Member(member, Role.DATA, "127.0.0.1", 1, ringPort, 1, 1, 0, true, false);
  }

  static RingMembers ringMembers(MemberId me, MemberId... members) {
    List<MemberId> all = List.of(members);
    return ringMembers(
        me, all.stream().map(member -> member(member, 7001 + all.indexOf(member))).toList());
  }

  static RingMembers ringMembers(MemberId me, List<Member> members) {
    MemberList memberList = new MemberList(members);
    return new RingMembers(new CurrentMembers(memberList.member(me).orElseThrow(), memberList));
  }
}
