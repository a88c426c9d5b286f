package dev.regent.node.wiring;

import com.typesafe.config.Config;
import dev.regent.node.api.AddOn;
import dev.regent.node.consensus.witness.DurableRecord;
import dev.regent.node.network.pekko.ActorSystems;
import dev.regent.node.observation.hooks.Systemd;
import dev.regent.node.settings.cluster.Overlay;
import dev.regent.protocol.values.Member;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Executor;
import java.util.function.Supplier;
import org.apache.pekko.actor.ClassicActorSystemProvider;
import org.apache.pekko.actor.typed.ActorSystem;
import org.apache.pekko.http.javadsl.model.HttpRequest;
import org.apache.pekko.http.javadsl.model.HttpResponse;
import org.apache.pekko.japi.function.Function;
import org.apache.pekko.remote.artery.tcp.SSLEngineProvider;

/** The services that a member gets from the process that it runs in. */
public interface ProcessServices {
  /** Loads the member's configuration files again, without the cluster settings. */
  Config files();

  /** Adds the settings that the add-ons derive from this configuration. */
  Config withDerived(Config configuration);

  /** Returns a supplier that loads the configuration with which the member would start now. */
  default Supplier<Config> configuration() {
    return () -> withDerived(Overlay.withStored(files()));
  }

  List<AddOn> addOns();

  /**
   * Whether the process runs other members too. A member then does less background work, and
   * add-ons should not start threads.
   */
  boolean isShared();

  /** Returns the base configuration of the actor systems, which Regent's own settings override. */
  Config libraries();

  /** Returns the receiver of the member's state changes. */
  Systemd systemd();

  /** Returns the storage of the member's witness record. */
  DurableRecord record();

  ActorSystems systems(Member me, Optional<SSLEngineProvider> tls);

  /** Returns the executor for the history, the hooks and the metrics. It runs tasks in order. */
  Executor observerThread();

  /**
   * Returns the request handler of the HTTP port. An implementation may postpone the call of {@code
   * routes} until the first request.
   */
  Function<HttpRequest, CompletionStage<HttpResponse>> httpHandler(
      Supplier<Function<HttpRequest, CompletionStage<HttpResponse>>> routes);

  /** Returns the actor system that owns the sockets of the HTTP port. */
  ClassicActorSystemProvider sockets(ActorSystem<?> control);
}
