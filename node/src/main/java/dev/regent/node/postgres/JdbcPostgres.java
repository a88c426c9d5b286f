package dev.regent.node.postgres;

import dev.regent.node.addon.api.ServerContext;
import dev.regent.node.addon.api.ServerExtension;
import dev.regent.node.core.values.Health;
import dev.regent.node.core.values.ProcessFailure;
import dev.regent.node.core.values.ReplicationView;
import dev.regent.node.postgres.api.DataDirectory;
import dev.regent.node.postgres.api.PendingSetting;
import dev.regent.node.postgres.api.Postgres;
import dev.regent.node.postgres.api.PostgresException;
import dev.regent.node.postgres.api.Running;
import dev.regent.node.postgres.api.Upstream;
import dev.regent.node.postgres.api.WalUsage;
import dev.regent.node.postgres.process.Calls;
import dev.regent.node.postgres.server.Shutdown;
import dev.regent.node.postgres.sql.Session;
import dev.regent.node.postgres.wal.WalBeginning;
import dev.regent.node.settings.PostgresSettings;
import dev.regent.protocol.status.Finding;
import dev.regent.protocol.status.ProblemCode;
import dev.regent.protocol.values.Copy;
import dev.regent.protocol.values.Epoch;
import dev.regent.protocol.values.InSyncSet;
import dev.regent.protocol.values.Lsn;
import dev.regent.protocol.values.MemberId;
import dev.regent.protocol.values.Position;
import dev.regent.protocol.values.PromotionRecord;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Consumer;
import java.util.function.Function;

/**
 * Runs PostgreSQL as a child process, and connects to it by JDBC over a private Unix socket. This
 * class is responsible for the data directory, the configuration, and starting and stopping the
 * server. It delegates the work to the classes in {@link PostgresComponents}, adds a deadline to
 * each call, and cancels a request when a newer one replaces it.
 */
public final class JdbcPostgres implements Postgres {
  private static final Duration SHORT_TIMEOUT = Duration.ofSeconds(10);

  /**
   * The deadline for each stage of a fast shutdown. Clients are blocked during the shutdown, so
   * killing the server is better than waiting longer.
   */
  private static final Duration DEMOTE_STAGE_DEADLINE = Duration.ofSeconds(2);

  private static final Duration INITIALIZE = Duration.ofMinutes(5);

  /** Practically no deadline, because {@code Progress} ends calls that make no progress. */
  private static final Duration LONG_TIMEOUT = Duration.ofDays(7);

  private static final Duration REWIND = Duration.ofHours(12);

  /** Practically no deadline, because a clone that makes no progress cancels itself. */
  private static final Duration CLONE_TIMEOUT = Duration.ofDays(365);

  /**
   * If clients are still blocked this long after a promotion, the background workers are suspended.
   * Most new primaries admit clients sooner.
   */
  private static final Duration WORKER_SUSPENSION_DELAY = Duration.ofSeconds(1);

  private final PostgresSettings settings;
  private final PostgresComponents components;
  private final Replacements replacements;
  private volatile Maintenance maintenance;

  /**
   * Increases with each start and stop, so that a request for one run of the server is not applied
   * to a later run.
   */
  private final AtomicLong runNumber = new AtomicLong();

  /** The value of {@link #runNumber} at the last promotion. */
  private volatile long promotedRunNumber = -1;

  /**
   * These counters increase with each request to change the upstream or the synchronous standbys,
   * so that only the newest request takes effect.
   */
  private final AtomicLong upstreamOrders = new AtomicLong();

  private final AtomicLong syncStandbysOrders = new AtomicLong();

  private final List<Consumer<ProcessFailure>> complaintListeners = new CopyOnWriteArrayList<>();

  private volatile Running running = new Running("", 0);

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

  /**
   * Creates the adapter without touching the data directory.
   *
   * @param peers the other data members. Only these may replicate from here and have slots. Host
   *     names are resolved at each start
   * @throws IllegalArgumentException if a setting cannot be used; the message names it
   */
  public JdbcPostgres(MemberId me, PostgresSettings settings, List<Upstream> peers) {
    this.settings = settings;
    components = new PostgresComponents(me, settings, peers);
    replacements = new Replacements(components);
    maintenance = MaintenanceJobs.create(components, () -> upstream);
    components.postmaster.onComplaint(this::reportFailure);
    components.streamCheck.onRefusal(this::reportFailure);
  }

  /** Returns the parts of this server that add-ons may use. */
  public ServerContext context() {
    return new ServerContext(
        this,
        components.folder,
        components.versions,
        components.configuration,
        components.postmaster,
        components.sessions,
        components.questions,
        components.maintenanceSession,
        components.ownTransactions);
  }

  /** Adds an add-on's part. Call this before the server is started. */
  public void extend(ServerExtension extension) {
    components.extensions.add(extension);
    maintenance = MaintenanceJobs.create(components, () -> upstream);
  }

  @Override
  public CompletionStage<String> version() {
    return Calls.call(
        "reading the version of PostgreSQL's binaries",
        SHORT_TIMEOUT,
        components.folder::binariesVersion);
  }

  @Override
  public CompletionStage<Void> refuseForeignServer() {
    return Calls.run(
        "looking for a PostgreSQL that Regent did not start",
        SHORT_TIMEOUT,
        components.inspection::refuseForeignServer);
  }

  @Override
  public CompletionStage<DataDirectory> inspect() {
    return Calls.call(
        "reading the data directory",
        INITIALIZE,
        () -> {
          components.startupCleanup.runAtFirst();
          return components.inspection.inspect();
        });
  }

  @Override
  public CompletionStage<DataDirectory.Present> initialize() {
    return Calls.call(
        "creating the database (initdb)",
        INITIALIZE,
        () -> {
          components.startupCleanup.run();
          return components.inspection.isToBeAdopted()
              ? components.adoption.run()
              : components.bootstrap.run();
        });
  }

  @Override
  public CompletionStage<DataDirectory.Present> rewindTo(Upstream primary) {
    long mine = runNumber.get();
    return Calls.call(
        "rewinding to " + primary.member(),
        REWIND,
        () -> {
          components.startupCleanup.runWithoutServer();
          components.finalArchiving.run();
          return components.slotCopies.reportingLostSlots(
              components.folder.data,
              primary,
              () -> components.rewinding.to(primary, () -> runNumber.get() == mine));
        });
  }

  @Override
  public CompletionStage<DataDirectory.Present> cloneFrom(Upstream source) {
    long mine = runNumber.get();
    return Calls.call(
        "cloning " + source.member(),
        CLONE_TIMEOUT,
        () -> {
          components.startupCleanup.runWithoutServer();
          components.finalArchiving.run();
          return components.slotCopies.reportingLostSlots(
              components.folder.data,
              source,
              () -> components.newStandby.from(source, () -> runNumber.get() == mine));
        });
  }

  @Override
  public CompletionStage<Void> prepareUpgrade(int version) {
    return Calls.run(
        "preparing the upgrade to PostgreSQL " + version,
        INITIALIZE,
        () -> replacements.prepare(version));
  }

  @Override
  public CompletionStage<DataDirectory.Present> upgrade(int version) {
    return Calls.call(
        "upgrading to PostgreSQL " + version, LONG_TIMEOUT, () -> replacements.complete(version));
  }

  @Override
  public CompletionStage<DataDirectory.Present> useUpgraded() {
    return Calls.call(
        "switching to the upgraded data directory",
        INITIALIZE,
        () -> {
          components.folder.side.adoptUpgrade();
          return components.inspection.present();
        });
  }

  @Override
  public CompletionStage<DataDirectory.Present> useFormer() {
    return Calls.call(
        "switching to the data from before the upgrade",
        INITIALIZE,
        () -> {
          components.startupCleanup.runWithoutServer();
          replacements.prepareFormer();
          components.folder.side.adoptFormer();
          return components.inspection.present();
        });
  }

  @Override
  public CompletionStage<Boolean> isUnwritten() {
    return Calls.call(
        "looking for writes since the upgrade", SHORT_TIMEOUT, replacements::isUnwritten);
  }

  @Override
  public CompletionStage<Void> dropFormer() {
    return Calls.run(
        "deleting the data from before the upgrade",
        LONG_TIMEOUT,
        components.folder.side::deleteFormer);
  }

  @Override
  public String cloneProgress() {
    return components.newStandby.progress();
  }

  @Override
  public CompletionStage<Position> start() {
    long mine = runNumber.incrementAndGet();
    components.internalWriters.resume();
    Optional<Upstream> lacked = changeUpstream(Optional.empty());
    components.admission.request(settings.startsOpen());
    return Calls.call(
        "starting PostgreSQL",
        LONG_TIMEOUT,
        () -> {
          components.startupCleanup.run();
          components.forgetServer();
          if (!components.postmaster.runs()) {
            components.archivedWal.fetch(lacked, () -> runNumber.get() == mine);
            requireWal();
          }
          Position position = components.startup.run(() -> runNumber.get() == mine);
          components.replication.timeline(position.timeline());
          running = new Running(components.folder.binariesVersion(), running.starts() + 1);
          return position;
        });
  }

  /** Fails if the WAL that recovery needs is missing, in which case the member must be cloned. */
  private void requireWal() throws IOException, InterruptedException {
    Optional<String> missing = WalBeginning.missing(components.folder.data);
    if (missing.isPresent()) {
      reportFailure(ProcessFailure.of(missing.get()));
      throw new PostgresException(missing.get());
    }
  }

  @Override
  public void onExit(Runnable listener) {
    components.postmaster.onExit(listener);
  }

  @Override
  public void onComplaint(Consumer<ProcessFailure> listener) {
    complaintListeners.add(listener);
  }

  private void reportFailure(ProcessFailure said) {
    ProcessFailure classified = classified(said);
    complaintListeners.forEach(each -> each.accept(classified));
  }

  @Override
  public void onReplicationLogLine(Runnable listener) {
    components.postmaster.onReplicationLogLine(listener);
  }

  private synchronized ProcessFailure classified(ProcessFailure said) {
    boolean archived = said.isWalRemoved() && components.archivedWal.isConfigured();
    upstreamLackingWal = archived ? upstream : Optional.empty();
    ProcessFailure told = said.isWalRemoved() ? said.withLimit() : said;
    return upstreamLackingWal.isPresent() ? told.withRestart() : told;
  }

  @Override
  public CompletionStage<Void> follow(Upstream primary) {
    long mine = upstreamOrders.incrementAndGet();
    changeUpstream(Optional.of(primary));
    CompletionStage<Void> followed =
        Calls.run(
            "following " + primary.member(),
            SHORT_TIMEOUT,
            () -> components.walReceiver.follow(primary, () -> upstreamOrders.get() == mine));
    var unused =
        followed.thenCompose(
            done ->
                Calls.run(
                    "watching the checkpointer", SHORT_TIMEOUT, components.checkpointer::prepare));
    return followed;
  }

  /**
   * Sets the upstream. Returns the value of {@link #upstreamLackingWalAtKill}, and clears that
   * field.
   */
  private synchronized Optional<Upstream> changeUpstream(Optional<Upstream> next) {
    Optional<Upstream> lacked = upstreamLackingWalAtKill;
    upstream = next;
    upstreamLackingWal = Optional.empty();
    upstreamLackingWalAtKill = Optional.empty();
    return lacked;
  }

  private synchronized void killed() {
    upstreamLackingWalAtKill = upstreamLackingWal;
  }

  @Override
  public CompletionStage<Position> detach() {
    upstreamOrders.incrementAndGet();
    changeUpstream(Optional.empty());
    return Calls.call(
        "disconnecting from the old primary", SHORT_TIMEOUT, components.walReceiver::detach);
  }

  @Override
  public CompletionStage<Lsn> setSyncStandbys(InSyncSet list) {
    long mine = syncStandbysOrders.incrementAndGet();
    return Calls.call(
        "setting synchronous_standby_names for " + list,
        LONG_TIMEOUT,
        () ->
            components.synchronousStandbys.setSyncStandbys(
                list, () -> syncStandbysOrders.get() == mine));
  }

  @Override
  public CompletionStage<PromotionRecord> promote(Epoch epoch, int timeline) {
    long mine = runNumber.get();
    return Calls.call(
        "promoting PostgreSQL in epoch " + epoch,
        LONG_TIMEOUT,
        () -> {
          PromotionRecord promotion =
              components.promotion.under(epoch, timeline, () -> runNumber.get() == mine);
          promotedRunNumber = mine;
          suspendInside(WORKER_SUSPENSION_DELAY);
          return promotion;
        });
  }

  @Override
  public void admitInside(boolean clients) {
    if (clients) {
      components.internalWriters.resume();
    } else {
      suspendInside(Duration.ZERO);
    }
  }

  /**
   * Suspends the background workers of a primary. Does nothing during a shutdown, because the
   * shutdown would wait for suspended workers.
   */
  private void suspendInside(Duration delay) {
    if (runNumber.get() == promotedRunNumber) {
      components.internalWriters.suspend(delay);
    }
    if (runNumber.get() != promotedRunNumber) {
      components.internalWriters.resume();
    }
  }

  @Override
  public CompletionStage<Void> checkpoint() {
    return Calls.run(
        "checkpoint",
        LONG_TIMEOUT,
        () -> {
          components.checkpoints.run();
          components.ownSessions.end();
        });
  }

  @Override
  public CompletionStage<Void> awaitCopiedSlots(Upstream successor, Duration patience) {
    return Calls.run(
        "waiting for copies of replication slots on %s".formatted(successor.member()),
        patience.plus(SHORT_TIMEOUT),
        () -> components.slotCopies.await(successor, patience));
  }

  @Override
  public CompletionStage<Optional<Position>> stop() {
    return stop(() -> components.shutdown.stop(settings.stopDeadline()));
  }

  /**
   * Uses short deadlines if commits are synchronous, because killing the server then loses no
   * commit.
   */
  @Override
  public CompletionStage<Optional<Position>> demote(Copy successor, Consumer<Position> shutDown) {
    Duration whole = settings.stopDeadline();
    boolean mayLose = PostgresSettings.isAsynchronous(synchronousCommit());
    Duration usual = DEMOTE_STAGE_DEADLINE.plus(components.folder.segmentPaddingTime());
    Duration timeout = mayLose || whole.compareTo(usual) < 0 ? whole : usual;
    return stop(
        () -> components.shutdown.demote(successor, new Shutdown.Limits(timeout, whole), shutDown));
  }

  private CompletionStage<Optional<Position>> stop(Callable<Optional<Position>> way) {
    runNumber.incrementAndGet();
    components.internalWriters.resume();
    return Calls.call(
        "stopping PostgreSQL",
        settings.stopDeadline().plusSeconds(30),
        () -> {
          components.cancel();
          components.admission.blockBeforeStop();
          return way.call();
        });
  }

  @Override
  public CompletionStage<Void> kill() {
    runNumber.incrementAndGet();
    killed();
    return Calls.run(
        "killing PostgreSQL",
        Duration.ofSeconds(30),
        () -> {
          components.cancel();
          components.postmaster.kill();
        });
  }

  @Override
  public CompletionStage<Boolean> admit(boolean clients) {
    components.admission.request(clients);
    return Calls.call(
        clients ? "opening client access" : "blocking clients",
        SHORT_TIMEOUT,
        () -> components.admission.applyAccess(clients));
  }

  @Override
  public CompletionStage<Health> probe() {
    return Calls.repeat(
        "checking PostgreSQL", settings.probeDeadline().multipliedBy(5), components.probes::probe);
  }

  @Override
  public CompletionStage<List<Finding>> caveats() {
    return Calls.call(
        "looking for settings under which commits may be lost",
        SHORT_TIMEOUT,
        () -> {
          if (!components.postmaster.runs()) {
            return List.of();
          }
          List<Finding> all = new ArrayList<>(components.damagedFiles.caveats(components.sessions));
          all.addAll(components.caveats.now());
          all.addAll(components.archiveCheck.caveats());
          all.addAll(components.missingLocales.caveats());
          return all;
        });
  }

  @Override
  public Optional<Finding> loginProblem() {
    return components.postmaster.runs() ? components.sessions.loginProblem() : Optional.empty();
  }

  @Override
  public boolean refusesLogins() {
    return components.postmaster.runs() && components.sessions.refusesLogins();
  }

  @Override
  public Optional<Finding> settingsProblem() {
    String reason = components.configuration.setAside();
    return reason.isEmpty()
        ? Optional.empty()
        : Optional.of(
            Finding.warning(
                ProblemCode.SETTINGS_REJECTED,
                "PostgreSQL runs with the settings of its last start, not with those in"
                    + " application.conf: "
                    + reason,
                "correct regent.postgres in application.conf, then run regent reload"));
  }

  @Override
  public CompletionStage<List<List<String>>> ask(String query) {
    return Calls.call(
        "running a diagnostic query",
        SHORT_TIMEOUT,
        () ->
            components.postmaster.runs()
                ? components.questions.ask(query, Session.Reader::texts)
                : List.of());
  }

  @Override
  public CompletionStage<WalUsage> walUsage() {
    return Calls.call(
        "reading the state of replication slots and archiving",
        SHORT_TIMEOUT,
        () -> components.postmaster.runs() ? components.walUsage.ask() : WalUsage.NONE);
  }

  @Override
  public CompletionStage<List<PendingSetting>> configure(PostgresSettings next) {
    return Calls.call(
        "changing PostgreSQL's settings",
        SHORT_TIMEOUT,
        () -> {
          List<PendingSetting> pending = components.reconfiguration.to(next);
          correctUpstream();
          return pending;
        });
  }

  @Override
  public CompletionStage<Void> confirmFromMemory() {
    return Calls.run(
        "preparing this standby for remote_write",
        SHORT_TIMEOUT,
        components.walReceiver::confirmFromMemory);
  }

  @Override
  public CompletionStage<Void> relyOnMemory() {
    return Calls.run(
        "setting synchronous_commit", SHORT_TIMEOUT, components.reconfiguration::relyOnMemory);
  }

  @Override
  public Running running() {
    return running;
  }

  @Override
  public String synchronousCommit() {
    return components.synchronousCommit();
  }

  @Override
  public Map<String, Duration> confirmationDelays() {
    return components.replication.delays();
  }

  @Override
  public CompletionStage<ReplicationView> replication() {
    return Calls.repeat(
        "reading the state of replication",
        settings.probeDeadline().multipliedBy(2),
        () -> {
          Optional<Upstream> from = upstream;
          ReplicationView found = readReplication();
          boolean fed =
              found.inRecovery() && from.filter(components.walReceiver::readsArchive).isPresent();
          ReplicationView seen = fed ? found.asReceiving() : found;
          components.streamCheck.seen(seen, from);
          if (from.isEmpty() || !seen.inRecovery()) {
            return seen;
          }
          holdBack(seen.receiving(), from.get());
          return seen.following(components.walReceiver.state(from.get()));
        });
  }

  private void holdBack(boolean receiving, Upstream from) throws IOException {
    long order = upstreamOrders.get();
    if (components.walReceiver.isHoldBackDue(receiving, from)) {
      var unused =
          Calls.run(
              "delaying replay",
              SHORT_TIMEOUT,
              () ->
                  components.walReceiver.holdBack(
                      from,
                      () -> upstreamOrders.get() == order && upstream.equals(Optional.of(from))));
    }
  }

  @Override
  public void catchUp() {
    components.walReceiver.catchUp();
    correctUpstream();
  }

  @Override
  public void locate(Function<String, Optional<Upstream>> others) {
    components.walReceiver.locate(others);
  }

  /**
   * Switches to another upstream server if the current settings require it. A newer request to
   * change the upstream cancels the switch.
   */
  private void correctUpstream() {
    Optional<Upstream> from = upstream;
    long order = upstreamOrders.get();
    if (from.filter(components.walReceiver::hasWrongUpstream).isPresent()) {
      var unused =
          Calls.run(
              "changing the upstream",
              SHORT_TIMEOUT,
              () ->
                  components.walReceiver.follow(
                      from.get(), () -> upstreamOrders.get() == order && upstream.equals(from)));
    }
  }

  /**
   * Reads the state of replication. If there is a new logical subscription, it is checked at once,
   * because it must not confirm changes to its publisher before a standby has them.
   */
  private ReplicationView readReplication() throws Exception {
    ReplicationView view = components.replication.poll();
    if (components.replication.takeNewSubscriptions()) {
      var unused =
          Calls.run("checking subscriptions", SHORT_TIMEOUT, components.subscriptions::keep);
    }
    return view;
  }

  @Override
  public CompletionStage<Optional<String>> shortage() {
    return Calls.call("checking free disk space", SHORT_TIMEOUT, components.diskSpace::shortage);
  }

  @Override
  public CompletionStage<Void> peers(List<Upstream> others) {
    components.configuration.peers(others);
    components.slots.peers(others.stream().map(Upstream::member).toList());
    return Calls.run(
        "admitting the members in pg_hba.conf",
        SHORT_TIMEOUT,
        () -> {
          List<String> unknown = components.configuration.lookUp();
          components.admission.rewrite();
          if (!unknown.isEmpty()) {
            throw new PostgresException(
                "the host name of %s cannot be resolved".formatted(unknown));
          }
        });
  }

  @Override
  public CompletionStage<Void> runMaintenance() {
    return maintenance.run();
  }
}
