package dev.regent.core.simulation.model;

import dev.regent.core.simulation.engine.Life;
import dev.regent.core.simulation.engine.Scheduler;
import dev.regent.protocol.values.Copy;
import dev.regent.protocol.values.Lsn;
import dev.regent.protocol.values.MemberId;
import java.util.Objects;
import java.util.function.BooleanSupplier;
import org.jspecify.annotations.Nullable;

/** A standby's side of streaming during one run: it receives, flushes, replays and confirms WAL. */
final class WalReceiver {
  private final Server host;
  private final Server.Place place;
  private final Scheduler scheduler;
  private final Life life;
  private final DataDirectory directory;
  private final BooleanSupplier recovering;

  private @Nullable Walsender receiver;
  private boolean detached;
  private boolean flushing;
  private boolean replaying;
  private long replayed;

  WalReceiver(Server host, Life life, DataDirectory directory, BooleanSupplier recovering) {
    this.host = host;
    this.place = host.place();
    this.scheduler = place.scheduler();
    this.life = life;
    this.directory = directory;
    this.recovering = recovering;
    this.replayed = directory.written().index();
  }

  MemberId me() {
    return host.me();
  }

  Kernel kernel() {
    return host.kernel();
  }

  Life life() {
    return life;
  }

  Copy copy() {
    return directory.copy();
  }

  String systemId() {
    return directory.systemId();
  }

  Point written() {
    return directory.written();
  }

  boolean isReceiving() {
    return receiver != null;
  }

  long flushed() {
    return directory.flushed().index();
  }

  long replayed() {
    return replayed;
  }

  /** Reloads the configuration, which applies a changed upstream. */
  void reload() {
    detached = false;
    scheduler.in(life, scheduler.around(5 * Scheduler.MILLI), this::rethink);
  }

  /** Stops receiving WAL for as long as this process runs, regardless of the setting (S5). */
  void detach() {
    detached = true;
    scheduler.in(life, scheduler.around(5 * Scheduler.MILLI), this::endReceiver);
  }

  private void rethink() {
    if (receiver != null && directory.upstream.filter(receiver.source().me()::equals).isEmpty()) {
      receiver.closeAtStandby();
    }
    connect();
  }

  void connect() {
    boolean wants = directory.upstream.isPresent() && !detached && recovering.getAsBoolean();
    if (!wants || receiver != null) {
      return;
    }
    Server source = Objects.requireNonNull(place.all().get(directory.upstream.orElseThrow()));
    boolean reached =
        place.links().isWhole(me(), source.me())
            && kernel().mayReach(source.me())
            && source.acceptsLogins();
    if (reached && source.accepts(this)) {
      receiver = source.stream(this, directory.written().index());
      confirm();
      return;
    }
    again();
  }

  private void again() {
    scheduler.in(life, scheduler.between(100, 250) * Scheduler.MILLI, this::connect);
  }

  /** Terminates the WAL receiver, like {@code pg_terminate_backend}. */
  void endReceiver() {
    if (receiver != null) {
      receiver.closeAtStandby();
    }
  }

  /** The process exits, and nothing more is flushed. */
  void abandon() {
    if (receiver != null) {
      Walsender stream = receiver;
      receiver = null;
      stream.closeAtStandby();
    }
  }

  void receiverEnded(Walsender stream) {
    if (receiver == stream) {
      receiver = null;
      directory.flush(directory.written()); // A receiver flushes its WAL before it exits.
      again();
    }
  }

  void received(Point upTo) {
    if (upTo.index() > directory.written().index()) {
      directory.write(upTo);
      if (receiver != null && receiver.source().reliesOnMemory()) {
        confirm();
      }
    }
    flushReceived();
  }

  private void flushReceived() {
    if (flushing || directory.flushed().index() >= directory.written().index()) {
      return;
    }
    flushing = true;
    Point upTo = directory.written();
    scheduler.in(
        life,
        scheduler.around(place.flush().getAsLong()),
        () -> {
          flushing = false;
          directory.flush(upTo);
          confirm();
          host.pump();
          replay(); // Only flushed WAL is replayed.
          flushReceived();
        });
  }

  Lsn sourceEnd() {
    return receiver == null || !receiver.source().hasDirectory()
        ? Lsn.ZERO
        : receiver.source().directory().flushed().lsn();
  }

  void replay() {
    if (replaying || replayed >= directory.flushed().index()) {
      return;
    }
    replaying = true;
    boolean slow = host.replaysSlowly();
    long upTo = Math.min(directory.flushed().index(), host.replayedInAStepFrom(replayed));
    scheduler.in(
        life,
        slow ? Server.REPLAY_STEP : scheduler.around(Scheduler.MILLI),
        () -> {
          replaying = false;
          replayed = Math.max(replayed, upTo);
          directory.replayed = slow ? replayed : Long.MAX_VALUE;
          confirm();
          replay();
        });
  }

  private void confirm() {
    if (receiver != null) {
      receiver.reply(
          switch (receiver.source().level()) {
            case REMOTE_WRITE -> directory.written().index();
            case REMOTE_APPLY -> replayed;
            case OFF, LOCAL, ON -> directory.flushed().index();
          });
    }
  }
}
