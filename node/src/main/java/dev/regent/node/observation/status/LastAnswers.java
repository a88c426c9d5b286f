package dev.regent.node.observation.status;

import dev.regent.node.runtime.Deadline;
import dev.regent.protocol.messages.MemberStatus;
import dev.regent.protocol.values.MemberId;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.LongSupplier;
import java.util.stream.Collectors;

/**
 * Caches each member's last status, so that one late answer does not make the member appear
 * unreachable. The cache is not used for a member that gossip reports as unreachable. Thread-safe.
 */
public final class LastAnswers {
  /** How long a cached answer may replace a missing one. */
  private static final Duration CACHE_LIFETIME = Duration.ofSeconds(3);

  /**
   * An upper bound for the duration of a status request. After {@link #invalidate}, answers are not
   * cached for this long. An answer that arrives within this time may still show the status from
   * before the operator's command.
   */
  private static final Duration MAX_REQUEST_TIME = Duration.ofSeconds(1);

  /** Gossip takes about this long to admit a member that has returned. */
  private static final Duration RETURN_TIME = Duration.ofSeconds(10);

  private record Heard(MemberStatus status, Deadline expiry) {}

  private final LongSupplier clock;
  private final Map<MemberId, Heard> last = new HashMap<>();
  private final Map<MemberId, Long> silentSince = new HashMap<>();
  private final Map<MemberId, Deadline> returning = new HashMap<>();
  private final Map<MemberId, Long> heardAt = new HashMap<>();
  private Set<MemberId> lost = Set.of();
  private Deadline outdated;

  /** Creates an empty cache that reads this clock, in nanoseconds. */
  public LastAnswers(LongSupplier clock) {
    this.clock = clock;
    this.outdated = Deadline.after(Duration.ZERO, clock);
  }

  /**
   * Clears the cache because an operator's command was accepted. Otherwise a client that waits for
   * the command to take effect could see a status from before the command, and conclude that the
   * command was cancelled.
   */
  public synchronized void invalidate() {
    last.clear();
    outdated = Deadline.after(MAX_REQUEST_TIME, clock);
  }

  /** Whether gossip currently reports a member as unreachable. */
  public synchronized boolean isAnyLost() {
    return !lost.isEmpty();
  }

  /** Sets the members that gossip currently reports as unreachable. */
  public synchronized void lost(Set<MemberId> now) {
    long at = clock.getAsLong();
    now.stream().filter(member -> !lost.contains(member)).forEach(it -> silentSince.put(it, at));
    lost = Set.copyOf(now);
    returning.keySet().retainAll(lost);
  }

  /** Records a message from a member. */
  public synchronized void heard(MemberId member) {
    heardAt.put(member, clock.getAsLong());
    if (lost.contains(member)) {
      returning.put(member, Deadline.after(RETURN_TIME, clock));
    }
  }

  /** Returns the age of the last message from each member, by name. */
  public synchronized Map<String, Long> heardMillisAgo() {
    long now = clock.getAsLong();
    Map<String, Long> ages = new HashMap<>();
    heardAt.forEach((member, at) -> ages.put(member.name(), Duration.ofNanos(now - at).toMillis()));
    return ages;
  }

  /** Returns the members that gossip reports as unreachable, unless they have just been heard. */
  public synchronized Set<MemberId> presumedDown() {
    return lost.stream()
        .filter(member -> !returning.containsKey(member) || returning.get(member).hasPassed())
        .collect(Collectors.toSet());
  }

  /**
   * Stores the fresh answers and returns them, together with the cached status of each member that
   * did not answer this time.
   */
  public synchronized Answers merge(List<MemberStatus> fresh, Set<MemberId> all) {
    long now = clock.getAsLong();
    heardAt.keySet().retainAll(all);
    Set<MemberId> missing = new HashSet<>(all);
    for (MemberStatus status : fresh) {
      if (outdated.hasPassed()) {
        last.put(status.member(), new Heard(status, Deadline.after(CACHE_LIFETIME, clock)));
      }
      heard(status.member());
      silentSince.remove(status.member());
      missing.remove(status.member());
    }
    List<MemberStatus> known = new ArrayList<>(fresh);
    Map<MemberId, Duration> silence = new HashMap<>();
    for (MemberId member : missing) {
      silentSince.putIfAbsent(member, now);
      Heard heard = last.get(member);
      if (heard != null && !lost.contains(member) && !heard.expiry.hasPassed()) {
        known.add(heard.status);
      } else {
        silence.put(member, Duration.ofNanos(now - silentSince.getOrDefault(member, now)));
      }
    }
    return new Answers(known, silence, Map.of());
  }
}
