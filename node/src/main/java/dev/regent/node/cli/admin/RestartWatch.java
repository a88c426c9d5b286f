package dev.regent.node.cli.admin;

import dev.regent.node.runtime.Deadline;
import dev.regent.protocol.status.ClusterStatus;
import dev.regent.protocol.status.MemberRow;
import dev.regent.protocol.status.PhaseCode;
import dev.regent.protocol.status.ProblemCode;
import java.time.Duration;
import java.util.Optional;
import java.util.Set;
import java.util.function.LongSupplier;

/**
 * Follows the restart that a member has accepted. The member cancels the restart if it may have to
 * take over, and a primary cancels it if its successor fails.
 */
final class RestartWatch {
  /** A standby keeps running for up to a second after it has accepted the command. */
  private static final Duration CANCELLED_AFTER = Duration.ofSeconds(5);

  private static final Set<PhaseCode> RUNNING =
      Set.of(
          PhaseCode.FOLLOWING,
          PhaseCode.WAITING_FOR_PRIMARY,
          PhaseCode.ACCEPTING_CLIENTS,
          PhaseCode.DEGRADED,
          PhaseCode.BLOCKING_CLIENTS);

  private final MemberRow before;
  private final LongSupplier nanoTime;
  private Optional<Deadline> cancellation = Optional.empty();

  RestartWatch(MemberRow before, LongSupplier nanoTime) {
    this.before = before;
    this.nanoTime = nanoTime;
  }

  /** Whether the member is back, or has kept running for so long that it will not restart. */
  boolean recordAndCheckEnd(ClusterStatus status) {
    if (status.member(before.member()).filter(this::isStillRunning).isEmpty()) {
      cancellation = Optional.empty();
      return isBack(status);
    }
    cancellation = cancellation.or(() -> Optional.of(Deadline.after(CANCELLED_AFTER, nanoTime)));
    return cancellation.get().hasPassed();
  }

  boolean isBack(ClusterStatus status) {
    return status
        .member(before.member())
        .filter(now -> !now.starts().equals(before.starts()) && hasRecovered(now))
        .isPresent();
  }

  static boolean isLoweringLimits(MemberRow row) {
    return row.findings().stream().anyMatch(it -> it.code() == ProblemCode.LIMITS_BEING_LOWERED);
  }

  /** A node that was restarted counts from zero again, so this may be true for it too. */
  private boolean isStillRunning(MemberRow now) {
    return now.starts().equals(before.starts()) && RUNNING.contains(now.phaseCode());
  }

  private boolean hasRecovered(MemberRow now) {
    if (now.ready()) {
      return true;
    }
    // A standby that is lowering limits runs without hot standby and accepts no connections. It
    // counts as back once it is in sync, even if it is not ready.
    boolean wasNeeded = before.isPrimary() || before.inSync();
    return now.isStandby() && (!wasNeeded || (now.inSync() && isLoweringLimits(now)));
  }
}
