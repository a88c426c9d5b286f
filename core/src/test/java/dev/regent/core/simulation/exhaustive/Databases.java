package dev.regent.core.simulation.exhaustive;

import dev.regent.core.decision.state.Effect;
import dev.regent.core.decision.state.Event;
import dev.regent.core.decision.state.Event.Operation;
import dev.regent.core.simulation.exhaustive.Host.Firewall;
import dev.regent.core.simulation.exhaustive.Host.Folder;
import dev.regent.core.simulation.exhaustive.Host.Server;
import dev.regent.core.simulation.member.ShellClause;
import dev.regent.core.simulation.model.Point;
import dev.regent.core.values.BegunPromotion;
import dev.regent.protocol.values.Copy;
import dev.regent.protocol.values.Epoch;
import dev.regent.protocol.values.InSyncSet;
import dev.regent.protocol.values.MemberId;
import dev.regent.protocol.values.PromotionRecord;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/**
 * Models PostgreSQL. An operation waits in a queue until the search selects it, and then completes
 * at once.
 */
final class Databases {
  private final Succession play;
  private final Streams streams;

  Databases(Succession play) {
    this.play = play;
    this.streams = new Streams(play);
  }

  Streams streams() {
    return streams;
  }

  /** A new operation replaces a queued one of the same kind. */
  private enum Turn {
    LIFE,
    UPSTREAM,
    LIST,
    PROMOTION,
    FOLDER
  }

  private static Turn turn(Effect.ToServer effect) {
    return switch (effect) {
      case Effect.Follow follow -> Turn.UPSTREAM;
      case Effect.Detach detach -> Turn.UPSTREAM;
      case Effect.SetSyncStandbys list -> Turn.LIST;
      case Effect.Promote promote -> Turn.PROMOTION;
      case Effect.ToRejoin directory -> Turn.FOLDER;
      case Effect.ToWal wal -> Turn.FOLDER;
      case Effect.ToLifecycle life -> Turn.LIFE;
    };
  }

  void order(int who, Effect.ToServer effect) {
    if (effect instanceof Effect.SetSyncStandbys(InSyncSet list) && isRecovering(who)) {
      setSyncStandbys(who, list);
      return;
    }
    boolean ends = isStop(effect) || effect instanceof Effect.Kill;
    List<Effect.ToServer> orders = new ArrayList<>(play.host(who).up().orders());
    orders.removeIf(
        older ->
            turn(older) == turn(effect)
                || (ends && (turn(older) == Turn.PROMOTION || turn(older) == Turn.FOLDER)));
    orders.add(effect);
    play.node(who, it -> it.orders(orders));
  }

  private static boolean isStop(Effect.ToServer effect) {
    return effect instanceof Effect.Stop || effect instanceof Effect.Demote;
  }

  private boolean isRecovering(int who) {
    return play.host(who).server().filter(Server::recovery).isPresent();
  }

  /** Whether the operation could complete now. */
  boolean isReady(int who, Effect.ToServer effect) {
    return switch (effect) {
      case Effect.Stop stop -> play.host(who).server().isEmpty() || streams.isDrained(who);
      case Effect.Demote(Copy successor) ->
          play.host(who).server().isEmpty()
              || streams.hasAll(who, successor)
              || streams.isDrained(who);
      case Effect.Rewind(MemberId primary, var retention) -> canCopy(who, play.indexOf(primary));
      case Effect.Clone(MemberId source, var retention) -> canCopy(who, play.indexOf(source));
      case Effect.Start start -> true;
      case Effect.Checkpoint checkpoint -> true;
      case Effect.Kill kill -> true;
      case Effect.Initialize initialize -> true;
      case Effect.PrepareUpgrade prepare -> true;
      case Effect.DrainConsumers drain -> true;
      case Effect.Upgrade upgrade -> true;
      case Effect.UseUpgraded use -> true;
      case Effect.UseFormer use -> true;
      case Effect.PrepareRestore prepare -> true;
      case Effect.InspectRestored inspect -> true;
      case Effect.UseRestored use -> true;
      case Effect.CheckForWrites look -> true;
      case Effect.DropFormer drop -> true;
      case Effect.ToReplication replication -> true;
      case Effect.ToWal wal -> true;
      case Effect.Promote promote -> true;
    };
  }

  void complete(int who, Effect.ToServer effect) {
    if (play.host(who).server().isEmpty() && overSession(effect).isPresent()) {
      fail(who, effect);
      return;
    }
    play.node(who, it -> it.without(effect));
    switch (effect) {
      case Effect.Start start -> start(who);
      case Effect.Checkpoint checkpoint -> play.soon(who, new Event.Checkpointed(Optional.empty()));
      case Effect.Stop stop -> stop(who);
      case Effect.Demote(Copy successor) -> demote(who, successor);
      case Effect.Kill kill -> endUnclean(who);
      case Effect.Follow(MemberId upstream) -> {
        streams.upstream(who, Optional.of(upstream));
        play.soon(who, new Event.Followed(upstream));
      }
      case Effect.Detach(Epoch epoch) -> {
        if (play.keeps(ShellClause.S5_DETACH_BEFORE_TELLING)) {
          streams.upstream(who, Optional.empty());
        }
        play.soon(who, new Event.Detached(epoch, play.host(who).data().wal().position(), true));
      }
      case Effect.SetSyncStandbys(InSyncSet list) -> setSyncStandbys(who, list);
      case Effect.Promote(Epoch epoch, int timeline) -> promote(who, epoch, timeline);
      case Effect.Initialize initialize -> make(who, Wal.FIRST);
      case Effect.Rewind(MemberId primary, var retention) -> copy(who, primary);
      case Effect.Clone(MemberId source, var retention) -> copy(who, source);
      case Effect.DropFormer drop -> {}
      case Effect.ToWal other -> throw new IllegalStateException("never queued: " + other);
      case Effect.PrepareUpgrade other -> throw new IllegalStateException("no order's: " + other);
      case Effect.DrainConsumers other -> throw new IllegalStateException("unexpected: " + other);
      case Effect.Upgrade other -> throw new IllegalStateException("no order's: " + other);
      case Effect.UseUpgraded other -> throw new IllegalStateException("no order's: " + other);
      case Effect.CheckForWrites other -> throw new IllegalStateException("no order's: " + other);
      case Effect.PrepareRestore other -> throw new IllegalStateException("unexpected: " + other);
      case Effect.InspectRestored other -> throw new IllegalStateException("unexpected: " + other);
      case Effect.UseRestored other -> throw new IllegalStateException("unexpected: " + other);
      case Effect.UseFormer other -> throw new IllegalStateException("no order's: " + other);
    }
  }

  private void stop(int who) {
    Optional<Server> server = play.host(who).server();
    end(who);
    play.soon(who, new Event.Stopped(server.map(it -> play.host(who).data().wal().position())));
  }

  /** The last processes serve no client and exit later. That is modeled as another stop. */
  private void demote(int who, Copy successor) {
    if (play.host(who).server().isEmpty() || !streams.hasAll(who, successor)) {
      stop(who);
      return;
    }
    end(who);
    order(who, new Effect.Stop());
    play.soon(who, new Event.ShutDown(play.host(who).data().wal().position()));
  }

  /** Fails a stop whose WAL is not sent in time, or a rewind or clone that was interrupted. */
  void giveUp(int who, Effect.ToServer effect) {
    play.node(who, it -> it.without(effect));
    if (isStop(effect)) {
      endUnclean(who);
    } else {
      Operation failed = effect instanceof Effect.Rewind ? Operation.REWIND : Operation.CLONE;
      play.soon(who, new Event.Failed(failed, "cannot reach its source"));
    }
  }

  void endUnclean(int who) {
    end(who);
    play.soon(who, new Event.Stopped(Optional.empty()));
  }

  private void start(int who) {
    if (play.host(who).folder().isEmpty()) {
      play.soon(who, new Event.Failed(Operation.START, "it does not start"));
      return;
    }
    Folder folder = play.host(who).data();
    if (play.host(who).server().isEmpty()) {
      boolean recovery = play.keeps(ShellClause.S8_START_IN_RECOVERY) || !folder.primarys();
      if (play.keeps(ShellClause.S5_STARTS_STREAMING_FROM_NOBODY)) {
        play.folder(who, it -> it.upstream(Optional.empty()));
      }
      Server server = Server.started(recovery, folder.wal().length());
      play.host(who, play.host(who).server(Optional.of(server)));
      play.firewall(who, Firewall::forNewServer);
    }
    play.soon(who, new Event.Started(folder.wal().position()));
  }

  private void setSyncStandbys(int who, InSyncSet list) {
    play.folder(who, it -> it.list(list));
    streams.release(who);
    play.soon(
        who,
        new Event.SyncStandbysSet(
            list,
            isRecovering(who) || !play.keeps(ShellClause.S7_SAMPLED_AFTER_IN_FORCE)
                ? Point.lsn(0)
                : play.host(who).data().wal().lsn()));
  }

  private void promote(int who, Epoch epoch, int timeline) {
    Folder folder = play.host(who).data();
    int own = folder.wal().timeline();
    int next =
        play.keeps(ShellClause.S13_A_TIMELINE_NAMES_ITS_EPOCH)
            ? Math.max(timeline, own + 1)
            : own + 1;
    if (play.keeps(ShellClause.S8_MARKED_BEFORE_PROMOTED)) {
      play.folder(who, it -> it.promoting(new BegunPromotion(epoch, next)));
    }
    if (isRecovering(who)) {
      streams.upstream(who, Optional.empty());
      Wal wal = folder.wal().promoted(next, who);
      play.folder(who, it -> it.wal(wal).ofPrimary());
      play.server(who, it -> it.promoted(epoch, wal.length()));
      play.laws().promoted(who, epoch);
    }
    Wal wal = play.host(who).data().wal();
    play.soon(
        who,
        new Event.Promoted(
            new PromotionRecord(epoch, play.member(who), wal.timeline(), wal.switchLsn())));
  }

  private boolean canCopy(int who, int source) {
    return play.host(who).server().isEmpty()
        && play.host(source).server().isPresent()
        && streams.reaches(who, source);
  }

  /** A rewound directory is a new copy too (S4). */
  private void copy(int who, MemberId source) {
    make(who, play.host(play.indexOf(source)).data().wal());
  }

  private void make(int who, Wal wal) {
    int number = play.world().ledger().copies();
    play.ledger(Cluster.Ledger::copied);
    // The id zero is reserved for the primary's copy after the undo of a restore.
    Copy copy = new Copy(play.member(who), "%016x".formatted(number + 1));
    Folder folder =
        new Folder(copy, Optional.empty(), false, wal, Optional.empty(), InSyncSet.EMPTY);
    play.host(who, play.host(who).folder(folder));
    play.soon(who, new Event.DirectoryMade(folder.seen()));
  }

  /** PostgreSQL exits unexpectedly. */
  void exit(int who) {
    end(who);
    play.soon(who, new Event.Exited());
  }

  /** All of PostgreSQL's processes have exited, so its pending operations fail. */
  void end(int who) {
    if (play.host(who).server().isEmpty()) {
      return;
    }
    streams.endAll(who);
    play.host(who, play.host(who).server(Optional.empty()));
    if (play.host(who).node().isEmpty()) {
      return;
    }
    for (Effect.ToServer effect : play.host(who).up().orders()) {
      if (overSession(effect).isPresent()) {
        fail(who, effect);
      }
    }
  }

  private void fail(int who, Effect.ToServer effect) {
    play.node(who, it -> it.without(effect));
    play.soon(who, new Event.Failed(overSession(effect).orElseThrow(), "there is no server"));
  }

  /** Returns the operation if it needs a server that answers. */
  private static Optional<Operation> overSession(Effect.ToServer effect) {
    return switch (effect) {
      case Effect.Follow follow -> Optional.of(Operation.FOLLOW);
      case Effect.Detach detach -> Optional.of(Operation.DETACH);
      case Effect.SetSyncStandbys list -> Optional.of(Operation.SET_SYNC_STANDBYS);
      case Effect.Promote promote -> Optional.of(Operation.PROMOTE);
      case Effect.ToLifecycle life -> Optional.empty();
      case Effect.ToRejoin directory -> Optional.empty();
      case Effect.ToWal wal -> Optional.empty();
    };
  }
}
