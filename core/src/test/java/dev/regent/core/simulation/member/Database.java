package dev.regent.core.simulation.member;

import dev.regent.core.decision.state.Effect;
import dev.regent.core.decision.state.Event;
import dev.regent.core.decision.state.Event.Operation;
import dev.regent.core.decision.state.Pace;
import dev.regent.core.replication.ReplayLag;
import dev.regent.core.simulation.engine.Life;
import dev.regent.core.simulation.engine.Scheduler;
import dev.regent.core.simulation.model.Server;
import dev.regent.core.values.Health;
import dev.regent.core.values.ProcessFailure;
import dev.regent.core.values.ReplicationView;
import dev.regent.protocol.values.Copy;
import java.time.Duration;
import java.util.HashSet;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.atomic.AtomicBoolean;
import org.jspecify.annotations.Nullable;

/** Starts, stops, kills and polls the local PostgreSQL. */
public final class Database {
  private static final long STOP_DEADLINE = 3 * Scheduler.SECOND;
  private static final long START_DEADLINE = 20 * Scheduler.SECOND;
  private static final long DRAIN_TIME = 400 * Scheduler.MILLI;
  private static final long POLL_INTERVAL = 5 * Scheduler.MILLI;
  private static final Duration REPLAY_PATIENCE = Duration.ofMillis(500);

  private final Node node;
  private final Scheduler scheduler;
  private final Server server;
  private final Streaming streaming;
  private final Directories directories;
  private final WalKeeping walKeeping;
  private final RemoteWriteSwitch remoteWrite;

  /** Whether a stop or kill was requested. Its result then reports the exit. */
  private boolean ending;

  /** The server whose clean shutdown has been reported. */
  private @Nullable Life drained;

  private final ReplayLag replayLag = new ReplayLag();
  private boolean starting;
  private long looks;
  private long lives;

  Database(Node node) {
    this.node = node;
    this.scheduler = node.environment().scheduler();
    this.server = node.member().server();
    this.streaming = new Streaming(node);
    this.directories = new Directories(node);
    this.walKeeping = new WalKeeping(node);
    this.remoteWrite = new RemoteWriteSwitch(node);
  }

  /** The commit level may have changed since the last start. */
  public void begin() {
    remoteWrite.begin();
  }

  void confirmFromMemory() {
    streaming.confirmFromMemory();
  }

  void obey(Effect.ToServer effect) {
    switch (effect) {
      case Effect.Start start -> start();
      case Effect.Checkpoint checkpoint -> checkpoint();
      case Effect.Stop stop -> stop(Optional.empty());
      case Effect.Demote(var successor) -> stop(Optional.of(successor));
      case Effect.Kill kill -> kill();
      case Effect.Follow(var upstream) -> streaming.follow(upstream);
      case Effect.Detach(var epoch) -> streaming.detach(epoch);
      case Effect.SetSyncStandbys(var list) -> streaming.setSyncStandbys(list);
      case Effect.Promote(var epoch, int timeline) -> {
        long mine = lives;
        streaming.promote(epoch, timeline, () -> lives == mine);
      }
      case Effect.ToWal instruction -> walKeeping.execute(instruction);
      case Effect.Initialize initialize -> directories.initialize();
      case Effect.Rewind(var primary, var retention) -> directories.rewindTo(primary, retention);
      case Effect.Clone(var source, var retention) -> directories.cloneFrom(source, retention);
      case Effect.PrepareUpgrade prepare -> checkpoint();
      case Effect.DrainConsumers drain -> drain();
      case Effect.Upgrade upgrade -> directories.upgrade();
      case Effect.UseUpgraded use -> directories.useUpgraded();
      case Effect.PrepareRestore(String systemId, String kept) -> {
        directories.prepareRestore(systemId, kept);
        checkpoint();
      }
      case Effect.InspectRestored inspect -> directories.inspectRestored();
      case Effect.UseRestored use -> directories.useRestored();
      case Effect.UseFormer use -> directories.useFormer();
      case Effect.CheckForWrites(long replyId) -> directories.lookForWrites(replyId);
      case Effect.DropFormer drop -> server.dropFormer();
    }
  }

  private void start() {
    ending = false;
    lives++;
    long mine = lives;
    node.later(
        scheduler.around(10 * Scheduler.MILLI),
        () -> {
          if (lives != mine) {
            return;
          }
          if (server.isAlive()) {
            starting = true;
            Life running = server.life();
            if (server.answers()) {
              started(running);
            }
            node.later(START_DEADLINE, () -> giveUpStarting(running));
          } else if (!server.hasDirectory() || scheduler.chance(node.environment().failures())) {
            node.tell(new Event.Failed(Operation.START, "it does not start"));
          } else if (server.directory().isDamaged()) {
            node.tell(new Event.ProcessFailed(ProcessFailure.of("invalid page in block 0")));
            node.tell(new Event.Failed(Operation.START, "it ended while it started"));
          } else {
            starting = true;
            streaming.forget();
            node.tell(new Event.WalFound(server.directory().written().position()));
            server.start(
                node.environment().keeps(ShellClause.S8_START_IN_RECOVERY),
                node.environment().keeps(ShellClause.S5_STARTS_STREAMING_FROM_NOBODY),
                () -> {
                  Life of = server.life();
                  node.later(scheduler.around(5 * Scheduler.MILLI), () -> started(of));
                });
            Life begun = server.life();
            node.later(START_DEADLINE, () -> giveUpStarting(begun));
          }
        });
  }

  private void giveUpStarting(Life begun) {
    if (starting
        && server.life() == begun
        && begun.runs(scheduler.now())
        && server.replayTime() > 0) {
      node.later(START_DEADLINE, () -> giveUpStarting(begun));
    } else if (starting && server.life() == begun) {
      server.end();
    }
  }

  private void started(Life of) {
    if (!of.isDead() && server.life() == of) {
      starting = false;
      if (server.directory().files().hasLostRows()) {
        node.tell(new Event.Probed(server.directory().files().fault().orElseThrow()));
      }
      node.tell(
          new Event.Started(
              server.directory().written().position(), server.directory().confirmed()));
    }
  }

  /** The postmaster has ended, for whatever reason. */
  public void exited() {
    node.later(
        scheduler.around(2 * Scheduler.MILLI),
        () -> {
          if (starting) {
            starting = false;
            node.tell(new Event.Failed(Operation.START, "it ended while it started"));
          }
          if (!ending) {
            node.tell(new Event.Exited());
          }
        });
  }

  /** The primary refuses this standby's WAL, and the standby's log says so. */
  public void refused() {
    node.later(
        scheduler.around(2 * Scheduler.MILLI),
        () ->
            node.tell(
                new Event.ProcessFailed(
                    new ProcessFailure("it is not in this server's history", true, false))));
  }

  private void checkpoint() {
    node.later(
        scheduler.around(node.environment().pace().checkpoint() * Scheduler.MILLI),
        () -> {
          if (server.answers()) {
            server.log();
            server.checkpointed();
          }
          boolean failed = scheduler.chance(node.environment().failures());
          node.tell(
              new Event.Checkpointed(
                  failed ? Optional.of("the checkpoint failed") : Optional.empty()));
        });
  }

  /** S15: the standbys get all commits of a subscription before an upgrade stops the server. */
  private void drain() {
    if (!server.subscribes() || !node.environment().keeps(ShellClause.S15_SUBSCRIPTIONS_DRAINED)) {
      checkpoint();
      return;
    }
    AtomicBoolean isDrained = new AtomicBoolean();
    if (server.isPrimary() && server.answers()) {
      server.drainWorkers(2 * STOP_DEADLINE, () -> isDrained.set(true));
    }
    node.later(
        DRAIN_TIME,
        () ->
            node.tell(
                new Event.Checkpointed(
                    Optional.of("no standby has confirmed").filter(it -> !isDrained.get()))));
  }

  private void stop(Optional<Copy> successor) {
    ending = true;
    lives++;
    directories.cancel();
    node.later(
        scheduler.around(2 * Scheduler.MILLI),
        () -> {
          if (!server.isAlive()) {
            node.tell(new Event.Stopped(Optional.empty()));
            return;
          }
          Life stopped = server.life();
          scheduler.in(
              stopped,
              0,
              () -> {
                server.beginStop();
                successor.ifPresent(copy -> awaitSuccessor(stopped, copy));
                awaitDrained(stopped, scheduler.now() + STOP_DEADLINE);
              });
          node.later(STOP_DEADLINE + 100 * Scheduler.MILLI, () -> giveUp(stopped));
        });
  }

  /** Reports the shutdown when the successor has all WAL, though other processes still run. */
  private void awaitSuccessor(Life stopped, Copy successor) {
    scheduler.in(
        stopped,
        POLL_INTERVAL,
        () -> {
          if (server.hasAll(successor)) {
            server.completeShutdown();
            var end = server.directory().flushed().position();
            node.later(0, () -> node.tell(new Event.ShutDown(end)));
          } else if (server.streamsTo(successor)) {
            awaitSuccessor(stopped, successor);
          }
        });
  }

  /** Occasionally an archiver or an unauthenticated connection delays a stop. */
  private void awaitDrained(Life stopped, long until) {
    long lingers = scheduler.chance(0.2) ? scheduler.between(0, STOP_DEADLINE) : 0;
    awaitDrained(stopped, until, scheduler.now() + lingers);
  }

  private void awaitDrained(Life stopped, long until, long lingers) {
    scheduler.in(
        stopped,
        POLL_INTERVAL,
        () -> {
          if (server.isDrained() && scheduler.now() >= lingers) {
            var end = server.directory().flushed().position();
            drained = stopped;
            server.end();
            node.later(
                scheduler.around(5 * Scheduler.MILLI),
                () -> node.tell(new Event.Stopped(Optional.of(end))));
          } else if (scheduler.now() < until) {
            awaitDrained(stopped, until, lingers);
          }
        });
  }

  /** Reports the exit even if it had another cause, because the stop request needs a result. */
  private void giveUp(Life stopped) {
    if (drained == stopped) {
      return;
    }
    if (!stopped.isDead()) {
      server.end();
    }
    node.tell(new Event.Stopped(Optional.empty()));
  }

  private void kill() {
    ending = true;
    lives++;
    directories.cancel();
    node.later(
        scheduler.around(8 * Scheduler.MILLI),
        () -> {
          server.end();
          node.tell(new Event.Stopped(Optional.empty()));
        });
  }

  void startProbes() {
    health();
    lookEvery(Pace.BRISK.replication());
  }

  private void health() {
    boolean stopped = isStopped();
    boolean stalled = server.isPrimary() && server.stalledFor() > 0;
    node.later(
        stopped || stalled ? Scheduler.SECOND : scheduler.around(3 * Scheduler.MILLI),
        () -> {
          node.tell(probed(stopped, stalled));
          node.later(500 * Scheduler.MILLI, this::health);
        });
  }

  /** Whether it was stopped by SIGSTOP: the process exists and does not answer. */
  private boolean isStopped() {
    return server.isAlive() && !server.life().runs(scheduler.now());
  }

  private Event probed(boolean stopped, boolean stalled) {
    if (!server.isAlive()) {
      return new Event.Probed(new Health.Unresponsive("no new connection"));
    }
    if (isStopped()) {
      return stopped
          ? new Event.Probed(new Health.Stopped("stopped"))
          : new Event.Probed(new Health.Unresponsive("no answer"));
    }
    if (stalled && server.stalledFor() > 0) {
      return new Event.Probed(new Health.Unresponsive("its disk takes no WAL"));
    }
    if (server.answers() && server.isPrimary()) {
      server.log();
    }
    return new Event.Probed(
        server.hasDirectory()
            ? server.directory().files().fault().orElseGet(Health.Well::new)
            : new Health.Well());
  }

  /** Sets how often replication is polled. */
  void lookEvery(Duration period) {
    look(++looks, period);
  }

  /** Polls replication. Occasionally an answer takes much longer than usual. */
  private void look(long mine, Duration period) {
    Duration brisk = Pace.BRISK.replication();
    node.later(
        period.minus(brisk).toNanos() + scheduler.around(brisk.toNanos()),
        () -> {
          if (looks == mine) {
            if (server.answers() && (server.isInRecovery() || !server.isLocked())) {
              // A standby's processes and files are enough for this, so no login is needed.
              node.tell(new Event.ReplicationSeen(withReplayLag(server.view().view())));
              if (server.isInRecovery() && server.replayTime() > 0) {
                node.tell(new Event.WalFound(server.directory().flushed().position()));
              }
            }
            look(mine, period);
          }
        });
  }

  /** Lowers {@code remote_apply} to {@code on} while the production code finds replay too slow. */
  private ReplicationView withReplayLag(ReplicationView view) {
    ReplicationView result = view;
    if (view.inRecovery() || !server.isRemoteApply() || node.member().isStrict()) {
      replayLag.reset();
    } else {
      Set<String> synchronous = new HashSet<>();
      server.list().copies().forEach(copy -> synchronous.add(copy.applicationName()));
      Set<String> local = new HashSet<>();
      server.senders().stream()
          .filter(sender -> node.othersInSite().contains(sender.copy().member()))
          .forEach(sender -> local.add(sender.copy().applicationName()));
      result =
          replayLag.recordPoll(
              view,
              new ReplayLag.Commits(synchronous, false),
              local::contains,
              REPLAY_PATIENCE,
              node.now());
    }
    server.skipReplay(replayLag.isTooSlow());
    return result;
  }
}
