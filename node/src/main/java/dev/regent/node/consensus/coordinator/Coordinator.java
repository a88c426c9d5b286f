package dev.regent.node.consensus.coordinator;

import dev.regent.core.decision.FailoverPolicy;
import dev.regent.core.decision.state.Effect;
import dev.regent.core.decision.state.Event;
import dev.regent.core.decision.state.Moment;
import dev.regent.core.decision.state.Pace;
import dev.regent.core.decision.state.Rules;
import dev.regent.core.decision.state.State;
import dev.regent.core.decision.state.Transition;
import dev.regent.core.report.StatusBuilder;
import dev.regent.protocol.messages.MemberStatus;
import java.util.function.Consumer;
import org.apache.pekko.actor.typed.ActorRef;
import org.apache.pekko.actor.typed.Behavior;
import org.apache.pekko.actor.typed.javadsl.ActorContext;
import org.apache.pekko.actor.typed.javadsl.Behaviors;
import org.apache.pekko.actor.typed.javadsl.TimerScheduler;

/**
 * Holds this member's state and asks {@link FailoverPolicy} what to do. Its child actors are
 * sensors, which report events, and actuators, which carry out the resulting effects.
 */
public final class Coordinator {

  public sealed interface Command {}

  /** A report from a sensor or an actuator. */
  public record Happened(Event event) implements Command {}

  /** A request for this member's status. */
  public record Describe(ActorRef<MemberStatus> to) implements Command {}

  /** Makes later decisions use these durations. */
  public record SetTiming(Rules.Timing timing) implements Command {}

  private static final Happened TICK = new Happened(new Event.Ticked());

  private final Rules rules;
  private final Observer observer;
  private final Consumer<Effect.ToActuator> actuators;
  private final ActorContext<Command> context;
  private final TimerScheduler<Command> timers;

  private Coordinator(
      Rules rules,
      Observer observer,
      Consumer<Effect.ToActuator> actuators,
      ActorContext<Command> context,
      TimerScheduler<Command> timers) {
    this.rules = rules;
    this.observer = observer;
    this.actuators = actuators;
    this.context = context;
    this.timers = timers;
  }

  /** Creates the sensors and actuators. */
  @FunctionalInterface
  public interface Actors {
    /**
     * Spawns the sensors and actuators as the coordinator's children.
     *
     * @param events receives the sensors' reports
     * @return a consumer that passes each effect to its actuator. It must not block, because that
     *     would delay all decisions
     */
    Consumer<Effect.ToActuator> spawn(ActorContext<Command> context, ActorRef<Event> events);
  }

  /** Receives each decision after its effects have been passed on. */
  @FunctionalInterface
  public interface Observer {
    /**
     * Called for each decision. It must not block or throw, because it runs in the coordinator.
     *
     * @param now monotonic nanoseconds
     */
    void decided(State before, Event event, State after, long now);
  }

  /**
   * Creates a coordinator with its sensors and actuators. The coordinator stops when any of them
   * stops.
   */
  public static Behavior<Command> create(Rules rules, Observer observer, Actors actors) {
    return Behaviors.setup(
        context ->
            Behaviors.withTimers(
                timers -> {
                  context.setLoggerName(Coordinator.class);
                  ActorRef<Event> events = context.messageAdapter(Event.class, Happened::new);
                  Consumer<Effect.ToActuator> actuators = actors.spawn(context, events);
                  timers.startTimerWithFixedDelay(TICK, Pace.BRISK.deadlines());
                  actuators.accept(new Effect.PollReplication(Pace.BRISK.replication()));
                  return new Coordinator(rules, observer, actuators, context, timers)
                      .in(State.initial(new Moment(System.nanoTime())), Pace.BRISK);
                }));
  }

  private Behavior<Command> in(State state, Pace pace) {
    return Behaviors.receiveMessage(
        command ->
            switch (command) {
              case Happened(Event event) -> {
                long now = System.nanoTime();
                Transition transition = FailoverPolicy.decide(rules, state, event, new Moment(now));
                transition.effects().forEach(this::perform);
                observer.decided(state, event, transition.next(), now);
                Pace next = pace.after(rules, state, event, transition.next(), new Moment(now));
                if (!next.deadlines().equals(pace.deadlines())) {
                  timers.startTimerWithFixedDelay(TICK, next.deadlines());
                }
                if (!next.replication().equals(pace.replication())) {
                  actuators.accept(new Effect.PollReplication(next.replication()));
                }
                yield in(transition.next(), next);
              }
              case SetTiming(Rules.Timing timing) ->
                  new Coordinator(rules.withTiming(timing), observer, actuators, context, timers)
                      .in(state, pace);
              case Describe(ActorRef<MemberStatus> to) -> {
                to.tell(StatusBuilder.of(rules, state, new Moment(System.nanoTime())));
                yield Behaviors.same();
              }
            });
  }

  private void perform(Effect effect) {
    switch (effect) {
      case Effect.Log(boolean alarming, String sentence) -> {
        if (alarming) {
          context.getLog().warn(sentence);
        } else {
          context.getLog().info(sentence);
        }
      }
      case Effect.ToActuator instruction -> {
        context.getLog().debug("{}", instruction);
        actuators.accept(instruction);
      }
    }
  }
}
