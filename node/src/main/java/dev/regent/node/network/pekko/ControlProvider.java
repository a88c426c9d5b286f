package dev.regent.node.network.pekko;

import java.util.Objects;
import org.apache.pekko.actor.ActorRef;
import org.apache.pekko.actor.ActorSystem;
import org.apache.pekko.actor.ActorSystemImpl;
import org.apache.pekko.actor.DynamicAccess;
import org.apache.pekko.actor.InternalActorRef;
import org.apache.pekko.event.EventStream;
import org.apache.pekko.remote.RemoteActorRefProvider;
import org.jspecify.annotations.Nullable;

/**
 * An actor reference provider that makes a control system use {@link SharedTransport} instead of
 * Pekko's Artery transport.
 */
public final class ControlProvider extends RemoteActorRefProvider {
  private volatile @Nullable SharedTransport transport;

  /** Pekko calls this constructor by reflection. */
  public ControlProvider(
      String name, ActorSystem.Settings settings, EventStream events, DynamicAccess classes) {
    super(name, settings, events, classes);
  }

  @Override
  public void init(ActorSystemImpl system) {
    local().init(system);
    transport =
        new SharedTransport(
            system,
            this,
            (serializer, manifest, message) -> serializer == SharedCbor.SERIALIZER_ID);
    transport().start();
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
