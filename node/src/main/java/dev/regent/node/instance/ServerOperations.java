package dev.regent.node.instance;

import dev.regent.core.values.ProcessFailure;
import dev.regent.node.api.ServerExtension;
import dev.regent.node.instance.api.Running;
import dev.regent.node.instance.api.Server;
import dev.regent.node.instance.copy.Attempt;
import dev.regent.node.instance.copy.ReplayProgress;
import dev.regent.node.instance.directory.ConfirmedWal;
import dev.regent.node.instance.health.CommitLog;
import dev.regent.node.instance.process.Calls;
import dev.regent.node.instance.process.InternalWriters;
import dev.regent.node.instance.process.Postmaster;
import dev.regent.node.instance.server.OpenTransactions;
import dev.regent.node.instance.server.OwnSessions;
import dev.regent.node.instance.server.Promotion;
import dev.regent.node.instance.server.Shutdown;
import dev.regent.node.instance.server.Startup;
import dev.regent.node.instance.server.TriggerFile;
import dev.regent.node.instance.statistics.StatisticsRefresh;
import dev.regent.node.instance.wal.WalBeginning;
import dev.regent.node.instance.wal.WalStream;
import dev.regent.node.jobs.Job;
import dev.regent.node.jobs.LongJob;
import dev.regent.node.postgres.config.Configuration;
import dev.regent.node.postgres.directory.ControlFile;
import dev.regent.node.postgres.directory.LossMark;
import dev.regent.node.postgres.directory.SwitchoverMark;
import dev.regent.node.postgres.sql.Checkpoints;
import dev.regent.node.postgres.sql.Sessions;
import dev.regent.node.postgres.values.MissingWalException;
import dev.regent.node.postgres.values.PostgresException;
import dev.regent.node.postgres.values.StartFailedException;
import dev.regent.node.postgres.values.Upstream;
import dev.regent.node.settings.PostgresSettings;
import dev.regent.protocol.values.Copy;
import dev.regent.protocol.values.Epoch;
import dev.regent.protocol.values.Position;
import dev.regent.protocol.values.PromotionRecord;
import java.io.IOException;
import java.sql.SQLException;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.function.Supplier;

/** Implements {@link Server}. */
final class ServerOperations implements Server {
  /**
   * The deadline for each stage of a fast shutdown. Clients are blocked during the shutdown, so
   * killing the server is better than waiting longer.
   */
  private static final Duration DEMOTE_STAGE_DEADLINE = Duration.ofSeconds(2);

  /**
   * If clients are still blocked this long after a promotion, the background workers are suspended.
   * Most new primaries admit clients sooner.
   */
  private static final Duration WORKER_SUSPENSION_DELAY = Duration.ofSeconds(1);

  private final Installation files;
  private final Sessions sessions;
  private final ServerProcess process;
  private final ReplicationSlots slots;
  private final ReplicationOperations replication;
  private final DirectoryOperations directory;
  private final OwnSessions ownSessions;
  private final InternalWriters internalWriters;
  private final Startup startup;
  private final Promotion promotion;
  private final Checkpoints checkpoints;
  private final Shutdown shutdown;
  private final ConfirmedWal confirmedWal;
  private final OpenTransactions transactions;
  private final StatisticsRefresh statistics;
  private final Supplier<String> indexProgress;

  /** Whether the server was promoted, and has not been told to stop since. */
  private volatile BooleanSupplier promoted = () -> false;

  final LongJob afterPromotion =
      new LongJob(
          "after-promotion",
          new Job("the checkpoint and the analysis after a promotion", this::completePromotion));

  private volatile Running running = new Running("", 0);
  private volatile Position confirmed = Position.NONE;

  ServerOperations(
      Installation files,
      Connections sql,
      ServerProcess process,
      ReplicationSlots slots,
      ReplicationOperations replication,
      DirectoryOperations directory,
      OwnSessions ownSessions,
      Supplier<String> indexProgress) {
    this.indexProgress = indexProgress;
    this.files = files;
    this.process = process;
    this.slots = slots;
    this.replication = replication;
    this.directory = directory;
    this.ownSessions = ownSessions;
    sessions = sql.sessions();
    transactions = new OpenTransactions(sql.questions(), files.history());
    Postmaster postmaster = process.postmaster();
    Configuration configuration = files.configuration();
    internalWriters = new InternalWriters(postmaster::children, sessions::mayServe);
    startup =
        new Startup(
            files.folder(),
            configuration,
            sql.sockets(),
            postmaster,
            sql.urgent(),
            process.admission(),
            process.watch(),
            process.trial(),
            process.lowerLimits());
    TriggerFile trigger = new TriggerFile(files.settings().triggerFile());
    promotion =
        new Promotion(
            files.me(), files.data(), trigger, postmaster, process.watch(), configuration);
    statistics =
        new StatisticsRefresh(sessions, files.commands(), sql.ownTransactions(), files.data());
    checkpoints = new Checkpoints(sessions);
    shutdown = new Shutdown(files.folder(), postmaster, sessions, replication.walsenders);
    confirmedWal = new ConfirmedWal(files.me(), files.data());
  }

  @Override
  public CompletionStage<Position> start() {
    BooleanSupplier isCurrent = process.runs().next();
    internalWriters.resume();
    Optional<Upstream> lacked = replication.changeUpstream(Optional.empty());
    process.admission().request(files.settings().startsOpen());
    return Calls.call(
        "starting PostgreSQL",
        Timeouts.LONG,
        () -> process.starts().run(isCurrent, () -> start(lacked, isCurrent)));
  }

  private Position start(Optional<Upstream> lacked, BooleanSupplier isCurrent) throws Exception {
    process.cleanup().run();
    forgetServer();
    if (!process.isRunning()) {
      replication.archivedWal.fetch(lacked, directory.walStreams, isCurrent);
      requireWal();
      new CommitLog(files.data()).checkBeforeStart();
      replication.unreplayedWal.beforeStart();
    }
    Attempt attempt = Attempt.local(isCurrent);
    attempt.begin(ReplayProgress.of(files.data(), process.watch()::replayActivity));
    Position position = directory.attempts.run(attempt, () -> replayAll(isCurrent));
    replication.started(position);
    files.folder().side.kept.cloneStarted();
    files.operatorFiles().keepReplaced();
    confirmed = confirmedWal.read();
    running = new Running(files.folder().binariesVersion(), running.starts() + 1);
    return position;
  }

  /**
   * Starts the server. After a clone, a rewind or a fetch from the archive, WAL is received until
   * replay has caught up. The position is determined again once no more WAL can arrive (S5).
   */
  private Position replayAll(BooleanSupplier isCurrent) throws Exception {
    Optional<WalStream> stream = directory.walStreams.resume(isCurrent);
    if (stream.isPresent()) {
      try {
        do {
          runStartup(isCurrent);
        } while (replaysBacklog(stream.get()) && isCurrent.getAsBoolean() && process.isRunning());
      } finally {
        stream.get().close();
      }
      directory.walStreams.forget();
      if (!process.isRunning()) {
        throw new StartFailedException(process.postmaster().lastLog());
      }
    }
    return runStartup(isCurrent);
  }

  /** A delayed standby never catches up. */
  private boolean replaysBacklog(WalStream stream) throws IOException, InterruptedException {
    return files.settings().remote().delay().isZero()
        && stream.awaitReplayOfBacklog(
            process.watch()::replayActivity, ControlFile.of(files.data()).segmentSize());
  }

  /** Reports a failure that the node itself has found in the data, as PostgreSQL would log it. */
  private Position runStartup(BooleanSupplier isCurrent) throws Exception {
    try {
      return startup.run(isCurrent);
    } catch (MissingWalException e) {
      replication.reportFailure(ProcessFailure.ofDamage(String.valueOf(e.getMessage())));
      throw e;
    } catch (PostgresException e) {
      Optional.of(ProcessFailure.of(String.valueOf(e.getMessage())))
          .filter(ProcessFailure::ofData)
          .ifPresent(replication::reportFailure);
      throw e;
    }
  }

  /** Discards everything that was cached about the previous run of the server. */
  private void forgetServer() {
    sessions.serverStarts();
    if (!process.isRunning()) {
      process.watch().forget();
      process.certificate().noteVersion();
    }
    replication.forgetServer();
  }

  /** Fails if the WAL that recovery needs is missing, in which case the member must be cloned. */
  private void requireWal() throws IOException, InterruptedException {
    Optional<String> missing = WalBeginning.missing(files.data());
    if (missing.isPresent()) {
      replication.reportFailure(ProcessFailure.ofDamage(missing.get()));
      throw new PostgresException(missing.get());
    }
  }

  @Override
  public void onExit(Runnable listener) {
    process.postmaster().onExit(listener);
  }

  @Override
  public CompletionStage<PromotionRecord> promote(Epoch epoch, int timeline) {
    BooleanSupplier isCurrent = process.runs().current();
    return Calls.call(
        "promoting PostgreSQL in epoch " + epoch,
        Timeouts.LONG,
        () -> {
          slots.record().promoting();
          PromotionRecord record = promotion.under(epoch, timeline, isCurrent);
          for (ServerExtension extension : files.extensions()) {
            extension.afterPromotion();
          }
          slots.record().promoted(epoch);
          // The delay must apply again if this server soon becomes a standby again.
          replication.walReceiver.catchUp(false);
          promoted = isCurrent;
          suspendInside(WORKER_SUSPENSION_DELAY);
          files.foreignFiles().moveUnreadable(); // The old primary is about to rewind.
          afterPromotion.request();
          return record;
        });
  }

  private void completePromotion() throws InterruptedException {
    BooleanSupplier isCurrent = promoted;
    BooleanSupplier isPrimary = () -> isCurrent.getAsBoolean() && process.isRunning();
    try {
      if (isPrimary.getAsBoolean()) {
        checkpoints.run(); // pgBackRest takes no backup until pg_control has the new timeline.
      }
    } catch (SQLException | IOException e) {
      // PostgreSQL completes its own checkpoint within minutes.
    }
    if (files.extensions().stream().noneMatch(ServerExtension::isAnalyzingAllTables)) {
      statistics.run(() -> isPrimary.getAsBoolean() && files.settings().analyzesAfterPromotion());
    }
  }

  @Override
  public String backgroundWork() {
    String indexes = indexProgress.get();
    return indexes.isEmpty() ? statistics.progress() : indexes;
  }

  @Override
  public void admitInside(boolean clients) {
    if (clients) {
      internalWriters.resume();
    } else {
      suspendInside(Duration.ZERO);
    }
  }

  @Override
  public void discardHeldRequests() {
    internalWriters.discardHeldRequests();
  }

  /**
   * Suspends the background workers of a primary. Does nothing during a shutdown, because the
   * shutdown would wait for suspended workers.
   */
  private void suspendInside(Duration delay) {
    if (promoted.getAsBoolean()) {
      internalWriters.suspend(delay);
    }
    if (!promoted.getAsBoolean()) {
      internalWriters.resume();
    }
  }

  @Override
  public CompletionStage<Void> awaitTransactions(Duration limit) {
    BooleanSupplier isCurrent = process.runs().current();
    return limit.isZero()
        ? CompletableFuture.completedStage(null)
        : Calls.run(
            "waiting for long transactions",
            limit.plus(Timeouts.SHORT),
            () -> transactions.await(limit, isCurrent));
  }

  @Override
  public CompletionStage<Void> checkpoint() {
    return Calls.run(
        "checkpoint",
        Timeouts.LONG,
        () -> {
          try {
            checkpoints.run();
          } finally {
            slots.creationPause().endLater();
          }
          transactions.note();
          ownSessions.end();
        });
  }

  @Override
  public CompletionStage<Optional<Position>> stop() {
    return stop(() -> shutdown.stop(files.settings().stopDeadline()));
  }

  /**
   * Shuts the primary down for a handover. If commits are synchronous, each stage of the shutdown
   * gets only a short deadline, because killing the server loses no acknowledged commit. If commits
   * are asynchronous, each stage may take as long as the whole stop deadline.
   */
  @Override
  public CompletionStage<Optional<Position>> demote(Copy successor, Consumer<Position> onShutDown) {
    Duration whole = files.settings().stopDeadline();
    boolean mayLose = PostgresSettings.isAsynchronous(files.configuration().synchronousCommit());
    Duration usual = DEMOTE_STAGE_DEADLINE.plus(files.folder().segmentPaddingTime());
    Duration timeout = mayLose || whole.compareTo(usual) < 0 ? whole : usual;
    transactions.report();
    return stop(() -> shutdown.demote(successor, new Shutdown.Limits(timeout, whole), onShutDown));
  }

  private CompletionStage<Optional<Position>> stop(Callable<Optional<Position>> way) {
    internalWriters.discardHeldRequests();
    process.runs().next();
    internalWriters.resume();
    return Calls.call(
        "stopping PostgreSQL",
        files.settings().stopDeadline().plusSeconds(30),
        () -> {
          directory.cancel();
          process.admission().blockBeforeStop();
          return way.call();
        });
  }

  @Override
  public CompletionStage<Void> kill() {
    process.runs().next();
    replication.killed();
    return Calls.run(
        "killing PostgreSQL",
        Duration.ofSeconds(30),
        () -> {
          directory.cancel();
          process.postmaster().kill();
        });
  }

  @Override
  public CompletionStage<Boolean> admit(boolean clients) {
    process.admission().request(clients);
    return Calls.call(
        clients ? "opening client access" : "blocking clients",
        Timeouts.SHORT,
        () -> process.admission().applyAccess(clients));
  }

  @Override
  public void lowerLimitsAtNextStart(boolean lower) {
    process.lowerLimits().request(lower);
  }

  @Override
  public Running running() {
    return running;
  }

  @Override
  public void recordConfirmed(Position position) {
    var unused =
        Calls.run("recording the confirmed WAL", Timeouts.LONG, () -> confirmedWal.write(position));
  }

  @Override
  public CompletionStage<Void> recordDamageSwitchover() {
    return Calls.run(
        "recording a switchover", Timeouts.SHORT, new SwitchoverMark(files.data())::setNow);
  }

  @Override
  public Optional<Duration> sinceDamageSwitchover() {
    return new SwitchoverMark(files.data()).age();
  }

  @Override
  public CompletionStage<Void> acceptLoss() {
    return Calls.run(
        "accepting the loss of files", Timeouts.SHORT, LossMark.in(files.data())::remove);
  }

  @Override
  public Position confirmed() {
    return confirmed;
  }
}
