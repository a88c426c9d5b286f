package dev.regent.node.observation.status;

import dev.regent.protocol.status.ClusterStatus;
import dev.regent.protocol.status.ClusterStatus.RecordedState;
import dev.regent.protocol.status.ClusterStatus.Tone;
import dev.regent.protocol.status.Finding;
import dev.regent.protocol.status.MemberRow;
import dev.regent.protocol.status.ProblemCode;
import dev.regent.protocol.status.ReplayStatus;
import dev.regent.protocol.values.InSyncSet;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * Predicts which standby takes over if this primary fails. If several standbys are in sync, all of
 * them are named, because their WAL positions are compared only during the election.
 */
record Successors(ClusterStatus status, MemberRow primary) {
  /** The time from the expiry of the lease, when an election can begin, to the first write. */
  private static final long PROMOTION_MILLIS = 200;

  /** A failover that would take this much longer than usual is reported. */
  private static final long SLOW_MILLIS = 10_000;

  /** Describes which standby takes over, and how soon. */
  String sentence() {
    List<String> able = eligible();
    return "%s%s takes over%s%s"
        .formatted(
            String.join(" or ", able),
            able.size() == 1 ? "" : ", whichever has the most WAL,",
            isManual()
                ? " only when you run regent failover"
                : estimate()
                    .filter(it -> status.leaseMillis() > 0)
                    .map(it -> " in about %d s".formatted(Math.round(it / 1000.0)))
                    .orElse(""),
            slowness()
                .map(
                    it ->
                        (estimate().isPresent() && !isManual() ? ", because " : ", but ")
                            + it.problem())
                .orElse(""));
  }

  /**
   * How long a failover would take; empty if a successor's replay makes no progress. Replay
   * continues while the lease expires, and any of the successors may have the most WAL.
   */
  Optional<Long> estimate() {
    long lease = Math.max(status.leaseMillis(), primary.leaseLeftMillis().orElse(0L));
    return slowest()
        .map(Successors::replayMillis)
        .orElse(Optional.of(0L))
        .map(replay -> Math.max(lease, replay) + PROMOTION_MILLIS);
  }

  /** Returns why a failover would take much longer than usual, if that is the case. */
  Optional<Finding> slowness() {
    long limit = status.leaseMillis() + SLOW_MILLIS;
    String meaning =
        estimate()
            .map(it -> "a failover would take about %d s".formatted(Math.round(it / 1000.0)))
            .orElse("a failover would first have to replay that WAL");
    Optional<MemberRow> slow =
        slowest().filter(row -> replayMillis(row).orElse(Long.MAX_VALUE) > limit);
    if (slow.isPresent()) {
      boolean advances = replayMillis(slow.get()).isPresent();
      return Optional.of(
          Finding.of(
                  ProblemCode.FAILOVER_SLOW,
                  Tone.WARNING,
                  slow.get().member()
                      + (advances
                          ? " has a backlog of WAL to replay"
                          : " has stopped replaying WAL"),
                  meaning,
                  advances
                      ? "write less or give that member a faster disk; the estimate falls as it catches up"
                      : "check on that member whether replay is paused, or waits for a query")
              .withTarget(slow.get().member()));
    }
    return primary
        .leaseLeftMillis()
        .filter(left -> left > limit)
        .map(
            left ->
                Finding.of(
                    ProblemCode.FAILOVER_SLOW,
                    Tone.WARNING,
                    primary.member() + " holds a lease that is much longer than timing.lease",
                    meaning,
                    ""));
  }

  private Optional<MemberRow> slowest() {
    return eligible().stream()
        .flatMap(name -> status.member(name).stream())
        .max(Comparator.comparing(row -> replayMillis(row).orElse(Long.MAX_VALUE)));
  }

  private static Optional<Long> replayMillis(MemberRow row) {
    return row.replay().map(ReplayStatus::millis).orElse(Optional.of(0L));
  }

  /** Returns why no member could take over, if that is the case. */
  Optional<Finding> obstacle() {
    if (status.isPaused()) {
      return found(
              ProblemCode.FAILOVER_PAUSED,
              "the cluster is paused",
              "run regent resume to enable failover again")
          .map(it -> it.withCommand("regent resume"));
    }
    List<String> inSync = status.inSync();
    if (isAloneInItsSite()) {
      return found(
          ProblemCode.NO_STANDBY_IN_SITE,
          primary.member() + " is the only data member in its site",
          "switch over to another site, or add a standby and an arbiter to this site");
    }
    if (inSync.isEmpty()) {
      return found(
          ProblemCode.NO_SYNC_STANDBY,
          "no standby is in sync" + standbys(),
          othersInSite().anyMatch(it -> it.postgresPort().isPresent() && !it.nosync())
              ? UnreachableTime.start(status)
              : "add a standby with regent add, or remove nofailover from an existing one");
    }
    if (ready().count() < InSyncSet.votersNeeded(inSync.size(), status.acks())) {
      return found(
          ProblemCode.TOO_FEW_SYNC_STANDBYS,
          "too few in-sync standbys are ready" + standbys(),
          UnreachableTime.start(status));
    }
    List<String> voters = status.clusterState().map(RecordedState::witnesses).orElse(List.of());
    if (voters.equals(List.of(primary.member()))) {
      return found(
          ProblemCode.QUORUM_AT_RISK,
          "only %s votes, because fewer than three members were left".formatted(primary.member()),
          remedyForVotes());
    }
    long votes = ready().mapToLong(standby -> votesFor(standby, voters)).max().orElse(0);
    int majority = voters.size() / 2 + 1;
    if (votes < majority) {
      return found(
          ProblemCode.QUORUM_AT_RISK,
          "only %d of %d voters would be left, and %d must agree"
              .formatted(votes, voters.size(), majority),
          remedyForVotes());
    }
    return eligible().isEmpty()
        ? found(
            ProblemCode.TOO_FEW_SYNC_STANDBYS, "no in-sync standby can record its own election", "")
        : Optional.empty();
  }

  private String remedyForVotes() {
    return othersInSite().count() < 2
        ? "add an arbiter or another standby to this site with regent add"
        : UnreachableTime.start(status);
  }

  private Stream<MemberRow> othersInSite() {
    return status.members().stream().filter(it -> !it.equals(primary) && !status.isRemote(it));
  }

  /** Counts the voters that could elect this standby without the primary. */
  private long votesFor(MemberRow standby, List<String> voters) {
    return status.members().stream()
        .filter(
            voter -> voters.contains(voter.member()) && voter.canVote() && !voter.equals(primary))
        .filter(voter -> !voter.cutOffFrom().contains(standby.member()))
        .filter(voter -> !standby.cutOffFrom().contains(voter.member()))
        .count();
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

  private Optional<Finding> found(ProblemCode code, String problem, String remedy) {
    String meaning = "if %s fails, no standby can take over".formatted(primary.member());
    return Optional.of(Finding.of(code, Tone.WARNING, problem, meaning, remedy));
  }

  private List<String> eligible() {
    return ready().filter(MemberRow::canVote).map(MemberRow::member).toList();
  }

  private Stream<MemberRow> ready() {
    return status.members().stream()
        .filter(member -> member.inSync() && member.isStandby() && member.ready());
  }

  private String standbys() {
    return status.members().stream()
        .filter(member -> member.postgresPort().isPresent() && !member.equals(primary))
        .map(member -> "%s: %s".formatted(member.member(), member.phase()))
        .reduce((one, other) -> one + "; " + other)
        .map(" (%s)"::formatted)
        .orElse("");
  }
}
