package dev.regent.node.network.gossip;

import static org.assertj.core.api.Assertions.assertThat;

import dev.regent.protocol.values.Member;
import dev.regent.protocol.values.Member.Role;
import dev.regent.protocol.values.MemberId;
import dev.regent.protocol.values.MemberList;
import java.util.List;
import org.junit.jupiter.api.Test;

class CurrentMembersTest {
  private static final Member A = member("a", Role.DATA, "10.0.0.1");
  private static final Member B = member("b", Role.DATA, "10.0.0.2");
  private static final Member C = member("c", Role.ARBITER, "10.0.0.3");
  private static final Member D = member("d", Role.DATA, "10.0.0.4");

  private final CurrentMembers currentMembers =
      new CurrentMembers(A, new MemberList(List.of(A, B, C)));

  private static Member member(String name, Role role, String host) {
    return new Member(
        new MemberId(name), role, host, 7355, 7356, 5432, 7626, 0, role == Role.DATA, false);
  }

  @Test
  void theInitialMembersAreTheConfiguredOnes() {
    assertThat(currentMembers.members()).containsExactly(A.name(), B.name(), C.name());
    assertThat(currentMembers.others()).containsExactly(B, C);
    assertThat(currentMembers.otherData()).containsExactly(B);
    assertThat(currentMembers.isMember()).isTrue();
    assertThat(currentMembers.differs()).isFalse();
  }

  @Test
  void membersAreGroupedBySite() {
    currentMembers.setMembers(new MemberList(List.of(A, B, C.in("b"), D.in("b"))));
    assertThat(currentMembers.inMySite().names()).containsExactly(A.name(), B.name());
    assertThat(new CurrentMembers(D.in("b"), currentMembers.memberList()).inMySite().names())
        .containsExactly(C.name(), D.name());
  }

  @Test
  void theRecordedMemberListReplacesTheConfiguredOne() {
    currentMembers.setMembers(new MemberList(List.of(A, C, D)));
    assertThat(currentMembers.others()).containsExactly(C, D);
    assertThat(currentMembers.otherData()).containsExactly(D);
    assertThat(currentMembers.differs()).isTrue();
  }

  @Test
  void aFormerMemberKeepsItsAddressAndAMovedMemberGetsTheNewOne() {
    Member moved = member("c", Role.ARBITER, "10.0.0.33");
    currentMembers.setMembers(new MemberList(List.of(A, moved, D)));
    assertThat(currentMembers.member(B.name())).contains(B);
    assertThat(currentMembers.member(C.name())).contains(moved);
    assertThat(currentMembers.member(new MemberId("e"))).isEmpty();
  }

  @Test
  void theLocalNodeNeedNotBeAMember() {
    currentMembers.setMembers(new MemberList(List.of(B, C, D)));
    assertThat(currentMembers.isMember()).isFalse();
    assertThat(currentMembers.me()).isEqualTo(A.name());
    assertThat(currentMembers.others()).containsExactly(B, C, D);
  }
}
