package dev.regent.node.network.gossip;

import dev.regent.protocol.values.Member;
import dev.regent.protocol.values.MemberId;
import java.util.Collection;
import java.util.List;
import java.util.Optional;
import org.apache.pekko.actor.Address;

/** The members of this member's site, in list order, and their addresses in the gossip ring. */
record RingMembers(CurrentMembers currentMembers) {
  /** The name of every ring system. Pekko connects only systems with the same name. */
  static final String SYSTEM = "ring";

  MemberId me() {
    return currentMembers.me();
  }

  List<MemberId> members() {
    return currentMembers.inMySite().names();
  }

  /**
   * Whether the given members are a majority of all members of this site (S1). The total includes
   * members that are not in the gossip ring.
   */
  boolean isMajority(Collection<MemberId> some) {
    List<MemberId> members = members();
    return some.stream().filter(members::contains).distinct().count() > members.size() / 2;
  }

  /** Returns whichever of the given members comes first in the member list. */
  Optional<MemberId> first(Collection<MemberId> some) {
    return members().stream().filter(some::contains).findFirst();
  }

  /**
   * Returns this node's index in the member list, or the size of the list if it is not a member.
   */
  int position() {
    List<MemberId> members = members();
    return members.contains(me()) ? members.indexOf(me()) : members.size();
  }

  /** The member at this address; empty if there is none. */
  Optional<MemberId> at(Address address) {
    return currentMembers.inMySite().members().stream()
        .filter(member -> addressOf(member).equals(address))
        .map(Member::name)
        .findFirst();
  }

  /** Returns a member's address in the ring, or empty if it is not a member of this site. */
  Optional<Address> addressOf(MemberId member) {
    return currentMembers.inMySite().member(member).map(RingMembers::addressOf);
  }

  private static Address addressOf(Member member) {
    return new Address("pekko", SYSTEM, member.hostInAddress(), member.ringPort());
  }
}
