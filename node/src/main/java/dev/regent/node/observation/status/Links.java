package dev.regent.node.observation.status;

import dev.regent.protocol.messages.MemberStatus;
import dev.regent.protocol.values.MemberId;
import java.time.Duration;
import java.util.List;
import java.util.Optional;

/**
 * Tells a broken network link from a member that is down, by comparing when each member last heard
 * from each other one.
 *
 * @param me the member that has collected the answers
 */
record Links(MemberId me, Answers answers) {
  /** Any two members exchange a message in every period of the {@link FindingsWatch}. */
  private static final long QUIET_MILLIS = FindingsWatch.PERIOD.plusSeconds(2).toMillis();

  /** A member that fails does not fall silent for all others at the same moment. */
  private static final long MARGIN_MILLIS = 3000;

  /** Returns the members that get no messages from this one, although it is running. */
  List<String> cutOffFrom(MemberId member) {
    Duration silence = answers.silence().get(member);
    if (silence != null) {
      return isHeardOnlyElsewhere(member, silence) ? List.of(me.name()) : List.of();
    }
    return answers.members().stream()
        .filter(other -> other.unreachable().contains(member))
        .filter(other -> age(other, member).filter(age -> age > QUIET_MILLIS).isPresent())
        .filter(other -> !other.member().equals(me))
        .map(other -> other.member().name())
        .toList();
  }

  private boolean isHeardOnlyElsewhere(MemberId member, Duration silence) {
    long limit = Math.min(QUIET_MILLIS, silence.toMillis() - MARGIN_MILLIS);
    List<MemberId> hearing =
        answers.members().stream()
            .filter(other -> age(other, member).filter(age -> age < limit).isPresent())
            // Gossip notices within seconds if the member has failed since that message.
            .filter(other -> !other.unreachable().contains(member))
            .map(MemberStatus::member)
            .toList();
    return !hearing.isEmpty() && !hearing.contains(me);
  }

  private static Optional<Long> age(MemberStatus observer, MemberId member) {
    return Optional.ofNullable(observer.heardMillisAgo().get(member.name()));
  }
}
