package dev.regent.node.wiring;

import static org.apache.pekko.http.javadsl.server.Directives.concat;

import dev.regent.node.api.Check;
import dev.regent.node.api.MemberExtension;
import dev.regent.node.cli.Regent;
import dev.regent.node.cli.ShortCommands;
import dev.regent.node.cli.command.HistoryClient;
import dev.regent.node.consensus.coordinator.CurrentState;
import dev.regent.node.http.ApiRoutes;
import dev.regent.node.http.Authorization;
import dev.regent.node.http.CommandAudit;
import dev.regent.node.http.CommandRouter;
import dev.regent.node.http.CommandRoutes;
import dev.regent.node.http.ConfigRoutes;
import dev.regent.node.http.CrossSiteProtection;
import dev.regent.node.http.HistoryRoutes;
import dev.regent.node.http.HourRoutes;
import dev.regent.node.http.LiveRoutes;
import dev.regent.node.http.LogRoutes;
import dev.regent.node.http.ManagementServer;
import dev.regent.node.http.MetricsRoutes;
import dev.regent.node.http.OperatorRoutes;
import dev.regent.node.http.OperatorToken;
import dev.regent.node.http.RingRoutes;
import dev.regent.node.http.StatusRoutes;
import dev.regent.node.http.TimeLineRoutes;
import dev.regent.node.http.WebUiRoutes;
import dev.regent.node.http.health.HealthRoutes;
import dev.regent.node.http.health.PatroniRoutes;
import dev.regent.node.http.port.HttpPort;
import dev.regent.node.jobs.Poller;
import dev.regent.node.network.gossip.CurrentMembers;
import dev.regent.node.network.tls.HttpTls;
import dev.regent.node.observation.environment.Environment;
import dev.regent.node.observation.history.LastHour;
import dev.regent.node.observation.metrics.Metrics;
import dev.regent.node.observation.status.FindingsWatch;
import dev.regent.node.postgres.values.WalUsage;
import dev.regent.node.runtime.ClusterLog;
import dev.regent.node.settings.NodeSettings;
import dev.regent.protocol.status.ClusterStatus;
import dev.regent.protocol.values.Member;
import dev.regent.protocol.values.MemberId;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.BooleanSupplier;
import java.util.function.Supplier;
import javax.net.ssl.SSLEngine;
import org.apache.pekko.actor.typed.ActorSystem;
import org.apache.pekko.actor.typed.Behavior;
import org.apache.pekko.http.javadsl.model.HttpRequest;
import org.apache.pekko.http.javadsl.model.HttpResponse;
import org.apache.pekko.http.javadsl.server.Directives;
import org.apache.pekko.http.javadsl.server.Route;
import org.apache.pekko.japi.function.Function;

/** Starts the HTTP server with all routes of this member. */
final class HttpWiring {

  private static final Duration OPENING_DELAY = Duration.ofSeconds(1);

  /**
   * How long after startup the node first checks the cluster for problems. A starting cluster has
   * many problems that resolve without intervention.
   */
  private static final Duration FIRST_FINDINGS_DELAY = Duration.ofSeconds(30);

  private static final Duration DEADLINE = Duration.ofSeconds(10);

  private final NodeContext node;
  private final NodeSettings settings;
  private final CurrentMembers currentMembers;
  private final Optional<LocalDatabase> data;
  private final DecisionObservers observers;
  private final StatusRoutes status;
  private final MemberAddOns addOns;
  private final FindingsWatch findings;
  private final LastHour hour = new LastHour();
  private volatile Optional<ClusterStatus> lastStatus = Optional.empty();

  /** A shared arbiter chooses this name itself, so it may differ from the configured one. */
  private final ClusterLog log = ClusterLog.current();

  HttpWiring(
      NodeContext node,
      Optional<LocalDatabase> data,
      DecisionObservers observers,
      StatusRoutes status,
      MemberAddOns addOns) {
    this.node = node;
    this.settings = node.settings();
    this.currentMembers = node.currentMembers();
    this.data = data;
    this.observers = observers;
    this.status = status;
    this.addOns = addOns;
    this.findings = new FindingsWatch(observers::record);
  }

  /** Opens the port after a short delay, and keeps it open until the actor system stops. */
  void open(
      ActorSystem<?> system,
      CommandRouter commands,
      RingRoutes pages,
      ClusterSettingsWiring clusterSettings,
      Check appliedSettings) {
    NodeSettings.Management at = settings.management();
    open(system, at.port(), () -> routes(commands, pages, clusterSettings, appliedSettings));
    if (at.healthPort() != 0 && data.isPresent()) {
      open(system, at.healthPort(), () -> healthRoutes(observers.state()::isFounding));
    }
  }

  private void open(ActorSystem<?> system, int port, Supplier<Route> routes) {
    Supplier<Function<HttpRequest, CompletionStage<HttpResponse>>> answers =
        () -> HttpPort.handler(routes.get(), system);
    ProcessServices services = node.services();
    var unused =
        ManagementServer.open(
            system,
            port,
            () ->
                new HttpPort(system, services.httpHandler(answers), encryption(), DEADLINE)
                    .bind(services.sockets(system), settings.management().host(), port),
            OPENING_DELAY);
  }

  private Route healthRoutes(BooleanSupplier isTakingOver) {
    long maximumLag = settings.replication().maximumLag();
    Supplier<Duration> dataAge =
        () -> data.map(it -> it.postgres().diagnostics().dataAge()).orElse(Duration.ZERO);
    return new HealthRoutes(observers.state()::observe, dataAge, maximumLag, isTakingOver).routes();
  }

  /** Returns the actor that checks the cluster for problems periodically. */
  Behavior<Poller.Command> findingsWatch() {
    return Poller.create(
        FIRST_FINDINGS_DELAY, FindingsWatch.PERIOD, this::refreshStatus, (status, failure) -> {});
  }

  /**
   * Requests the cluster's status, and uses it to update the findings and the last hour's history.
   */
  CompletionStage<ClusterStatus> refreshStatus() {
    return status
        .document()
        .thenApply(
            document -> {
              findings.update(document);
              lastStatus = Optional.of(document);
              hour.add(document);
              return document;
            });
  }

  private Optional<Supplier<SSLEngine>> encryption() {
    return node.credentials().map(HttpTls::new).map(tls -> tls::server);
  }

  private CompletionStage<List<List<String>>> query(String sql) {
    return data.map(side -> side.postgres().diagnostics().ask(sql))
        .orElseGet(() -> CompletableFuture.completedStage(List.of()));
  }

  private Route routes(
      CommandRouter commands,
      RingRoutes pages,
      ClusterSettingsWiring clusterSettings,
      Check appliedSettings) {
    CommandAudit audit = new CommandAudit(observers::record);
    CurrentState member = observers.state();
    CrossSiteProtection sites = new CrossSiteProtection(settings.management(), currentMembers);
    return concat(
        new WebUiRoutes(settings.management(), currentMembers).routes(),
        sites.hidden(
            concat(
                healthRoutes(() -> false),
                anyOf(addOns.collect(MemberExtension::openRoutes)),
                PatroniRoutes.member(settings.cluster(), member::observe, this::query),
                ApiRoutes.routes(),
                new Authorization(
                        OperatorToken.inOrRandom(settings.management().tokenFile()),
                        settings.management().reading(),
                        Authorization.trusting(currentMembers, node.inForce()))
                    .before(
                        concat(
                            sites.readable(
                                concat(
                                    status.routes(),
                                    PatroniRoutes.cluster(status::document),
                                    new LiveRoutes(status::document).routes(),
                                    new HourRoutes(hour).routes(),
                                    new HistoryRoutes(observers.history()).routes(),
                                    new TimeLineRoutes(
                                            () -> HistoryClient.ofMembers(settings).read())
                                        .routes())),
                            new MetricsRoutes(metrics()).routes(),
                            new CommandRoutes(
                                    new ShortCommands(
                                        node.services().addOns(), node.services().configuration()))
                                .routes(),
                            new DoctorWiring(node, data, member::observe, addOns, appliedSettings)
                                .routes(),
                            anyOf(addOns.collect(MemberExtension::routes)),
                            new OperatorRoutes(addOns.guarding(commands), audit).routes(),
                            new ConfigRoutes(clusterSettings::command, audit).routes(),
                            new LogRoutes(Regent.version(), log.cluster(), audit).routes(),
                            pages.routes())))));
  }

  private static Route anyOf(List<Route> routes) {
    return concat(Directives.reject(), routes.toArray(Route[]::new));
  }

  private Metrics metrics() {
    Metrics metrics = new Metrics(observers.state()::observe, this::walUsage, observers.tally());
    metrics.withNames(settings.cluster(), settings.me().name().name());
    metrics.withFindings(findings::current);
    metrics.withFailoverTime(() -> lastStatus);
    metrics.withSites(
        member -> node.currentMembers().memberList().member(new MemberId(member)).map(Member::site),
        hour::lags);
    node.credentials()
        .ifPresent(folder -> metrics.withCertificate(() -> folder.current().expire()));
    Environment.ofProcess().register(metrics.registry());
    addOns.registerMetrics(metrics.registry());
    return metrics;
  }

  private CompletionStage<WalUsage> walUsage() {
    return data.map(side -> side.postgres().diagnostics().walUsage())
        .orElseGet(() -> CompletableFuture.completedStage(WalUsage.NONE));
  }
}
