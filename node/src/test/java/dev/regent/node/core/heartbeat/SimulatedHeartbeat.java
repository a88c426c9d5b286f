package dev.regent.node.core.heartbeat;

import dev.regent.node.core.decision.state.Event;
import dev.regent.node.core.decision.state.Rules;
import dev.regent.protocol.values.MemberId;
import dev.regent.protocol.values.Voters;
import java.util.List;
import java.util.Optional;
import java.util.Set;

/** Opens the production counting of heartbeats to the simulator, which owns time and messages. */
public final class SimulatedHeartbeat {
  private final Set<MemberId> members;
  private final Rules.Timing timing;
  private PendingHeartbeats pending = PendingHeartbeats.NONE;
  private WitnessLiveness liveness;
  private WitnessLiveness told;

  public SimulatedHeartbeat(Set<MemberId> members, Rules.Timing timing, long now) {
    this.members = members;
    this.timing = timing;
    this.liveness = begin(now);
    this.told = liveness;
  }

  private WitnessLiveness begin(long now) {
    return WitnessLiveness.begin(members, timing.lease(), timing.witnessGone(), now);
  }

  /** Who gets the next one. */
  public Set<MemberId> recipients(Set<MemberId> all, List<MemberId> arbiters, Voters voters) {
    return pending.recipients(all, arbiters, voters);
  }

  /** Whether the newest one has renewed the lease. */
  public boolean isAnswered(Voters voters) {
    return pending.open().isEmpty() || voters.hasMajority(pending.open().getLast().acknowledged());
  }

  /** The next one's sequence number. */
  public long send(long now) {
    pending = pending.send(now, timing.lease().toNanos());
    return pending.sequence();
  }

  public void forget(long now) {
    pending = pending.cleared();
    liveness = begin(now);
  }

  /** The end of the lease that this acknowledgement earned, if it did. */
  public Optional<Long> acknowledged(long sequence, MemberId from, Voters voters, long now) {
    liveness = liveness.heard(from, now);
    PendingHeartbeats.Counted counted = pending.acknowledged(sequence, from, voters);
    pending = counted.pending();
    return counted.leaseStart().map(sentAt -> sentAt + timing.lease().toNanos());
  }

  /** Who answers, if it has changed since it was last asked. */
  public Optional<Event> news(long now) {
    liveness = liveness.at(now);
    Optional<Event> news = liveness.changeSince(told);
    told = liveness;
    return news;
  }
}
