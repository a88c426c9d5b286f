package dev.regent.node.observation.status;

import dev.regent.protocol.status.ClusterStatus;
import dev.regent.protocol.status.ClusterStatus.RecordedState;
import dev.regent.protocol.status.ClusterStatus.Tone;
import dev.regent.protocol.status.Finding;
import dev.regent.protocol.status.MemberRow;
import dev.regent.protocol.status.ProblemCode;
import java.util.List;
import java.util.Optional;
import java.util.stream.Collectors;

/**
 * Predicts which standby takes over if this primary fails. If several standbys are in sync, all of
 * them are named, because their WAL positions are compared only during the election.
 */
record Successors(ClusterStatus status, MemberRow primary) {
  /** The time from the expiry of the lease, when an election can begin, to the first write. */
  private static final long PROMOTION_MILLIS = 200;

  /** Describes which standby takes over, and how soon. */
  String sentence() {
    List<String> able = eligible();
    long lease = status.leaseMillis();
    return "%s%s takes over%s"
        .formatted(
            String.join(" or ", able),
            able.size() == 1 ? "" : ", whichever has the most WAL,",
            isManual()
                ? " only when you run regent failover"
                : lease == 0
                    ? ""
                    : " in about %d s".formatted(Math.round((lease + PROMOTION_MILLIS) / 1000.0)));
  }

  /** Returns why no member could take over, if that is the case. */
  Optional<Finding> obstacle() {
    if (status.isPaused()) {
      return Optional.of(
          found(
                  ProblemCode.FAILOVER_PAUSED,
                  "the cluster is paused",
                  "run regent resume to enable failover again")
              .withCommand("regent resume"));
    }
    List<String> inSync = status.inSync();
    if (isAloneInItsSite()) {
      return Optional.of(
          found(
              ProblemCode.NO_STANDBY_IN_SITE,
              primary.member() + " is the only data member in its site",
              "switch over to another site, or add a standby and an arbiter to this site"));
    }
    if (inSync.isEmpty()) {
      return Optional.of(
          found(
              ProblemCode.NO_SYNC_STANDBY,
              "no standby is in sync" + standbys(),
              UnreachableTime.start(status)));
    }
    // Rule S4: enough in-sync standbys must be ready that one of them is certain to have the last
    // commit. For example, if each commit waits for one of three standbys, all three must be ready.
    if (eligible().size() < inSync.size() - status.acks() + 1) {
      return Optional.of(
          found(
              ProblemCode.TOO_FEW_SYNC_STANDBYS,
              "too few in-sync standbys are ready" + standbys(),
              UnreachableTime.start(status)));
    }
    List<String> voters = status.clusterState().map(RecordedState::witnesses).orElse(List.of());
    if (voters.equals(List.of(primary.member()))) {
      return Optional.of(
          found(
              ProblemCode.QUORUM_AT_RISK,
              "only %s votes, because fewer than three members were left"
                  .formatted(primary.member()),
              UnreachableTime.start(status)));
    }
    long votes =
        status.members().stream()
            .filter(member -> member.reachable() && !member.equals(primary))
            .filter(member -> voters.contains(member.member()))
            .count();
    int majority = voters.size() / 2 + 1;
    return votes < majority
        ? Optional.of(
            found(
                ProblemCode.QUORUM_AT_RISK,
                "only %d of %d voters would be left, and %d must agree"
                    .formatted(votes, voters.size(), majority),
                UnreachableTime.start(status)))
        : Optional.empty();
  }

  /** A single in-sync standby with automatic failover is enough to start an election. */
  private boolean isManual() {
    return status.members().stream()
        .filter(member -> member.inSync() && member.reachable())
        .allMatch(MemberRow::manualFailover);
  }

  private boolean isAloneInItsSite() {
    List<MemberRow> others =
        status.members().stream()
            .filter(member -> member.postgresPort().isPresent() && !member.equals(primary))
            .toList();
    return !others.isEmpty() && others.stream().allMatch(status::isRemote);
  }

  private Finding found(ProblemCode code, String problem, String remedy) {
    return Finding.of(
        code,
        Tone.WARNING,
        problem,
        "if %s fails, no standby can take over".formatted(primary.member()),
        remedy);
  }

  private List<String> eligible() {
    return status.members().stream()
        .filter(member -> member.inSync() && member.isStandby() && member.ready())
        .map(MemberRow::member)
        .toList();
  }

  private String standbys() {
    return status.members().stream()
        .filter(member -> member.postgresPort().isPresent() && !member.equals(primary))
        .map(member -> "%s: %s".formatted(member.member(), member.phase()))
        .collect(Collectors.joining("; ", " (", ")"));
  }
}
