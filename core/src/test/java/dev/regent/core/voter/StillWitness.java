package dev.regent.core.voter;

import dev.regent.core.voter.SimulatedWitness.Ballot;
import dev.regent.core.voter.SimulatedWitness.OnDisk;
import dev.regent.protocol.messages.Answer;
import dev.regent.protocol.messages.Request;
import dev.regent.protocol.values.Epoch;
import dev.regent.protocol.values.MemberId;
import java.util.Optional;

/** Wraps the production voter in immutable values, so that the exhaustive search can backtrack. */
public final class StillWitness {
  private StillWitness() {}

  /** The state that a restart discards. */
  public record Mind(Voter.Memory memory, boolean holdsData) {}

  /** An answer, with the record and the memory after it. */
  public record Said(OnDisk record, Mind mind, Answer answer) {}

  public static Mind begin(boolean holdsData, long now) {
    return new Mind(Voter.Memory.begin(now), holdsData);
  }

  /** The record of a member of a cluster that is not founded yet. */
  public static OnDisk fresh(MemberId me) {
    return new SimulatedWitness(me, false, 0, SimulatedWitness.production(), Optional.empty(), 0)
        .beginAnew();
  }

  public static Said ask(
      Ballot ballot,
      OnDisk record,
      Mind mind,
      MemberId from,
      Request.ToWitness request,
      long now,
      long leaseNanos) {
    Voter.Result result =
        ballot.answer(
            record.record(), mind.memory(), from, request, now, leaseNanos, mind.holdsData());
    return new Said(
        new OnDisk(result.record()), new Mind(result.memory(), mind.holdsData()), result.answer());
  }

  public static OnDisk detached(OnDisk record, Epoch epoch) {
    return new OnDisk(record.record().detached(epoch));
  }
}
