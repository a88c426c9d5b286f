package dev.regent.node.status;

import dev.regent.protocol.status.ClusterStatus;
import dev.regent.protocol.status.ClusterStatus.RecordedState;
import dev.regent.protocol.status.ClusterStatus.Tone;
import dev.regent.protocol.status.Finding;
import dev.regent.protocol.status.MemberRow;
import dev.regent.protocol.status.PhaseCode;
import dev.regent.protocol.status.ProblemCode;
import java.util.List;
import java.util.Optional;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Why no primary is seen that serves clients. A view that lacks a majority knows nothing of that:
 * clients may be served all the while.
 */
record NoPrimary(ClusterStatus status) {

  Finding why() {
    return status
        .clusterState()
        .map(
            state ->
                unseen(state)
                    .or(() -> cutOff(state))
                    .or(this::upgrading)
                    .or(this::blocked)
                    .or(() -> paused(state))
                    .or(() -> without(state))
                    .or(() -> hindered(state))
                    .orElseGet(this::election))
        .orElseGet(this::founding);
  }

  private Finding founding() {
    String silent = names(Silence.of(status));
    boolean most = 2 * Silence.of(status).size() < status.members().size();
    return Finding.of(
        ProblemCode.CLUSTER_NOT_INITIALIZED,
        most ? Tone.BAD : Tone.UNKNOWN,
        "no primary was elected yet, as far as is known",
        "a new cluster begins once all members answer",
        silent.isEmpty() ? "" : "start " + silent);
  }

  /** Only this member may have lost the primary: a standby gets its WAL. */
  private Optional<Finding> unseen(RecordedState state) {
    Optional<MemberRow> primary = status.member(state.primary()).filter(row -> !row.reachable());
    Optional<MemberRow> follower =
        status.members().stream().filter(row -> row.isStandby() && row.ready()).findFirst();
    return primary.isPresent() && follower.isPresent()
        ? Optional.of(
            unknown(
                ProblemCode.PRIMARY_UNREACHABLE,
                "%s does not answer %s, but %s gets its WAL"
                    .formatted(state.primary(), status.answeredBy(), follower.get().member()),
                "ask %s: regent status there shows it".formatted(state.primary())))
        : Optional.empty();
  }

  private Optional<Finding> cutOff(RecordedState state) {
    List<MemberRow> voters =
        status.members().stream()
            .filter(row -> state.witnesses().isEmpty() || state.witnesses().contains(row.member()))
            .toList();
    List<MemberRow> silent = voters.stream().filter(row -> !row.reachable()).toList();
    if (2 * (voters.size() - silent.size()) > voters.size()) {
      return Optional.empty();
    }
    Finding finding =
        unknown(
            ProblemCode.NO_QUORUM,
            "%s reaches %d of %d voters, itself included"
                .formatted(status.answeredBy(), voters.size() - silent.size(), voters.size()),
            "look at %s: where they run, ask regent status there; where they do not, start them"
                .formatted(names(silent)));
    return Optional.of(
        silent.stream().allMatch(Silence::isGone)
            ? candidate(state).map(left -> lastResort(finding, state, left, silent)).orElse(finding)
            : finding);
  }

  private Optional<MemberRow> candidate(RecordedState state) {
    return status.members().stream()
        .filter(row -> row.reachable() && row.copy().isPresent())
        .min((a, b) -> Boolean.compare(hasAll(b, state), hasAll(a, state)));
  }

  private static boolean hasAll(MemberRow row, RecordedState state) {
    return row.inSync() || row.member().equals(state.primary());
  }

  /** Nothing else helps where a majority is lost: only an operator can know that. */
  private Finding lastResort(
      Finding finding, RecordedState state, MemberRow left, List<MemberRow> silent) {
    return Finding.of(
            finding.code(),
            finding.tone(),
            finding.problem(),
            finding.meaning(),
            ("%s. No answer does not mean off: only if %s are off for good, promote %s; commits that"
                    + " it %s are lost")
                .formatted(
                    finding.remedy(),
                    names(silent),
                    left.member(),
                    hasAll(left, state) ? "has not confirmed" : "has not received"))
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
                    "clients wait until that is done; if it fails, a standby takes over with the"
                        + " present version",
                    ""));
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
                    "clients get in as soon as it has that",
                    Silence.start(status)));
  }

  private static Optional<Finding> paused(RecordedState state) {
    return state.paused()
        ? Optional.of(
            bad(
                    ProblemCode.FAILOVER_PAUSED,
                    "the cluster is paused, so nobody but %s can be elected"
                        .formatted(state.primary()),
                    "",
                    "regent resume ends that")
                .withCommand("regent resume"))
        : Optional.empty();
  }

  private Optional<Finding> without(RecordedState state) {
    boolean eligible =
        status.members().stream().anyMatch(row -> row.reachable() && hasAll(row, state));
    String holders =
        Stream.concat(
                Stream.of(state.primary()),
                state.inSyncMembers().stream().map(member -> member + "'s in-sync copy"))
            .collect(Collectors.joining(" or "));
    return eligible
        ? Optional.empty()
        : Optional.of(
            bad(
                ProblemCode.NO_ELIGIBLE_CANDIDATE,
                "only %s is sure to have every commit".formatted(holders),
                "nobody else is promoted",
                "start " + names(Silence.of(status))));
  }

  /** Nobody can be elected while something hinders each member that has every commit. */
  private Optional<Finding> hindered(RecordedState state) {
    List<MemberRow> eligible =
        status.members().stream().filter(row -> row.reachable() && hasAll(row, state)).toList();
    if (!eligible.stream().allMatch(row -> obstacle(row).isPresent())) {
      return Optional.empty();
    }
    MemberRow first = eligible.getFirst();
    return obstacle(first)
        .map(
            why ->
                Finding.of(
                    why.code(),
                    Tone.BAD,
                    "%s could be the primary, but %s".formatted(first.member(), why.problem()),
                    "clients cannot connect until this is fixed",
                    "on %s, %s".formatted(first.member(), why.remedy())));
  }

  private static Optional<Finding> obstacle(MemberRow row) {
    return row.findings().stream()
        .filter(finding -> finding.code().preventsPromotion())
        .findFirst();
  }

  private Finding election() {
    Finding under =
        bad(
            ProblemCode.ELECTION_IN_PROGRESS,
            "a new primary is being elected",
            "that takes about a second",
            "");
    Optional<MemberRow> former = status.member(status.recordedPrimary());
    return former.filter(Silence::isLong).isPresent()
        ? bad(
                ProblemCode.NO_PRIMARY,
                "no primary was elected for some time",
                "the members that answer could do without the others",
                "the history says what is in the way")
            .withCommand("regent history")
        : under.since(former.flatMap(MemberRow::silentMillis));
  }

  private static Finding bad(ProblemCode code, String problem, String meaning, String remedy) {
    return Finding.of(code, Tone.BAD, problem, meaning, remedy);
  }

  private static Finding unknown(ProblemCode code, String problem, String remedy) {
    return Finding.of(code, Tone.UNKNOWN, problem, "clients may be served all the while", remedy);
  }

  private static String names(List<MemberRow> rows) {
    return rows.stream().map(MemberRow::member).collect(Collectors.joining(", "));
  }
}
