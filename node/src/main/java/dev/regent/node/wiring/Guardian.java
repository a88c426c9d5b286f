package dev.regent.node.wiring;

import dev.regent.core.decision.state.Effect;
import dev.regent.core.decision.state.Event;
import dev.regent.core.decision.state.Rules;
import dev.regent.core.decision.state.TimingBuilder;
import dev.regent.core.report.MemberFindings;
import dev.regent.core.values.Marking;
import dev.regent.core.values.PortState;
import dev.regent.node.addresses.AddressFile;
import dev.regent.node.addresses.AddressWatch;
import dev.regent.node.api.MemberExtension;
import dev.regent.node.consensus.coordinator.Coordinator;
import dev.regent.node.consensus.heartbeat.Heartbeat;
import dev.regent.node.consensus.witness.DurableRecord;
import dev.regent.node.consensus.witness.RecordFile;
import dev.regent.node.consensus.witness.Witness;
import dev.regent.node.consensus.witness.WitnessIdentity;
import dev.regent.node.http.CommandDispatcher;
import dev.regent.node.http.CommandRouter;
import dev.regent.node.http.RingRoutes;
import dev.regent.node.http.StatusCollector;
import dev.regent.node.http.StatusRoutes;
import dev.regent.node.instance.actors.CaveatProbe;
import dev.regent.node.instance.api.Postgres;
import dev.regent.node.jobs.Job;
import dev.regent.node.jobs.PeriodicJob;
import dev.regent.node.network.gossip.CurrentMembers;
import dev.regent.node.network.gossip.Liveness;
import dev.regent.node.network.gossip.Membership;
import dev.regent.node.network.messaging.AllMembers;
import dev.regent.node.network.messaging.NodeProbe;
import dev.regent.node.network.messaging.Peers;
import dev.regent.node.network.messaging.PendingReplies;
import dev.regent.node.network.messaging.RequestRouter;
import dev.regent.node.network.messaging.RetryingRequest;
import dev.regent.node.network.messaging.ScatterGather;
import dev.regent.node.network.settings.SettingsReplica;
import dev.regent.node.network.tls.CredentialsFolder;
import dev.regent.node.observation.doctor.check.ExpiringCertificate;
import dev.regent.node.observation.environment.Environment;
import dev.regent.node.observation.status.LastAnswers;
import dev.regent.node.observation.status.PortProbes;
import dev.regent.node.reload.ConfigurationSources;
import dev.regent.node.reload.RemoteWriteSwitch;
import dev.regent.node.reload.SettingsReload;
import dev.regent.node.runtime.AddressBook;
import dev.regent.node.settings.NodeSettings;
import dev.regent.node.settings.NodeSettings.Timing;
import dev.regent.node.settings.PostgresSettings;
import dev.regent.protocol.messages.MemberStatus;
import dev.regent.protocol.messages.MemberStatusBuilder;
import dev.regent.protocol.status.Finding;
import dev.regent.protocol.status.LongerLease;
import dev.regent.protocol.values.Member;
import dev.regent.protocol.values.MemberId;
import dev.regent.protocol.values.MemberList;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Executor;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.apache.pekko.actor.typed.ActorRef;
import org.apache.pekko.actor.typed.Behavior;
import org.apache.pekko.actor.typed.DispatcherSelector;
import org.apache.pekko.actor.typed.MailboxSelector;
import org.apache.pekko.actor.typed.SupervisorStrategy;
import org.apache.pekko.actor.typed.Terminated;
import org.apache.pekko.actor.typed.javadsl.ActorContext;
import org.apache.pekko.actor.typed.javadsl.AskPattern;
import org.apache.pekko.actor.typed.javadsl.Behaviors;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Starts the actors and connects them. An actor that no failover needs is restarted if it fails. If
 * any other stops, the node exits: the lease expires, which blocks clients, and the service manager
 * restarts the node.
 */
final class Guardian {

  private static final Logger LOG = LoggerFactory.getLogger(Guardian.class);

  /** The exit status after an actor has stopped unexpectedly (EX_SOFTWARE). */
  private static final int EXIT_INTERNAL_ERROR = 70;

  private static final Duration CERTIFICATE_PERIOD = Duration.ofMinutes(10);

  private static final Duration ADDRESS_PERIOD = Duration.ofSeconds(1);

  /**
   * A shared arbiter has many names and no fence. Each connection attempt also refreshes a name.
   */
  private static final Duration SHARED_ADDRESS_PERIOD = Duration.ofSeconds(30);

  /** The request router's mailbox size. Further requests are dropped, and their senders retry. */
  private static final int MAX_QUEUED_REQUESTS = 1000;

  private final LastAnswers answers = new LastAnswers(System::nanoTime);
  private final NodeContext node;
  private final NodeSettings settings;
  private final CurrentMembers currentMembers;
  private final Optional<LocalDatabase> data;
  private final DecisionObservers observers;
  private final MemberAddOns addOns;
  private final SettingsReplica replica;
  private final CompletableFuture<Handles> started;
  private final CompletableFuture<Effect.Exit> exit;
  // The witness's write error is cached here, so that a status request never waits for a hung disk.
  private volatile List<Finding> witnessFindings = List.of();
  private volatile List<Finding> certificate = List.of();
  private volatile Optional<LongerLease> longerLease = Optional.empty();

  Guardian(
      NodeContext node,
      Optional<LocalDatabase> data,
      DecisionObservers observers,
      MemberAddOns addOns,
      SettingsReplica replica,
      CompletableFuture<Handles> started,
      CompletableFuture<Effect.Exit> exit) {
    this.addOns = addOns;
    this.replica = replica;
    this.node = node;
    this.settings = node.settings();
    this.currentMembers = node.currentMembers();
    this.data = data;
    this.observers = observers;
    this.started = started;
    this.exit = exit;
  }

  /**
   * Creates the root actor of the control system. A node has two actor systems: one for gossip, and
   * the control system for everything else.
   *
   * @param started completed when all actors have started
   * @param exit completed when the node has to exit
   */
  Behavior<Void> behavior() {
    return Behaviors.setup(
        context -> {
          ActorRef<Coordinator.Command> coordinator =
              context.spawn(
                  Coordinator.create(rules(settings), observers, this::startActors), "coordinator");
          context.watch(coordinator);
          return Behaviors.receive(Void.class)
              .onSignal(
                  Terminated.class,
                  stopped -> {
                    exit.complete(
                        new Effect.Exit(EXIT_INTERNAL_ERROR, "internal error: see the log above"));
                    started.completeExceptionally(
                        new IllegalStateException("an actor stopped during startup"));
                    return Behaviors.same();
                  })
              .build();
        });
  }

  private Consumer<Effect.ToActuator> startActors(
      ActorContext<Coordinator.Command> context, ActorRef<Event> events) {
    Timing timing = settings.timing();
    tellModes(settings, events); // No sensor exists yet, so no election precedes this.
    Peers peers =
        new Peers(
            context.getSystem(),
            settings.hash(),
            currentMembers,
            data.filter(LocalDatabase::marksConnections).isPresent());
    PendingReplies pendingReplies = new PendingReplies(peers);
    ActorRef<Coordinator.Command> coordinator = context.getSelf();
    Executor actors = context.getExecutionContext();
    Supplier<CompletionStage<MemberStatus>> status =
        () ->
            AskPattern.ask(
                    coordinator,
                    Coordinator.Describe::new,
                    Duration.ofSeconds(1),
                    context.getSystem().scheduler())
                .thenApplyAsync(this::complete, actors);
    ActorRef<Witness.Command> witness =
        context.spawn(
            Witness.create(
                identity(settings, data, node.services().record()),
                peers,
                events,
                reason ->
                    witnessFindings =
                        reason.isEmpty()
                            ? List.of()
                            : List.of(MemberFindings.witnessWriteFailed(reason))),
            "witness");
    ActorRef<RetryingRequest.Command> requests =
        context.spawn(RetryingRequest.create(peers, events), "retrying-request");
    ActorRef<Heartbeat.Command> heartbeat =
        context.spawn(
            Heartbeat.create(peers, heartbeats(timing), lease -> longerLease = lease, events),
            "heartbeat");
    data.ifPresent(
        side ->
            heartbeat.tell(new Heartbeat.ReportReplay(side.postgres().replication()::skipsReplay)));
    ActorRef<ScatterGather.Command> scatterGather =
        context.spawn(ScatterGather.create(peers), "scatter-gather");
    data.ifPresent(side -> side.postgres().diagnostics().onHistoryEntry(observers::record));
    Optional<LocalDatabase.Actuators> database =
        data.map(side -> side.spawn(context, currentMembers, events, Guardian::restarting));
    Runnable peersChanged = () -> database.ifPresent(LocalDatabase.Actuators::membersChanged);
    currentMembers.onMarking(peersChanged);
    context.spawn(addressWatch(peersChanged), "addresses");
    ProcessServices services = node.services();
    ConfigurationSources sources =
        new ConfigurationSources(
            services::files, services::withDerived, !services.isShared(), replica);
    Optional<Postgres> postgres = data.map(LocalDatabase::postgres);
    AllMembers members = new AllMembers(currentMembers, scatterGather);
    SettingsReload.Target target =
        new SettingsReload.Target(
            settings,
            node.inForce(),
            postgres,
            postgres.map(it -> new RemoteWriteSwitch(it, members, status)),
            addOns::checkReload,
            next -> {
              setTiming(next, coordinator, heartbeat);
              tellModes(next, events);
              node.observeWith(next);
            },
            events);
    ActorRef<SettingsReload.Command> settingsReload =
        context.spawn(
            SettingsReload.create(target, sources, pendingReplies),
            "settings-reload",
            DispatcherSelector.blocking());
    ClusterSettingsWiring clusterSettings =
        new ClusterSettingsWiring(context.getSystem(), members, replica, settingsReload, status);
    clusterSettings.start(poller -> context.spawn(restarting(poller), "settings-spread"));
    RingRoutes pages = new RingRoutes();
    Liveness liveness = new Liveness(currentMembers, context.getSystem(), data.isPresent());
    RingWiring ring = new RingWiring(members, witness, events, answers, pages, liveness);
    StatusRoutes statusRoutes =
        new StatusRoutes(
            node::settingsWithCurrentTiming,
            currentMembers,
            new StatusCollector(members, answers, new PortProbes(currentMembers)));
    HttpWiring http = new HttpWiring(node, data, observers, statusRoutes, addOns);
    CommandRouter commands = new CommandDispatcher(members, answers, status);
    http.open(context.getSystem(), commands, pages, clusterSettings, sources::findings);
    // In a shared arbiter, FleetOverview polls the status of all clusters instead.
    if (!services.isShared()) {
      context.spawn(restarting(http.findingsWatch()), "findings");
    }
    List<PeriodicJob.Plan> plans = new ArrayList<>(addOns.collect(MemberExtension::backgroundJobs));
    data.ifPresent(it -> plans.addAll(it.postgres().backgroundJobs()));
    node.credentials().map(Guardian::certificateReload).ifPresent(plans::add);
    for (PeriodicJob.Plan plan : plans) {
      context.spawn(restarting(PeriodicJob.create(plan, node.jobs())), plan.actor());
    }
    context.spawn(
        RequestRouter.create(
            peers,
            new RequestRouter.Recipients(
                (from, request, reply) ->
                    witness.tell(
                        new Witness.Asked(
                            from,
                            request,
                            answer -> reply.accept(observers.state().complete(answer)))),
                events,
                pendingReplies,
                noted ->
                    data.ifPresent(
                        it -> it.postgres().replication().confirmFromMemory().thenRun(noted)),
                status,
                suspect -> data.flatMap(it -> it.postgres().diagnostics().examine(suspect)),
                clusterSettings::answer,
                (from, request) -> {
                  clusterSettings.heard(from, request);
                  // If a shared arbiter's failure detectors monitored heartbeats, one brief stall
                  // of its process would make it suspect the primaries of all clusters.
                  if (!node.services().isShared()) {
                    ring.heard(from, request);
                  }
                  data.ifPresent(it -> it.prepareFor(request));
                },
                observers.tally()::countRejected)),
        "request-router",
        MailboxSelector.bounded(MAX_QUEUED_REQUESTS));
    ActorRef<Membership.Command> membership = context.spawn(ring.membership(node), "membership");
    node.credentials()
        .ifPresent(
            folder ->
                context.spawn(
                    CaveatProbe.create(
                        () -> CompletableFuture.completedStage(ExpiringCertificate.of(folder)),
                        CERTIFICATE_PERIOD,
                        warnings -> certificate = warnings),
                    "certificate"));
    context.getChildren().forEach(context::watch);
    context.unwatch(membership); // Membership stops by design before the node exits.
    started.complete(new Handles(events, membership, http::refreshStatus));
    return effect -> {
      switch (effect) {
        case Effect.Ask ask -> requests.tell(new RetryingRequest.Send(ask));
        case Effect.ProbePrimary(var primary) -> probe(primary, events);
        case Effect.Reply(long replyId, var answer) -> pendingReplies.answer(replyId, answer);
        case Effect.RecordDetachment(var epoch) -> witness.tell(new Witness.Detach(epoch));
        case Effect.SendHeartbeats instruction -> heartbeat.tell(new Heartbeat.Begin(instruction));
        case Effect.StopHeartbeats stop -> heartbeat.tell(new Heartbeat.End());
        case Effect.Exit end -> exit.complete(end);
        case Effect.ReadSettings(long replyId) ->
            settingsReload.tell(new SettingsReload.Read(replyId));
        case Effect.CatchUp(boolean wanted) ->
            data.ifPresent(side -> side.postgres().replication().catchUp(wanted));
        case Effect.ToAddOn request ->
            pendingReplies.answer(request.replyId(), addOns.answer(request));
        case Effect.SetMembers(MemberList memberList) -> {
          setMembers(memberList);
          peersChanged.run();
        }
        case Effect.PollReplication(Duration period) -> database.ifPresent(it -> it.poll(period));
        case Effect.ToDatabase instruction ->
            database
                .orElseThrow(
                    () -> new IllegalStateException("an arbiter cannot execute " + instruction))
                .execute(instruction);
      }
    };
  }

  private static <T> Behavior<T> restarting(Behavior<T> behavior) {
    return Behaviors.supervise(behavior)
        .onFailure(
            SupervisorStrategy.restartWithBackoff(Duration.ofSeconds(1), Duration.ofMinutes(1), 0));
  }

  private Behavior<AddressWatch.Command> addressWatch(Runnable onMove) {
    return AddressWatch.create(
        new AddressWatch.Sources(
            () -> currentMembers.memberList().members().stream().map(Member::host).toList(),
            AddressBook.ofProcess()::of,
            new AddressFile(settings.witnessDirectory())),
        node.services().isShared() ? SHARED_ADDRESS_PERIOD : ADDRESS_PERIOD,
        onMove);
  }

  /**
   * Applies a reloaded timing. The order does not matter for safety, because each heartbeat carries
   * the duration of its own lease (S10).
   */
  private void setTiming(
      NodeSettings reloaded,
      ActorRef<Coordinator.Command> coordinator,
      ActorRef<Heartbeat.Command> heartbeat) {
    NodeSettings inForce = settings.withReloadedTimeouts(reloaded);
    Timing next = inForce.timing();
    node.timing().set(next);
    data.ifPresent(it -> it.fence().setTiming(next.lease(), next.hold()));
    heartbeat.tell(heartbeats(next));
    coordinator.tell(new Coordinator.SetTiming(rules(inForce).timing()));
  }

  private static void tellModes(NodeSettings settings, ActorRef<Event> events) {
    events.tell(new Event.FailoverModeSet(settings.failover() == NodeSettings.Failover.MANUAL));
    events.tell(new Event.RepairModeSet(settings.repair() == NodeSettings.Repair.REPORT));
  }

  private static Heartbeat.SetTiming heartbeats(Timing timing) {
    return new Heartbeat.SetTiming(
        timing.heartbeatInterval(), timing.lease(), timing.adapts(), timing.witnessGone());
  }

  /** Waiting for a stalled primary helps only if its kernel holds the sessions meanwhile. */
  private void probe(MemberId primary, ActorRef<Event> events) {
    boolean holdsSessions =
        settings.fence().kind() == NodeSettings.Fence.Kind.NFTABLES
            && currentMembers.otherData().stream()
                .allMatch(it -> currentMembers.marking(it.name()).equals(Marking.USUAL));
    Consumer<PortState> report = result -> events.tell(new Event.PrimaryProbed(result));
    currentMembers
        .member(primary)
        .filter(it -> holdsSessions)
        .ifPresentOrElse(
            it -> NodeProbe.start(it.host(), it.port(), report),
            () -> report.accept(PortState.CLOSED));
  }

  private void setMembers(MemberList memberList) {
    currentMembers.setMembers(memberList);
    LOG.info("the members are {}", memberList);
    if (currentMembers.differs()) {
      LOG.info(
          "the configuration lists {} instead. The member list in the cluster state takes"
              + " precedence; update the configuration when convenient",
          settings.memberList());
    }
  }

  static WitnessIdentity identity(
      NodeSettings settings, Optional<LocalDatabase> data, DurableRecord record) {
    return new WitnessIdentity(
        settings.hash(),
        settings.me().name(),
        settings.memberList().names(),
        data.map(LocalDatabase::holdsData).orElse(false)
            || RecordFile.wasSetAsideIn(record.folder()),
        data.flatMap(side -> side.found().toAdopt()),
        settings.timing().lease(),
        record);
  }

  /** Completes the status with details that the coordinator does not know. */
  private MemberStatus complete(MemberStatus status) {
    MemberStatus known =
        MemberStatusBuilder.from(status)
            .nearMisses(Optional.of(Environment.ofProcess().nearMisses()))
            .longerLease(longerLease)
            .build()
            .withFindings(witnessFindings)
            .withFindings(certificate)
            .withFindings(node.jobs().findings());
    return MemberStatusBuilder.from(
            addOns.describe(data.map(side -> side.status().describe(known)).orElse(known)))
        .heardMillisAgo(answers.heardMillisAgo())
        .build();
  }

  static Rules rules(NodeSettings settings) {
    return new Rules(
        settings.me().name(),
        settings.memberList(),
        new Rules.Commits(
            settings.replication().confirmations(),
            PostgresSettings.isAsynchronous(settings.postgres().synchronousCommit()),
            settings.replication().maximumLag(),
            settings.replication().strict()),
        TimingBuilder.builder()
            .lease(settings.timing().lease())
            .dropAfter(settings.replication().dropAfter())
            .dropSlowAfter(settings.replication().dropSlowAfter())
            .goneAfter(settings.replication().goneAfter())
            .hold(settings.timing().hold())
            .finalWalTimeout(settings.timing().finalWalTimeout())
            .handover(settings.timing().handover())
            .timeout(settings.replication().timeout())
            .witnessGone(settings.timing().witnessGone())
            .unresponsive(settings.timing().unresponsive())
            .build());
  }

  /** Otherwise an idle member would check its next connection against a CA that was removed. */
  private static PeriodicJob.Plan certificateReload(CredentialsFolder credentials) {
    Job job = new Job("loading the certificates", credentials::reloadIfChanged);
    return new PeriodicJob.Plan("certificates", job, Duration.ofSeconds(10), Duration.ofMinutes(1));
  }
}
