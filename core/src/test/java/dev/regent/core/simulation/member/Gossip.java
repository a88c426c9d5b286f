package dev.regent.core.simulation.member;

import dev.regent.core.decision.state.Event;
import dev.regent.core.simulation.engine.Scheduler;
import dev.regent.protocol.values.MemberId;
import java.util.HashMap;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;

/** Models this member's gossip, which reports unreachable members and is occasionally wrong. */
final class Gossip {
  private static final long POLL_INTERVAL = 100 * Scheduler.MILLI;

  private final Node node;
  private final Scheduler scheduler;
  private final Map<MemberId, Long> heard = new HashMap<>();
  private Set<MemberId> lost = Set.of();

  Gossip(Node node) {
    this.node = node;
    this.scheduler = node.environment().scheduler();
  }

  void start() {
    long now = scheduler.now();
    node.member().rules().others().forEach(other -> heard.put(other, now));
    look();
  }

  private void look() {
    long now = scheduler.now();
    Set<MemberId> missing = new TreeSet<>();
    long timeout = scheduler.between(600, 1000) * Scheduler.MILLI;
    for (MemberId other : node.othersInSite()) {
      Node its = node.environment().member(other).node();
      boolean answers =
          its != null
              && its.life().runs(now)
              && node.environment().links().isWhole(node.member().me(), other);
      if (answers) {
        heard.put(other, now);
      }
      boolean mistaken = scheduler.chance(node.environment().mistakes());
      if (mistaken || now - heard.getOrDefault(other, 0L) > timeout) {
        missing.add(other);
      }
    }
    if (!missing.equals(lost)) {
      lost = missing;
      node.tell(new Event.GossipObserved(missing));
    }
    node.later(POLL_INTERVAL, this::look);
  }
}
