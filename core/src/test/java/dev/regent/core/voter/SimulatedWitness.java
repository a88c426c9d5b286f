package dev.regent.core.voter;

import dev.regent.core.decision.state.Event;
import dev.regent.protocol.messages.Answer;
import dev.regent.protocol.messages.Refusal;
import dev.regent.protocol.messages.Request;
import dev.regent.protocol.values.ClusterHash;
import dev.regent.protocol.values.ClusterState;
import dev.regent.protocol.values.Epoch;
import dev.regent.protocol.values.MemberId;
import dev.regent.protocol.values.Resignation;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import java.util.Set;

/** Exposes the production voter to the simulator, which controls the disk, time and messages. */
public final class SimulatedWitness {

  /** A record as it is stored on disk. */
  public record OnDisk(WitnessRecord record) {
    public Epoch promise() {
      return record.promise();
    }

    public Optional<ClusterState> clusterState() {
      return record.clusterState();
    }

    public Optional<Resignation> resignation() {
      return record.resignation();
    }

    /** The lease that it acknowledged last. */
    public long lease() {
      return record.leaseNanos();
    }

    public Event.WitnessReported told() {
      return new Event.WitnessReported(
          record.promise(), record.clusterState(), record.resignation(), record.detached());
    }
  }

  /** The answer to a request, and the record that must be written first if it has changed. */
  public record Outcome(Optional<OnDisk> toWrite, Answer answer, long lease) {}

  /**
   * Decides how a witness answers. It is the production voter, or a variant that lacks a clause.
   */
  @FunctionalInterface
  public interface Ballot {
    Voter.Result answer(
        WitnessRecord record,
        Voter.Memory memory,
        MemberId from,
        Request.ToWitness request,
        long now,
        long leaseNanos,
        boolean holdsData);
  }

  private static final ClusterHash CLUSTER = new ClusterHash("0123456789abcdef");

  private final MemberId me;
  private final boolean holdsData;
  private final long leaseNanos;
  private final Ballot ballot;
  private final Map<MemberId, Answer.Known> known = new HashMap<>();
  private Voter.Memory memory;
  private Optional<WitnessRecord> record;
  private Optional<Voter.Memory> pending = Optional.empty();

  public SimulatedWitness(
      MemberId me,
      boolean holdsData,
      long leaseNanos,
      Ballot ballot,
      Optional<OnDisk> found,
      long now) {
    this.me = me;
    this.holdsData = holdsData;
    this.leaseNanos = leaseNanos;
    this.ballot = ballot;
    this.memory = Voter.Memory.begin(now);
    this.record = found.map(OnDisk::record);
  }

  /** S2: a witness without a record answers only that it has none. */
  public boolean isSilent() {
    return record.isEmpty();
  }

  public Optional<OnDisk> record() {
    return record.map(OnDisk::new);
  }

  /**
   * Collects an answer for a witness without a record. Returns a new record once all have answered.
   */
  public Optional<OnDisk> recall(MemberId from, Answer.Known answer, Set<MemberId> others) {
    known.put(from, answer);
    return RecordRecovery.recover(CLUSTER, me, holdsData, others, known).map(OnDisk::new);
  }

  /** Breaks S2 on purpose: starts with an empty record, as if no promise had been made. */
  public OnDisk beginAnew() {
    return new OnDisk(WitnessRecord.empty(CLUSTER, me));
  }

  public Outcome ask(MemberId from, Request.ToWitness request, long now) {
    if (record.isEmpty()) {
      return new Outcome(Optional.empty(), silent(request), 0);
    }
    Voter.Result result =
        ballot.answer(record.get(), memory, from, request, now, leaseNanos, holdsData);
    if (result.record().equals(record.get())) {
      memory = result.memory();
      return new Outcome(Optional.empty(), result.answer(), result.record().leaseNanos());
    }
    pending = Optional.of(result.memory());
    return new Outcome(
        Optional.of(new OnDisk(result.record())), result.answer(), result.record().leaseNanos());
  }

  /** The record to write when this member has detached. */
  public Optional<OnDisk> detach(Epoch epoch) {
    return record.map(r -> new OnDisk(r.detached(epoch)));
  }

  /** That record is on disk now. */
  public void written(OnDisk next) {
    record = Optional.of(next.record());
    memory = pending.orElse(memory);
    pending = Optional.empty();
  }

  /** The record could not be written, so the old one still holds. */
  public void notWritten() {
    pending = Optional.empty();
  }

  private Answer silent(Request.ToWitness request) {
    return request instanceof Request.Inquire
        ? new Answer.Known(false, holdsData, Epoch.NONE, Optional.empty(), Optional.empty(), 0, 0)
        : new Answer.Refused(Epoch.NONE, Optional.empty(), Optional.empty(), Refusal.NO_RECORD);
  }

  /** The production voter. */
  public static Ballot production() {
    return Voter::answer;
  }
}
