package dev.regent.node.network.gossip;

import com.typesafe.config.Config;
import dev.regent.node.network.gossip.RingPolicy.Standing;
import dev.regent.node.network.gossip.RingPolicy.Transition;
import dev.regent.node.network.gossip.RingSystem.Blueprint;
import dev.regent.node.network.pekko.ActorSystems;
import dev.regent.node.runtime.Failures;
import dev.regent.protocol.messages.Answer;
import dev.regent.protocol.values.MemberId;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import org.apache.pekko.Done;
import org.apache.pekko.actor.typed.ActorRef;
import org.apache.pekko.actor.typed.Behavior;
import org.apache.pekko.actor.typed.DispatcherSelector;
import org.apache.pekko.actor.typed.PostStop;
import org.apache.pekko.actor.typed.PreRestart;
import org.apache.pekko.actor.typed.Signal;
import org.apache.pekko.actor.typed.javadsl.AbstractMatchingBehavior;
import org.apache.pekko.actor.typed.javadsl.ActorContext;
import org.apache.pekko.actor.typed.javadsl.Behaviors;
import org.apache.pekko.actor.typed.javadsl.TimerScheduler;

/**
 * Keeps this node in the gossip ring and reports which members are unreachable. The ring is the
 * Pekko cluster in which the members monitor each other.
 *
 * <p>This actor runs in the node's main actor system, called the control system. Gossip runs in a
 * second actor system, the {@link RingSystem}. This actor replaces the ring system whenever the
 * node has to join a ring again. {@link RingPolicy} decides when the node does so, and which ring
 * it joins.
 */
public final class Membership extends AbstractMatchingBehavior<Membership.Command> {
  private static final Duration ANSWER_TIMEOUT = Duration.ofSeconds(1);
  private static final Duration JOIN_TIMEOUT = Duration.ofSeconds(10);
  private static final Duration RETRY_DELAY = Duration.ofSeconds(1);

  public sealed interface Command {}

  /**
   * Leaves the ring before the node stops. The reply is sent within two seconds, and then the ring
   * system and this actor stop.
   */
  public record Leave(ActorRef<Done> replyTo) implements Command {}

  private enum Tick implements Command {
    START,
    ASK,
    ENTRY_OVERDUE
  }

  private record Started(RingSystem system) implements Command {}

  private record StartFailed(Throwable failure) implements Command {}

  private record Reported(GossipSensor.Report report) implements Command {}

  private record Answered(long round, Map<MemberId, Answer.Known> answers) implements Command {}

  private record Claimed(long number, Map<MemberId, Answer> answers) implements Command {}

  private final Blueprint blueprint;
  private final Witnesses witnesses;
  private final RingListener listener;
  private final RingPolicy policy;
  private final TimerScheduler<Command> timers;
  private final RingSystems systems;

  private Standing standing = new RingPolicy.Renewing();
  private long round;
  private GossipSensor.Seen seen = GossipSensor.Seen.nothing(0);
  private Set<MemberId> reportedLost = Set.of();

  private Membership(
      ActorContext<Command> context,
      TimerScheduler<Command> timers,
      Duration startDelay,
      Blueprint blueprint,
      Witnesses witnesses,
      RingListener listener) {
    super(context);
    this.timers = timers;
    this.blueprint = blueprint;
    this.witnesses = witnesses;
    this.listener = listener;
    this.policy = new RingPolicy(blueprint.ringMembers());
    this.systems =
        new RingSystems(
            blueprint,
            listener,
            context.messageAdapter(GossipSensor.Report.class, Reported::new),
            context.getSystem().dispatchers().lookup(DispatcherSelector.blocking()));
    context.setLoggerName(Membership.class);
    // After a restart of this actor, the listener still holds the previous ring number and
    // unreachable members. Reset both.
    listener.ring(0);
    listener.lost(reportedLost);
    awaitStart(
        systems.start(
            new CompletableFuture<Done>()
                .completeOnTimeout(Done.done(), startDelay.toMillis(), TimeUnit.MILLISECONDS)));
  }

  /**
   * Creates the actor, which joins or forms a ring.
   *
   * @param startDelay how long to wait first, so that more urgent work gets the CPU
   * @param downAfter how long a member may be unreachable before it is removed from the ring
   */
  public static Behavior<Command> create(
      ActorSystems systems,
      Duration startDelay,
      Duration downAfter,
      CurrentMembers currentMembers,
      Witnesses witnesses,
      RingListener listener) {
    RingMembers ringMembers = new RingMembers(currentMembers);
    return Behaviors.setup(
        context ->
            Behaviors.withTimers(
                timers -> {
                  Config node = context.getSystem().settings().config();
                  Blueprint blueprint = new Blueprint(ringMembers, downAfter, systems, node);
                  return new Membership(
                      context, timers, startDelay, blueprint, witnesses, listener);
                }));
  }

  @Override
  public Behavior<Command> onMessage(Command command) {
    return switch (command) {
      case Tick.START -> {
        awaitStart(systems.start(CompletableFuture.completedFuture(Done.done())));
        yield this;
      }
      case Started(RingSystem system) -> started(system);
      case StartFailed(Throwable failure) -> {
        getContext().getLog().warn("cannot start gossip, retrying: {}", Failures.describe(failure));
        timers.startSingleTimer(Tick.START, RETRY_DELAY);
        yield this;
      }
      case Reported(GossipSensor.Report report) when report.generation() != systems.generation() ->
          this;
      case Reported(GossipSensor.Expelled expelled) ->
          on(new RingPolicy.Expelled(expelled.reason()));
      case Reported(GossipSensor.Seen now) -> {
        boolean entered = now.up() && !seen.up();
        seen = now;
        yield entered ? on(new RingPolicy.Entered()) : reportLost();
      }
      case Tick.ASK -> {
        if (!policy.isWhole(standing, seen.reached())) {
          ask();
        }
        yield this;
      }
      case Answered answered when answered.round() != round -> this;
      case Answered(long asked, Map<MemberId, Answer.Known> answers) ->
          on(new RingPolicy.Heard(answers, seen.reached()));
      case Claimed(long number, Map<MemberId, Answer> answers) ->
          standing.equals(new RingPolicy.Claiming(number))
              ? on(new RingPolicy.Claimed(answers))
              : this;
      case Tick.ENTRY_OVERDUE -> on(new RingPolicy.Overdue(seen.welcomed()));
      case Leave(ActorRef<Done> replyTo) -> leave(replyTo);
    };
  }

  /** Stops without leaving the ring, so the other members see this node as crashed. */
  @Override
  public Behavior<Command> onSignal(Signal signal) {
    if (signal instanceof PostStop || signal instanceof PreRestart) {
      systems.terminate();
    }
    return this;
  }

  private Behavior<Command> on(RingPolicy.Event event) {
    long before = standing.ring();
    Transition transition = policy.decide(standing, event);
    standing = transition.next();
    if (standing.ring() != before) {
      if (standing.ring() != 0) {
        // Leaving a ring is logged elsewhere, together with the reason.
        getContext()
            .getLog()
            .info("watching the other members by gossip (ring {})", standing.ring());
      }
      listener.ring(standing.ring());
    }
    reportLost();
    perform(transition.move());
    return this;
  }

  private void perform(RingPolicy.Move move) {
    switch (move) {
      case RingPolicy.Nothing nothing -> {}
      case RingPolicy.Ask(Duration after) -> askAfter(after);
      case RingPolicy.Claim(long number) ->
          getContext()
              .pipeToSelf(
                  witnesses.claim(number, ANSWER_TIMEOUT),
                  (answers, failure) -> new Claimed(number, failure == null ? answers : Map.of()));
      case RingPolicy.Form form -> enter(RingSystem::form);
      case RingPolicy.Join(List<MemberId> through) ->
          enter(
              system ->
                  system.join(
                      through.stream()
                          .flatMap(member -> blueprint.ringMembers().addressOf(member).stream())
                          .toList()));
      case RingPolicy.Renew(String reason) -> renew(reason);
    }
  }

  private void askAfter(Duration after) {
    round++; // A new round discards the answers to earlier requests.
    if (after.isZero()) {
      ask();
    } else {
      timers.startTimerWithFixedDelay(Tick.ASK, after);
    }
  }

  private void ask() {
    timers.cancel(Tick.ASK);
    long asked = round;
    getContext()
        .pipeToSelf(
            witnesses.inquire(ANSWER_TIMEOUT),
            (answers, failure) -> new Answered(asked, failure == null ? answers : Map.of()));
  }

  private void enter(Consumer<RingSystem> way) {
    systems.ready().ifPresent(way);
    timers.startSingleTimer(Tick.ENTRY_OVERDUE, JOIN_TIMEOUT);
  }

  private void renew(String reason) {
    getContext().getLog().info("restarting gossip: {}", reason);
    round++;
    timers.cancelAll();
    awaitStart(systems.renew());
    seen = GossipSensor.Seen.nothing(systems.generation());
    reportLost();
  }

  private void awaitStart(CompletionStage<RingSystem> starting) {
    getContext()
        .pipeToSelf(
            starting,
            (system, failure) -> failure == null ? new Started(system) : new StartFailed(failure));
  }

  private Behavior<Command> started(RingSystem system) {
    long current = systems.generation();
    getContext()
        .pipeToSelf(
            system.whenTerminated(),
            (done, failure) ->
                new Reported(new GossipSensor.Expelled(current, "its actor system terminated")));
    systems.started(system);
    return on(new RingPolicy.Renewed());
  }

  private Behavior<Command> leave(ActorRef<Done> replyTo) {
    getContext().getLog().info("leaving the members' gossip");
    if (standing.ring() != 0) {
      listener.ring(0);
    }
    standing = new RingPolicy.Renewing();
    reportLost();
    // The ring system is terminated when this actor stops.
    systems.leave().thenAccept(replyTo::tell);
    return Behaviors.stopped();
  }

  private Behavior<Command> reportLost() {
    Set<MemberId> lost = standing.ring() == 0 ? Set.of() : seen.lost();
    if (!lost.equals(reportedLost)) {
      reportedLost = lost;
      listener.lost(lost);
    }
    return this;
  }
}
