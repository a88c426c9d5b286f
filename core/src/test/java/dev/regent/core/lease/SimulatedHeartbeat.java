package dev.regent.core.lease;

import dev.regent.core.decision.state.Event;
import dev.regent.core.decision.state.Moment;
import dev.regent.core.decision.state.Rules;
import dev.regent.protocol.values.Epoch;
import dev.regent.protocol.values.MemberId;
import dev.regent.protocol.values.Voters;
import java.util.List;
import java.util.Optional;
import java.util.Set;

/**
 * Exposes the production code that counts heartbeats to the simulator, which controls time and
 * messages.
 */
public final class SimulatedHeartbeat {
  private final Set<MemberId> members;
  private final AdaptiveLease lease = new AdaptiveLease();
  private Rules.Timing timing;
  private PendingHeartbeats pending = PendingHeartbeats.NONE;
  private WitnessLiveness liveness;
  private WitnessLiveness told;

  public SimulatedHeartbeat(Set<MemberId> members, Rules.Timing timing, long now) {
    this.members = members;
    this.timing = timing;
    lease.configure(timing.lease(), false);
    this.liveness = begin(now);
    this.told = liveness;
  }

  private WitnessLiveness begin(long now) {
    return WitnessLiveness.begin(members, lease.at(now), timing.witnessGone(), now);
  }

  /** Uses a reloaded lease from the next heartbeat on. */
  public void setTiming(Rules.Timing next, boolean adapts) {
    timing = next;
    lease.configure(next.lease(), adapts);
  }

  /** Notes that the member has become the primary. */
  public void start(long now) {
    lease.begin(now);
  }

  /** Returns the duration that the heartbeat from the last {@link #send} asks for. */
  public long askedNanos() {
    return pending.askedNanos();
  }

  /** Forgets earlier heartbeats, so that the next one may ask for a lease that ends sooner. */
  public void forgetAskedLease() {
    pending = new PendingHeartbeats(pending.open(), pending.sequence(), Long.MIN_VALUE);
  }

  /** Returns the recipients of the next heartbeat. */
  public Set<MemberId> recipients(Set<MemberId> all, List<MemberId> arbiters, Voters voters) {
    return pending.recipients(all, arbiters, voters);
  }

  /** Whether the newest heartbeat has renewed the lease. */
  public boolean isAnswered(Voters voters) {
    return pending.open().isEmpty() || voters.hasMajority(pending.open().getLast().acknowledged());
  }

  /** Registers a heartbeat and returns its sequence number. */
  public long send(long now) {
    pending = pending.send(now, lease.next(now).toNanos());
    return pending.sequence();
  }

  public void forget(long now) {
    pending = pending.cleared();
    liveness = begin(now);
  }

  /** Returns the event to report, if this acknowledgement extends the lease. */
  public Optional<Event.LeaseExtended> acknowledged(
      Epoch epoch, long sequence, MemberId from, Voters voters, long now) {
    liveness = liveness.heard(from, now);
    PendingHeartbeats.Counted counted = pending.acknowledged(sequence, from, voters);
    pending = counted.pending();
    counted.renewal().ifPresent(it -> lease.renewed(it, now));
    return counted
        .renewal()
        .map(it -> new Event.LeaseExtended(epoch, new Moment(it.until()), new Moment(it.sentAt())));
  }

  /** Returns an event if the set of answering witnesses has changed since the last call. */
  public Optional<Event> news(long now) {
    liveness = liveness.at(now).withLease(lease.at(now));
    Optional<Event> news = liveness.changeSince(told);
    told = liveness;
    return news;
  }
}
