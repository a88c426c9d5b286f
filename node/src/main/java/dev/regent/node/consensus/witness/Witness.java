package dev.regent.node.consensus.witness;

import dev.regent.core.decision.state.Event;
import dev.regent.core.voter.Voter;
import dev.regent.core.voter.WitnessRecord;
import dev.regent.node.network.messaging.Peers;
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
 * The actor that votes for this member. It sends each answer from {@link Voter} once the record is
 * on disk, and reports changes to the coordinator. Commands that arrive during a write are queued.
 */
public final class Witness {
  /**
   * The limit on requests queued during a write. Further requests are dropped, and their senders
   * retry.
   */
  private static final int MAX_QUEUED = 1000;

  public sealed interface Command {}

  /** A request from any member, including this one. */
  public record Asked(MemberId from, Request.ToWitness request, Consumer<Answer> reply)
      implements Command {}

  /** Records that this member has detached for this epoch, then informs the coordinator. */
  public record Detach(Epoch epoch) implements Command {}

  /** Reports the number of the gossip ring that this member has joined; 0 if it is in no ring. */
  public record JoinedRing(long number) implements Command {}

  private record Answered(Reply reply) implements Command {}

  private enum Wakeup implements Command {
    TO_INQUIRE,
    WRITE_ENDED
  }

  private record VoterState(WitnessRecord record, Voter.Memory memory) {}

  /**
   * The result of a command.
   *
   * @param respond runs once the next record is on disk
   * @param otherwise the state to continue with if that record cannot be written
   */
  private record Step(VoterState next, Runnable respond, VoterState otherwise) {}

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
   * @param trouble receives the error when the record cannot be written, and an empty string when
   *     it can be written again. It may be called on any thread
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
                    Wakeup.TO_INQUIRE, Duration.ZERO, StartWithoutRecord.INQUIRY_INTERVAL);
                return witness.silent(
                    new StartWithoutRecord(identity, store, peers), memory, timers);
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
      StartWithoutRecord silence, Voter.Memory memory, TimerScheduler<Command> timers) {
    return Behaviors.receive(
        (context, command) -> {
          switch (command) {
            case Wakeup due -> silence.inquire(context.messageAdapter(Reply.class, Answered::new));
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
              return silent(silence, memory.withRing(number), timers);
            }
            case Detach detach -> {}
          }
          return Behaviors.same();
        });
  }

  private Behavior<Command> start(WitnessRecord record, Voter.Memory memory) {
    tell(record);
    return answering(new VoterState(record, memory));
  }

  /** Handles the queued commands until one of them requires a write. */
  private Behavior<Command> answering(VoterState before) {
    VoterState state = before;
    for (Command command = waiting.poll(); command != null; command = waiting.poll()) {
      Step step = step(state, command);
      if (!step.next().record().equals(state.record())) {
        return writing(step);
      }
      step.respond().run();
      state = step.next();
    }
    VoterState idle = state;
    return Behaviors.receiveMessage(
        command -> {
          waiting.add(command);
          return answering(idle);
        });
  }

  /** Sends no answers until the write has succeeded or failed (S2). */
  private Behavior<Command> writing(Step step) {
    WitnessRecord next = step.next().record();
    boolean resigned =
        !next.resignation().equals(step.otherwise().record().resignation())
            && next.resignation().filter(it -> !it.primary().equals(identity.me())).isPresent();
    if (resigned) {
      // Report the resignation before the write completes. It is a fact even if the write fails,
      // and clients are waiting for a new primary.
      tell(next);
    }
    CompletableFuture<Boolean> kept = store.keep(next);
    var unused = kept.whenComplete((done, failure) -> self.tell(Wakeup.WRITE_ENDED));
    return Behaviors.receiveMessage(
        command -> {
          if (!(command instanceof Asked) || waiting.size() < MAX_QUEUED) {
            waiting.add(command);
          }
          // Check on every message, because a full mailbox may drop WRITE_ENDED.
          if (!kept.isDone()) {
            return Behaviors.same();
          }
          if (!kept.join()) { // The sender gets no answer and retries.
            return answering(step.otherwise());
          }
          if (!resigned) {
            tell(next);
          }
          step.respond().run();
          return answering(step.next());
        });
  }

  private Step step(VoterState state, Command command) {
    return switch (command) {
      case Asked asked -> answer(state, asked);
      case Detach(Epoch epoch) ->
          new Step(
              new VoterState(state.record().detached(epoch), state.memory()),
              () -> coordinator.tell(new Event.DetachmentRecorded(epoch)),
              state);
      case JoinedRing(long number) -> {
        WitnessRecord record = state.record();
        WitnessRecord next =
            number > record.ring() ? record.ring(number, Optional.empty()) : record;
        Voter.Memory memory = state.memory().withRing(number);
        yield new Step(new VoterState(next, memory), () -> {}, new VoterState(record, memory));
      }
      case Answered late -> new Step(state, () -> {}, state);
      case Wakeup past -> new Step(state, () -> {}, state);
    };
  }

  private Step answer(VoterState state, Asked asked) {
    Voter.Result result =
        Voter.answer(
            state.record(),
            state.memory(),
            asked.from(),
            asked.request(),
            // Time during which this process was paused does not count as silence of the primary.
            EventLoop.awakeNanos(),
            identity.lease().toNanos(),
            identity.holdsData());
    return new Step(
        new VoterState(result.record(), result.memory()), () -> respond(asked, result), state);
  }

  private void respond(Asked asked, Voter.Result result) {
    asked
        .reply()
        .accept(
            result.answer() instanceof Answer.Known known
                ? known.withToAdopt(identity.toAdopt()).withConfigured(identity.configured())
                : result.answer());
    if (result.answer() instanceof Answer.HeartbeatAcked acked) {
      coordinator.tell(
          new Event.HeartbeatHeard(
              asked.from(),
              acked.epoch(),
              Duration.ofNanos(result.record().leaseNanos()),
              asked.request() instanceof Request.Heartbeat heartbeat && heartbeat.skipsReplay()));
    }
  }

  private void tell(WitnessRecord record) {
    coordinator.tell(
        new Event.WitnessReported(
            record.promise(), record.clusterState(), record.resignation(), record.detached()));
  }
}
