package dev.regent.core.simulation.invariants;

import dev.regent.core.decision.state.Phase;
import dev.regent.core.simulation.member.Member;
import dev.regent.core.simulation.member.Node;
import dev.regent.core.simulation.model.Server;
import dev.regent.core.simulation.model.Walsender;
import dev.regent.protocol.values.ClusterState;
import dev.regent.protocol.values.Copy;
import dev.regent.protocol.values.InSyncSet;

/** S6: the standbys that release a commit overlap with those that any election would need. */
public final class ListCoversRecord implements Invariant {
  @Override
  public void afterEvent(Overview all) {
    for (Member member : all.members()) {
      Node node = member.node();
      if (node != null
          && !node.life().isDead()
          && node.state().phase() instanceof Phase.Primary primary
          && primary.access().permitted()
          && member.server().isPrimary()) {
        check(member.server(), primary.committed());
        check(member.server(), primary.clusterState());
      }
    }
  }

  private void check(Server server, ClusterState clusterState) {
    InSyncSet set = clusterState.inSync();
    if (set.isEmpty()) {
      return;
    }
    if (!server.waiting().flag()) {
      throw violated("%s waits for nobody under %s", server.me(), clusterState);
    }
    for (Walsender each : server.senders()) {
      if (each.releases() && !covers(each.view(), set)) {
        throw violated("%s waits for %s under %s", server.me(), each.view(), clusterState);
      }
    }
  }

  private static boolean covers(InSyncSet list, InSyncSet set) {
    int acks = list.acks();
    for (Copy copy : list.copies()) { // A stream here would take a tenth of the total run time.
      if (!set.contains(copy)) {
        acks--;
      }
    }
    return acks >= set.acks();
  }
}
