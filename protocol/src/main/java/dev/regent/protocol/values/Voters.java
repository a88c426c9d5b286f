package dev.regent.protocol.values;

import java.util.Collection;
import java.util.List;
import java.util.stream.Stream;

/**
 * The members whose votes count (S1). The list is part of the cluster state, and changes by one
 * member at a time.
 *
 * @param members sorted, without duplicates
 */
public record Voters(List<MemberId> members) {

  /**
   * Sorts the list.
   *
   * @throws IllegalArgumentException if it is empty, because no member could ever be elected again
   */
  public Voters {
    members = members.stream().distinct().sorted().toList();
    if (members.isEmpty()) {
      throw new IllegalArgumentException("a cluster has at least one voter");
    }
  }

  public static Voters of(Collection<MemberId> members) {
    return new Voters(List.copyOf(members));
  }

  /** Adds a member. */
  public Voters with(MemberId member) {
    return of(Stream.concat(members.stream(), Stream.of(member)).toList());
  }

  /** Removes a member, which must not be the last one. */
  public Voters without(MemberId member) {
    return of(members.stream().filter(each -> !each.equals(member)).toList());
  }

  public boolean contains(MemberId member) {
    return members.contains(member);
  }

  /** Whether these witnesses include more than half of the voters. */
  public boolean hasMajority(Collection<MemberId> witnesses) {
    long counted = members.stream().filter(witnesses::contains).count();
    return counted > members.size() / 2;
  }

  @Override
  public String toString() {
    return members.toString();
  }
}
