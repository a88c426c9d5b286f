package dev.regent.node.jobs;

import dev.regent.node.runtime.Failures;
import dev.regent.node.runtime.FrequentCalls;
import java.time.Duration;
import java.util.Optional;
import java.util.function.BooleanSupplier;
import org.apache.pekko.actor.typed.ActorRef;
import org.apache.pekko.actor.typed.Behavior;
import org.apache.pekko.actor.typed.PostStop;
import org.apache.pekko.actor.typed.PreRestart;
import org.apache.pekko.actor.typed.javadsl.Behaviors;
import org.apache.pekko.actor.typed.javadsl.TimerScheduler;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * An actor that repeats a {@link Job}. Each run blocks on another thread, and is interrupted at its
 * deadline. The next run begins only after that thread has returned, so runs never overlap, and a
 * job that hangs occupies one thread.
 */
public final class PeriodicJob {
  private static final Logger LOG = LoggerFactory.getLogger(PeriodicJob.class);

  /** The shortest pause after a skipped run. More frequent checks would wake an idle node. */
  private static final Duration PAUSE_AFTER_SKIP = Duration.ofSeconds(1);

  /**
   * When a job runs.
   *
   * @param actor the name of the actor, such as {@code backup-schedule}
   * @param pause the time to wait before each run
   * @param isNeeded whether a run has anything to do. It must not block, and saves waking a thread
   */
  public record Plan(
      String actor, Job job, Duration pause, Duration deadline, BooleanSupplier isNeeded) {
    public Plan(String actor, Job job, Duration pause, Duration deadline) {
      this(actor, job, pause, deadline, () -> true);
    }
  }

  /** Messages to this actor. */
  public sealed interface Command {}

  private enum Tick implements Command {
    DUE,
    OVERDUE
  }

  private record Ended(Optional<Throwable> failure) implements Command {}

  private final Plan plan;
  private final JobHealth health;
  private final ActorRef<Command> self;
  private final TimerScheduler<Command> timers;

  private PeriodicJob(
      Plan plan, JobHealth health, ActorRef<Command> self, TimerScheduler<Command> timers) {
    this.plan = plan;
    this.health = health;
    this.self = self;
    this.timers = timers;
  }

  public static Behavior<Command> create(Plan plan, JobHealth health) {
    return Behaviors.setup(
        context ->
            Behaviors.withTimers(
                timers -> new PeriodicJob(plan, health, context.getSelf(), timers).waiting()));
  }

  private Behavior<Command> waiting() {
    return waiting(plan.pause());
  }

  private Behavior<Command> waiting(Duration pause) {
    // Unlike a single timer, a repeated one shares its wakeups with the heartbeats.
    timers.startTimerWithFixedDelay(Tick.class, Tick.DUE, pause);
    return Behaviors.receiveMessage(
        command -> command == Tick.DUE ? startIfNeeded(pause) : Behaviors.same());
  }

  private Behavior<Command> startIfNeeded(Duration pause) {
    if (!plan.isNeeded().getAsBoolean()) {
      health.skipped(plan.job().name());
      return pause.compareTo(PAUSE_AFTER_SKIP) < 0 ? waiting(PAUSE_AFTER_SKIP) : Behaviors.same();
    }
    Run run = new Run();
    var unused = FrequentCalls.run(run);
    timers.startSingleTimer(Tick.class, Tick.OVERDUE, plan.deadline());
    return running(run, false);
  }

  private Behavior<Command> running(Run run, boolean isOverdue) {
    return Behaviors.receive(
        (context, command) ->
            switch (command) {
              case Tick overdue -> {
                LOG.warn("{} did not finish in time, and is interrupted", plan.job().name());
                health.overdue(plan.job().name(), plan.deadline());
                run.interrupt();
                yield running(run, true);
              }
              // The status keeps showing the hang until a later run has succeeded.
              case Ended ended when isOverdue -> waiting();
              case Ended(Optional<Throwable> failure) -> {
                failure.ifPresentOrElse(this::report, () -> health.succeeded(plan.job().name()));
                yield waiting();
              }
            },
        (context, signal) -> {
          if (signal instanceof PostStop || signal instanceof PreRestart) {
            run.interrupt();
          }
          return Behaviors.same();
        });
  }

  private void report(Throwable failure) {
    String name = plan.job().name();
    LOG.warn("{} failed, and will be retried: {}", name, Failures.describe(failure));
    health.failed(name, name + ": " + Failures.describe(failure));
  }

  /** One run. Unlike a canceled {@code Future}, it always reports when its thread has returned. */
  private final class Run implements Runnable {
    private @Nullable Thread thread;
    private boolean isInterrupted;

    @Override
    public void run() {
      Optional<Throwable> failure = Optional.empty();
      try {
        runOn(Thread.currentThread());
        plan.job().action().run();
      } catch (Throwable e) { // The job must run again even after an Error.
        failure = Optional.of(e);
      }
      runOn(null);
      self.tell(new Ended(failure));
    }

    private synchronized void runOn(@Nullable Thread next) {
      thread = next;
      if (isInterrupted) {
        interrupt();
      }
    }

    synchronized void interrupt() {
      isInterrupted = true;
      if (thread != null) {
        thread.interrupt();
      }
    }
  }
}
