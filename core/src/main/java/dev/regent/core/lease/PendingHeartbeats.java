package dev.regent.core.lease;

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
 * @param askedUntil the end of the lease that the newest heartbeat asked for, in any epoch
 */
public record PendingHeartbeats(List<PendingHeartbeat> open, long sequence, long askedUntil) {
  public static final PendingHeartbeats NONE = new PendingHeartbeats(List.of(), 0, Long.MIN_VALUE);

  public record PendingHeartbeat(
      long sequence, long sentAt, long until, Set<MemberId> acknowledged) {
    public long leaseNanos() {
      return until - sentAt;
    }

    PendingHeartbeat acknowledgedBy(MemberId member) {
      Set<MemberId> all = new HashSet<>(acknowledged);
      all.add(member);
      return new PendingHeartbeat(sequence, sentAt, until, all);
    }
  }

  /**
   * The result of an acknowledgement. {@code renewal} is the acknowledged heartbeat, if it has just
   * reached a majority (S10).
   */
  public record Counted(PendingHeartbeats pending, Optional<PendingHeartbeat> renewal) {}

  public PendingHeartbeats {
    open = List.copyOf(open);
  }

  /**
   * Adds the next heartbeat, and drops those whose lease would have expired.
   *
   * <p>The requested lease never ends before the previous one, even if {@code leaseNanos} was
   * lowered. A witness of Regent 0.3.0 remembers only the last heartbeat, and would otherwise vote
   * while this primary still holds the longer lease (S10).
   */
  public PendingHeartbeats send(long now, long leaseNanos) {
    long until = Math.max(askedUntil, now + leaseNanos);
    List<PendingHeartbeat> pending =
        new ArrayList<>(open.stream().filter(heartbeat -> now < heartbeat.until()).toList());
    pending.add(new PendingHeartbeat(sequence + 1, now, until, Set.of()));
    return new PendingHeartbeats(pending, sequence + 1, until);
  }

  /** Returns the duration that the heartbeat from the last {@link #send} asks for. */
  public long askedNanos() {
    return open.getLast().leaseNanos();
  }

  /**
   * Returns the recipients of the next heartbeat. Arbiters are skipped if all members acknowledged
   * the last heartbeat and the data members alone form a majority. An arbiter therefore receives
   * every second heartbeat, which halves the load on a shared arbiter.
   */
  public Set<MemberId> recipients(Set<MemberId> members, List<MemberId> arbiters, Voters voters) {
    boolean all = !open.isEmpty() && open.getLast().acknowledged().containsAll(members);
    Set<MemberId> others = new LinkedHashSet<>(members);
    others.removeAll(arbiters);
    return all && voters.hasMajority(others) ? others : members;
  }

  /**
   * Drops all heartbeats, because those of an earlier epoch cannot renew a lease in the next one.
   */
  public PendingHeartbeats cleared() {
    return new PendingHeartbeats(List.of(), sequence, askedUntil);
  }

  /**
   * Counts an acknowledgement toward the heartbeat that it answers, even if newer heartbeats have
   * been sent since.
   */
  public Counted acknowledged(long answered, MemberId from, Voters voters) {
    List<PendingHeartbeat> left = new ArrayList<>();
    Optional<PendingHeartbeat> renewal = Optional.empty();
    for (PendingHeartbeat heartbeat : open) {
      PendingHeartbeat counted =
          heartbeat.sequence() == answered ? heartbeat.acknowledgedBy(from) : heartbeat;
      boolean completesMajority =
          voters.hasMajority(counted.acknowledged())
              && !voters.hasMajority(heartbeat.acknowledged());
      if (completesMajority) {
        renewal = Optional.of(heartbeat);
        left.clear(); // Older heartbeats cannot extend the lease any more.
      }
      left.add(counted);
    }
    return new Counted(new PendingHeartbeats(left, sequence, askedUntil), renewal);
  }
}
