package dev.regent.core.simulation.member;

import dev.regent.core.decision.state.Event;
import dev.regent.core.decision.state.Event.Operation;
import dev.regent.core.simulation.engine.Life;
import dev.regent.core.simulation.engine.Scheduler;
import dev.regent.core.simulation.model.Point;
import dev.regent.core.simulation.model.Server;
import dev.regent.core.simulation.model.Timeline;
import dev.regent.core.simulation.model.Walsender;
import dev.regent.core.values.BegunPromotion;
import dev.regent.protocol.values.Epoch;
import dev.regent.protocol.values.InSyncSet;
import dev.regent.protocol.values.Lsn;
import dev.regent.protocol.values.MemberId;
import dev.regent.protocol.values.Position;
import dev.regent.protocol.values.PromotionRecord;
import java.util.Optional;
import java.util.function.BooleanSupplier;

/** Executes effects that concern replication, in the same steps as {@code JdbcPostgres}. */
final class Streaming {
  private static final long DEADLINE = 2 * Scheduler.SECOND;
  private static final long POLL_INTERVAL = 10 * Scheduler.MILLI;
  private static final long WALSENDERS = 300 * Scheduler.MILLI;
  private static final long DETACH_DEADLINE = 10 * Scheduler.SECOND;

  /** How many times faster than a slow replay the unreplayed WAL is verified. */
  private static final long VERIFICATION_SPEED = 2;

  private final Node node;
  private final Scheduler scheduler;
  private final Server server;

  /** Whether the checkpointer's flag is known to be set. */
  private boolean flagged;

  /** Once this is true, it stays true until the node exits (S4). */
  private boolean confirmsFromMemory;

  private long upstreamOrders;
  private long syncStandbysOrders;

  Streaming(Node node) {
    this.node = node;
    this.scheduler = node.environment().scheduler();
    this.server = node.member().server();
  }

  void forget() {
    flagged = false;
  }

  void follow(MemberId upstream) {
    long mine = ++upstreamOrders;
    boolean fromMemory = mayRelyOnMemory(node.environment().server(upstream));
    step(
        Operation.FOLLOW,
        6,
        () -> {
          if (mine == upstreamOrders) {
            confirmsFromMemory |= fromMemory;
            server.follow(upstream, confirmsFromMemory);
            step(Operation.FOLLOW, 6, () -> node.tell(new Event.Followed(upstream)));
          }
        });
  }

  /** Asks the primary. If it does not answer, assumes that it may. */
  private boolean mayRelyOnMemory(Server primary) {
    boolean answers =
        node.environment().links().isWhole(server.me(), primary.me()) && primary.answers();
    return node.environment().keeps(ShellClause.S4_ASKED_BEFORE_STREAMING)
        && (!answers || primary.isRemoteWrite());
  }

  void confirmFromMemory() {
    confirmsFromMemory = true;
    server.confirmFromMemory();
  }

  void detach(Epoch epoch) {
    upstreamOrders++;
    step(
        Operation.DETACH,
        4,
        () -> {
          if (!node.environment().keeps(ShellClause.S5_EMPTIED_FOR_GOOD)) {
            server.detach();
          } else if (node.environment().keeps(ShellClause.S5_DETACH_BEFORE_TELLING)) {
            server.upstream(Optional.empty());
          }
          awaitSilence(epoch, 0, scheduler.now());
        });
  }

  /** S5: reports the position only after two checks have found no WAL receiver. */
  private void awaitSilence(Epoch epoch, int silent, long since) {
    step(
        Operation.DETACH,
        POLL_INTERVAL / Scheduler.MILLI,
        () -> {
          boolean quiet =
              !server.isReceiving()
                  || !node.environment().keeps(ShellClause.S5_DETACH_BEFORE_TELLING);
          if (quiet && silent == 1) {
            verifyWal(epoch);
          } else {
            if (!quiet && scheduler.now() - since > WALSENDERS) {
              server.endReceiver();
            }
            awaitSilence(epoch, quiet ? 1 : 0, since);
          }
        });
  }

  /** Reading the WAL that has not been replayed takes time, and may exceed the deadline. */
  private void verifyWal(Epoch epoch) {
    long time = server.replayTime() / VERIFICATION_SPEED;
    Position end = server.directory().written().position();
    Runnable report = () -> node.tell(new Event.Detached(epoch, end, flagged));
    if (time == 0) {
      report.run();
    } else if (time > DETACH_DEADLINE) {
      node.later(DETACH_DEADLINE, () -> fail(Operation.DETACH, "timed out"));
    } else {
      step(Operation.DETACH, time / Scheduler.MILLI, report);
    }
  }

  void setSyncStandbys(InSyncSet list) {
    long mine = ++syncStandbysOrders;
    flagged &= !list.isEmpty();
    if (!node.environment().keeps(ShellClause.S7_IN_FORCE_BEFORE_REPORTED)) {
      node.later(
          Scheduler.MILLI,
          () -> node.tell(new Event.SyncStandbysSet(list, Point.lsn(server.inserted()))));
    }
    step(
        Operation.SET_SYNC_STANDBYS,
        3,
        () -> {
          if (mine != syncStandbysOrders) {
            return;
          }
          server.list(list);
          step(Operation.SET_SYNC_STANDBYS, 4, () -> reloaded(list, mine));
        });
  }

  private void reloaded(InSyncSet list, long mine) {
    if (server.isInRecovery()) {
      node.later(50 * Scheduler.MILLI, () -> flagged |= sees(list, mine)); // Nothing waits for it.
      node.tell(new Event.SyncStandbysSet(list, Lsn.ZERO));
    } else if (list.isEmpty()) {
      inForce(list, mine);
    } else if (!server.isLocked()) {
      awaitCheckpointer(list, mine);
    } else if (flagged) {
      server.replaceWalsenders();
      step(Operation.SET_SYNC_STANDBYS, 5, () -> inForce(list, mine));
    } else {
      node.later(DEADLINE, () -> fail(Operation.SET_SYNC_STANDBYS, "nobody can log in"));
    }
  }

  /** Checking the setting requires a login. */
  private boolean sees(InSyncSet list, long mine) {
    return mine == syncStandbysOrders
        && !list.isEmpty()
        && server.answers()
        && !server.isLocked()
        && server.hasCheckpointerRead();
  }

  private void awaitCheckpointer(InSyncSet list, long mine) {
    boolean needed = !flagged && node.environment().keeps(ShellClause.S7_READ_BY_THE_CHECKPOINTER);
    if (needed && !server.hasCheckpointerRead()) {
      step(
          Operation.SET_SYNC_STANDBYS,
          5,
          () -> {
            if (mine == syncStandbysOrders) {
              awaitCheckpointer(list, mine);
            }
          });
    } else {
      flagged |= needed;
      awaitWalsenders(list, mine, scheduler.now());
    }
  }

  private void awaitWalsenders(InSyncSet list, long mine, long since) {
    step(
        Operation.SET_SYNC_STANDBYS,
        5,
        () -> {
          boolean ready =
              server.senders().stream()
                  .filter(Walsender::isStreaming)
                  .allMatch(each -> each.isSynchronous() == list.contains(each.copy()));
          if (!ready && scheduler.now() - since < WALSENDERS) {
            awaitWalsenders(list, mine, since);
          } else {
            inForce(list, mine);
          }
        });
  }

  private void inForce(InSyncSet list, long mine) {
    if (mine == syncStandbysOrders) {
      boolean sampled = node.environment().keeps(ShellClause.S7_SAMPLED_AFTER_IN_FORCE);
      Point flushed = server.directory().flushed();
      node.tell(new Event.SyncStandbysSet(list, sampled ? Point.lsn(flushed.index()) : Lsn.ZERO));
    }
  }

  void promote(Epoch epoch, int timeline, BooleanSupplier ordered) {
    step(
        Operation.PROMOTE,
        4,
        () -> {
          int own = server.directory().written().timeline().number();
          int next =
              node.environment().keeps(ShellClause.S13_A_TIMELINE_NAMES_ITS_EPOCH)
                  ? Math.max(timeline, own + 1)
                  : own + 1;
          if (node.environment().keeps(ShellClause.S8_MARKED_BEFORE_PROMOTED)) {
            server.directory().promoting(new BegunPromotion(epoch, next));
          }
          step(
              Operation.PROMOTE,
              2,
              () -> {
                if (!ordered.getAsBoolean() || scheduler.chance(node.environment().failures())) {
                  fail(Operation.PROMOTE, "overtaken, or the disk is full");
                  return;
                }
                if (server.isInRecovery()) {
                  server.promote(epoch, next);
                }
                awaitPromoted(epoch);
              });
        });
  }

  private void awaitPromoted(Epoch epoch) {
    step(
        Operation.PROMOTE,
        5,
        () -> {
          if (server.isInRecovery()) {
            awaitPromoted(epoch);
            return;
          }
          Timeline timeline = server.directory().flushed().timeline();
          server.directory().reported(epoch);
          if (node.environment().keeps(ShellClause.S4_A_PRIMARY_IS_ITSELF_AFTER_ANY_BOOT)) {
            server.directory().isPrimary(); // It is written to disk before any member is told.
          }
          node.tell(
              new Event.Promoted(
                  new PromotionRecord(
                      epoch,
                      node.member().me(),
                      timeline.number(),
                      Point.lsn(timeline.switchAt()))));
        });
  }

  /** Takes a while, and fails when the server ends or hangs; needs no login. */
  private void step(Operation operation, long millis, Runnable step) {
    Life life = server.life();
    node.later(
        scheduler.around(millis * Scheduler.MILLI),
        () -> {
          if (server.isLocked() && !node.environment().keeps(ShellClause.S5_WITHOUT_A_LOGIN)) {
            fail(operation, "nobody can log in");
          } else if (server.life() == life && server.answers()) {
            step.run();
          } else if (server.life() == life && server.isAlive()) {
            hang(operation, life, step, scheduler.now() + DEADLINE);
          } else {
            fail(operation, "the server has ended");
          }
        });
  }

  private void hang(Operation operation, Life life, Runnable step, long until) {
    node.later(
        100 * Scheduler.MILLI,
        () -> {
          if (server.life() == life && server.answers()) {
            step.run();
          } else if (life.isDead() || scheduler.now() > until) {
            fail(operation, "no answer in time");
          } else {
            hang(operation, life, step, until);
          }
        });
  }

  private void fail(Operation operation, String reason) {
    node.tell(new Event.Failed(operation, reason));
  }
}
