package dev.regent.core.simulation.invariants;

import dev.regent.core.decision.state.Phase;
import dev.regent.core.simulation.engine.Scheduler;
import dev.regent.core.simulation.member.Member;
import dev.regent.core.simulation.member.Node;
import dev.regent.protocol.values.MemberId;
import java.util.HashMap;
import java.util.Map;

/** S11: a primary with an empty in-sync set serves clients, regardless of the other members. */
public final class LonePrimaryServes implements Invariant {
  private static final long TIMEOUT = Scheduler.SECOND;

  private final Map<MemberId, Long> shutSince = new HashMap<>();

  @Override
  public void afterEvent(Overview all) {
    if (!all.fenceWorks()) {
      return;
    }
    for (Member member : all.members()) {
      boolean shut = isLone(member, all) && !member.kernel().isAccessOpen(all.now());
      if (!shut) {
        shutSince.remove(member.me());
      } else if (all.now() - shutSince.computeIfAbsent(member.me(), me -> all.now()) > TIMEOUT) {
        throw violated("%s is alone and has blocked clients for a second", member.me());
      }
    }
  }

  /**
   * Whether the member is healthy, and is a lone primary in the cluster state in force and in every
   * proposed one.
   */
  private static boolean isLone(Member member, Overview all) {
    Node node = member.node();
    return node != null
        && !member.isStrict()
        && node.life().runs(all.now())
        && member.container().runs(all.now())
        && member.server().answers()
        && node.state().phase() instanceof Phase.Primary primary
        && primary.renewal().isEmpty()
        && primary.committed().inSync().isEmpty()
        && primary.clusterState().inSync().isEmpty();
  }
}
