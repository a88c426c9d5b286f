package dev.regent.node.observation.status;

import dev.regent.protocol.status.ClusterStatus;
import dev.regent.protocol.status.MemberRow;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.stream.Collectors;

/** Tells whether members have been unreachable long enough for an operator to act. */
final class UnreachableTime {
  /**
   * How long a member must be unreachable before the status advises starting it. A member that is
   * merely restarting is back sooner.
   */
  private static final Duration ADVISE_START_AFTER = Duration.ofSeconds(10);

  /**
   * How long a member must be unreachable before the status suggests a forced promotion, which may
   * lose data.
   */
  private static final Duration ADVISE_PROMOTION_AFTER = Duration.ofMinutes(1);

  private UnreachableTime() {}

  static boolean isLong(MemberRow member) {
    return lasts(member, ADVISE_START_AFTER);
  }

  /** Whether the member may be lost. A machine that replies can be repaired without data loss. */
  static boolean isGone(MemberRow member) {
    return lasts(member, ADVISE_PROMOTION_AFTER)
        && !member.showsLife()
        && !member.portState().equals(Optional.of("refused"));
  }

  private static boolean lasts(MemberRow member, Duration time) {
    return !member.reachable() && member.silentMillis().orElse(0L) >= time.toMillis();
  }

  static List<MemberRow> of(ClusterStatus status) {
    return status.members().stream().filter(member -> !member.reachable()).toList();
  }

  /**
   * Returns advice to start the members that have long been unreachable and show no sign of life;
   * empty if there are none.
   */
  static String start(ClusterStatus status) {
    String names =
        of(status).stream()
            .filter(member -> isLong(member) && !member.showsLife())
            .map(MemberRow::member)
            .collect(Collectors.joining(", "));
    return names.isEmpty() ? "" : "start " + names;
  }
}
