package dev.regent.node.witness;

import dev.regent.node.decision.state.Event;
import dev.regent.node.messaging.Peers;
import dev.regent.node.runtime.EventLoop;
import dev.regent.protocol.messages.Answer;
import dev.regent.protocol.messages.Reply;
import dev.regent.protocol.messages.Request;
import dev.regent.protocol.values.Epoch;
import dev.regent.protocol.values.MemberId;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.Optional;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import org.apache.pekko.actor.typed.ActorRef;
import org.apache.pekko.actor.typed.Behavior;
import org.apache.pekko.actor.typed.javadsl.Behaviors;
import org.apache.pekko.actor.typed.javadsl.TimerScheduler;

/**
 * The actor that votes for this member. It sends the answers of {@link Voter} once the record is on
 * disk, and reports changes to the coordinator. While the record is written, further commands wait
 * in their order.
 */
public final class Witness {
  /** So many requests wait for the disk. Further ones are lost, and their senders repeat them. */
  private static final int MOST_WAITING = 1000;

  public sealed interface Command {}

  /** A request from any member, including this one. */
  public record Asked(MemberId from, Request.ToWitness request, Consumer<Answer> reply)
      implements Command {}

  /** Records that this member has detached for this epoch, then informs the coordinator. */
  public record Detach(Epoch epoch) implements Command {}

  /** This member has joined this gossip ring; 0 if it is in none. */
  public record JoinedRing(long number) implements Command {}

  private record Answered(Reply reply) implements Command {}

  private enum Moment implements Command {
    TO_INQUIRE,
    WRITE_ENDED
  }

  private record Mind(WitnessRecord record, Voter.Memory memory) {}

  /**
   * What a command leads to.
   *
   * @param say runs when the next record is on disk
   * @param otherwise applies if the disk refuses that record
   */
  private record Step(Mind next, Runnable say, Mind otherwise) {}

  private final WitnessIdentity identity;
  private final RecordStore store;
  private final ActorRef<Event> coordinator;
  private final ActorRef<Command> self;
  private final Queue<Command> waiting = new ArrayDeque<>(1);

  private Witness(
      WitnessIdentity identity,
      RecordStore store,
      ActorRef<Event> coordinator,
      ActorRef<Command> self) {
    this.identity = identity;
    this.store = store;
    this.coordinator = coordinator;
    this.self = self;
  }

  /**
   * Creates a witness.
   *
   * @param trouble receives, on any thread, why the record cannot be written, and an empty text
   *     when it can be written again
   * @throws IllegalStateException inside the actor, if {@link #verify} would throw it. The node
   *     must then exit, because the record may contain a promise
   */
  public static Behavior<Command> create(
      WitnessIdentity identity,
      Peers peers,
      ActorRef<Event> coordinator,
      Consumer<String> trouble) {
    return Behaviors.setup(
        context -> {
          context.setLoggerName(Witness.class);
          RecordStore store = store(identity, trouble);
          Witness witness = new Witness(identity, store, coordinator, context.getSelf());
          Voter.Memory memory = Voter.Memory.begin(EventLoop.awakeNanos());
          Optional<WitnessRecord> record = store.resume();
          if (record.isPresent()) {
            return witness.start(record.get(), memory);
          }
          return Behaviors.withTimers(
              timers -> {
                timers.startTimerWithFixedDelay(
                    Moment.TO_INQUIRE, Duration.ZERO, SilentStart.AGAIN);
                return witness.silent(new SilentStart(identity, store, peers), memory, timers);
              });
        });
  }

  /**
   * Reads the record and checks that it belongs to this member. Blocks.
   *
   * @throws IllegalStateException if it belongs to another member, is damaged, has another format
   *     or is not accessible. It is never replaced, because it may contain a promise
   */
  public static void verify(WitnessIdentity identity) {
    var unused = store(identity, trouble -> {}).find();
  }

  private static RecordStore store(WitnessIdentity identity, Consumer<String> trouble) {
    return new RecordStore(identity.record(), identity.cluster(), identity.me(), trouble);
  }

  private Behavior<Command> silent(
      SilentStart silence, Voter.Memory memory, TimerScheduler<Command> timers) {
    return Behaviors.receive(
        (context, command) -> {
          switch (command) {
            case Moment due -> silence.inquire(context.messageAdapter(Reply.class, Answered::new));
            case Answered(Reply reply) -> {
              Optional<WitnessRecord> record = silence.recover(reply);
              if (record.isPresent()) {
                timers.cancelAll();
                return start(record.get(), memory);
              }
            }
            case Asked asked ->
                asked.reply().accept(silence.answer(asked.request(), memory.ring()));
            case JoinedRing(long number) -> {
              return silent(silence, memory.inRing(number), timers);
            }
            case Detach detach -> {}
          }
          return Behaviors.same();
        });
  }

  private Behavior<Command> start(WitnessRecord record, Voter.Memory memory) {
    tell(record);
    return answering(new Mind(record, memory));
  }

  /** Handles the commands that wait, until one of them needs the disk. */
  private Behavior<Command> answering(Mind before) {
    Mind mind = before;
    for (Command command = waiting.poll(); command != null; command = waiting.poll()) {
      Step step = step(mind, command);
      if (!step.next().record().equals(mind.record())) {
        return writing(step);
      }
      step.say().run();
      mind = step.next();
    }
    Mind idle = mind;
    return Behaviors.receiveMessage(
        command -> {
          waiting.add(command);
          return answering(idle);
        });
  }

  /** S2: says nothing until the disk has taken the record, or refused it. */
  private Behavior<Command> writing(Step step) {
    WitnessRecord next = step.next().record();
    boolean resigned =
        !next.resignation().equals(step.otherwise().record().resignation())
            && next.resignation().filter(it -> !it.primary().equals(identity.me())).isPresent();
    if (resigned) {
      // The primary has resigned even if that cannot be recorded here, and clients wait for a
      // successor.
      tell(next);
    }
    CompletableFuture<Boolean> kept = store.keep(next);
    var unused = kept.whenComplete((done, failure) -> self.tell(Moment.WRITE_ENDED));
    return Behaviors.receiveMessage(
        command -> {
          if (!(command instanceof Asked) || waiting.size() < MOST_WAITING) {
            waiting.add(command);
          }
          // At any message, since a full mailbox loses the one that says so.
          if (!kept.isDone()) {
            return Behaviors.same();
          }
          if (!kept.join()) { // The sender gets no answer, and asks again.
            return answering(step.otherwise());
          }
          if (!resigned) {
            tell(next);
          }
          step.say().run();
          return answering(step.next());
        });
  }

  private Step step(Mind mind, Command command) {
    return switch (command) {
      case Asked asked -> answer(mind, asked);
      case Detach(Epoch epoch) ->
          new Step(
              new Mind(mind.record().detached(epoch), mind.memory()),
              () -> coordinator.tell(new Event.DetachmentRecorded(epoch)),
              mind);
      case JoinedRing(long number) -> {
        WitnessRecord record = mind.record();
        WitnessRecord next =
            number > record.ring() ? record.ring(number, Optional.empty()) : record;
        Voter.Memory memory = mind.memory().inRing(number);
        yield new Step(new Mind(next, memory), () -> {}, new Mind(record, memory));
      }
      case Answered late -> new Step(mind, () -> {}, mind);
      case Moment past -> new Step(mind, () -> {}, mind);
    };
  }

  private Step answer(Mind mind, Asked asked) {
    Voter.Result result =
        Voter.answer(
            mind.record(),
            mind.memory(),
            asked.from(),
            asked.request(),
            // Time in which this process was suspended does not count as a missing heartbeat.
            EventLoop.awakeNanos(),
            identity.lease().toNanos(),
            identity.holdsData());
    return new Step(new Mind(result.record(), result.memory()), () -> say(asked, result), mind);
  }

  private void say(Asked asked, Voter.Result result) {
    asked
        .reply()
        .accept(
            result.answer() instanceof Answer.Known known
                ? known.adopting(identity.toAdopt()).configured(identity.configured())
                : result.answer());
    if (result.answer() instanceof Answer.HeartbeatAcked acked) {
      coordinator.tell(
          new Event.HeartbeatHeard(asked.from(), acked.epoch(), result.record().leaseNanos()));
    }
  }

  private void tell(WitnessRecord record) {
    coordinator.tell(
        new Event.WitnessReported(
            record.promise(), record.clusterState(), record.resignation(), record.detached()));
  }
}
