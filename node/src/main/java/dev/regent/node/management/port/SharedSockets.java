package dev.regent.node.management.port;

import com.typesafe.config.ConfigFactory;
import dev.regent.node.runtime.ActorSystems;
import org.apache.pekko.actor.ActorSystem;

/**
 * Owns the sockets of all HTTP ports in a process with many clusters. An actor system that opens
 * one itself needs a thread and two files to wait for it.
 */
public final class SharedSockets {
  private static final ActorSystem SYSTEM =
      ActorSystem.create(
          "sockets",
          ActorSystems.resource("sockets.conf")
              .withFallback(ConfigFactory.defaultReference())
              .resolve());

  private SharedSockets() {}

  /** Starts when it is first needed, and ends with the process. */
  public static ActorSystem system() {
    return SYSTEM;
  }
}
