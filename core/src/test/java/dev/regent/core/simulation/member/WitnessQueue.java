package dev.regent.core.simulation.member;

import dev.regent.core.decision.state.Event;
import dev.regent.core.simulation.engine.Scheduler;
import dev.regent.core.voter.SimulatedWitness;
import dev.regent.protocol.messages.Answer;
import dev.regent.protocol.messages.Request;
import dev.regent.protocol.values.Epoch;
import dev.regent.protocol.values.MemberId;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.Optional;
import java.util.Set;
import java.util.function.Consumer;

/** The witness: the production voter, one request at a time, on disk before it answers. */
final class WitnessQueue {
  private static final long REMEMBER = 150 * Scheduler.MILLI;
  private static final long LATER = 300 * Scheduler.MILLI;

  private final Node node;
  private final Scheduler scheduler;
  private final SimulatedWitness witness;
  private final Deque<Runnable> waiting = new ArrayDeque<>();
  private Optional<SimulatedWitness.OnDisk> underWay = Optional.empty();

  WitnessQueue(Node node, boolean holdsData) {
    this.node = node;
    this.scheduler = node.environment().scheduler();
    this.witness =
        new SimulatedWitness(
            node.member().me(),
            holdsData,
            node.member().rules().lease().toNanos(),
            node.environment().ballot(),
            node.member().record(),
            node.now());
  }

  void start() {
    if (witness.isSilent() && !node.environment().keeps(ShellClause.S2_SILENT_WITHOUT_A_RECORD)) {
      write(witness.beginAnew(), () -> {});
    } else if (witness.isSilent()) {
      remember();
    } else {
      node.tell(witness.record().orElseThrow().told());
    }
  }

  /** S2: asks the other members until their answers are enough to rebuild the record. */
  private void remember() {
    if (!witness.isSilent()) {
      return;
    }
    Set<MemberId> others = node.others();
    for (MemberId to : others) {
      node.environment()
          .post(
              node,
              to,
              new Request.Inquire(),
              answer -> {
                if (answer instanceof Answer.Known known && witness.isSilent()) {
                  waiting.add(() -> recall(to, known, others));
                  next();
                }
              });
    }
    node.later(REMEMBER, this::remember);
  }

  private void recall(MemberId from, Answer.Known known, Set<MemberId> others) {
    if (witness.isSilent()) {
      if (!node.environment().keeps(ShellClause.S2_EVERY_OTHER_ANSWERS)) {
        // The first answer stands for those of all other members.
        for (MemberId other : others) {
          var unused = witness.recall(other, known, others);
        }
      }
      witness.recall(from, known, others).ifPresent(record -> write(record, () -> {}));
    }
  }

  void asked(MemberId from, Request.ToWitness request, Consumer<Answer> reply) {
    waiting.add(() -> answer(from, request, reply));
    next();
  }

  void detach(Epoch epoch) {
    if (!node.environment().keeps(ShellClause.S5_DETACHED_IS_ON_DISK)) {
      node.tell(new Event.DetachmentRecorded(epoch));
      return;
    }
    waiting.add(
        () ->
            witness
                .detach(epoch)
                .ifPresent(
                    record -> write(record, () -> node.tell(new Event.DetachmentRecorded(epoch)))));
    next();
  }

  private void next() {
    while (underWay.isEmpty() && !waiting.isEmpty()) {
      waiting.removeFirst().run();
    }
  }

  private void answer(MemberId from, Request.ToWitness request, Consumer<Answer> reply) {
    SimulatedWitness.Outcome outcome = witness.ask(from, request, node.now());
    Runnable speak =
        () -> {
          reply.accept(outcome.answer());
          if (outcome.answer() instanceof Answer.HeartbeatAcked acked) {
            node.tell(
                new Event.HeartbeatHeard(from, acked.epoch(), Duration.ofNanos(outcome.lease())));
          }
        };
    if (request instanceof Request.Resign && !from.equals(node.member().me())) {
      // This holds whether or not the write succeeds.
      outcome.toWrite().ifPresent(record -> node.tell(record.told()));
    }
    if (outcome.toWrite().isEmpty()) {
      speak.run();
    } else if (isWrittenFirst(from, request)) {
      write(outcome.toWrite().get(), speak);
    } else {
      node.tell(outcome.toWrite().get().told());
      speak.run();
      writeLater(from, request, outcome.toWrite().get());
    }
  }

  /** Breaks S2: writes the record after the answer, or the member's own vote after the others. */
  private void writeLater(
      MemberId from, Request.ToWitness request, SimulatedWitness.OnDisk record) {
    if (node.environment().keeps(ShellClause.S2_ON_DISK_BEFORE_SPOKEN)) {
      witness.notWritten();
      node.later(LATER, () -> asked(from, request, ignored -> {}));
    } else {
      write(record, () -> {});
    }
  }

  private boolean isWrittenFirst(MemberId from, Request.ToWitness request) {
    boolean ofItself =
        from.equals(node.member().me())
            && (request instanceof Request.RequestVote
                || request instanceof Request.RecordClusterState);
    return node.environment().keeps(ShellClause.S2_ON_DISK_BEFORE_SPOKEN)
        && (!ofItself || node.environment().keeps(ShellClause.S2_ON_ITSELF_FIRST));
  }

  private void write(SimulatedWitness.OnDisk record, Runnable then) {
    if (node.member().record().filter(record::equals).isPresent()) {
      witness.written(record);
      then.run();
      return;
    }
    underWay = Optional.of(record);
    node.later(
        scheduler.around(node.environment().pace().write() * Scheduler.MILLI),
        () -> {
          underWay = Optional.empty();
          boolean full = node.member().isFull(scheduler.now());
          if (full || scheduler.chance(node.environment().failures())) {
            witness.notWritten(); // No answer is sent, so the request is repeated.
          } else {
            keep(record);
            witness.written(record);
            node.tell(record.told());
            then.run();
          }
          next();
        });
  }

  private void keep(SimulatedWitness.OnDisk record) {
    node.member().record(Optional.of(record));
    node.environment().recorded(node.member());
  }

  void crash() {
    if (underWay.isPresent()
        && node.environment().keeps(ShellClause.S2_ON_DISK_BEFORE_SPOKEN)
        && scheduler.chance(0.5)) {
      keep(underWay.get());
    }
  }
}
