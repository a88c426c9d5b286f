package dev.regent.node.transport;

import java.util.Objects;
import org.apache.pekko.actor.ActorRef;
import org.apache.pekko.actor.ActorSystem;
import org.apache.pekko.actor.ActorSystemImpl;
import org.apache.pekko.actor.DynamicAccess;
import org.apache.pekko.actor.InternalActorRef;
import org.apache.pekko.event.EventStream;
import org.apache.pekko.remote.RemoteActorRefProvider;
import org.jspecify.annotations.Nullable;

/** Gives a control system a {@link SharedTransport} in place of Pekko's own. */
public final class ControlProvider extends RemoteActorRefProvider {
  private volatile @Nullable SharedTransport transport;

  /** Called by Pekko, by the class's name in the configuration. */
  public ControlProvider(
      String name, ActorSystem.Settings settings, EventStream events, DynamicAccess classes) {
    super(name, settings, events, classes);
  }

  @Override
  public void init(ActorSystemImpl system) {
    local().init(system);
    transport =
        new SharedTransport(
            system, this, (serializer, manifest, message) -> serializer == SharedCbor.NUMBER);
    transport().start();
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
