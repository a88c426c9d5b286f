package dev.regent.node.membership;

import dev.regent.node.transport.SharedTransport;
import java.util.Objects;
import org.apache.pekko.actor.ActorRef;
import org.apache.pekko.actor.ActorSystem;
import org.apache.pekko.actor.ActorSystemImpl;
import org.apache.pekko.actor.DynamicAccess;
import org.apache.pekko.actor.InternalActorRef;
import org.apache.pekko.cluster.ClusterActorRefProvider;
import org.apache.pekko.event.EventStream;
import org.jspecify.annotations.Nullable;

/** Gives a ring system a {@link SharedTransport} in place of Pekko's own. */
public final class RingProvider extends ClusterActorRefProvider {
  private volatile @Nullable SharedTransport transport;

  /** Called by Pekko, by the class's name in the configuration. */
  public RingProvider(
      String name, ActorSystem.Settings settings, EventStream events, DynamicAccess classes) {
    super(name, settings, events, classes);
  }

  @Override
  public void init(ActorSystemImpl system) {
    local().init(system);
    transport = new SharedTransport(system, this, GossipFilter::admits);
    transport().start();
    createRemoteWatcher(system); // It starts the gossip, and quarantines whom the ring removes.
  }

  @Override
  public SharedTransport transport() {
    return Objects.requireNonNull(transport);
  }

  /** Nobody may have actors started here. */
  @Override
  public InternalActorRef remoteDaemon() {
    return deadLetters();
  }

  @Override
  public ActorRef resolveActorRef(String path) {
    return transport().resolve(path);
  }
}
