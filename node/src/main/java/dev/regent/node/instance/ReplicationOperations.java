package dev.regent.node.instance;

import dev.regent.core.values.FetchedWal;
import dev.regent.core.values.ProcessFailure;
import dev.regent.core.values.ReplicationView;
import dev.regent.node.instance.api.Replication;
import dev.regent.node.instance.process.Calls;
import dev.regent.node.instance.process.CodeLock;
import dev.regent.node.instance.process.Postmaster;
import dev.regent.node.instance.process.ProcessWatch;
import dev.regent.node.instance.replication.DataAge;
import dev.regent.node.instance.replication.FailoverSlots;
import dev.regent.node.instance.replication.Impostors;
import dev.regent.node.instance.replication.ReplayWait;
import dev.regent.node.instance.replication.ReplicationQuery;
import dev.regent.node.instance.replication.SlotStatus;
import dev.regent.node.instance.replication.StreamCheck;
import dev.regent.node.instance.replication.Subscriptions;
import dev.regent.node.instance.replication.SynchronousStandbys;
import dev.regent.node.instance.replication.WalRate;
import dev.regent.node.instance.replication.WalReceiver;
import dev.regent.node.instance.replication.WalUsageQuery;
import dev.regent.node.instance.replication.ZeroFill;
import dev.regent.node.instance.server.Checkpointer;
import dev.regent.node.instance.server.FullReplay;
import dev.regent.node.instance.server.ReplayConflicts;
import dev.regent.node.instance.server.ServerWatch;
import dev.regent.node.instance.server.Walsenders;
import dev.regent.node.instance.wal.ArchivedWal;
import dev.regent.node.instance.wal.UnreplayedWal;
import dev.regent.node.instance.wal.WalFetch;
import dev.regent.node.postgres.config.Configuration;
import dev.regent.node.postgres.sql.Sessions;
import dev.regent.node.postgres.values.Upstream;
import dev.regent.protocol.values.InSyncSet;
import dev.regent.protocol.values.Lsn;
import dev.regent.protocol.values.Position;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.function.Function;

/** Implements {@link Replication}. */
final class ReplicationOperations implements Replication {
  final WalReceiver walReceiver;
  final ArchivedWal archivedWal;
  final UnreplayedWal unreplayedWal;
  final ReplicationQuery query;
  final ReplayConflicts replayConflicts;
  final Checkpointer checkpointer;
  final Walsenders walsenders;
  final WalUsageQuery walUsage;
  final SlotStatus slotStatus;
  final DataAge dataAge = new DataAge(System.nanoTime());
  final Subscriptions subscriptions;
  private final WalRate walRate = new WalRate();
  private final CodeLock codeLock = new CodeLock();
  private final Installation files;
  private final ServerProcess process;
  private final ReplicationSlots slots;
  private final FullReplay fullReplay;
  private final StreamCheck streamCheck;
  private final ReplayWait replayWait;
  private final ZeroFill zeroFill;
  private final SynchronousStandbys synchronousStandbys;
  private final FailoverSlots failoverSlots;
  private final Generation upstreamRequests = new Generation();
  private final Generation syncStandbysRequests = new Generation();
  private final List<Consumer<ProcessFailure>> complaintListeners = new CopyOnWriteArrayList<>();

  private volatile boolean isStarting;

  /** The server from which this one streams. */
  private volatile Optional<Upstream> upstream = Optional.empty();

  /**
   * The upstream server, if it has already removed the WAL that this standby needs next. It is set
   * only if a WAL archive is configured, because the archive may still have that WAL.
   */
  private Optional<Upstream> upstreamLackingWal = Optional.empty();

  /**
   * The value of {@link #upstreamLackingWal} when the server was killed. If it is present, the next
   * start fetches the missing WAL from the archive.
   */
  private Optional<Upstream> upstreamLackingWalAtKill = Optional.empty();

  ReplicationOperations(
      Installation files, Connections sql, ServerProcess process, ReplicationSlots slots) {
    this.files = files;
    this.process = process;
    this.slots = slots;
    Path data = files.data();
    Configuration configuration = files.configuration();
    Postmaster postmaster = process.postmaster();
    ServerWatch watch = process.watch();
    Sessions sessions = sql.sessions();
    zeroFill = new ZeroFill(data, configuration, process.reload());
    walReceiver =
        new WalReceiver(
            files.folder(),
            configuration,
            sql.conninfo(),
            slots.physical(),
            slots.copies(),
            process.reload(),
            watch,
            sql.urgent(),
            zeroFill);
    fullReplay =
        new FullReplay(
            new WalFetch(data, files.commands(), configuration, sessions),
            watch,
            postmaster,
            sql.urgent());
    archivedWal =
        new ArchivedWal(
            data, configuration, files.commands(), sessions, slots.physical()::recreateOn);
    unreplayedWal = new UnreplayedWal(data);
    streamCheck = new StreamCheck(data, sessions);
    Impostors impostors = new Impostors(configuration, sql.questions());
    postmaster.onReplicationLogLine(impostors::checkNow);
    query =
        new ReplicationQuery(
            sessions,
            files.settings().probeDeadline(),
            watch,
            configuration::synchronousCommit,
            impostors);
    replayWait = new ReplayWait(data, configuration, process.reload());
    replayConflicts =
        new ReplayConflicts(postmaster, watch, sql.questions(), process.lowerLimits());
    checkpointer =
        new Checkpointer(
            sql.urgent(), new ProcessWatch(postmaster::backgroundProcesses, "checkpointer"));
    walsenders = new Walsenders(postmaster, query::sender);
    synchronousStandbys =
        new SynchronousStandbys(
            files.folder(),
            configuration,
            process.reload(),
            watch,
            sql.urgent(),
            checkpointer,
            walsenders);
    failoverSlots =
        new FailoverSlots(
            data, configuration, sessions, sql.maintenance(), slots.record(), walReceiver);
    walUsage = new WalUsageQuery(sql.questions(), configuration::archivesAgain);
    slotStatus = new SlotStatus(data, walUsage);
    subscriptions = new Subscriptions(sql.maintenance(), configuration::synchronousCommit);
    postmaster.onComplaint(this::reportLogged);
    streamCheck.onRefusal(this::reportFailure);
  }

  /** Discards everything that was cached about the previous run of the server. */
  void forgetServer() {
    isStarting = true;
    synchronousStandbys.forget();
    failoverSlots.forget();
    slotStatus.forget();
    query.drop();
  }

  void started(Position end) {
    isStarting = false;
    query.reached(end);
  }

  /**
   * Reports a failure from the server's log. A client can forge any line, so the log may blame the
   * data only for a start, whose failure the node sees itself. For a running standby, {@link
   * StreamCheck} asks the primary instead (S20).
   */
  private void reportLogged(ProcessFailure said) {
    if (isStarting || !said.ofData()) {
      reportFailure(said);
    }
  }

  Optional<Upstream> upstream() {
    return upstream;
  }

  @Override
  public void onComplaint(Consumer<ProcessFailure> listener) {
    complaintListeners.add(listener);
  }

  @Override
  public void onWalFound(Consumer<Position> listener) {
    unreplayedWal.onFound(listener);
  }

  void reportFailure(ProcessFailure said) {
    ProcessFailure classified = recordFailure(said);
    complaintListeners.forEach(each -> each.accept(classified));
  }

  @Override
  public void onReplicationLogLine(Runnable listener) {
    process.postmaster().onReplicationLogLine(listener);
  }

  private synchronized ProcessFailure recordFailure(ProcessFailure said) {
    boolean archived = said.ofData() && said.isWalRemoved() && archivedWal.isConfigured();
    upstreamLackingWal = archived ? upstream : Optional.empty();
    ProcessFailure told = said.isWalRemoved() ? said.withLimit() : said;
    return upstreamLackingWal.isPresent() ? told.withRestartMayHelp(true) : told;
  }

  @Override
  public CompletionStage<Void> follow(Upstream primary) {
    BooleanSupplier isCurrent = upstreamRequests.next();
    changeUpstream(Optional.of(primary));
    CompletionStage<Void> followed =
        Calls.run(
            "following " + primary.member(),
            Timeouts.SHORT,
            () -> walReceiver.follow(primary, isCurrent));
    var unused =
        followed.thenCompose(
            done -> Calls.run("watching the checkpointer", Timeouts.SHORT, checkpointer::prepare));
    return followed;
  }

  /**
   * Sets the upstream. Returns the value of {@link #upstreamLackingWalAtKill}, and clears that
   * field.
   */
  synchronized Optional<Upstream> changeUpstream(Optional<Upstream> next) {
    Optional<Upstream> lacked = upstreamLackingWalAtKill;
    upstream = next;
    upstreamLackingWal = Optional.empty();
    upstreamLackingWalAtKill = Optional.empty();
    return lacked;
  }

  synchronized void killed() {
    upstreamLackingWalAtKill = upstreamLackingWal;
  }

  /**
   * Clears the upstream, and cancels earlier requests to change it. Returns a condition that is
   * true until the next such request.
   */
  private BooleanSupplier forgetUpstream() {
    BooleanSupplier isCurrent = upstreamRequests.next();
    changeUpstream(Optional.empty());
    return isCurrent;
  }

  @Override
  public CompletionStage<Position> detach() {
    forgetUpstream();
    return Calls.call("disconnecting from the old primary", Timeouts.SHORT, walReceiver::detach);
  }

  @Override
  public CompletionStage<FetchedWal> fetchWal(List<Upstream> members) {
    BooleanSupplier isSameRun = process.runs().current();
    BooleanSupplier isDetached = forgetUpstream();
    return Calls.call(
        "fetching WAL",
        Timeouts.LONG,
        () -> {
          FetchedWal fetched =
              fullReplay.run(
                  walReceiver.detach(),
                  members,
                  () -> isSameRun.getAsBoolean() && isDetached.getAsBoolean());
          query.reached(fetched.end());
          return fetched;
        });
  }

  @Override
  public CompletionStage<Lsn> setSyncStandbys(InSyncSet list) {
    BooleanSupplier isCurrent = syncStandbysRequests.next();
    Callable<Lsn> request = synchronousStandbys.request(list, isCurrent);
    return Calls.call(
        "setting synchronous_standby_names for " + list,
        Timeouts.LONG,
        () -> {
          Lsn position = request.call();
          files.foreignFiles().moveUnreadable(); // A standby that has left may need a clone.
          return position;
        });
  }

  @Override
  public boolean commitsWait() {
    return synchronousStandbys.isFlagged();
  }

  @Override
  public CompletionStage<Void> awaitCopiedSlots(Upstream successor, Duration patience) {
    return awaitSlots(successor, patience, false);
  }

  @Override
  public CompletionStage<Void> handOverSlots(Upstream successor, Duration patience) {
    return awaitSlots(successor, patience, true);
  }

  private CompletionStage<Void> awaitSlots(
      Upstream successor, Duration patience, boolean pausesCreation) {
    return Calls.run(
        "waiting for copies of replication slots on %s".formatted(successor.member()),
        patience.plus(Timeouts.SHORT),
        () -> {
          slots.creationPause().end(); // An earlier handover may have been cancelled.
          slots.record().update();
          if (pausesCreation && files.configuration().supportsFailoverSlots()) {
            slots.copies().await(successor, patience, slots.creationPause());
          } else {
            slots.copies().await(successor, patience);
          }
        });
  }

  @Override
  public CompletionStage<Void> confirmFromMemory() {
    return Calls.run(
        "preparing this standby for remote_write", Timeouts.SHORT, walReceiver::confirmFromMemory);
  }

  @Override
  public String synchronousCommit() {
    return replayWait.level();
  }

  @Override
  public boolean skipsReplay() {
    return replayWait.isSkipped();
  }

  @Override
  public OptionalLong walBytesPerSecond() {
    return walRate.bytesPerSecond();
  }

  @Override
  public Map<String, Duration> confirmationDelays() {
    return query.delays();
  }

  @Override
  public CompletionStage<ReplicationView> poll() {
    return Calls.repeat(
        "reading the state of replication",
        files.settings().probeDeadline().multipliedBy(2),
        () -> {
          Optional<Upstream> from = upstream;
          boolean readsArchive = from.filter(walReceiver::readsArchive).isPresent();
          ReplicationView found = readReplication(readsArchive);
          ReplicationView seen = found.inRecovery() && readsArchive ? found.asReceiving() : found;
          ReplicationView.Remote remote = walReceiver.state(seen, from);
          dataAge.seen(seen, System.nanoTime());
          walRate.seen(seen, System.nanoTime());
          slots.physical().seen(seen, from);
          streamCheck.seen(
              seen, from.filter(source -> !remote.backlog() && process.postmaster().runs()));
          failoverSlots.poll(seen, from, this::correctUpstream);
          slotStatus.poll();
          unreplayedWal.seen(seen);
          zeroFill.seen(seen);
          codeLock.seen(seen.lsn());
          replayConflicts.seen(seen, files.configuration().settings().remote().readsArchive());
          if (from.isPresent() && seen.inRecovery()) {
            holdBack(from.get());
          }
          return seen.withRemote(remote);
        });
  }

  private void holdBack(Upstream from) throws IOException {
    BooleanSupplier isCurrent = upstreamRequests.current();
    if (walReceiver.isHoldBackDue(from)) {
      var unused =
          Calls.run(
              "delaying replay",
              Timeouts.SHORT,
              () ->
                  walReceiver.holdBack(
                      from, () -> isCurrent.getAsBoolean() && upstream.equals(Optional.of(from))));
    }
  }

  @Override
  public void catchUp(boolean wanted) {
    walReceiver.catchUp(wanted);
    correctUpstream();
  }

  @Override
  public void locate(Function<String, Optional<Upstream>> others) {
    walReceiver.locate(others);
  }

  /**
   * Switches to another upstream server if the current settings require it. A newer request to
   * change the upstream cancels the switch.
   */
  void correctUpstream() {
    Optional<Upstream> from = upstream;
    if (from.isEmpty()) {
      return;
    }
    BooleanSupplier isCurrent = upstreamRequests.current();
    var unused =
        Calls.run(
            "changing the upstream",
            Timeouts.SHORT,
            () -> {
              // This check reads files, so the coordinator's thread must not run it.
              if (walReceiver.hasWrongUpstream(from.get())) {
                followAgain(from, isCurrent);
              }
            });
  }

  /** Reconnects with a slot if this standby has none, and one can now be created. Blocks. */
  void useSlot() throws Exception {
    Optional<Upstream> from = upstream;
    BooleanSupplier isCurrent = upstreamRequests.current();
    if (from.isPresent() && walReceiver.reserveMissingSlot()) {
      followAgain(from, isCurrent);
    }
  }

  private void followAgain(Optional<Upstream> from, BooleanSupplier isCurrent) throws Exception {
    walReceiver.follow(from.orElseThrow(), () -> isCurrent.getAsBoolean() && upstream.equals(from));
  }

  /**
   * Reads the state of replication. If there is a new logical subscription, its {@code
   * synchronous_commit} is checked at once. The subscription must not confirm changes to its
   * publisher before a standby has those changes.
   */
  private ReplicationView readReplication(boolean readsArchive) throws Exception {
    ReplicationView view = query.poll(readsArchive);
    if (query.takeNewSubscriptions()) {
      var unused = Calls.run("checking subscriptions", Timeouts.SHORT, subscriptions::keep);
    }
    return replayWait.recordPoll(view, query.commits());
  }

  @Override
  public CompletionStage<Void> peers(List<Upstream> others) {
    files.configuration().peers(others);
    slots.physical().peers(others.stream().map(Upstream::member).toList());
    return Calls.run(
        "admitting the members in pg_hba.conf", Timeouts.SHORT, process.admission()::rewrite);
  }
}
