package dev.regent.node.addon.fleet.process;

import com.typesafe.config.ConfigFactory;
import dev.regent.node.network.pekko.ActorSystems;
import org.apache.pekko.actor.ActorSystem;

/**
 * Owns the sockets of all HTTP ports in a process with many clusters. Otherwise each cluster's
 * actor system would need its own selector thread and two more file descriptors.
 */
public final class SharedSockets {
  private static final ActorSystem SYSTEM =
      ActorSystem.create(
          "sockets",
          ActorSystems.resource("sockets.conf")
              .withFallback(ConfigFactory.defaultReference())
              .resolve());

  private SharedSockets() {}

  /** Returns the shared system, which starts on first use and runs until the process exits. */
  public static ActorSystem system() {
    return SYSTEM;
  }
}
