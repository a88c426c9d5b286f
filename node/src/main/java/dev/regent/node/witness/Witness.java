package dev.regent.node.witness;

import dev.regent.node.decision.state.Event;
import dev.regent.node.messaging.Peers;
import dev.regent.node.runtime.DiskThreads;
import dev.regent.node.runtime.EventLoop;
import dev.regent.protocol.messages.Answer;
import dev.regent.protocol.messages.Refusal;
import dev.regent.protocol.messages.Reply;
import dev.regent.protocol.messages.Request;
import dev.regent.protocol.values.ClusterHash;
import dev.regent.protocol.values.Epoch;
import dev.regent.protocol.values.MemberId;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import org.apache.pekko.actor.typed.ActorRef;
import org.apache.pekko.actor.typed.Behavior;
import org.apache.pekko.actor.typed.PostStop;
import org.apache.pekko.actor.typed.javadsl.ActorContext;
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

  private enum Wake implements Command {
    UP
  }

  private record Mind(WitnessRecord record, Voter.Memory memory) {}

  /**
   * What a command leads to.
   *
   * @param say runs when the next record is on disk
   * @param otherwise applies if the disk refuses that record
   */
  private record Step(Mind next, Runnable say, Mind otherwise) {}

  /**
   * The member that this witness belongs to.
   *
   * @param configured every configured member, in order
   * @param holdsData whether the node found a data directory when it started
   * @param toAdopt the system identifier of a database that is to be adopted
   */
  public record Identity(
      ClusterHash cluster,
      MemberId me,
      List<MemberId> configured,
      boolean holdsData,
      Optional<String> toAdopt,
      Duration lease,
      Path folder) {}

  private final Identity identity;
  private final RecordStore store;
  private final ActorRef<Event> coordinator;
  private final ActorContext<Command> context;
  private final Queue<Command> waiting = new ArrayDeque<>(1);

  private Witness(
      Identity identity,
      RecordStore store,
      ActorRef<Event> coordinator,
      ActorContext<Command> context) {
    this.identity = identity;
    this.store = store;
    this.coordinator = coordinator;
    this.context = context;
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
      Identity identity, Peers peers, ActorRef<Event> coordinator, Consumer<String> trouble) {
    return Behaviors.setup(
        context ->
            Behaviors.withTimers(
                timers -> {
                  context.setLoggerName(Witness.class);
                  RecordStore store = store(identity, trouble);
                  Witness witness = new Witness(identity, store, coordinator, context);
                  Voter.Memory memory = Voter.Memory.begin(EventLoop.awakeNanos());
                  Optional<WitnessRecord> record = store.find();
                  if (record.isPresent()) {
                    return witness.start(record.get(), memory);
                  }
                  timers.startTimerWithFixedDelay(Wake.UP, Duration.ZERO, Duration.ofMillis(150));
                  return witness.silent(memory, Map.of(), peers, timers);
                }));
  }

  /**
   * Reads the record and checks that it belongs to this member. Blocks.
   *
   * @throws IllegalStateException if it belongs to another member, is damaged, has another format
   *     or is not accessible. It is never replaced, because it may contain a promise
   */
  public static void verify(Identity identity) {
    var unused = store(identity, trouble -> {}).find();
  }

  private static RecordStore store(Identity identity, Consumer<String> trouble) {
    return new RecordStore(identity.folder(), identity.cluster(), identity.me(), trouble);
  }

  /** S2: a witness without a record does not answer until enough other members have. */
  private Behavior<Command> silent(
      Voter.Memory memory,
      Map<MemberId, Answer.Known> known,
      Peers peers,
      TimerScheduler<Command> timers) {
    return Behaviors.receiveMessage(
        command ->
            switch (command) {
              case Wake now -> {
                ActorRef<Reply> replyTo = context.messageAdapter(Reply.class, Answered::new);
                peers.others().forEach(to -> peers.send(to, new Request.Inquire(), 0, replyTo));
                yield Behaviors.same();
              }
              case Answered(Reply reply)
                  when peers.isOurs(reply) && reply.answer() instanceof Answer.Known answer -> {
                Map<MemberId, Answer.Known> all = new HashMap<>(known);
                all.put(reply.from(), answer);
                Optional<WitnessRecord> record =
                    RecordRecovery.recover(
                        identity.cluster(),
                        identity.me(),
                        identity.holdsData(),
                        peers.others(),
                        all);
                if (record.isEmpty() || !EventLoop.blocking(() -> store.keep(record.get()))) {
                  yield silent(memory, all, peers, timers);
                }
                timers.cancelAll();
                yield start(record.get(), memory);
              }
              case Answered other -> Behaviors.same();
              case Asked(MemberId from, Request.Inquire asked, Consumer<Answer> reply) -> {
                reply.accept(
                    new Answer.Known(
                        false,
                        identity.holdsData(),
                        Epoch.NONE,
                        Optional.empty(),
                        Optional.empty(),
                        memory.ring(),
                        0,
                        identity.toAdopt(),
                        identity.configured(),
                        0));
                yield Behaviors.same();
              }
              case Asked asked -> {
                asked
                    .reply()
                    .accept(
                        new Answer.Refused(
                            Epoch.NONE, Optional.empty(), Optional.empty(), Refusal.NO_RECORD));
                yield Behaviors.same();
              }
              case Detach detach -> Behaviors.same();
              case JoinedRing(long number) -> silent(memory.inRing(number), known, peers, timers);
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
        return writing(mind.record(), step);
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
  private Behavior<Command> writing(WitnessRecord before, Step step) {
    WitnessRecord next = step.next().record();
    boolean resigned =
        !next.resignation().equals(before.resignation())
            && next.resignation().filter(it -> !it.primary().equals(identity.me())).isPresent();
    if (resigned) {
      // The primary has resigned even if that cannot be recorded here, and clients wait for a
      // successor.
      tell(next);
    }
    CompletableFuture<Boolean> kept =
        CompletableFuture.supplyAsync(() -> store.keep(next), DiskThreads::execute);
    ActorRef<Command> self = context.getSelf();
    var unused = kept.whenComplete((done, failure) -> self.tell(Wake.UP));
    return Behaviors.receive(Command.class)
        .onAnyMessage(
            command -> {
              if (!(command instanceof Asked) || waiting.size() < MOST_WAITING) {
                waiting.add(command);
              }
              if (!kept
                  .isDone()) { // Asked at any message: a full mailbox loses the one that wakes.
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
            })
        .onSignal(
            PostStop.class,
            stopped -> {
              // This write must not land after one of the next witness in this process.
              EventLoop.blocking(kept::join);
              return Behaviors.same();
            })
        .build();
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
      case Wake late -> new Step(mind, () -> {}, mind);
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
