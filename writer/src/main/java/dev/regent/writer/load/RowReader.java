package dev.regent.writer.load;

import dev.regent.writer.load.LoadShare.Turn;
import dev.regent.writer.load.postgres.Database;
import dev.regent.writer.load.postgres.ReadResult;
import dev.regent.writer.load.postgres.Session;
import dev.regent.writer.report.Recorder;
import dev.regent.writer.report.Served;
import java.time.Duration;
import java.util.Optional;
import java.util.UUID;
import java.util.concurrent.CompletionStage;
import java.util.function.LongSupplier;
import org.apache.pekko.actor.typed.ActorRef;
import org.apache.pekko.actor.typed.Behavior;
import org.apache.pekko.actor.typed.javadsl.AbstractMatchingBehavior;
import org.apache.pekko.actor.typed.javadsl.ActorContext;
import org.apache.pekko.actor.typed.javadsl.Behaviors;
import org.apache.pekko.actor.typed.javadsl.TimerScheduler;

/**
 * Reads the newest rows, one read at a time, from a standby if one accepts connections. The driver
 * never moves an open session to another server. A reader that is connected to the primary
 * therefore regularly opens a second session to look for a standby, and switches to the standby
 * between two reads.
 */
final class RowReader extends AbstractMatchingBehavior<RowReader.Command> {
  sealed interface Command {}

  /** Stops the reader after its current read. */
  enum Stop implements Command {
    NOW
  }

  private enum Tick implements Command {
    DUE,
    SEARCH
  }

  private record Opened(Session session) implements Command {}

  private record NotOpened(String reason) implements Command {}

  private record Answered(ReadResult read, long upTo) implements Command {}

  private record Failed(String reason) implements Command {}

  private record Searched(Optional<Session> standby) implements Command {}

  /**
   * This reader's number, and the actors and servers that it uses.
   *
   * @param newest supplies the id of the newest acknowledged row
   */
  record Setup(
      UUID run,
      int number,
      LoadShare share,
      Database database,
      LongSupplier newest,
      ActorRef<Recorder.Command> recorder) {}

  /** The interval between searches for a standby while reading from the primary. */
  static final Duration STANDBY_SEARCH_INTERVAL = Duration.ofSeconds(2);

  private static final Duration RETRY_INTERVAL = Duration.ofMillis(50);

  private final TimerScheduler<Command> timers;
  private final Setup setup;
  private Turn turn;
  private Optional<Session> session = Optional.empty();
  private Optional<Session> standby = Optional.empty();
  private boolean underWay;
  private boolean searching;
  private boolean stopping;

  private RowReader(ActorContext<Command> context, TimerScheduler<Command> timers, Setup setup) {
    super(context);
    this.timers = timers;
    this.setup = setup;
    this.turn = setup.share().begin(System.nanoTime());
    proceed();
  }

  static Behavior<Command> create(Setup setup) {
    return Behaviors.setup(
        context -> Behaviors.withTimers(timers -> new RowReader(context, timers, setup)));
  }

  @Override
  public Behavior<Command> onMessage(Command command) {
    switch (command) {
      case Opened(Session opened) -> {
        underWay = false;
        session = Optional.of(opened);
        proceed();
      }
      case NotOpened(String reason) -> {
        underWay = false;
        tell(new Recorder.ReaderUnserved(setup.number(), reason));
        timers.startSingleTimer(Tick.DUE, RETRY_INTERVAL);
      }
      case Answered(ReadResult read, long upTo) -> answered(read, upTo);
      case Failed(String reason) -> failed(reason);
      case Tick.DUE -> act();
      case Tick.SEARCH -> searchStandby();
      case Searched(Optional<Session> found) -> {
        searching = false;
        standby = found;
        if (found.isEmpty()) {
          timers.startSingleTimer(Tick.SEARCH, STANDBY_SEARCH_INTERVAL);
        }
      }
      case Stop now -> stopping = true;
    }
    return stopping && !underWay && !searching ? end() : this;
  }

  /** Calls {@link #act} when the next read is due, or at once if the reader has no session. */
  private void proceed() {
    long wait = turn.dueNanos() - System.nanoTime();
    if (session.isPresent() && wait > 0) {
      timers.startSingleTimer(Tick.DUE, Duration.ofNanos(wait));
    } else {
      act();
    }
  }

  /** Switches to a standby if one was found. Then reads, or opens a session if there is none. */
  private void act() {
    if (stopping) {
      return;
    }
    if (standby.isPresent()) {
      session.ifPresent(Session::close);
      session = standby;
      standby = Optional.empty();
    }
    session.ifPresentOrElse(this::read, this::open);
  }

  private void open() {
    underWay = true;
    getContext()
        .pipeToSelf(
            setup.database().connectReader(),
            (opened, failure) ->
                failure == null
                    ? new Opened(opened)
                    : new NotOpened(String.valueOf(failure.getMessage())));
  }

  private void read(Session from) {
    underWay = true;
    long upTo = setup.newest().getAsLong();
    getContext()
        .pipeToSelf(
            from.read(setup.run(), upTo),
            (read, failure) ->
                failure == null
                    ? new Answered(read, upTo)
                    : new Failed(String.valueOf(failure.getMessage())));
  }

  private void answered(ReadResult read, long upTo) {
    underWay = false;
    String host = session.orElseThrow().host().toString();
    long behind = upTo - read.newest();
    tell(
        new Recorder.ReadServed(
            setup.number(),
            new Served(
                host,
                read.inRecovery(),
                read.rows(),
                behind,
                System.currentTimeMillis(),
                System.nanoTime())));
    if (read.inRecovery()) {
      timers.cancel(Tick.SEARCH);
    } else if (!searching && standby.isEmpty() && !timers.isTimerActive(Tick.SEARCH)) {
      timers.startSingleTimer(Tick.SEARCH, STANDBY_SEARCH_INTERVAL);
    }
    turn = setup.share().after(turn, System.nanoTime());
    proceed();
  }

  private void failed(String reason) {
    underWay = false;
    Session lost = session.orElseThrow();
    lost.abort();
    session = Optional.empty();
    tell(new Recorder.ReadFailed(setup.number(), lost.host().toString(), reason));
    turn = setup.share().after(turn, System.nanoTime());
    proceed();
  }

  private void searchStandby() {
    if (stopping) {
      return;
    }
    searching = true;
    getContext()
        .pipeToSelf(
            setup.database().connectReader().thenCompose(RowReader::ifStandby),
            (found, failure) -> new Searched(failure == null ? found : Optional.empty()));
  }

  private static CompletionStage<Optional<Session>> ifStandby(Session found) {
    return found
        .isPrimary()
        .handle(
            (primary, failure) -> {
              if (failure != null) {
                found.abort();
                return Optional.empty();
              }
              if (primary) {
                found.close();
                return Optional.empty();
              }
              return Optional.of(found);
            });
  }

  private Behavior<Command> end() {
    session.ifPresent(Session::close);
    standby.ifPresent(Session::close);
    return Behaviors.stopped();
  }

  private void tell(Recorder.Command note) {
    setup.recorder().tell(note);
  }
}
