package dev.regent.node.observation.status;

import dev.regent.node.settings.PostgresSettings;
import dev.regent.protocol.status.ClusterStatus;
import dev.regent.protocol.status.ClusterStatus.SummaryLine;
import dev.regent.protocol.status.ClusterStatus.Tone;
import dev.regent.protocol.status.Finding;
import dev.regent.protocol.status.LegacyText;
import dev.regent.protocol.status.MemberRow;
import dev.regent.protocol.status.PhaseCode;
import dev.regent.protocol.status.ProblemCode;
import dev.regent.protocol.status.ReplayStatus;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * Derives a cluster's problems, their consequences and their remedies from the members' combined
 * status. The same status always gets the same diagnosis.
 */
public final class Diagnosis {
  /**
   * The lag at which a remote standby is reported. It spans several WAL segments, because a standby
   * that restores from the archive is always one segment behind.
   */
  private static final long LAG_WARNING_MEGABYTES = 100;

  /** The primary and a standby read their WAL positions at different times. */
  private static final long SAMPLING_ERROR_BYTES = 1 << 20;

  private final ClusterStatus status;
  private final Optional<MemberRow> primary;
  private final Optional<Finding> outage;
  private final Optional<Finding> obstacle;
  private final Optional<Finding> slowness;

  /** Diagnoses the status, ignoring any summary and findings that it already has. */
  public Diagnosis(ClusterStatus status) {
    this.status = status;
    this.primary = status.servingPrimary();
    this.outage =
        primary.isPresent() ? Optional.empty() : Optional.of(new NoPrimary(status).explain());
    this.obstacle = primary.flatMap(serving -> new Successors(status, serving).obstacle());
    this.slowness =
        primary
            .filter(serving -> obstacle.isEmpty())
            .flatMap(serving -> new Successors(status, serving).slowness());
  }

  /** Returns how long a failover would take; empty if none is possible, or its time is unknown. */
  Optional<Long> failoverMillis() {
    return primary
        .filter(serving -> obstacle.isEmpty())
        .flatMap(serving -> new Successors(status, serving).estimate());
  }

  /**
   * Returns three lines: the primary, the safety of commits, and the successor or the next step.
   */
  public List<SummaryLine> summary() {
    return primary
        .map(serving -> List.of(access(serving), commits(serving), successor(serving)))
        .orElseGet(this::summaryWithoutPrimary);
  }

  /** Returns all problems, in the order of {@link RootCauses}. */
  public List<Finding> findings() {
    List<Finding> all =
        Stream.of(
                outage.stream(),
                primary.stream().flatMap(this::ofPrimary),
                primary.flatMap(serving -> formerData()).stream(),
                obstacle.stream(),
                slowness.stream(),
                new Unreachable(status).findings(),
                status.members().stream().flatMap(this::ofMember))
            .flatMap(each -> each)
            .toList();
    return RootCauses.first(all, status);
  }

  private List<SummaryLine> summaryWithoutPrimary() {
    Finding why = outage.orElseThrow();
    boolean known = why.tone() == Tone.BAD;
    return List.of(
        new SummaryLine(
            "Primary",
            known
                ? "no member accepts clients"
                : "not known here: a primary may still accept clients",
            why.tone(),
            Optional.empty()),
        new SummaryLine(
            "Commits",
            known ? "stopped until a primary accepts clients" : LegacyText.COMMITS_UNKNOWN,
            why.tone(),
            Optional.empty()),
        new SummaryLine("What now", sentence(why), why.tone(), Optional.of(why.code())));
  }

  private static String sentence(Finding finding) {
    // The meaning of a wait is its timing, which the summary must not omit.
    boolean isWait = finding.details().containsKey(NoPrimary.WAITING_FOR);
    String todo = finding.remedy().isEmpty() || isWait ? finding.meaning() : finding.remedy();
    String command =
        finding.command().filter(it -> !todo.contains(it)).map(it -> ": " + it).orElse("");
    return finding.problem() + (todo.isEmpty() ? "" : "; " + todo) + command;
  }

  private static SummaryLine access(MemberRow primary) {
    return isDegraded(primary)
        ? new SummaryLine(
            "Primary",
            primary.member() + ", " + primary.phase(),
            Tone.BAD,
            Optional.of(ProblemCode.PRIMARY_DEGRADED))
        : new SummaryLine(
            "Primary", primary.member() + ", accepts clients", Tone.GOOD, Optional.empty());
  }

  private SummaryLine commits(MemberRow primary) {
    List<String> inSync = status.inSync();
    if (isAsynchronous(primary)) {
      return new SummaryLine(
          "Commits",
          "the latest ones may be lost in a crash: synchronous_commit = "
              + primary.synchronousCommit().orElse(""),
          Tone.WARNING,
          Optional.of(ProblemCode.ASYNCHRONOUS_COMMIT));
    }
    if (inSync.isEmpty()) {
      return new SummaryLine(
          "Commits",
          "stored only on %s: no standby is in sync".formatted(primary.member()),
          Tone.WARNING,
          Optional.of(ProblemCode.NO_SYNC_STANDBY));
    }
    if (inSync.stream().filter(this::confirms).count() < status.acks()) {
      return new SummaryLine(
          "Commits",
          "may wait: %s must confirm them".formatted(String.join(", ", inSync)),
          Tone.WARNING,
          Optional.of(ProblemCode.TOO_FEW_SYNC_STANDBYS));
    }
    String whom =
        inSync.size() == 1
            ? inSync.getFirst()
            : "%d of %s".formatted(status.acks(), String.join(", ", inSync));
    Optional<ProblemCode> exception = possibleLoss(primary);
    return exception.isEmpty()
        ? new SummaryLine("Commits", "safe, each waits for " + whom, Tone.GOOD, exception)
        : new SummaryLine(
            "Commits",
            "those of some roles or databases may be lost; the others wait for " + whom,
            Tone.WARNING,
            exception);
  }

  /** A standby that has just joined the in-sync set confirms commits before it is ready. */
  private boolean confirms(String member) {
    return status
        .member(member)
        .filter(MemberRow::isStandby)
        .filter(
            row -> row.ready() || row.findings().stream().noneMatch(Causality::endangersFailover))
        .isPresent();
  }

  /** Returns the problem because of which a failover may lose acknowledged commits. */
  private static Optional<ProblemCode> possibleLoss(MemberRow primary) {
    return isAsynchronous(primary)
        ? Optional.of(ProblemCode.ASYNCHRONOUS_COMMIT)
        : primary.findings().stream()
            .map(Finding::code)
            .filter(ProblemCode.SYNCHRONOUS_COMMIT_OVERRIDDEN::equals)
            .findFirst();
  }

  private SummaryLine successor(MemberRow serving) {
    Optional<ProblemCode> loss = possibleLoss(serving);
    Optional<ProblemCode> code = slowness.map(Finding::code).or(() -> loss);
    return obstacle
        .map(
            why ->
                new SummaryLine(
                    "If it fails",
                    "failover is not possible: "
                        + why.problem()
                        + (why.remedy().isEmpty() ? "" : "; " + why.remedy()),
                    Tone.WARNING,
                    Optional.of(why.code())))
        .orElseGet(
            () ->
                new SummaryLine(
                    "If it fails",
                    new Successors(status, serving).sentence()
                        + (loss.isPresent()
                            ? "; the last commits may be lost"
                            : "; no commit is lost"),
                    code.isPresent() ? Tone.WARNING : Tone.GOOD,
                    code));
  }

  /**
   * Reports that the data from before an upgrade or a restore is still on disk. Regent keeps that
   * data because only an operator can decide that a rollback is no longer needed.
   */
  private Optional<Finding> formerData() {
    List<String> keepers =
        status.clusterState().map(ClusterStatus.RecordedState::formerData).orElse(List.of());
    if (status.clusterState().filter(ClusterStatus.RecordedState::restored).isPresent()) {
      return Optional.of(
          Finding.of(
                  ProblemCode.RESTORE_NOT_FINISHED,
                  Tone.WARNING,
                  "keeps the data from before the restore",
                  "that data uses disk space, and allows regent restore --undo",
                  "delete the old data when you have checked the restored data")
              .withCommand("regent restore --finish")
              .on(keepers));
    }
    for (String keeper : keepers) {
      Optional<MemberRow> row = status.member(keeper).filter(MemberRow::reachable);
      if (row.isEmpty()) {
        return Optional.of(
            Finding.warning(
                ProblemCode.UPGRADE_ROLLBACK_IMPOSSIBLE,
                "the upgrade cannot be rolled back, because %s has the old data and %s"
                    .formatted(
                        keeper,
                        status.member(keeper).isEmpty()
                            ? "is no longer a member"
                            : "does not answer"),
                "bring that member back if you may need a rollback; otherwise run regent upgrade --finish"));
      }
      if (row.get().findings().stream()
          .anyMatch(finding -> finding.code() == ProblemCode.UPGRADE_ROLLBACK_IMPOSSIBLE)) {
        return Optional.empty(); // The member reports the reason itself.
      }
    }
    return keepers.isEmpty()
        ? Optional.empty()
        : Optional.of(
            Finding.of(
                    ProblemCode.UPGRADE_NOT_FINISHED,
                    Tone.WARNING,
                    "keeps the data from before the PostgreSQL upgrade",
                    "that data uses disk space, and allows a rollback",
                    "delete the old data when you trust the new version")
                .withCommand("regent upgrade --finish")
                .on(keepers));
  }

  private Stream<Finding> ofPrimary(MemberRow primary) {
    Stream.Builder<Finding> found = Stream.builder();
    if (isDegraded(primary)) {
      found.add(
          Finding.of(
                  ProblemCode.PRIMARY_DEGRADED,
                  Tone.BAD,
                  primary.phase(),
                  "logins, queries or writes may fail",
                  "check this member's log, disk and connections; a standby takes over if"
                      + " PostgreSQL stays unresponsive")
              .on(List.of(primary.member())));
    }
    if (isAsynchronous(primary)) {
      found.add(
          Finding.of(
                  ProblemCode.ASYNCHRONOUS_COMMIT,
                  Tone.WARNING,
                  "synchronous_commit = " + primary.synchronousCommit().orElse(""),
                  "the latest commits may be lost if the primary crashes",
                  "make commits wait for a standby, unless you accept that loss")
              .withCommand("regent config set replication.synchronous-commit on"));
    }
    return found.build();
  }

  private Stream<Finding> ofMember(MemberRow member) {
    Stream.Builder<Finding> found = Stream.builder();
    if (member.isStandby()
        && primary.isPresent()
        && !member.inSync()
        && !status.isRemote(member)
        // If the member reports a problem itself, that problem is the more useful explanation.
        && member.findings().stream().noneMatch(Causality::endangersFailover)
        && !member.nosync()
        && !member.leaving()) {
      long unreplayed = member.replay().map(ReplayStatus::bytes).orElse(0L);
      long unreceived = member.lagBytes().orElse(0L) - unreplayed;
      boolean lagsInReplay =
          unreplayed > 0 && unreceived < Math.max(unreplayed, SAMPLING_ERROR_BYTES);
      found.add(
          Finding.of(
                  ProblemCode.STANDBY_NOT_IN_SYNC,
                  Tone.WARNING,
                  "is not in sync",
                  "commits do not wait for it, and it cannot take over",
                  lagsInReplay
                      ? "it has received WAL that it has not replayed: if replay is paused, run select"
                          + " pg_wal_replay_resume() on it; otherwise wait, or give it a faster disk"
                      : "if it does not catch up, check its disk and its network link to the primary")
              .on(List.of(member.member())));
    }
    if (isFarBehind(member)) {
      found.add(
          Finding.of(
                  ProblemCode.REPLICATION_LAG,
                  Tone.WARNING,
                  "is more than %d MB behind, in another site".formatted(LAG_WARNING_MEGABYTES),
                  "this data will be lost if the primary's site fails",
                  "check the network link between the sites, and this member's disk; it will"
                      + " be cloned again if the primary removes WAL that it needs")
              .on(List.of(member.member())));
    }
    member.findings().stream()
        .map(finding -> finding.on(List.of(member.member())))
        .forEach(found::add);
    return found.build();
  }

  private boolean isFarBehind(MemberRow member) {
    return status.isRemote(member)
        && member.replayDelayMillis().isEmpty()
        && member.lagBytes().filter(bytes -> bytes > LAG_WARNING_MEGABYTES << 20).isPresent();
  }

  private static boolean isDegraded(MemberRow primary) {
    return primary.phaseCode() == PhaseCode.DEGRADED;
  }

  static boolean isAsynchronous(MemberRow primary) {
    return PostgresSettings.isAsynchronous(primary.synchronousCommit().orElse(""));
  }
}
