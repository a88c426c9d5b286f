package dev.regent.core.voter;

import dev.regent.core.voter.SimulatedWitness.Ballot;
import dev.regent.protocol.messages.Answer;
import dev.regent.protocol.messages.Refusal;
import dev.regent.protocol.messages.Request;
import dev.regent.protocol.values.Epoch;
import java.util.Optional;
import java.util.function.LongUnaryOperator;

/** Variants of the production voter that each lack one clause. The simulator must detect them. */
public final class MutatedVoter {
  private static final long LONG_AGO = 1_000_000_000_000L;

  private MutatedVoter() {}

  /** It votes for any candidate, even if it has already voted for another one in that epoch. */
  public static Ballot votingTwice() {
    return (record, memory, from, request, now, lease, holdsData) ->
        Voter.answer(
            request instanceof Request.RequestVote(Epoch epoch) && epoch.equals(record.promise())
                ? record.promising(epoch, Optional.of(from))
                : record,
            memory,
            from,
            request,
            now,
            lease,
            holdsData);
  }

  /** It acknowledges and records epochs that are lower than its promise. */
  public static Ballot deafToItsPromise() {
    return (record, memory, from, request, now, lease, holdsData) -> {
      Optional<Epoch> epoch =
          switch (request) {
            case Request.Heartbeat heartbeat -> Optional.of(heartbeat.epoch());
            case Request.RecordClusterState(var clusterState) -> Optional.of(clusterState.epoch());
            case Request.ToWitness other -> Optional.empty();
          };
      if (epoch.filter(record.promise()::isAfter).isEmpty()) {
        return Voter.answer(record, memory, from, request, now, lease, holdsData);
      }
      WitnessRecord lowered = record.promising(epoch.get(), Optional.of(from));
      Voter.Result result = Voter.answer(lowered, memory, from, request, now, lease, holdsData);
      return new Voter.Result(
          result.record().promising(record.promise(), record.votedFor()),
          result.memory(),
          result.answer());
    };
  }

  /** It records a revision that is older than the one it has. */
  public static Ballot recordingAnyRevision() {
    return (record, memory, from, request, now, lease, holdsData) ->
        Voter.answer(
            request instanceof Request.RecordClusterState ? withoutClusterState(record) : record,
            memory,
            from,
            request,
            now,
            lease,
            holdsData);
  }

  private static WitnessRecord withoutClusterState(WitnessRecord record) {
    return WitnessRecordBuilder.from(record).clusterState(Optional.empty()).build();
  }

  /** It votes although it has acknowledged another member's heartbeat within the lease. */
  public static Ballot forgettingWhomItReaches() {
    return (record, memory, from, request, now, lease, holdsData) -> {
      boolean vote = request instanceof Request.PreVote || request instanceof Request.RequestVote;
      Voter.Memory forgetful =
          new Voter.Memory(
              memory.startedAt(),
              Optional.empty(),
              Epoch.NONE,
              GrantedLease.none(now),
              memory.ring(),
              memory.isRecordConfirmed());
      Voter.Result result =
          Voter.answer(record, vote ? forgetful : memory, from, request, now, lease, holdsData);
      return new Voter.Result(result.record(), vote ? memory : result.memory(), result.answer());
    };
  }

  /** It votes as soon as it has started. */
  public static Ballot votingAtOnce() {
    return (record, memory, from, request, now, lease, holdsData) ->
        Voter.answer(
            record,
            new Voter.Memory(
                now - LONG_AGO,
                memory.grantedTo(),
                memory.grantedEpoch(),
                memory.lease(),
                memory.ring(),
                memory.isRecordConfirmed()),
            from,
            request,
            now,
            lease,
            holdsData);
  }

  /** It withholds its vote for only half a lease. */
  public static Ballot holdingTooShort() {
    return (record, memory, from, request, now, lease, holdsData) ->
        Voter.answer(
            record, memory, from, leasing(request, nanos -> nanos / 2), now, lease, holdsData);
  }

  /** It withholds its vote for its own configured lease instead of the primary's. */
  public static Ballot holdingForItsOwnLease() {
    return (record, memory, from, request, now, lease, holdsData) ->
        Voter.answer(record, memory, from, leasing(request, any -> lease), now, lease, holdsData);
  }

  /** Each heartbeat replaces the lease that it granted before, even with a shorter one. */
  public static Ballot shorteningTheLease() {
    return (record, memory, from, request, now, lease, holdsData) -> {
      Voter.Result result = Voter.answer(record, memory, from, request, now, lease, holdsData);
      if (!(request instanceof Request.Heartbeat heartbeat)
          || !(result.answer() instanceof Answer.HeartbeatAcked)) {
        return result;
      }
      GrantedLease last = GrantedLease.none(now).renewed(heartbeat.leaseNanos(), now);
      return new Voter.Result(
          leasing(result.record(), heartbeat.leaseNanos()),
          result.memory().withLease(from, heartbeat.epoch(), last),
          result.answer());
    };
  }

  private static Request.ToWitness leasing(Request.ToWitness request, LongUnaryOperator change) {
    return request instanceof Request.Heartbeat heartbeat
        ? new Request.Heartbeat(
            heartbeat.epoch(),
            heartbeat.revision(),
            heartbeat.sequence(),
            change.applyAsLong(heartbeat.leaseNanos()))
        : request;
  }

  /**
   * After a start, it waits for its own configured lease instead of the last one that it granted.
   */
  public static Ballot forgettingTheLease() {
    return (record, memory, from, request, now, lease, holdsData) -> {
      boolean vote = request instanceof Request.PreVote || request instanceof Request.RequestVote;
      if (!vote) {
        return Voter.answer(record, memory, from, request, now, lease, holdsData);
      }
      Voter.Result result =
          Voter.answer(leasing(record, 0), memory, from, request, now, lease, holdsData);
      return new Voter.Result(
          leasing(result.record(), record.leaseNanos()), result.memory(), result.answer());
    };
  }

  static WitnessRecord leasing(WitnessRecord record, long lease) {
    return WitnessRecordBuilder.from(record).leaseNanos(lease).build();
  }

  /** Its refusals do not include the cluster state. */
  public static Ballot refusingWithoutState() {
    return (record, memory, from, request, now, lease, holdsData) -> {
      Voter.Result result = Voter.answer(record, memory, from, request, now, lease, holdsData);
      return result.answer() instanceof Answer.Refused no
          ? new Voter.Result(
              result.record(),
              result.memory(),
              new Answer.Refused(Epoch.NONE, Optional.empty(), Optional.empty(), no.reason()))
          : result;
    };
  }

  /** It goes on acknowledging and recording in an epoch whose primary has resigned. */
  public static Ballot deafToResignations() {
    return (record, memory, from, request, now, lease, holdsData) -> {
      boolean deaf =
          request instanceof Request.Heartbeat || request instanceof Request.RecordClusterState;
      Voter.Result result =
          Voter.answer(
              deaf ? withoutResignation(record) : record,
              memory,
              from,
              request,
              now,
              lease,
              holdsData);
      return deaf && record.resignation().isPresent()
          ? new Voter.Result(
              result.record().resigned(record.resignation().get()),
              result.memory(),
              result.answer())
          : result;
    };
  }

  private static WitnessRecord withoutResignation(WitnessRecord record) {
    return WitnessRecordBuilder.from(record).resignation(Optional.empty()).build();
  }

  /** It refuses a primary for which it did not vote. */
  public static Ballot refusing() {
    return (record, memory, from, request, now, lease, holdsData) -> {
      Optional<Epoch> epoch =
          switch (request) {
            case Request.Heartbeat heartbeat -> Optional.of(heartbeat.epoch());
            case Request.RecordClusterState(var clusterState) -> Optional.of(clusterState.epoch());
            case Request.ToWitness other -> Optional.empty();
          };
      boolean refusing =
          epoch.filter(record.promise()::equals).isPresent()
              && record.votedFor().filter(from::equals).isEmpty();
      return refusing
          ? new Voter.Result(
              record,
              memory,
              new Answer.Refused(
                  record.promise(), record.clusterState(), record.resignation(), Refusal.PROMISED))
          : Voter.answer(record, memory, from, request, now, lease, holdsData);
    };
  }
}
