package dev.regent.writer.load;

import dev.regent.writer.ledger.Fact;
import dev.regent.writer.load.LoadShare.Turn;
import dev.regent.writer.load.postgres.Address;
import dev.regent.writer.load.postgres.Database;
import dev.regent.writer.load.postgres.Outcome;
import dev.regent.writer.load.postgres.Row;
import dev.regent.writer.load.postgres.Session;
import dev.regent.writer.report.Recorder;
import java.time.Duration;
import java.util.Optional;
import java.util.UUID;
import org.apache.pekko.actor.typed.ActorRef;
import org.apache.pekko.actor.typed.Behavior;
import org.apache.pekko.actor.typed.javadsl.ActorContext;
import org.apache.pekko.actor.typed.javadsl.Behaviors;
import org.apache.pekko.actor.typed.javadsl.TimerScheduler;

/**
 * Sends its share of the rows, one at a time. Each row is sent only once: after a failure, the
 * writer sends the next row to the current primary. Stops when it has sent all rows or receives
 * {@link Stop}.
 */
final class RowWriter {
  sealed interface Command {}

  /** Stops the writer once the outcome of its current row is known. */
  enum Stop implements Command {
    NOW
  }

  /**
   * A timer or the result of a task that this actor has started. The message is ignored if the
   * actor has entered another phase in the meantime.
   */
  private sealed interface Progress extends Command {}

  private enum Tick implements Progress {
    DUE,
    STALLED
  }

  private record Directed(PrimaryFinder.Primary primary) implements Progress {}

  private record Opened(Link link) implements Progress {}

  private record NotOpened(Address address, String reason) implements Progress {}

  private record Delivered(Sender.Delivery delivery) implements Progress {}

  private record LedgerFailed(String reason) implements Progress {}

  /** A session and its server's address. */
  private record Link(Address address, Session session) {}

  /**
   * A row that is being written. {@code alternative} is the new primary, if another host was found
   * to be the primary while this row was waiting for its outcome.
   */
  private record Flight(Turn turn, Link link, Optional<PrimaryFinder.Primary> alternative) {
    Flight divertedTo(PrimaryFinder.Primary other) {
      return new Flight(turn, link, Optional.of(other));
    }
  }

  /** This writer's number, and the actors and servers that it uses. */
  record Setup(
      UUID run,
      int number,
      LoadShare share,
      Database database,
      Sender sender,
      ActorRef<PrimaryFinder.Command> finder,
      ActorRef<Recorder.Command> recorder) {}

  /** If a row takes longer than this, the writer looks for another primary while it waits. */
  private static final Duration TIMEOUT = Duration.ofMillis(250);

  private final ActorContext<Command> context;
  private final TimerScheduler<Command> timers;
  private final Setup setup;
  private final ActorRef<PrimaryFinder.Primary> direction;

  private RowWriter(ActorContext<Command> context, TimerScheduler<Command> timers, Setup setup) {
    this.context = context;
    this.timers = timers;
    this.setup = setup;
    this.direction = context.messageAdapter(PrimaryFinder.Primary.class, Directed::new);
  }

  static Behavior<Command> create(Setup setup) {
    return Behaviors.setup(
        context ->
            Behaviors.withTimers(
                timers ->
                    new RowWriter(context, timers, setup)
                        .findPrimary(setup.share().begin(System.nanoTime()))));
  }

  private Behavior<Command> findPrimary(Turn turn) {
    setup.finder().tell(new PrimaryFinder.Find(direction, Optional.empty()));
    return seeking(turn);
  }

  private Behavior<Command> seeking(Turn turn) {
    return Behaviors.receiveMessage(
        command ->
            switch (command) {
              case Directed(PrimaryFinder.Primary primary) -> follow(turn, primary);
              case Stop now -> end(Optional.empty());
              case Progress stray -> pass(stray);
            });
  }

  private Behavior<Command> follow(Turn turn, PrimaryFinder.Primary primary) {
    return primary
        .session()
        .map(session -> proceed(turn, new Link(primary.address(), session)))
        .orElseGet(() -> open(turn, primary.address()));
  }

  private Behavior<Command> open(Turn turn, Address address) {
    context.pipeToSelf(
        setup.database().connect(address, Database.CONNECT_DEADLINE),
        (session, failure) ->
            failure == null
                ? new Opened(new Link(address, session))
                : new NotOpened(address, String.valueOf(failure.getMessage())));
    return opening(turn);
  }

  private Behavior<Command> opening(Turn turn) {
    return Behaviors.receiveMessage(
        command ->
            switch (command) {
              case Opened(Link link) -> proceed(turn, link);
              case NotOpened(Address address, String reason) -> {
                setup.finder().tell(new PrimaryFinder.Lost(address, reason));
                yield findPrimary(turn);
              }
              case Stop now -> leaving(Optional.empty());
              case Progress stray -> pass(stray);
            });
  }

  /** Sends the next row as soon as it is due. Stops the writer if all its rows have been sent. */
  private Behavior<Command> proceed(Turn turn, Link link) {
    if (setup.share().isDone(turn)) {
      return end(Optional.of(link));
    }
    long wait = turn.dueNanos() - System.nanoTime();
    if (wait > 0) {
      timers.startSingleTimer(Tick.DUE, Duration.ofNanos(wait));
      return pausing(turn, link);
    }
    setup.recorder().tell(new Recorder.Note(new Fact.Sent(turn.id())));
    context.pipeToSelf(
        setup
            .sender()
            .send(link.session(), link.address(), new Row(setup.run(), turn.id(), setup.number())),
        (delivery, failure) ->
            failure == null
                ? new Delivered(delivery)
                : new LedgerFailed(String.valueOf(failure.getMessage())));
    timers.startSingleTimer(Tick.STALLED, TIMEOUT);
    return sending(new Flight(turn, link, Optional.empty()));
  }

  private Behavior<Command> pausing(Turn turn, Link link) {
    return Behaviors.receiveMessage(
        command ->
            switch (command) {
              case Tick.DUE -> proceed(turn, link);
              case Stop now -> end(Optional.of(link));
              case Progress stray -> pass(stray);
            });
  }

  private Behavior<Command> sending(Flight flight) {
    return Behaviors.receiveMessage(
        command ->
            switch (command) {
              case Delivered(Sender.Delivery delivery) -> onDelivered(flight, delivery);
              case Tick.STALLED -> {
                Optional<Address> stalled = Optional.of(flight.link().address());
                setup.finder().tell(new PrimaryFinder.Find(direction, stalled));
                yield Behaviors.same();
              }
              // Another host was promoted. Abort the session, because a server that hangs would
              // keep this write waiting for seconds.
              case Directed(PrimaryFinder.Primary other) -> {
                flight.link().session().abort();
                yield sending(flight.divertedTo(other));
              }
              case LedgerFailed(String reason) -> ledgerFailed(flight.link(), reason);
              case Stop now -> leaving(Optional.of(flight.link()));
              case Progress stray -> pass(stray);
            });
  }

  private Behavior<Command> onDelivered(Flight flight, Sender.Delivery delivery) {
    if (!timers.isTimerActive(Tick.STALLED)) {
      setup.finder().tell(new PrimaryFinder.Forget(direction));
    }
    timers.cancel(Tick.STALLED);
    note(delivery);
    Turn next = setup.share().after(flight.turn(), System.nanoTime());
    Link link = flight.link();
    if (flight.alternative().isPresent()) {
      setup
          .finder()
          .tell(new PrimaryFinder.Lost(link.address(), "no answer, and another host is primary"));
      return follow(next, flight.alternative().get());
    }
    Optional<String> end = endOfSession(delivery.outcome());
    if (end.isEmpty()) {
      return proceed(next, link);
    }
    link.session().abort();
    setup.finder().tell(new PrimaryFinder.Lost(link.address(), end.get()));
    return findPrimary(next);
  }

  /** Stops after the current row, whose outcome must be recorded. */
  private Behavior<Command> leaving(Optional<Link> link) {
    return Behaviors.receiveMessage(
        command ->
            switch (command) {
              case Delivered(Sender.Delivery delivery) -> {
                note(delivery);
                yield end(link);
              }
              case Opened(Link opened) -> end(Optional.of(opened));
              case NotOpened notOpened -> end(link);
              case LedgerFailed(String reason) -> ledgerFailed(link.orElseThrow(), reason);
              case Stop again -> Behaviors.same();
              case Progress stray -> pass(stray);
            });
  }

  private static Behavior<Command> pass(Progress stray) {
    if (stray instanceof Directed(PrimaryFinder.Primary unneeded)) {
      unneeded.session().ifPresent(Session::close);
    }
    return Behaviors.same();
  }

  private Behavior<Command> ledgerFailed(Link link, String reason) {
    setup.recorder().tell(new Recorder.Announce("writer " + setup.number() + " stops: " + reason));
    return end(Optional.of(link));
  }

  private Behavior<Command> end(Optional<Link> link) {
    link.ifPresent(open -> open.session().close());
    setup.finder().tell(new PrimaryFinder.Forget(direction));
    return Behaviors.stopped();
  }

  private void note(Sender.Delivery delivery) {
    if (delivery.fact() instanceof Fact.Acknowledged fact
        && delivery.outcome() instanceof Outcome.Acknowledged ok) {
      setup.recorder().tell(new Recorder.NoteAcknowledged(fact, ok.nanos(), ok.latency()));
    } else {
      setup.recorder().tell(new Recorder.Note(delivery.fact()));
    }
  }

  private static Optional<String> endOfSession(Outcome outcome) {
    return switch (outcome) {
      case Outcome.Acknowledged ok -> Optional.empty();
      case Outcome.Failed(String why, boolean lasts) -> Optional.of(why).filter(end -> !lasts);
      case Outcome.Unknown(String why, boolean lasts) -> Optional.of(why).filter(end -> !lasts);
    };
  }
}
