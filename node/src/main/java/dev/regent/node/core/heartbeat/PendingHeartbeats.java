package dev.regent.node.core.heartbeat;

import dev.regent.protocol.values.MemberId;
import dev.regent.protocol.values.Voters;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;

/**
 * The newest heartbeat, and earlier ones that no majority has acknowledged yet. Immutable.
 *
 * @param sequence the number of the newest heartbeat
 */
record PendingHeartbeats(List<PendingHeartbeat> open, long sequence) {
  static final PendingHeartbeats NONE = new PendingHeartbeats(List.of(), 0);

  record PendingHeartbeat(long sequence, long sentAt, Set<MemberId> acknowledged) {
    PendingHeartbeat acknowledgedBy(MemberId member) {
      Set<MemberId> all = new HashSet<>(acknowledged);
      all.add(member);
      return new PendingHeartbeat(sequence, sentAt, all);
    }
  }

  /**
   * The result of an acknowledgement. If it completed a majority, {@code leaseStart} is the time at
   * which that heartbeat was sent (S10).
   */
  record Counted(PendingHeartbeats pending, Optional<Long> leaseStart) {}

  PendingHeartbeats {
    open = List.copyOf(open);
  }

  /** Adds the next heartbeat, and drops those that are older than a lease. */
  PendingHeartbeats send(long now, long leaseNanos) {
    List<PendingHeartbeat> pending =
        new ArrayList<>(
            open.stream().filter(heartbeat -> now - heartbeat.sentAt() < leaseNanos).toList());
    pending.add(new PendingHeartbeat(sequence + 1, now, Set.of()));
    return new PendingHeartbeats(pending, sequence + 1);
  }

  /**
   * Returns the recipients of the next heartbeat. Arbiters are skipped if all members acknowledged
   * the last heartbeat and the data members alone form a majority. An arbiter therefore receives
   * every second heartbeat, which halves the load on a shared arbiter.
   */
  Set<MemberId> recipients(Set<MemberId> members, List<MemberId> arbiters, Voters voters) {
    boolean all = !open.isEmpty() && open.getLast().acknowledged().containsAll(members);
    Set<MemberId> others = new LinkedHashSet<>(members);
    others.removeAll(arbiters);
    return all && voters.hasMajority(others) ? others : members;
  }

  /**
   * Drops all heartbeats, because those of an earlier epoch cannot renew a lease in the next one.
   */
  PendingHeartbeats cleared() {
    return new PendingHeartbeats(List.of(), sequence);
  }

  /**
   * Counts an acknowledgement toward the heartbeat that it answers, even if newer heartbeats have
   * been sent since.
   */
  Counted acknowledged(long answered, MemberId from, Voters voters) {
    List<PendingHeartbeat> left = new ArrayList<>();
    Optional<Long> leaseStart = Optional.empty();
    for (PendingHeartbeat heartbeat : open) {
      PendingHeartbeat counted =
          heartbeat.sequence() == answered ? heartbeat.acknowledgedBy(from) : heartbeat;
      boolean completesMajority =
          voters.hasMajority(counted.acknowledged())
              && !voters.hasMajority(heartbeat.acknowledged());
      if (completesMajority) {
        leaseStart = Optional.of(heartbeat.sentAt());
        left.clear(); // Older heartbeats cannot extend the lease any more.
      }
      left.add(counted);
    }
    return new Counted(new PendingHeartbeats(left, sequence), leaseStart);
  }
}
