package dev.regent.node.wiring;

import com.typesafe.config.Config;
import dev.regent.core.decision.state.Effect;
import dev.regent.core.decision.state.Event;
import dev.regent.node.addresses.AddressFile;
import dev.regent.node.api.AddOn;
import dev.regent.node.cli.Regent;
import dev.regent.node.cli.command.ExitStatus;
import dev.regent.node.cli.command.NodeClient;
import dev.regent.node.consensus.witness.Witness;
import dev.regent.node.disk.StartGate;
import dev.regent.node.disk.StoredFormat;
import dev.regent.node.instance.directory.DataMove;
import dev.regent.node.network.gossip.Membership;
import dev.regent.node.network.pekko.ActorSystems;
import dev.regent.node.network.settings.SettingsReplica;
import dev.regent.node.observation.environment.Environment;
import dev.regent.node.observation.history.History;
import dev.regent.node.postgres.directory.Placement;
import dev.regent.node.postgres.values.PostgresException;
import dev.regent.node.runtime.AddressBook;
import dev.regent.node.runtime.Failures;
import dev.regent.node.runtime.KnownSecrets;
import dev.regent.node.runtime.LastCrash;
import dev.regent.node.runtime.LogQueue;
import dev.regent.node.runtime.MemoryLock;
import dev.regent.node.runtime.Threads;
import dev.regent.node.settings.NodeSettings;
import dev.regent.node.settings.OverriddenSettings;
import dev.regent.node.settings.SettingsException;
import dev.regent.node.settings.SettingsReader;
import dev.regent.node.settings.WrittenSettings;
import dev.regent.node.settings.cluster.ClusterSettings;
import dev.regent.node.settings.cluster.ClusterSettingsFile;
import dev.regent.protocol.status.ClusterStatus;
import dev.regent.protocol.status.MemberRow;
import dev.regent.protocol.values.Member;
import dev.regent.protocol.values.Member.Role;
import java.io.IOException;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import org.apache.pekko.Done;
import org.apache.pekko.actor.typed.ActorSystem;
import org.apache.pekko.actor.typed.Behavior;
import org.apache.pekko.actor.typed.javadsl.AskPattern;
import org.apache.pekko.remote.RemoteTransportException;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** A running member. */
public final class Node {
  private static final Logger LOG = LoggerFactory.getLogger(Node.class);

  /** The name of the control actor system, which is part of every member's address. */
  private static final String SYSTEM = "regent";

  /**
   * The time allowed during a shutdown for stopping all processes and resigning. It is added to the
   * timeouts for the handover and for PostgreSQL's shutdown. When the total has passed, the process
   * exits regardless. The lease then expires, and the fence blocks clients.
   */
  private static final Duration STOP_RESERVE = Duration.ofSeconds(15);

  private static final Duration LEAVE_TIMEOUT = Duration.ofSeconds(3);
  private static final Duration WARM_UP_TIMEOUT = Duration.ofSeconds(15);

  /**
   * How long a shutdown waits for the event history to be written. That takes milliseconds unless
   * the disk hangs.
   */
  private static final Duration HISTORY_TIMEOUT = Duration.ofSeconds(1);

  /**
   * The exit status if the fence, the data directory or the witness's record cannot be used
   * (EX_OSERR).
   */
  private static final int CANNOT_START = 71;

  private final NodeSettings settings;
  private final DecisionObservers observers;
  private final ActorSystem<Void> control;
  private final Handles handles;
  private final CompletableFuture<Effect.Exit> exit;

  private Node(
      NodeSettings settings,
      DecisionObservers observers,
      ActorSystem<Void> control,
      Handles handles,
      CompletableFuture<Effect.Exit> exit) {
    this.settings = settings;
    this.observers = observers;
    this.control = control;
    this.handles = handles;
    this.exit = exit;
  }

  /**
   * A member failed to start. The exception carries the exit status for a process that runs only
   * this member.
   */
  public static final class StartException extends Exception {
    private final int status;

    private StartException(int status, String message) {
      super(message);
      this.status = status;
    }

    private static StartException of(NodeSettings settings, String reason) {
      return new StartException(
          CANNOT_START, "%s cannot start: %s".formatted(settings.me().name(), reason));
    }

    int status() {
      return status;
    }
  }

  /**
   * Runs the only member of this process until it is stopped or fails. Blocks.
   *
   * @return the exit status
   */
  public static int run(NodeSettings settings, WrittenSettings written, List<AddOn> addOns) {
    // Report in the background, so that startup does not wait for it.
    Threads.platform("last crash", LastCrash::report);
    Node node;
    try {
      ProcessServices services = new OwnProcess(settings, addOns);
      StartGate gate = new StartGate(Path.of("/"));
      NodeSettings current = gate.isClosed() ? warmUp(gate, settings, written, services) : settings;
      node = start(current, written, services);
    } catch (StartException e) {
      LOG.error("{}", e.getMessage());
      return e.status();
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      return CANNOT_START;
    }
    Environment.ofProcess().start(settings.witnessDirectory());
    if (settings.me().role() == Role.DATA) {
      MemoryLock.schedule();
    }
    CompletableFuture<Integer> ended = new CompletableFuture<>();
    Threads.onShutdown("stop", () -> node.stop(ended));
    node.observers.systemd().ready();
    Effect.Exit last = node.exit.join();
    node.observers.systemd().stopping();
    node.close();
    Environment.ofProcess().awaitSaved(HISTORY_TIMEOUT);
    LogQueue.drain();
    ended.complete(last.status());
    return last.status();
  }

  /**
   * Shortens the outage of a migration, and blocks until setup opens the gate. Most of a start is
   * spent loading classes, so the member first starts and stops once without its database. It then
   * never reports a data directory, so it cannot create the cluster or be elected.
   *
   * @return the settings at that time, because setup may have moved the data directory
   */
  private static NodeSettings warmUp(
      StartGate gate, NodeSettings settings, WrittenSettings written, ProcessServices services)
      throws StartException, InterruptedException {
    LOG.info("starting once without PostgreSQL, so that the real start is fast");
    Node trial = start(settings, written, services, false);
    new NodeClient(settings)
        .await(WARM_UP_TIMEOUT, status -> status.members().stream().allMatch(MemberRow::reachable));
    trial.stop();
    trial.close();
    trial.awaitPorts();
    LOG.info(
        "waiting until regent setup has stopped the former server and removed {}: if setup was"
            + " interrupted, run it again",
        gate.file());
    services.systemd().ready();
    gate.awaitOpen();
    return SettingsReader.read(services.withDerived(services.files()));
  }

  /** Starts a member. Blocks for up to a few seconds. */
  public static Node start(NodeSettings settings, WrittenSettings written, ProcessServices services)
      throws StartException {
    return start(settings, written, services, settings.me().role() == Role.DATA);
  }

  private static Node start(
      NodeSettings settings, WrittenSettings written, ProcessServices services, boolean hasDatabase)
      throws StartException {
    LOG.info(
        "starting member {} of cluster {}: regent {}, Java {}",
        settings.me().name(),
        settings.cluster(),
        Regent.version(),
        Runtime.version());
    written
        .values()
        .forEach(
            (key, value) ->
                OverriddenSettings.by(key, value, settings.tls())
                    .ifPresent(
                        by ->
                            LOG.warn(
                                "{} = {} is set by {}, which overrides the file", key, value, by)));
    ClusterSettingsFile settingsFile = ClusterSettingsFile.in(settings.witnessDirectory());
    ClusterSettings stored;
    try {
      stored = settingsFile.read();
      Witness.verify(Guardian.identity(settings, Optional.empty(), services.record()));
      StoredFormat.verify(List.of(settings.witnessDirectory().resolve(History.FILE)));
    } catch (IllegalStateException | SettingsException e) {
      throw StartException.of(settings, String.valueOf(e.getMessage()));
    }
    new AddressFile(settings.witnessDirectory()).restore();
    // The first lookups run while the node starts.
    settings.members().forEach(member -> AddressBook.ofProcess().of(member.host()));
    NodeContext node;
    try {
      node = NodeContext.of(settings, written, services);
    } catch (IOException | GeneralSecurityException e) {
      throw StartException.of(
          settings,
          "no usable certificates in %s: %s"
              .formatted(settings.tls().folder(), Failures.describeRootCause(e)));
    }
    node.observeWith(settings);
    if (hasDatabase) {
      KnownSecrets.addFiles(settings.postgres().secrets());
      checkDataDirectory(settings);
    }
    Optional<LocalDatabase> data;
    try {
      data =
          hasDatabase
              ? Optional.of(LocalDatabase.prepare(settings, node.jobs()))
              : Optional.empty();
    } catch (CompletionException e) {
      throw StartException.of(settings, Failures.describe(e));
    }
    DecisionObservers observers = new DecisionObservers(node, Guardian.rules(settings));
    CompletableFuture<Handles> started = new CompletableFuture<>();
    CompletableFuture<Effect.Exit> exit = new CompletableFuture<>();
    MemberAddOns addOns = MemberAddOns.of(node, data, observers, started);
    SettingsReplica replica = new SettingsReplica(settingsFile, stored, observers::record);
    ActorSystem<Void> control =
        startControl(
            node, new Guardian(node, data, observers, addOns, replica, started, exit).behavior());
    try {
      Handles handles = started.join();
      return new Node(settings, observers, control, handles, exit);
    } catch (CompletionException e) {
      control.terminate();
      throw new StartException(exit.join().status(), exit.join().sentence());
    }
  }

  /**
   * Completes an interrupted {@code regent move-data}, and warns if the data directory could not be
   * replaced. Such a member still starts, because it can serve until it needs a rewind or a clone.
   */
  private static void checkDataDirectory(NodeSettings settings) throws StartException {
    Path data = settings.postgres().dataDirectory();
    try {
      new DataMove(data).recover();
      new Placement(data)
          .obstacle()
          .ifPresent(it -> LOG.warn("{}: {}", it.finding().problem(), it.fix()));
    } catch (IOException | PostgresException e) {
      throw StartException.of(settings, Failures.describe(e));
    }
  }

  private static ActorSystem<Void> startControl(NodeContext node, Behavior<Void> guardian)
      throws StartException {
    Member me = node.settings().me();
    Config config = node.systems().config("control.conf", me.port(), node.services().libraries());
    try {
      return node.systems().start(guardian, SYSTEM, config);
    } catch (RemoteTransportException e) {
      throw new StartException(
          ExitStatus.NOT_DONE,
          "%s cannot start: cannot listen on port %d: %s"
              .formatted(me.name(), me.port(), Failures.describeRootCause(e)));
    }
  }

  /** Completes when the member has to exit. The caller must then call {@link #close}. */
  public CompletionStage<Effect.Exit> ended() {
    return exit.copy();
  }

  /** Asks the member to stop. A primary hands over to a standby first (S14). */
  public void stop() {
    handles.coordinator().tell(new Event.StopRequested());
  }

  public ActorSystem<?> control() {
    return control;
  }

  /** The cluster's status, as this member sees it. */
  public CompletionStage<ClusterStatus> status() {
    return handles.status().get();
  }

  /**
   * Waits until the member has to exit, then shuts it down gracefully, so that the other members do
   * not treat it as failed.
   */
  public void close() {
    Effect.Exit last = exit.join();
    if (last.status() == 0) {
      LOG.info("{} exits: {}", settings.me().name(), last.sentence());
    } else {
      LOG.error("{}", last.sentence());
    }
    AskPattern.ask(handles.membership(), Membership.Leave::new, LEAVE_TIMEOUT, control.scheduler())
        .exceptionally(failure -> Done.done())
        .toCompletableFuture()
        .join();
    control.terminate();
    observers.awaitSaved(HISTORY_TIMEOUT);
  }

  /**
   * Waits until the ports are free after {@link #close}, so that the member can restart in this
   * process.
   */
  public void awaitPorts() {
    ActorSystems.terminate(control).toCompletableFuture().join();
  }

  /**
   * Handles SIGTERM. A primary hands over first (S14), and the process exits when the handover has
   * completed or failed.
   */
  private void stop(CompletableFuture<Integer> ended) {
    boolean alreadyExiting = exit.isDone();
    stop();
    Duration timeout =
        settings.timing().handover().plus(settings.postgres().stopDeadline()).plus(STOP_RESERVE);
    try {
      int status = ended.get(timeout.toSeconds(), TimeUnit.SECONDS);
      if (!alreadyExiting) {
        Runtime.getRuntime().halt(status);
      }
    } catch (TimeoutException e) {
      LOG.error("shutdown took too long: exiting now");
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    } catch (ExecutionException e) {
      LOG.error("shutdown failed", e);
    }
  }
}
