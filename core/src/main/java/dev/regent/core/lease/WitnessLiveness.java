package dev.regent.core.lease;

import dev.regent.core.decision.state.Event;
import dev.regent.protocol.values.MemberId;
import io.soabase.recordbuilder.core.RecordBuilder;
import java.time.Duration;
import java.util.Collection;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;

/**
 * Tracks which witnesses acknowledge heartbeats. Immutable.
 *
 * @param heard the time of each witness's last acknowledgement. For a witness that has not answered
 *     yet, the time is just over one lease before tracking began, so that it does not count as
 *     answering
 * @param now the time of this snapshot
 */
@RecordBuilder
public record WitnessLiveness(Map<MemberId, Long> heard, Duration lease, Duration gone, long now) {

  public WitnessLiveness {
    heard = Map.copyOf(heard);
  }

  /**
   * Returns the state of a new primary, whose witnesses have not answered yet.
   *
   * @param gone how long a voter may be silent before it can be removed from the voters
   */
  public static WitnessLiveness begin(
      Collection<MemberId> members, Duration lease, Duration gone, long now) {
    long never = now - lease.toNanos() - 1;
    return new WitnessLiveness(
        members.stream().collect(Collectors.toUnmodifiableMap(member -> member, member -> never)),
        lease,
        gone,
        now);
  }

  /**
   * Uses another lease from now on. A witness that has stopped answering, or never has, does not
   * count as answering because the lease became longer.
   */
  public WitnessLiveness withLease(Duration next) {
    if (next.equals(lease)) {
      return this;
    }
    Map<MemberId, Long> adjusted = new HashMap<>(heard);
    silentFor(lease).forEach(member -> adjusted.merge(member, now - next.toNanos() - 1, Math::min));
    return new WitnessLiveness(adjusted, next, gone, now);
  }

  public WitnessLiveness withGone(Duration next) {
    return new WitnessLiveness(heard, lease, next, now);
  }

  public WitnessLiveness at(long later) {
    return WitnessLivenessBuilder.from(this).now(later).build();
  }

  /**
   * Adapts to a new member list. A new member's timeout starts now, and a removed member is
   * dropped.
   */
  public WitnessLiveness among(Collection<MemberId> members) {
    Map<MemberId, Long> next = new HashMap<>(begin(members, lease, gone, now).heard());
    heard.forEach((member, at) -> next.computeIfPresent(member, (same, never) -> at));
    return WitnessLivenessBuilder.from(this).heard(next).build();
  }

  public WitnessLiveness heard(MemberId from, long at) {
    Map<MemberId, Long> next = new HashMap<>(heard);
    next.put(from, at);
    return WitnessLivenessBuilder.from(this).heard(next).now(at).build();
  }

  /** The event to report if anything has changed since {@code before}. */
  public Optional<Event> changeSince(WitnessLiveness before) {
    Event.WitnessesHeard report = report();
    return report.equals(before.report()) ? Optional.empty() : Optional.of(report);
  }

  private Event.WitnessesHeard report() {
    Set<MemberId> silent = silentFor(gone);
    Set<MemberId> answering =
        heard.keySet().stream()
            .filter(member -> !silentFor(lease).contains(member))
            .collect(Collectors.toUnmodifiableSet());
    return new Event.WitnessesHeard(answering, silent);
  }

  private Set<MemberId> silentFor(Duration limit) {
    return heard.entrySet().stream()
        .filter(each -> now - each.getValue() > limit.toNanos())
        .map(Map.Entry::getKey)
        .collect(Collectors.toUnmodifiableSet());
  }
}
