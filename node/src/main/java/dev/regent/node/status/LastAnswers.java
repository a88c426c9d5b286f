package dev.regent.node.status;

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

/**
 * Remembers what members said last, so that an answer that is late changes nothing that an operator
 * sees. A member that gossip has lost is silent at once. Safe to use from several threads.
 */
public final class LastAnswers {
  /** So long the last answer stands for one that is missing. */
  private static final Duration GOOD_FOR = Duration.ofSeconds(3);

  /** No member is waited for so long, so what is heard later was asked for after an order. */
  private static final Duration UNDER_WAY = Duration.ofSeconds(1);

  private record Heard(MemberStatus status, long at) {}

  private final LongSupplier clock;
  private final Map<MemberId, Heard> last = new HashMap<>();
  private final Map<MemberId, Long> silentSince = new HashMap<>();
  private Set<MemberId> lost = Set.of();
  private long outdatedUntil;

  /** By that clock, in nanoseconds. */
  public LastAnswers(LongSupplier clock) {
    this.clock = clock;
    this.outdatedUntil = clock.getAsLong();
  }

  /**
   * An order was accepted. Whoever waits for its end would take an earlier answer for a sign that
   * it was cancelled.
   */
  public synchronized void ordered() {
    last.clear();
    outdatedUntil = clock.getAsLong() + UNDER_WAY.toNanos();
  }

  /** Gossip has lost these members, and no others. */
  public synchronized void lost(Set<MemberId> now) {
    long at = clock.getAsLong();
    now.stream().filter(member -> !lost.contains(member)).forEach(it -> silentSince.put(it, at));
    lost = Set.copyOf(now);
  }

  /** What is known once these of all members have answered. */
  public synchronized Answers with(List<MemberStatus> fresh, Set<MemberId> all) {
    long now = clock.getAsLong();
    Set<MemberId> missing = new HashSet<>(all);
    for (MemberStatus status : fresh) {
      if (now - outdatedUntil >= 0) {
        last.put(status.member(), new Heard(status, now));
      }
      silentSince.remove(status.member());
      missing.remove(status.member());
    }
    List<MemberStatus> known = new ArrayList<>(fresh);
    Map<MemberId, Duration> silence = new HashMap<>();
    for (MemberId member : missing) {
      silentSince.putIfAbsent(member, now);
      Heard heard = last.get(member);
      if (heard != null && !lost.contains(member) && now - heard.at < GOOD_FOR.toNanos()) {
        known.add(heard.status);
      } else {
        silence.put(member, Duration.ofNanos(now - silentSince.getOrDefault(member, now)));
      }
    }
    return new Answers(known, silence);
  }
}
