package dev.regent.writer.load;

import dev.regent.writer.load.postgres.Address;
import dev.regent.writer.load.postgres.Database;
import dev.regent.writer.load.postgres.Session;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Consumer;
import java.util.function.Function;
import org.apache.pekko.actor.typed.ActorRef;
import org.apache.pekko.actor.typed.Behavior;
import org.apache.pekko.actor.typed.javadsl.ActorContext;
import org.apache.pekko.actor.typed.javadsl.Behaviors;
import org.apache.pekko.actor.typed.javadsl.TimerScheduler;

/** Retries an idempotent task on the primary until it succeeds or its time limit expires. */
final class RetriedTask<T> {
  /**
   * The task to run.
   *
   * @param limit the total time allowed, including the search for the primary
   */
  record Task<T>(Duration limit, Function<Session, CompletionStage<T>> call) {}

  /**
   * The result of the task.
   *
   * @param done the task's successful result; empty if the time limit expired
   * @param failure why the last attempt failed
   */
  record Result<T>(Optional<Done<T>> done, String failure) {}

  record Done<T>(Address address, T value) {}

  private sealed interface Command<T> {}

  private record Directed<T>(PrimaryFinder.Primary primary) implements Command<T> {}

  private record Succeeded<T>(Done<T> done) implements Command<T> {}

  private record Missed<T>(String failure) implements Command<T> {}

  private record Again<T>() implements Command<T> {}

  private record TimeIsUp<T>() implements Command<T> {}

  private static final Duration RETRY_INTERVAL = Duration.ofMillis(50);

  private final ActorContext<Command<T>> context;
  private final TimerScheduler<Command<T>> timers;
  private final Task<T> task;
  private final Database database;
  private final ActorRef<PrimaryFinder.Command> finder;
  private final Consumer<Result<T>> answer;
  private final PrimaryFinder.Find question;
  private String failure = "no primary was found";

  private RetriedTask(
      ActorContext<Command<T>> context,
      TimerScheduler<Command<T>> timers,
      Task<T> task,
      Database database,
      ActorRef<PrimaryFinder.Command> finder,
      Consumer<Result<T>> answer) {
    this.context = context;
    this.timers = timers;
    this.task = task;
    this.database = database;
    this.finder = finder;
    this.answer = answer;
    this.question =
        new PrimaryFinder.Find(
            context.messageAdapter(PrimaryFinder.Primary.class, Directed::new), Optional.empty());
  }

  /**
   * Creates an actor that passes the result to {@code answer} once, on the actor's thread, and
   * stops.
   */
  static <T> Behavior<?> create(
      Task<T> task,
      Database database,
      ActorRef<PrimaryFinder.Command> finder,
      Consumer<Result<T>> answer) {
    return Behaviors.<Command<T>>setup(
        context ->
            Behaviors.withTimers(
                timers ->
                    new RetriedTask<>(context, timers, task, database, finder, answer).begin()));
  }

  private Behavior<Command<T>> begin() {
    finder.tell(question);
    timers.startSingleTimer(new TimeIsUp<>(), task.limit());
    return Behaviors.receiveMessage(this::next);
  }

  private Behavior<Command<T>> next(Command<T> command) {
    switch (command) {
      case Directed<T>(PrimaryFinder.Primary primary) ->
          context.pipeToSelf(
              run(task, database, primary),
              (done, thrown) ->
                  thrown == null ? new Succeeded<>(done) : new Missed<>(Database.cause(thrown)));
      case Missed<T>(String why) -> {
        failure = why;
        timers.startSingleTimer(new Again<>(), RETRY_INTERVAL);
      }
      case Again<T> again -> finder.tell(question);
      case Succeeded<T>(Done<T> done) -> {
        answer.accept(new Result<>(Optional.of(done), failure));
        return Behaviors.stopped();
      }
      case TimeIsUp<T> up -> {
        finder.tell(new PrimaryFinder.Forget(question.replyTo()));
        answer.accept(new Result<>(Optional.empty(), failure));
        return Behaviors.stopped();
      }
    }
    return Behaviors.same();
  }

  private static <T> CompletionStage<Done<T>> run(
      Task<T> task, Database database, PrimaryFinder.Primary primary) {
    return primary
        .session()
        .<CompletionStage<Session>>map(CompletableFuture::completedStage)
        .orElseGet(() -> database.connect(primary.address(), Database.CONNECT_DEADLINE))
        .thenCompose(
            session ->
                task.call()
                    .apply(session)
                    .whenComplete((value, failure) -> session.close())
                    .thenApply(value -> new Done<>(primary.address(), value)));
  }
}
