package dev.regent.core.voter;

import dev.regent.protocol.messages.Answer;
import dev.regent.protocol.messages.Refusal;
import dev.regent.protocol.messages.Request;
import dev.regent.protocol.values.ClusterState;
import dev.regent.protocol.values.Epoch;
import dev.regent.protocol.values.MemberId;
import dev.regent.protocol.values.Resignation;
import io.soabase.recordbuilder.core.RecordBuilder;
import java.util.Optional;

/**
 * Decides how a witness answers a request. It is a pure function from the witness's record, its
 * in-memory state, the request and the time to the answer, the new record and the new in-memory
 * state. The answer may be sent only after the new record is on disk (S2).
 */
public final class Voter {
  private Voter() {}

  /**
   * The volatile state of a witness, which is lost on restart.
   *
   * @param startedAt when this witness started
   * @param grantedTo the primary whose heartbeat was acknowledged last
   * @param grantedEpoch the epoch of that heartbeat
   * @param lease the leases of that primary, during which the witness votes for no other member
   *     (S10)
   * @param ring the number of the gossip ring that this member is in; 0 if it is in no ring
   * @param isRecordConfirmed whether a heartbeat has shown that the record is up to date (S18)
   */
  @RecordBuilder
  public record Memory(
      long startedAt,
      Optional<MemberId> grantedTo,
      Epoch grantedEpoch,
      GrantedLease lease,
      long ring,
      boolean isRecordConfirmed)
      implements MemoryBuilder.With {
    public static Memory begin(long now) {
      return new Memory(now, Optional.empty(), Epoch.NONE, GrantedLease.none(now), 0, false);
    }

    Memory withLease(MemberId primary, Epoch epoch, GrantedLease granted) {
      return MemoryBuilder.from(this)
          .grantedTo(Optional.of(primary))
          .grantedEpoch(epoch)
          .lease(granted)
          .build();
    }
  }

  /** The result of a request. The record must be written before the answer is sent. */
  public record Result(WitnessRecord record, Memory memory, Answer answer) {}

  /**
   * Answers a request.
   *
   * @param leaseNanos this member's configured lease. After a restart the witness refuses votes for
   *     one lease. It uses this value if its record does not contain the primary's lease
   */
  public static Result answer(
      WitnessRecord record,
      Memory memory,
      MemberId from,
      Request.ToWitness request,
      long now,
      long leaseNanos,
      boolean holdsData) {
    return switch (request) {
      case Request.Heartbeat heartbeat -> heartbeat(record, memory, from, heartbeat, now);
      case Request.PreVote(Epoch epoch) ->
          objection(record, memory, from, epoch, now, leaseNanos)
              .map(no -> refuse(record, memory, no))
              .orElseGet(() -> grant(record, memory, epoch));
      case Request.RequestVote(Epoch epoch) ->
          objection(record, memory, from, epoch, now, leaseNanos)
              .map(no -> refuse(record, memory, no))
              .orElseGet(() -> grant(record.promising(epoch, Optional.of(from)), memory, epoch));
      case Request.RecordClusterState(ClusterState clusterState) ->
          record(record, memory, from, clusterState);
      case Request.Resign(Resignation resignation) -> resign(record, memory, from, resignation);
      case Request.ClaimRing(long number) -> ring(record, memory, from, number);
      case Request.Inquire asked ->
          new Result(
              record,
              memory,
              new Answer.Known(
                      true,
                      holdsData,
                      record.promise(),
                      record.clusterState(),
                      record.resignation(),
                      memory.ring(),
                      record.ring())
                  .withLeaseNanos(record.leaseNanos())
                  .withHeardPrimary(memory.grantedTo().isPresent()));
    };
  }

  private static Result heartbeat(
      WitnessRecord record, Memory memory, MemberId from, Request.Heartbeat heartbeat, long now) {
    Epoch epoch = heartbeat.epoch();
    if (record.promise().isAfter(epoch) || isOfAnother(record, epoch, from)) {
      return refuse(record, memory, Refusal.PROMISED);
    }
    if (record.hasResigned(epoch)) {
      return refuse(record, memory, Refusal.RESIGNED);
    }
    long revision =
        record
            .clusterState()
            .filter(m -> m.epoch().equals(epoch))
            .map(ClusterState::revision)
            .orElse(0L);
    GrantedLease lease = granted(record, memory, from, now).renewed(heartbeat.leaseNanos(), now);
    boolean isConfirmed = memory.isRecordConfirmed() || revision >= heartbeat.revision();
    return new Result(
        record.acknowledging(epoch, from, lease.toRecord(record.leaseNanos(), now)),
        memory.withLease(from, epoch, lease).withIsRecordConfirmed(isConfirmed),
        new Answer.HeartbeatAcked(epoch, heartbeat.sequence(), revision));
  }

  /**
   * Returns the leases that this primary may still hold. They include those of its earlier epochs,
   * because a primary keeps serving during its own re-election (S12). The leases of another primary
   * have ended, or this one could not have been elected.
   */
  private static GrantedLease granted(
      WitnessRecord record, Memory memory, MemberId primary, long now) {
    if (memory.grantedTo().isEmpty()) {
      return GrantedLease.beforeStart(record.leaseNanos(), memory.startedAt());
    }
    return memory.grantedTo().get().equals(primary) && !record.hasResigned(memory.grantedEpoch())
        ? memory.lease()
        : GrantedLease.none(now);
  }

  /** Returns the reason to refuse the candidate a vote, or empty if there is none. */
  private static Optional<Refusal> objection(
      WitnessRecord record,
      Memory memory,
      MemberId candidate,
      Epoch epoch,
      long now,
      long leaseNanos) {
    // A vote is repeated only until its epoch has a primary. A candidate that asks later has been
    // restored from a snapshot, and has forgotten that it used the epoch (S19).
    boolean again =
        epoch.equals(record.promise())
            && record.votedFor().filter(candidate::equals).isPresent()
            && epoch.isAfter(record.acknowledged());
    if (!epoch.isAfter(record.promise()) && !again) {
      return Optional.of(Refusal.PROMISED);
    }
    boolean ended = record.hasResigned(record.acknowledged()) && hasClusterStateEnded(record);
    long acknowledged = record.leaseNanos() == 0 ? leaseNanos : record.leaseNanos();
    if (now - memory.startedAt() < Request.Heartbeat.withClockMargin(acknowledged) && !ended) {
      return Optional.of(Refusal.JUST_STARTED);
    }
    boolean reaches =
        now < memory.lease().until()
            && memory.grantedTo().filter(candidate::equals).isEmpty()
            && !record.hasResigned(memory.grantedEpoch());
    return reaches ? Optional.of(Refusal.REACHES_PRIMARY) : Optional.empty();
  }

  private static boolean hasClusterStateEnded(WitnessRecord record) {
    return record.clusterState().filter(m -> record.hasResigned(m.epoch())).isPresent();
  }

  private static Result record(
      WitnessRecord record, Memory memory, MemberId from, ClusterState clusterState) {
    if (record.clusterState().filter(clusterState::equals).isPresent()) {
      return recorded(record, memory, clusterState);
    }
    if (record.clusterState().filter(clusterState::isForeignTo).isPresent()) {
      return refuse(record, memory, Refusal.STRANGER);
    }
    boolean refused =
        record.promise().isAfter(clusterState.epoch())
            || !from.equals(clusterState.primary())
            || isOfAnother(record, clusterState.epoch(), from);
    if (refused) {
      return refuse(record, memory, Refusal.PROMISED);
    }
    if (record.clusterState().filter(own -> !clusterState.isNewerThan(own)).isPresent()) {
      return refuse(record, memory, Refusal.OUTDATED);
    }
    return record.hasResigned(clusterState.epoch())
        ? refuse(record, memory, Refusal.RESIGNED)
        : recorded(record.recording(clusterState), memory, clusterState);
  }

  /**
   * Whether a member other than {@code from} was elected for this epoch (S1). Only a cluster state
   * in the record proves that. This witness's own vote proves nothing, because the candidate that
   * it voted for may have lost.
   */
  private static boolean isOfAnother(WitnessRecord record, Epoch epoch, MemberId from) {
    return record
        .clusterState()
        .filter(m -> m.epoch().equals(epoch) && !m.primary().equals(from))
        .isPresent();
  }

  private static Result recorded(WitnessRecord record, Memory memory, ClusterState clusterState) {
    return new Result(
        record,
        memory,
        new Answer.ClusterStateRecorded(clusterState.epoch(), clusterState.revision()));
  }

  private static Result resign(
      WitnessRecord record, Memory memory, MemberId from, Resignation resignation) {
    boolean outdated =
        record.clusterState().filter(m -> m.epoch().isAfter(resignation.epoch())).isPresent();
    if (outdated || !from.equals(resignation.primary())) {
      return refuse(record, memory, Refusal.OUTDATED);
    }
    WitnessRecord next =
        record.resignation().filter(known -> !resignation.isNewerThan(known)).isPresent()
            ? record
            : record.resigned(resignation);
    return new Result(next, memory, new Answer.ResignationRecorded(resignation.epoch()));
  }

  private static Result ring(WitnessRecord record, Memory memory, MemberId from, long number) {
    boolean again =
        number == record.ring() && record.ringFounder().filter(from::equals).isPresent();
    if (memory.ring() > 0 || !(number > record.ring() || again)) {
      return refuse(record, memory, Refusal.PROMISED);
    }
    return new Result(
        record.ring(number, Optional.of(from)), memory, new Answer.RingGranted(number));
  }

  private static Result grant(WitnessRecord record, Memory memory, Epoch epoch) {
    return new Result(
        record,
        memory,
        new Answer.VoteGranted(
            epoch, record.clusterState(), record.resignation(), !memory.isRecordConfirmed()));
  }

  private static Result refuse(WitnessRecord record, Memory memory, Refusal reason) {
    return new Result(
        record,
        memory,
        new Answer.Refused(record.promise(), record.clusterState(), record.resignation(), reason));
  }
}
