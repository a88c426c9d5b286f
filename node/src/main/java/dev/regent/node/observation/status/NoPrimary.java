package dev.regent.node.observation.status;

import dev.regent.protocol.status.ClusterStatus;
import dev.regent.protocol.status.ClusterStatus.RecordedState;
import dev.regent.protocol.status.ClusterStatus.Tone;
import dev.regent.protocol.status.Finding;
import dev.regent.protocol.status.MemberRow;
import dev.regent.protocol.status.PhaseCode;
import dev.regent.protocol.status.ProblemCode;
import dev.regent.protocol.status.Wait;
import dev.regent.protocol.values.InSyncSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Collectors;

/**
 * Explains why the status shows no primary that accepts clients. A member that reaches no majority
 * cannot be sure that there is no primary: the primary may still be accepting connections.
 */
record NoPrimary(ClusterStatus status) {
  /** The detail of a finding that describes a wait. */
  static final String WAITING_FOR = "waitingFor";

  /** A wait without an estimate that lasts this long may need an operator. */
  private static final long LONG_WAIT_MILLIS = 10_000;

  Finding explain() {
    return status
        .clusterState()
        .map(
            state ->
                unreachableFromHere(state)
                    .or(() -> withoutQuorum(state))
                    .or(() -> withoutRecords(state))
                    .or(this::upgrading)
                    .or(this::blocked)
                    .or(this::damaged)
                    .or(() -> brieflySilent(state))
                    .or(() -> paused(state))
                    .or(() -> withoutCandidate(state))
                    .or(() -> withoutHealthyCandidate(state))
                    .or(() -> withoutVotes(state))
                    .or(() -> awaitingCommand(state))
                    .orElseGet(this::election))
        .orElseGet(this::notInitialized);
  }

  private Finding notInitialized() {
    boolean majority = 2 * UnreachableTime.of(status).size() < status.members().size();
    return Finding.of(
        ProblemCode.CLUSTER_NOT_INITIALIZED,
        majority ? Tone.BAD : Tone.UNKNOWN,
        "no primary has been elected yet, as far as this member knows",
        "a new cluster starts only after all members have answered",
        remedyForSilence());
  }

  /** Advises starting only the unreachable members that show no sign of life. */
  private String remedyForSilence() {
    List<MemberRow> silent = UnreachableTime.of(status);
    List<MemberRow> down = silent.stream().filter(row -> !row.showsLife()).toList();
    if (!down.isEmpty()) {
      return "start " + names(down);
    }
    return silent.isEmpty() ? "" : "read the log and check the network of " + names(silent);
  }

  /**
   * Reports a primary that does not answer this member, although others still hear from it. The
   * primary is then running, and perhaps only this member is cut off from it.
   */
  private Optional<Finding> unreachableFromHere(RecordedState state) {
    Optional<String> streaming =
        status.members().stream()
            .filter(row -> row.isStandby() && row.ready())
            .map(row -> row.member() + " is receiving its WAL")
            .findFirst();
    return status
        .member(state.primary())
        .filter(row -> !row.reachable())
        .flatMap(
            row -> row.cutOffFrom().isEmpty() ? streaming : Optional.of("other members reach it"))
        .map(
            sign ->
                unknown(
                    ProblemCode.PRIMARY_UNREACHABLE,
                    "%s does not answer %s, but %s"
                        .formatted(state.primary(), status.answeredBy(), sign),
                    "run regent status on %s".formatted(state.primary())));
  }

  private Optional<Finding> withoutQuorum(RecordedState state) {
    List<MemberRow> voters = voters(state);
    List<MemberRow> silent = voters.stream().filter(row -> !row.reachable()).toList();
    if (2 * (voters.size() - silent.size()) > voters.size()) {
      return Optional.empty();
    }
    Finding finding =
        unknown(
            ProblemCode.NO_QUORUM,
            "%s reaches %d of %d voters, including itself"
                .formatted(status.answeredBy(), voters.size() - silent.size(), voters.size()),
            (silent.stream().allMatch(MemberRow::showsLife)
                    ? "check the network to %s, which are running, and run regent status there"
                    : "check %s: start any that are stopped, and run regent status on the others")
                .formatted(names(silent)));
    return Optional.of(
        silent.stream().allMatch(UnreachableTime::isGone)
            ? candidate(state).map(left -> lastResort(finding, state, left, silent)).orElse(finding)
            : finding);
  }

  /**
   * Reports that too many voters have lost their records, so that they wait for each other (S2).
   */
  private Optional<Finding> withoutRecords(RecordedState state) {
    List<MemberRow> voters = voters(state);
    List<MemberRow> lacking = voters.stream().filter(MemberRow::lacksRecord).toList();
    if (2 * lacking.size() < voters.size()) {
      return Optional.empty();
    }
    Finding finding =
        bad(
            ProblemCode.WITNESS_RECORD_MISSING,
            "%s have lost their witness records".formatted(names(lacking)),
            "no majority can vote, so no primary is elected",
            "put the witness directories back if they still exist, and restart those nodes");
    boolean allAnswer = UnreachableTime.of(status).isEmpty();
    return Optional.of(
        candidate(state)
            .map(
                left ->
                    finding
                        .withRemedy(
                            "%s. Otherwise promote %s; commits that it %s will be lost"
                                .formatted(
                                    finding.remedy(),
                                    left.member(),
                                    hasAllCommits(left, state)
                                        ? "has not confirmed"
                                        : "has not received"))
                        .withCommand(
                            "regent promote --accept-data-loss %s%s"
                                .formatted(left.member(), allAnswer ? " --off ''" : "")))
            .orElseGet(() -> finding.withCommand("regent explain " + finding.code())));
  }

  private List<MemberRow> voters(RecordedState state) {
    return status.members().stream()
        .filter(row -> state.witnesses().isEmpty() || state.witnesses().contains(row.member()))
        .toList();
  }

  private Optional<MemberRow> candidate(RecordedState state) {
    return status.members().stream()
        .filter(row -> row.reachable() && row.copy().isPresent() && !row.lacksRecord())
        .min((a, b) -> Boolean.compare(hasAllCommits(b, state), hasAllCommits(a, state)));
  }

  private static boolean hasAllCommits(MemberRow row, RecordedState state) {
    return row.inSync() || row.member().equals(state.primary());
  }

  /** Suggests a forced promotion. Only an operator can know that the majority is really lost. */
  private Finding lastResort(
      Finding finding, RecordedState state, MemberRow left, List<MemberRow> silent) {
    return Finding.of(
            finding.code(),
            finding.tone(),
            finding.problem(),
            finding.meaning(),
            ("%s. An unreachable member may still be running. Only if %s are permanently off,"
                    + " promote %s; commits that it %s will be lost")
                .formatted(
                    finding.remedy(),
                    names(silent),
                    left.member(),
                    hasAllCommits(left, state) ? "has not confirmed" : "has not received"))
        .withCommand(
            status.isRemote(left) && !left.site().isEmpty()
                ? "regent promote --site " + left.site()
                : "regent promote --accept-data-loss " + left.member());
  }

  private Optional<Finding> upgrading() {
    return status.members().stream()
        .filter(row -> row.phaseCode() == PhaseCode.UPGRADING)
        .findFirst()
        .map(
            row ->
                bad(
                    ProblemCode.UPGRADE_IN_PROGRESS,
                    "%s is %s".formatted(row.member(), row.phase()),
                    "clients are blocked until that step ends; if it fails, the cluster continues with its old version and data",
                    ""));
  }

  private Optional<Finding> damaged() {
    return status.members().stream()
        .filter(row -> row.isPrimary() && row.phaseCode() == PhaseCode.DEGRADED)
        .findFirst()
        .map(
            row ->
                bad(
                    ProblemCode.PRIMARY_DEGRADED,
                    "%s is primary and %s".formatted(row.member(), row.phase()),
                    "Regent switches over if an in-sync standby is intact; without in-sync standbys, it restarts PostgreSQL",
                    "if this lasts, run regent explain " + ProblemCode.POSTGRES_DAMAGED));
  }

  private Optional<Finding> blocked() {
    return status.members().stream()
        .filter(row -> row.phaseCode() == PhaseCode.BLOCKING_CLIENTS)
        .findFirst()
        .map(
            row ->
                bad(
                    ProblemCode.PRIMARY_BLOCKS_CLIENTS,
                    "%s is primary but %s".formatted(row.member(), row.phase()),
                    "clients can connect as soon as that condition is met",
                    UnreachableTime.start(status)));
  }

  /**
   * Reports a primary that has only just stopped answering, while no in-sync standby can tell
   * whether it has failed. A healthy primary on a busy machine may miss a status request.
   */
  private Optional<Finding> brieflySilent(RecordedState state) {
    if (status.members().stream().anyMatch(row -> row.reachable() && row.inSync())) {
      return Optional.empty();
    }
    return status
        .member(state.primary())
        .filter(row -> !row.reachable() && !UnreachableTime.isLong(row))
        .map(
            row ->
                unknown(
                    ProblemCode.PRIMARY_UNREACHABLE,
                    "%s has not answered %s in time".formatted(row.member(), status.answeredBy()),
                    "run regent status again in a few seconds"));
  }

  private Optional<Finding> paused(RecordedState state) {
    boolean hasExited =
        status.member(state.primary()).stream()
            .anyMatch(row -> row.phaseCode() == PhaseCode.POSTGRES_DOWN);
    String problem =
        hasExited
            ? "PostgreSQL has exited on %s, and stays down because the cluster is paused"
            : "the cluster is paused, so only %s can be elected";
    return state.paused()
        ? Optional.of(
            bad(
                    ProblemCode.FAILOVER_PAUSED,
                    problem.formatted(state.primary()),
                    "",
                    "run regent resume to enable failover again")
                .withCommand("regent resume"))
        : Optional.empty();
  }

  /**
   * Reports that too few in-sync standbys are reachable for a failover (S4). The rule does not
   * apply if the last primary is reachable, because that member has every commit.
   */
  private Optional<Finding> withoutCandidate(RecordedState state) {
    if (status.member(state.primary()).filter(MemberRow::reachable).isPresent()
        || hasEnoughStandbys(state)) {
      return Optional.empty();
    }
    return Optional.of(
        bad(
            ProblemCode.NO_ELIGIBLE_CANDIDATE,
            "no reachable member is known to have every commit",
            "no standby is promoted, because acknowledged commits could be lost",
            remedyForSilence()));
  }

  private boolean hasEnoughStandbys(RecordedState state) {
    long reachable =
        status.members().stream().filter(row -> row.reachable() && row.inSync()).count();
    return reachable >= InSyncSet.votersNeeded(state.inSync().size(), state.acks());
  }

  /**
   * Reports that no election can succeed, because every member that has all commits also has a
   * problem that prevents its promotion.
   */
  private Optional<Finding> withoutHealthyCandidate(RecordedState state) {
    List<MemberRow> eligible =
        status.members().stream()
            .filter(row -> row.reachable() && hasAllCommits(row, state))
            .filter(row -> row.member().equals(state.primary()) || hasEnoughStandbys(state))
            .toList();
    if (!eligible.stream().allMatch(row -> obstacle(row).isPresent())) {
      return Optional.empty();
    }
    MemberRow first = eligible.getFirst();
    return obstacle(first).map(why -> repeated(why, first, "is needed as the primary"));
  }

  /** Reports that a majority of the voters answers, but too few of them can record a vote. */
  private Optional<Finding> withoutVotes(RecordedState state) {
    List<MemberRow> voters = voters(state);
    if (2 * voters.stream().filter(MemberRow::canVote).count() > voters.size()) {
      return Optional.empty();
    }
    return voters.stream()
        .flatMap(
            voter ->
                voter.findings().stream()
                    .filter(why -> why.code() == ProblemCode.WITNESS_WRITE_FAILED)
                    .map(why -> repeated(why, voter, "must vote for a new primary")))
        .findFirst();
  }

  /** Repeats a member's own problem as the reason why no election can succeed. */
  private static Finding repeated(Finding why, MemberRow member, String part) {
    return bad(
            why.code(),
            "%s %s, but %s".formatted(member.member(), part, why.problem()),
            "clients cannot connect until this is fixed",
            "on %s, %s".formatted(member.member(), why.remedy()))
        .withCommand(why.command());
  }

  private static Optional<Finding> obstacle(MemberRow row) {
    return row.findings().stream()
        .filter(finding -> finding.code().preventsPromotion())
        .findFirst();
  }

  private Optional<Finding> awaitingCommand(RecordedState state) {
    List<MemberRow> waiting =
        status.members().stream()
            .filter(row -> row.phaseCode() == PhaseCode.AWAITING_FAILOVER)
            .toList();
    Optional<MemberRow> former = status.member(state.primary());
    return waiting.isEmpty()
        ? Optional.empty()
        : Optional.of(
            bad(
                    ProblemCode.FAILOVER_AWAITS_COMMAND,
                    "%s would replace %s, but failover is manual"
                        .formatted(names(waiting), state.primary()),
                    "clients cannot connect until %s is back or is replaced"
                        .formatted(state.primary()),
                    (former.filter(MemberRow::showsLife).isPresent()
                            ? "wait until %s has recovered, or run regent failover"
                            : "start %s, or run regent failover")
                        .formatted(state.primary()))
                .withCommand("regent failover")
                .since(former.flatMap(MemberRow::silentMillis)));
  }

  /** Reports what the election waits for, in the words of the member that waits. */
  private Finding election() {
    Optional<MemberRow> former = status.member(status.recordedPrimary());
    Optional<Wait> wait = new ClusterWait(status).find();
    boolean isLong = former.filter(UnreachableTime::isLong).isPresent();
    ProblemCode code = isLong ? ProblemCode.NO_PRIMARY : ProblemCode.ELECTION_IN_PROGRESS;
    if (wait.isPresent()) {
      String remedy =
          wait.get().leftMillis().isEmpty() && wait.get().forMillis() >= LONG_WAIT_MILLIS
              ? "if this lasts, read the log of " + wait.get().member()
              : "";
      return bad(code, wait.get().text(), wait.get().timing(), remedy)
          .withDetails(Map.of(WAITING_FOR, wait.get().reason().name()))
          .withTarget(wait.get().member());
    }
    return isLong
        ? bad(
                code,
                "no primary has been elected for some time",
                "enough members are reachable to elect a primary",
                "look up the reason in the history")
            .withCommand("regent history")
        : bad(code, "a new primary is being elected", "clients cannot connect until then", "")
            .since(former.flatMap(MemberRow::silentMillis));
  }

  private static Finding bad(ProblemCode code, String problem, String meaning, String remedy) {
    return Finding.of(code, Tone.BAD, problem, meaning, remedy);
  }

  private static Finding unknown(ProblemCode code, String problem, String remedy) {
    return Finding.of(
        code, Tone.UNKNOWN, problem, "the primary may still be accepting connections", remedy);
  }

  private static String names(List<MemberRow> rows) {
    return rows.stream().map(MemberRow::member).collect(Collectors.joining(", "));
  }
}
