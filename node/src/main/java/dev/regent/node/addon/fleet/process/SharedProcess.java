package dev.regent.node.addon.fleet.process;

import com.typesafe.config.Config;
import com.typesafe.config.ConfigFactory;
import dev.regent.node.addon.fleet.clusters.ClusterFile;
import dev.regent.node.api.AddOn;
import dev.regent.node.consensus.witness.DurableRecord;
import dev.regent.node.network.pekko.ActorSystems;
import dev.regent.node.observation.hooks.Systemd;
import dev.regent.node.wiring.ProcessServices;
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
import scala.concurrent.ExecutionContext;

/**
 * The services for one cluster's member in a shared arbiter.
 *
 * @param observerThread runs the observers that update the history, the hooks and the metrics. It
 *     is the executor that also runs the cluster's actors, because waking a separate thread for
 *     each cluster would cost more than the observers' work
 */
record SharedProcess(
    ClusterFile cluster, DurableRecord record, List<AddOn> addOns, Executor observerThread)
    implements ProcessServices {
  SharedProcess(ClusterFile cluster, DurableRecord record, List<AddOn> addOns) {
    this(cluster, record, addOns, new ClusterExecutor(cluster.name()));
  }

  @Override
  public Config files() {
    return cluster.load();
  }

  @Override
  public Config withDerived(Config configuration) {
    return configuration;
  }

  /**
   * Returns the configuration for libraries such as Pekko. Only the block {@code regent} is taken
   * from the cluster's file, so that a cluster cannot override library settings.
   */
  @Override
  public Config libraries() {
    return cluster.config().withOnlyPath("regent").withFallback(ConfigFactory.defaultReference());
  }

  @Override
  public Systemd systemd() {
    return Systemd.none();
  }

  @Override
  public boolean isShared() {
    return true;
  }

  @Override
  public ActorSystems systems(Member me, Optional<SSLEngineProvider> tls) {
    return new ActorSystems(
        me,
        tls,
        ExecutionContext.fromExecutor(observerThread),
        ActorSystems.resource("shared.conf"));
  }

  /** The routes are created on demand, because they take memory and may never be used. */
  @Override
  public Function<HttpRequest, CompletionStage<HttpResponse>> httpHandler(
      Supplier<Function<HttpRequest, CompletionStage<HttpResponse>>> routes) {
    return new LazyHandler(routes);
  }

  @Override
  public ClassicActorSystemProvider sockets(ActorSystem<?> control) {
    return SharedSockets.system();
  }
}
