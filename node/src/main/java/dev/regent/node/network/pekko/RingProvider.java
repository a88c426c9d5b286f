package dev.regent.node.network.pekko;

import java.util.Objects;
import org.apache.pekko.actor.ActorRef;
import org.apache.pekko.actor.ActorSystem;
import org.apache.pekko.actor.ActorSystemImpl;
import org.apache.pekko.actor.DynamicAccess;
import org.apache.pekko.actor.InternalActorRef;
import org.apache.pekko.cluster.ClusterActorRefProvider;
import org.apache.pekko.event.EventStream;
import org.jspecify.annotations.Nullable;

/**
 * An actor reference provider that makes a ring system use {@link SharedTransport} instead of
 * Pekko's Artery transport.
 */
public final class RingProvider extends ClusterActorRefProvider {
  private volatile @Nullable SharedTransport transport;

  /** Pekko calls this constructor by reflection. */
  public RingProvider(
      String name, ActorSystem.Settings settings, EventStream events, DynamicAccess classes) {
    super(name, settings, events, classes);
  }

  @Override
  public void init(ActorSystemImpl system) {
    local().init(system);
    transport = new SharedTransport(system, this, GossipFilter::admits);
    transport().start();
    // The watcher starts gossip and quarantines the nodes that the ring removes.
    createRemoteWatcher(system);
  }

  @Override
  public SharedTransport transport() {
    return Objects.requireNonNull(transport);
  }

  /** Disables remote deployment of actors. */
  @Override
  public InternalActorRef remoteDaemon() {
    return deadLetters();
  }

  @Override
  public ActorRef resolveActorRef(String path) {
    return transport().resolve(path);
  }
}
