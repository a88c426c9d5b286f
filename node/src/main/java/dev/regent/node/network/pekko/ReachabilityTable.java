package dev.regent.node.network.pekko;

import java.util.Set;
import java.util.function.Function;
import java.util.stream.Collectors;
import org.apache.pekko.actor.typed.javadsl.ActorContext;
import org.apache.pekko.cluster.ClusterEvent.ReachabilityChanged;
import org.apache.pekko.cluster.Reachability;
import org.apache.pekko.cluster.UniqueAddress;
import org.apache.pekko.cluster.typed.Cluster;
import org.apache.pekko.cluster.typed.Subscribe;
import scala.jdk.javaapi.CollectionConverters;

/**
 * Reads from Pekko's gossip which nodes each failure detector considers unreachable.
 *
 * <p>This is the only class that uses {@link Reachability}, which is internal to Pekko (Pekko
 * Management uses it too). Pekko's public events are not enough, because they do not say which node
 * made an observation. After a single network link fails, they tell every node that both ends of
 * the link are unreachable.
 */
public final class ReachabilityTable {
  private ReachabilityTable() {}

  /** The observer's failure detector considers the subject unreachable. */
  public record Missing(UniqueAddress observer, UniqueAddress subject) {}

  /**
   * Subscribes the actor to reachability changes. After each change, the actor receives the
   * complete set of {@code Missing} observations.
   */
  public static <M> void subscribe(ActorContext<M> context, Function<Set<Missing>, M> message) {
    Cluster.get(context.getSystem())
        .subscriptions()
        .tell(
            Subscribe.create(
                context.messageAdapter(
                    ReachabilityChanged.class, event -> message.apply(missing(event))),
                ReachabilityChanged.class));
  }

  /** Returns every observation of an unreachable or terminated node. */
  public static Set<Missing> missing(ReachabilityChanged event) {
    return CollectionConverters.asJava(event.reachability().records()).stream()
        .filter(record -> !record.status().equals(Reachability.Reachable$.MODULE$))
        .map(record -> new Missing(record.observer(), record.subject()))
        .collect(Collectors.toUnmodifiableSet());
  }
}
