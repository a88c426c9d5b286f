package dev.regent.node.observation.status;

import dev.regent.protocol.status.ClusterStatus;
import dev.regent.protocol.status.MemberRow;
import dev.regent.protocol.status.PhaseCode;
import dev.regent.protocol.status.Wait;
import dev.regent.protocol.status.WaitReason;
import java.util.Comparator;
import java.util.Optional;
import java.util.Set;

/** Selects the wait that keeps the cluster from having a primary or a synchronous standby. */
record ClusterWait(ClusterStatus status) {
  /** The phases of a member that has won an election. */
  private static final Set<PhaseCode> ELECTED =
      Set.of(PhaseCode.ELECTED, PhaseCode.PROMOTING, PhaseCode.BLOCKING_CLIENTS);

  /** The waits of a standby that explain why the primary waits for that standby. */
  private static final Set<WaitReason> OF_STANDBY =
      Set.of(WaitReason.COPY, WaitReason.POSTGRES_START, WaitReason.REPLAY);

  Optional<Wait> find() {
    return status
        .servingPrimary()
        .map(MemberRow::waitingFor)
        .orElseGet(this::forPrimary)
        .map(this::cause);
  }

  /** The wait of the member that is closest to accepting clients. */
  private Optional<Wait> forPrimary() {
    return status.members().stream()
        .filter(row -> row.waitingFor().isPresent())
        .min(
            Comparator.comparing((MemberRow row) -> !ELECTED.contains(row.phaseCode()))
                .thenComparing(
                    row -> !row.inSync() && !row.member().equals(status.recordedPrimary()))
                .thenComparing(row -> row.waitingFor().orElseThrow().reason()))
        .flatMap(MemberRow::waitingFor);
  }

  private Wait cause(Wait wait) {
    return status
        .member(wait.member())
        .flatMap(MemberRow::waitingFor)
        .filter(own -> wait.reason() == WaitReason.STANDBY && OF_STANDBY.contains(own.reason()))
        .orElse(wait);
  }
}
