package dev.regent.node.network.pekko;

import com.typesafe.config.Config;
import com.typesafe.config.ConfigFactory;
import com.typesafe.config.ConfigParseOptions;
import dev.regent.node.runtime.EventLoop;
import dev.regent.protocol.values.Member;
import java.io.IOException;
import java.net.URL;
import java.time.Duration;
import java.util.Collections;
import java.util.Enumeration;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.TimeUnit;
import java.util.jar.JarFile;
import org.apache.pekko.Done;
import org.apache.pekko.actor.BootstrapSetup;
import org.apache.pekko.actor.PoisonPill;
import org.apache.pekko.actor.setup.ActorSystemSetup;
import org.apache.pekko.actor.typed.ActorSystem;
import org.apache.pekko.actor.typed.Behavior;
import org.apache.pekko.actor.typed.javadsl.Adapter;
import org.apache.pekko.remote.artery.tcp.SSLEngineProvider;
import org.apache.pekko.remote.artery.tcp.SSLEngineProviderSetup;
import scala.concurrent.ExecutionContext;

/**
 * Starts this member's actor systems on the event loop and binds them to the member's address.
 *
 * @param tls encrypts messages to other members; empty for plain text
 * @param thread runs the actors
 * @param overrides settings that take precedence in both the control system and the ring system
 */
public record ActorSystems(
    Member me, Optional<SSLEngineProvider> tls, ExecutionContext thread, Config overrides) {

  /**
   * How long a terminating system gets to flush its messages. Pekko's own flush timeout is shorter.
   */
  private static final Duration FLUSH_TIMEOUT = Duration.ofMillis(500);

  /** The actors that own a system's sockets. */
  static final String CONNECTIONS = "/system/IO-TCP/selectors/*/*";

  /**
   * Pekko reads the manifest of every library to compare the versions of its modules, and Java then
   * verifies each signed library. That takes up to half a second and 12 MB, and the build pins
   * those versions.
   */
  private static final ClassLoader WITHOUT_MANIFESTS =
      new ClassLoader(ActorSystems.class.getClassLoader()) {
        @Override
        public Enumeration<URL> getResources(String name) throws IOException {
          return name.equals(JarFile.MANIFEST_NAME)
              ? Collections.emptyEnumeration()
              : super.getResources(name);
        }
      };

  /** Creates the factory for a member that has the process to itself. */
  public ActorSystems(Member me, Optional<SSLEngineProvider> tls) {
    this(me, tls, EventLoop.context(), ConfigFactory.empty());
  }

  /** The node's configuration, overridden by this resource file and the member's address. */
  public Config config(String file, int port, Config node) {
    return ConfigFactory.parseMap(
            Map.of(
                "pekko.remote.artery.transport",
                tls.isPresent() ? "tls-tcp" : "tcp",
                "pekko.remote.artery.canonical.hostname",
                me.hostInAddress(),
                "pekko.remote.artery.canonical.port",
                port,
                "pekko.actor.deployment.\"/IO-TCP\".mailbox",
                "socket-mailbox",
                "socket-mailbox.mailbox-type",
                SocketMailbox.class.getName()))
        .withFallback(overrides)
        .withFallback(resource(file))
        .withFallback(node)
        .resolve();
  }

  /** Parses a configuration file on the class path. */
  public static Config resource(String file) {
    return ConfigFactory.parseResources(
        ActorSystems.class.getClassLoader(),
        file,
        ConfigParseOptions.defaults().setAllowMissing(false));
  }

  /** Starts an actor system. Blocks for up to a second, and throws if the port is in use. */
  public <T> ActorSystem<T> start(Behavior<T> guardian, String name, Config config) {
    ActorSystemSetup setup =
        ActorSystemSetup.create(
            BootstrapSetup.create(config)
                .withDefaultExecutionContext(thread)
                .withClassloader(WITHOUT_MANIFESTS));
    return ActorSystem.create(
        guardian,
        name,
        tls.map(provider -> setup.withSetup(SSLEngineProviderSetup.create(system -> provider)))
            .orElse(setup));
  }

  /**
   * Stops a system without informing other members. The result completes when the port is free.
   * Idempotent.
   */
  public static CompletionStage<Done> terminate(ActorSystem<?> system) {
    system.terminate();
    abortConnectionsLater(system);
    return system.getWhenTerminated();
  }

  /**
   * Closes connections that delay the shutdown. Pekko waits for the peer to close its TLS streams,
   * but the peer does not know that this system is terminating.
   */
  private static void abortConnectionsLater(ActorSystem<?> system) {
    CompletableFuture.delayedExecutor(FLUSH_TIMEOUT.toMillis(), TimeUnit.MILLISECONDS)
        .execute(
            () -> {
              if (!system.getWhenTerminated().toCompletableFuture().isDone()) {
                var classic = Adapter.toClassic(system);
                classic
                    .actorSelection(CONNECTIONS)
                    .tell(PoisonPill.getInstance(), classic.deadLetters());
                abortConnectionsLater(system);
              }
            });
  }
}
