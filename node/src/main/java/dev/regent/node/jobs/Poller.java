package dev.regent.node.jobs;

import java.time.Duration;
import java.util.concurrent.CompletionStage;
import java.util.function.BiConsumer;
import java.util.function.Supplier;
import org.apache.pekko.actor.typed.Behavior;
import org.apache.pekko.actor.typed.javadsl.Behaviors;
import org.apache.pekko.actor.typed.javadsl.TimerScheduler;
import org.jspecify.annotations.Nullable;

/**
 * An actor that polls. It repeats its query one period after the last answer, or earlier on
 * request.
 */
public final class Poller {
  /** The longest delay after a failed query. */
  private static final Duration RETRY = Duration.ofSeconds(5);

  private final Runnable question;
  private final TimerScheduler<Command> timers;

  private Poller(Runnable question, TimerScheduler<Command> timers) {
    this.question = question;
    this.timers = timers;
  }

  /** Messages to this actor. */
  public sealed interface Command {}

  /** Changes the period. */
  public record Every(Duration period) implements Command {}

  /** Requests a query after this time, even if the period has not passed. */
  public record Within(Duration time) implements Command {}

  private enum Tick implements Command {
    PERIOD,
    /**
     * The timer for the first of several {@code Within} requests. Later requests do not restart
     * this timer, so they cannot delay the query for ever.
     */
    FIRST,
    /**
     * The timer for the most recent {@code Within} request. It causes a second query, because that
     * request may concern a change that the query for the first request was too early to see.
     */
    LAST
  }

  /**
   * The result of a query has arrived.
   *
   * @param listener passes the result to the listener; it is run on this actor's thread
   */
  private record Answered(Runnable listener, boolean failed) implements Command {}

  private enum Asking {
    NOTHING,
    /** A query is in progress. */
    ONCE,
    /**
     * A query is in progress, and must be repeated because something may have changed since it
     * began.
     */
    TWICE
  }

  /**
   * Creates the actor.
   *
   * @param first the delay before the first query
   * @param listener receives each answer or failure; called by one thread at a time
   */
  public static <T> Behavior<Command> create(
      Duration first,
      Duration period,
      Supplier<CompletionStage<T>> question,
      BiConsumer<@Nullable T, @Nullable Throwable> listener) {
    return Behaviors.setup(
        context ->
            Behaviors.withTimers(
                timers -> {
                  Runnable ask =
                      () ->
                          context.pipeToSelf(
                              question.get(),
                              (answer, failure) ->
                                  new Answered(
                                      () -> listener.accept(answer, failure), failure != null));
                  Poller repeated = new Poller(ask, timers);
                  if (first.isZero()) {
                    return repeated.ask(period);
                  }
                  timers.startSingleTimer(Tick.PERIOD, first);
                  return repeated.in(period, Asking.NOTHING);
                }));
  }

  private Behavior<Command> ask(Duration period) {
    timers.cancel(Tick.PERIOD);
    question.run();
    return in(period, Asking.ONCE);
  }

  private Behavior<Command> in(Duration period, Asking asking) {
    return Behaviors.receiveMessage(
        command ->
            switch (command) {
              case Answered(Runnable listener, boolean failed) -> {
                listener.run();
                if (asking == Asking.TWICE) {
                  yield ask(period);
                }
                boolean retries = failed && period.compareTo(RETRY) > 0;
                timers.startTimerWithFixedDelay(Tick.PERIOD, retries ? RETRY : period);
                yield in(period, Asking.NOTHING);
              }
              case Every(Duration other) -> {
                if (timers.isTimerActive(Tick.PERIOD)) {
                  timers.startTimerWithFixedDelay(Tick.PERIOD, other);
                }
                yield in(other, asking);
              }
              case Within(Duration time) when !time.isZero() -> {
                Tick tick = timers.isTimerActive(Tick.FIRST) ? Tick.LAST : Tick.FIRST;
                timers.startSingleTimer(tick, time);
                yield Behaviors.same();
              }
              case Within now -> askAgain(period, asking);
              case Tick due -> askAgain(period, asking);
            });
  }

  private Behavior<Command> askAgain(Duration period, Asking asking) {
    return asking == Asking.NOTHING ? ask(period) : in(period, Asking.TWICE);
  }
}
