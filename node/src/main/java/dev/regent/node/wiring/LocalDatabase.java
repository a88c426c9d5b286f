package dev.regent.node.wiring;

import dev.regent.core.decision.state.Effect;
import dev.regent.core.decision.state.Event;
import dev.regent.core.decision.state.Pace;
import dev.regent.core.values.Marking;
import dev.regent.node.consensus.coordinator.Coordinator;
import dev.regent.node.fencing.Fence;
import dev.regent.node.fencing.FencedServer;
import dev.regent.node.fencing.Fencing;
import dev.regent.node.fencing.GuardProcess;
import dev.regent.node.fencing.NftablesFence;
import dev.regent.node.fencing.ProcessFence;
import dev.regent.node.fencing.VirtualAddress;
import dev.regent.node.instance.JdbcPostgres;
import dev.regent.node.instance.actors.CaveatProbe;
import dev.regent.node.instance.actors.DatabaseProbe;
import dev.regent.node.instance.actors.DiskSpaceProbe;
import dev.regent.node.instance.actors.FoundDirectory;
import dev.regent.node.instance.actors.PeriodicMaintenance;
import dev.regent.node.instance.actors.PromotionRequests;
import dev.regent.node.instance.actors.ServerActuator;
import dev.regent.node.instance.api.Postgres;
import dev.regent.node.jobs.JobHealth;
import dev.regent.node.jobs.Poller;
import dev.regent.node.network.gossip.CurrentMembers;
import dev.regent.node.observation.doctor.check.PendingRestart;
import dev.regent.node.observation.status.DatabaseStatus;
import dev.regent.node.postgres.values.DataDirectory;
import dev.regent.node.postgres.values.Upstream;
import dev.regent.node.runtime.AddressBook;
import dev.regent.node.runtime.OwnAddress;
import dev.regent.node.settings.NodeSettings;
import dev.regent.node.settings.SettingsException;
import dev.regent.protocol.messages.OperatorCommand;
import dev.regent.protocol.messages.Request;
import dev.regent.protocol.values.Member;
import dev.regent.protocol.values.Member.Role;
import dev.regent.protocol.values.MemberId;
import java.net.InetAddress;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletionStage;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.UnaryOperator;
import java.util.stream.Stream;
import org.apache.pekko.actor.typed.ActorRef;
import org.apache.pekko.actor.typed.Behavior;
import org.apache.pekko.actor.typed.DispatcherSelector;
import org.apache.pekko.actor.typed.javadsl.ActorContext;

/**
 * The PostgreSQL server and the fence of a data member. Arbiters have neither.
 *
 * @param found the contents of the data directory when the node started
 */
record LocalDatabase(
    NodeSettings settings,
    JdbcPostgres postgres,
    Fence fence,
    Event.Directory found,
    DatabaseStatus status) {
  private static final Duration DISK_SPACE_PERIOD = Duration.ofSeconds(2);

  private static final Duration CAVEATS_PERIOD = Duration.ofMinutes(1);

  private static final Duration PENDING_RESTART_PERIOD = Duration.ofSeconds(5);

  /**
   * How often a standby advances its replication slots. Between two runs, the slots retain WAL that
   * may no longer be needed.
   */
  private static final Duration SLOTS_PERIOD = Duration.ofSeconds(30);

  /**
   * How long to wait after a replication session has ended before polling, so that PostgreSQL has
   * removed the session from {@code pg_stat_replication}.
   */
  private static final Duration SESSION_END_DELAY = Duration.ofMillis(10);

  /**
   * How long slot maintenance waits after a replication session ends. The session may have ended
   * because of a failover, and slot maintenance must not slow that failover down.
   */
  private static final Duration FAILOVER_DELAY = Duration.ofSeconds(2);

  /**
   * How long after a promotion the node checks for {@code caveats}. More urgent work runs first.
   */
  private static final Duration DELAY_AFTER_PROMOTION = Duration.ofSeconds(5);

  /**
   * Blocks clients, then inspects the data directory. This does not start PostgreSQL; the failover
   * policy decides when to do that.
   */
  static LocalDatabase prepare(NodeSettings settings, JobHealth jobs) {
    List<Upstream> dataPeers =
        otherData(settings)
            .map(it -> new Upstream(it.name(), it.host(), it.postgresPort()))
            .toList();
    JdbcPostgres postgres;
    try {
      postgres = new JdbcPostgres(settings.me().name(), settings.postgres(), dataPeers, jobs);
    } catch (IllegalArgumentException e) {
      throw new SettingsException(String.valueOf(e.getMessage()));
    }
    postgres.directory().refuseForeignServer().toCompletableFuture().join();
    Fence fence = fence(settings, postgres);
    fence.setTiming(settings.timing().lease(), settings.timing().hold());
    if (fence instanceof NftablesFence nftables) {
      OwnAddress.of(settings.me().host())
          .ifPresent(it -> nftables.connectFrom(it.getHostAddress()));
    }
    fence.install().toCompletableFuture().join();
    DataDirectory directory = postgres.directory().inspect().toCompletableFuture().join();
    boolean isFounder = settings.founder().equals(settings.me());
    Event.Directory found =
        FoundDirectory.of(FoundDirectory.checkAdoptionRole(directory, isFounder));
    String version = postgres.directory().version().toCompletableFuture().join();
    return new LocalDatabase(
        settings, postgres, fence, found, new DatabaseStatus(settings, postgres, fence, version));
  }

  private static Fence fence(NodeSettings settings, Postgres postgres) {
    Duration lease = settings.timing().lease();
    return switch (settings.fence().kind()) {
      case PROCESS ->
          new ProcessFence(
              new FencedPostgres(postgres),
              killed -> GuardProcess.start(settings.postgres().dataDirectory(), killed),
              lease);
      case NFTABLES ->
          new NftablesFence(
              settings.fence().nft(),
              settings.me().postgresPort(),
              settings.fence().primaryPort(),
              otherData(settings).map(member -> peer(member, Marking.USUAL)).toList(),
              lease);
    };
  }

  private static Stream<Member> otherData(NodeSettings settings) {
    return settings.others().stream().filter(member -> member.role() == Role.DATA);
  }

  private static Fence.Peer peer(Member member, Marking marking) {
    return new Fence.Peer(addresses(member), marking);
  }

  private static List<String> addresses(Member member) {
    return AddressBook.ofProcess().of(member.host()).texts();
  }

  /** Adapts PostgreSQL for the fence. */
  private record FencedPostgres(Postgres postgres) implements FencedServer {
    @Override
    public CompletionStage<Boolean> admit(boolean clients) {
      return postgres.server().admit(clients);
    }

    @Override
    public CompletionStage<Void> kill() {
      return postgres.server().kill();
    }
  }

  /**
   * If the request is a restart command, tells PostgreSQL whether its next start may use lower
   * limits, such as {@code max_connections}, than the primary.
   */
  void prepareFor(Request request) {
    if (request instanceof Request.ExecuteCommand(OperatorCommand.Restart restart)) {
      postgres.server().lowerLimitsAtNextStart(restart.lowerLimits());
    }
  }

  boolean holdsData() {
    return found.isPresent() || found.foreignReason().isPresent() || found.damage().isPresent();
  }

  /**
   * Returns the listener that is called each time client access is renewed (true) or blocked
   * (false).
   */
  private Consumer<Boolean> accessListener(Optional<VirtualAddress> address) {
    return open -> {
      postgres.server().admitInside(open);
      address.ifPresent(it -> it.follow(open));
    };
  }

  private Upstream upstream(Member member, CurrentMembers currentMembers) {
    return new Upstream(
        member.name(),
        member.host(),
        fence.portTo(member.postgresPort()),
        currentMembers.marking(member.name()).marksConnections(),
        !currentMembers.inMySite().contains(member.name()));
  }

  /**
   * Whether this member marks its connections to other PostgreSQL servers, so that their fences can
   * tell replication from client connections.
   */
  boolean marksConnections() {
    int port = settings.me().postgresPort();
    return fence.portTo(port) != port;
  }

  /**
   * Returns this member's IP address if the routing table chooses the source address of its
   * connections. A fence that marks connections also translates their address.
   */
  Optional<InetAddress> untranslatedAddress() {
    return marksConnections() ? Optional.empty() : OwnAddress.of(settings.me().host());
  }

  /** Passes the coordinator's effects to PostgreSQL and the fence. */
  interface Actuators {
    void execute(Effect.ToDatabase effect);

    /** Changes how often replication is polled. */
    void poll(Duration period);

    /** Applies a change of the member list, or of a member's addresses or marking. */
    void membersChanged();
  }

  /**
   * Spawns the actors that monitor and control PostgreSQL and the fence.
   *
   * @param restarting supervises an actor that no failover needs
   */
  Actuators spawn(
      ActorContext<Coordinator.Command> context,
      CurrentMembers currentMembers,
      ActorRef<Event> events,
      UnaryOperator<Behavior<Poller.Command>> restarting) {
    Function<MemberId, Upstream> upstreams =
        member -> upstream(currentMembers.member(member).orElseThrow(), currentMembers);
    postgres
        .replication()
        .locate(
            name ->
                currentMembers.otherData().stream()
                    .filter(member -> member.name().name().equals(name))
                    .map(member -> upstream(member, currentMembers))
                    .findFirst());
    ActorRef<ServerActuator.Command> server =
        context.spawn(
            ServerActuator.create(
                postgres,
                upstreams,
                error -> fence.withRealPort(error, settings.me().postgresPort()),
                events),
            "server");
    Optional<VirtualAddress> address =
        settings.fence().virtualAddress().map(it -> new VirtualAddress(it, settings.me().host()));
    address.ifPresent(VirtualAddress::removeLeftover);
    ActorRef<Fencing.Command> fencing =
        context.spawn(
            Fencing.create(
                fence,
                member -> addresses(currentMembers.member(member).orElseThrow()),
                accessListener(address),
                () -> postgres.server().admitInside(false),
                postgres.server()::discardHeldRequests,
                events),
            "fencing");
    context.spawn(
        DatabaseProbe.ofHealth(
            postgres.diagnostics()::probe,
            fence::mayHaveSuspendedSince,
            settings.timing().probeInterval(),
            events),
        "probe");
    ActorRef<Poller.Command> replicationProbe =
        context.spawn(
            DatabaseProbe.ofReplication(postgres.replication(), Pace.BRISK.replication(), events),
            "replication-probe");
    context.spawn(
        DiskSpaceProbe.create(postgres.directory()::shortage, DISK_SPACE_PERIOD, events),
        "disk-space");
    PeriodicMaintenance periodicMaintenance =
        new PeriodicMaintenance(postgres.replication()::peers, postgres::runMaintenance);
    ActorRef<Poller.Command> maintenance =
        context.spawn(restarting.apply(periodicMaintenance.every(SLOTS_PERIOD)), "maintenance");
    postgres
        .replication()
        .onReplicationLogLine(
            () -> {
              replicationProbe.tell(new Poller.Within(SESSION_END_DELAY));
              maintenance.tell(new Poller.Within(FAILOVER_DELAY));
            });
    context.spawn(
        PromotionRequests.create(settings.postgres().triggerFile(), events),
        "requests",
        DispatcherSelector.blocking()); // Checking the trigger file blocks if the disk hangs.
    ActorRef<Poller.Command> caveatProbe =
        context.spawn(CaveatProbe.create(status::refresh, CAVEATS_PERIOD, all -> {}), "caveats");
    context.spawn(
        CaveatProbe.create(
            new PendingRestart(postgres.diagnostics()::ask)::ask,
            PENDING_RESTART_PERIOD,
            status::setPendingRestart),
        "pending-restart");
    events.tell(new Event.DirectoryFound(found));
    return new Actuators() {
      @Override
      public void execute(Effect.ToDatabase effect) {
        if (effect instanceof Effect.OpenClientAccess open) {
          address.ifPresent(it -> it.leaseEndsAt(open.until().nanos()));
        }
        switch (effect) {
          case Effect.ToFence it -> fencing.tell(new Fencing.Execute(it));
          case Effect.ToServer it -> {
            server.tell(new ServerActuator.Execute(it));
            if (it instanceof Effect.Promote || it instanceof Effect.Follow) {
              caveatProbe.tell(new Poller.Within(DELAY_AFTER_PROMOTION));
              maintenance.tell(new Poller.Within(DELAY_AFTER_PROMOTION));
            }
          }
        }
      }

      @Override
      public void poll(Duration period) {
        replicationProbe.tell(new Poller.Every(period));
      }

      @Override
      public void membersChanged() {
        List<Upstream> others =
            currentMembers.otherData().stream().map(it -> upstream(it, currentMembers)).toList();
        fencing.tell(
            new Fencing.AdmitPeers(
                currentMembers.otherData().stream()
                    .map(other -> peer(other, currentMembers.marking(other.name())))
                    .toList()));
        periodicMaintenance.setPeers(others);
        maintenance.tell(new Poller.Within(Duration.ZERO));
      }
    };
  }
}
