package dev.regent.node.membership;

import dev.regent.node.membership.GossipView.Missing;
import java.util.Set;
import java.util.stream.Collectors;
import org.apache.pekko.cluster.ClusterEvent.ReachabilityChanged;
import org.apache.pekko.cluster.Reachability;
import scala.jdk.javaapi.CollectionConverters;

/**
 * Reads from Pekko's gossip which nodes each failure detector considers unreachable.
 *
 * <p>This is the only class that uses {@link Reachability}, which is internal to Pekko (Pekko
 * Management uses it too). The public events do not name the observer: after a single network link
 * fails, they report both of its ends as unreachable to every node.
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
