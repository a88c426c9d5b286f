package dev.regent.node.wiring;

import com.typesafe.config.Config;
import com.typesafe.config.ConfigFactory;
import dev.regent.node.api.AddOn;
import dev.regent.node.consensus.witness.DurableRecord;
import dev.regent.node.consensus.witness.LocalRecord;
import dev.regent.node.network.pekko.ActorSystems;
import dev.regent.node.observation.history.SerialExecutor;
import dev.regent.node.observation.hooks.Systemd;
import dev.regent.node.settings.NodeSettings;
import dev.regent.node.settings.SettingsReader;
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

/** The services for a member that has the process to itself. */
record OwnProcess(
    List<AddOn> addOns,
    Config libraries,
    Systemd systemd,
    DurableRecord record,
    Executor observerThread)
    implements ProcessServices {
  OwnProcess(NodeSettings settings, List<AddOn> addOns) {
    this(
        addOns,
        ConfigFactory.load(),
        Systemd.ofProcess(),
        new LocalRecord(settings.witnessDirectory()),
        new SerialExecutor(10, () -> {}));
  }

  @Override
  public Config files() {
    return SettingsReader.loadOwn();
  }

  @Override
  public Config withDerived(Config configuration) {
    return AddOn.configured(addOns, () -> configuration).get();
  }

  @Override
  public boolean isShared() {
    return false;
  }

  @Override
  public ActorSystems systems(Member me, Optional<SSLEngineProvider> tls) {
    return new ActorSystems(me, tls);
  }

  @Override
  public Function<HttpRequest, CompletionStage<HttpResponse>> httpHandler(
      Supplier<Function<HttpRequest, CompletionStage<HttpResponse>>> routes) {
    return routes.get();
  }

  @Override
  public ClassicActorSystemProvider sockets(ActorSystem<?> control) {
    return control;
  }
}
