package dev.regent.node.network.gossip;

import dev.regent.node.network.gossip.GossipView.Missing;
import java.util.Set;
import java.util.stream.Collectors;
import org.apache.pekko.cluster.ClusterEvent.ReachabilityChanged;
import org.apache.pekko.cluster.Reachability;
import scala.jdk.javaapi.CollectionConverters;

/**
 * Reads from Pekko's gossip which nodes each failure detector considers unreachable.
 *
 * <p>This is the only class that uses {@link Reachability}, which is internal to Pekko (Pekko
 * Management uses it too). Pekko's public events are not enough, because they do not say which node
 * made an observation. After a single network link fails, they tell every node that both ends of
 * the link are unreachable.
 */
final class ReachabilityTable {
  private ReachabilityTable() {}

  /** Returns every observation of an unreachable or terminated node. */
  static Set<Missing> missing(ReachabilityChanged event) {
    return CollectionConverters.asJava(event.reachability().records()).stream()
        .filter(record -> !record.status().equals(Reachability.Reachable$.MODULE$))
        .map(record -> new Missing(record.observer(), record.subject()))
        .collect(Collectors.toUnmodifiableSet());
  }
}
