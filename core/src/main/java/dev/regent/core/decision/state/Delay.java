package dev.regent.core.decision.state;

import dev.regent.protocol.status.WaitReason;
import dev.regent.protocol.values.MemberId;
import java.time.Duration;
import java.util.Optional;

/**
 * A wait of this member, with its reason and its time.
 *
 * @param member the member on which the wait depends
 * @param subject completes the sentence "this member waits for"
 * @param until when the wait should end; empty if that is unknown
 */
public record Delay(
    WaitReason reason, MemberId member, String subject, Moment since, Optional<Moment> until) {

  /** Describes a wait whose end is unknown. */
  public static Delay of(WaitReason reason, MemberId member, String subject, Moment since) {
    return new Delay(reason, member, subject, since, Optional.empty());
  }

  public Delay endingAt(Moment end) {
    return new Delay(reason, member, subject, since, Optional.of(end));
  }

  public Delay lasting(Duration duration) {
    return endingAt(since.plus(duration));
  }

  /** Whether the wait has no end, or has not reached it. */
  public boolean isPending(Moment now) {
    return until.map(now::isBefore).orElse(true);
  }
}
