package dev.regent.writer.load;

import dev.regent.writer.ledger.LedgerFile;
import dev.regent.writer.ledger.PresentRows;
import dev.regent.writer.load.postgres.Address;
import dev.regent.writer.load.postgres.Database;
import dev.regent.writer.load.postgres.Session;
import dev.regent.writer.report.Console;
import dev.regent.writer.report.Recorder;
import dev.regent.writer.report.Report;
import dev.regent.writer.report.RunStatistics;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletionStage;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.stream.IntStream;
import org.apache.pekko.actor.typed.ActorRef;
import org.apache.pekko.actor.typed.Behavior;
import org.apache.pekko.actor.typed.javadsl.ActorContext;
import org.apache.pekko.actor.typed.javadsl.Behaviors;
import org.apache.pekko.actor.typed.javadsl.TimerScheduler;

/**
 * Runs the load: creates the table, starts writers and readers, and finally checks the rows and
 * sends the report.
 */
public final class LoadRun {
  public sealed interface Command {}

  /** Ends writing early. The rows are still checked, but with a short deadline. */
  public enum Stop implements Command {
    NOW
  }

  /**
   * A timer or the result of a task that this actor has started. The message is ignored if the
   * actor has entered another phase in the meantime.
   */
  private sealed interface Progress extends Command {}

  private enum Tick implements Progress {
    TIME_IS_UP,
    OVERDUE
  }

  private record Prepared(RetriedTask.Result<Session> result) implements Progress {}

  private record WriterStopped() implements Progress {}

  private record Read(RetriedTask.Result<PresentRows> result) implements Progress {}

  private record Reported(Report report) implements Progress {}

  /** The objects that a run needs, and the receiver of its report. */
  public record Parts(
      Database database,
      List<Address> hosts,
      RunStatistics statistics,
      Console console,
      Consumer<Report> result) {}

  /**
   * The deadline for checking the rows after {@link Stop}, because the process may be killed soon.
   */
  private static final Duration DEADLINE_AFTER_STOP = Duration.ofSeconds(6);

  private final ActorContext<Command> context;
  private final TimerScheduler<Command> timers;
  private final LoadSettings settings;
  private final Parts parts;
  private final ActorRef<Recorder.Command> recorder;
  private final ActorRef<PrimaryFinder.Command> finder;
  private final List<ActorRef<RowReader.Command>> readers = new ArrayList<>();

  private LoadRun(
      ActorContext<Command> context,
      TimerScheduler<Command> timers,
      LoadSettings settings,
      Parts parts) {
    this.context = context;
    this.timers = timers;
    this.settings = settings;
    this.parts = parts;
    this.recorder = context.spawn(Recorder.create(parts.statistics(), parts.console()), "recorder");
    // Stop if the recorder stops, because the run could not report a result.
    context.watch(recorder);
    this.finder = spawnFinder(parts.hosts());
  }

  private ActorRef<PrimaryFinder.Command> spawnFinder(List<Address> hosts) {
    ActorRef<PrimaryFinder.Command> one =
        context.spawnAnonymous(
            PrimaryFinder.create(new PrimaryFinder.Cluster(parts.database(), hosts, recorder)));
    context.watch(one);
    return one;
  }

  /** Creates a run that writes rows and then verifies them. */
  public static Behavior<Command> write(LoadSettings settings, LedgerFile ledger, Parts parts) {
    return Behaviors.setup(
        context ->
            Behaviors.withTimers(
                timers -> new LoadRun(context, timers, settings, parts).prepare(ledger)));
  }

  /** Creates a run that verifies an earlier run against the statistics from its ledger. */
  public static Behavior<Command> verify(LoadSettings settings, Parts parts) {
    return Behaviors.setup(
        context ->
            Behaviors.withTimers(
                timers ->
                    new LoadRun(context, timers, settings, parts).readRows(settings.settle())));
  }

  private Behavior<Command> prepare(LedgerFile ledger) {
    runTask(settings.settle(), Session::createTable, Prepared::new);
    return Behaviors.receiveMessage(
        command ->
            switch (command) {
              case Prepared(RetriedTask.Result<Session> result) ->
                  result.done().isPresent() ? begin(ledger) : failedToStart(result.failure());
              case Stop now -> conclude(Optional.empty());
              case Progress stray -> Behaviors.same();
            });
  }

  private Behavior<Command> failedToStart(String failure) {
    recorder.tell(new Recorder.Announce("nothing was written: " + failure));
    return conclude(Optional.empty());
  }

  private Behavior<Command> begin(LedgerFile ledger) {
    recorder.tell(Recorder.Phase.WRITING_BEGAN);
    Sender sender = new Sender(ledger);
    List<ActorRef<PrimaryFinder.Command>> finders =
        settings.pinned()
            ? parts.hosts().stream().map(host -> spawnFinder(List.of(host))).toList()
            : List.of(finder);
    List<ActorRef<RowWriter.Command>> writers =
        IntStream.rangeClosed(1, settings.writers())
            .mapToObj(
                number -> spawnWriter(number, sender, finders.get((number - 1) % finders.size())))
            .toList();
    IntStream.rangeClosed(1, settings.readers().count())
        .forEach(number -> spawnReader(number, sender));
    timers.startSingleTimer(Tick.TIME_IS_UP, settings.duration());
    return writing(writers, writers.size());
  }

  private void spawnReader(int number, Sender sender) {
    RowReader.Setup setup =
        new RowReader.Setup(
            settings.run(),
            number,
            settings.readShare(number),
            parts.database(),
            sender::newest,
            recorder);
    readers.add(context.spawn(RowReader.create(setup), "reader-" + number));
  }

  private ActorRef<RowWriter.Command> spawnWriter(
      int number, Sender sender, ActorRef<PrimaryFinder.Command> guide) {
    RowWriter.Setup setup =
        new RowWriter.Setup(
            settings.run(),
            number,
            settings.share(number),
            parts.database(),
            sender,
            guide,
            recorder);
    ActorRef<RowWriter.Command> writer = context.spawn(RowWriter.create(setup), "writer-" + number);
    context.watchWith(writer, new WriterStopped());
    return writer;
  }

  private Behavior<Command> writing(List<ActorRef<RowWriter.Command>> writers, int alive) {
    return Behaviors.receiveMessage(
        command ->
            switch (command) {
              case WriterStopped one -> alive > 1 ? writing(writers, alive - 1) : ended(false);
              case Tick.TIME_IS_UP -> drain(writers, alive, false);
              case Stop now -> drain(writers, alive, true);
              case Progress stray -> Behaviors.same();
            });
  }

  private Behavior<Command> drain(
      List<ActorRef<RowWriter.Command>> writers, int alive, boolean hurried) {
    timers.cancel(Tick.TIME_IS_UP);
    writers.forEach(writer -> writer.tell(RowWriter.Stop.NOW));
    // Waits for rows that are being written, but not longer than their socket timeout.
    timers.startSingleTimer(
        Tick.OVERDUE, hurried ? Duration.ofSeconds(1) : settings.socketTimeout().plusSeconds(2));
    return draining(alive, hurried);
  }

  private Behavior<Command> draining(int alive, boolean hurried) {
    return Behaviors.receiveMessage(
        command ->
            switch (command) {
              case WriterStopped one -> alive > 1 ? draining(alive - 1, hurried) : ended(hurried);
              case Tick.OVERDUE -> ended(hurried);
              case Stop now -> draining(alive, true);
              case Progress stray -> Behaviors.same();
            });
  }

  private Behavior<Command> ended(boolean hurried) {
    timers.cancelAll();
    recorder.tell(Recorder.Phase.WRITING_ENDED);
    // Stop the readers only after the recorder has stopped measuring. Otherwise the time without
    // reads would count as an outage.
    readers.forEach(reader -> reader.tell(RowReader.Stop.NOW));
    return readRows(hurried ? min(DEADLINE_AFTER_STOP, settings.settle()) : settings.settle());
  }

  private Behavior<Command> readRows(Duration limit) {
    runTask(limit, session -> session.read(parts.statistics().run()), Read::new);
    return Behaviors.receiveMessage(
        command ->
            switch (command) {
              case Read(RetriedTask.Result<PresentRows> result) ->
                  conclude(
                      result
                          .done()
                          .map(d -> new Recorder.Evidence(d.address().toString(), d.value())));
              case Stop now -> {
                timers.startSingleTimer(Tick.OVERDUE, DEADLINE_AFTER_STOP);
                yield Behaviors.same();
              }
              case Tick.OVERDUE -> conclude(Optional.empty());
              case Progress stray -> Behaviors.same();
            });
  }

  private Behavior<Command> conclude(Optional<Recorder.Evidence> evidence) {
    recorder.tell(
        new Recorder.Conclude(evidence, context.messageAdapter(Report.class, Reported::new)));
    return Behaviors.receiveMessage(
        command -> {
          if (command instanceof Reported reported) {
            parts.result().accept(reported.report());
            return Behaviors.stopped();
          }
          return Behaviors.same();
        });
  }

  private <T> void runTask(
      Duration limit,
      Function<Session, CompletionStage<T>> call,
      Function<RetriedTask.Result<T>, Command> toCommand) {
    context.spawnAnonymous(
        RetriedTask.create(
            new RetriedTask.Task<>(limit, call),
            parts.database(),
            finder,
            result -> context.getSelf().tell(toCommand.apply(result))));
  }

  private static Duration min(Duration left, Duration right) {
    return left.compareTo(right) < 0 ? left : right;
  }
}
