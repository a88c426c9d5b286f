package dev.regent.protocol.values;

import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * A set of standbys, identified by their data directories, and how many of them must confirm each
 * commit. This type represents both the in-sync set of a cluster state and the list in {@code
 * synchronous_standby_names} (S6).
 *
 * @param copies sorted, without duplicates
 * @param acks the number of confirmations: from 1 to the number of copies, or 0 if there are no
 *     copies
 */
public record InSyncSet(List<Copy> copies, int acks) {
  /** No standby is in sync, and commits do not wait. */
  public static final InSyncSet EMPTY = new InSyncSet(List.of(), 0);

  /** Sorts the copies and checks the count. */
  public InSyncSet {
    copies = copies.stream().distinct().sorted().toList();
    if (copies.isEmpty() ? acks != 0 : acks < 1 || acks > copies.size()) {
      throw new IllegalArgumentException(acks + " confirmations of " + copies);
    }
  }

  /**
   * Creates a set of these copies. The number of confirmations is {@code wishedAcks}, but at least
   * 1 and at most the number of copies.
   */
  public static InSyncSet of(List<Copy> copies, int wishedAcks) {
    long distinct = copies.stream().distinct().count();
    return new InSyncSet(
        copies, (int) Math.min(distinct, Math.max(wishedAcks, distinct > 0 ? 1 : 0)));
  }

  public boolean isEmpty() {
    return copies.isEmpty();
  }

  public boolean contains(Copy copy) {
    return copies.contains(copy);
  }

  /** The members that own the copies, sorted. */
  public List<MemberId> members() {
    return copies.stream().map(Copy::member).toList();
  }

  /** The member's copy in this set. */
  public Optional<Copy> copyOf(MemberId member) {
    return copies.stream().filter(copy -> copy.member().equals(member)).findFirst();
  }

  /** Adds a copy. The number of confirmations is {@code wishedAcks}, limited as in {@code of}. */
  public InSyncSet with(Copy copy, int wishedAcks) {
    return of(Stream.concat(copies.stream(), Stream.of(copy)).toList(), wishedAcks);
  }

  /** Removes a copy, and reduces the confirmations if too few copies are left. */
  public InSyncSet without(Copy copy) {
    return of(copies.stream().filter(each -> !each.equals(copy)).toList(), acks);
  }

  /**
   * Returns how many of these standbys must have stopped receiving WAL from the old primary before
   * one of them can be promoted (S4). The remaining standbys are then too few to confirm a commit.
   */
  public int votersNeeded() {
    return votersNeeded(copies.size(), acks);
  }

  /** Returns {@link #votersNeeded()} for a set of which only the numbers are known. */
  public static int votersNeeded(int standbys, int acks) {
    return standbys == 0 ? Integer.MAX_VALUE : standbys - acks + 1;
  }

  @Override
  public String toString() {
    return isEmpty() ? "none" : acks + " of " + copies;
  }
}
