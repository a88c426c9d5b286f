package dev.regent.node.cli.view;

import dev.regent.protocol.status.ClusterStatus;
import dev.regent.protocol.status.ClusterStatus.SummaryLine;
import dev.regent.protocol.status.ClusterStatus.Tone;
import dev.regent.protocol.status.Finding;
import dev.regent.protocol.status.MemberRow;
import dev.regent.protocol.status.ProblemCode;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;

/**
 * Says in one sentence whether clients can write. The doctor prints it before the problems.
 *
 * @param views the status according to each member that was asked and has answered
 */
record WriteAccess(List<ClusterStatus> views, List<Finding> findings) {
  /** The problems with which a running primary rejects some logins or writes. */
  private static final Set<ProblemCode> OF_PRIMARY =
      Set.of(
          ProblemCode.PRIMARY_DEGRADED,
          ProblemCode.CONNECTION_LIMIT_REACHED,
          ProblemCode.DATABASE_REJECTS_CONNECTIONS,
          ProblemCode.PRIMARY_READ_ONLY,
          ProblemCode.LOCALE_MISSING);

  /** Whether this status alone shows if a primary accepts clients. */
  static boolean isKnown(ClusterStatus view) {
    return view.servingPrimary().isPresent()
        || view.summary().stream().limit(1).anyMatch(line -> line.tone() == Tone.BAD);
  }

  String sentence() {
    return views.stream()
        .flatMap(view -> view.servingPrimary().map(it -> served(view, it.member())).stream())
        .findFirst()
        .orElseGet(this::withoutPrimary);
  }

  private String served(ClusterStatus view, String primary) {
    boolean commitsWait =
        view.summary().stream()
            .limit(2) // The third line is about a failover.
            .map(SummaryLine::code)
            .anyMatch(Optional.of(ProblemCode.TOO_FEW_SYNC_STANDBYS)::equals);
    List<Finding> obstacles =
        findings.stream()
            .filter(
                it ->
                    it.code() == ProblemCode.POOLER_LOGIN_FAILED
                        || (OF_PRIMARY.contains(it.code()) && it.members().contains(primary)))
            .toList();
    String exception = obstacles.isEmpty() ? "" : ", except in the databases named below";
    return obstacles.stream()
        .filter(it -> !isOfSingleDatabases(it))
        .map(
            it ->
                it.code() == ProblemCode.PRIMARY_READ_ONLY
                    ? "default_transaction_read_only is on"
                    : "see %s below".formatted(it.code()))
        .findFirst()
        .or(() -> Optional.of("its commits wait for a standby").filter(it -> commitsWait))
        .map(
            it ->
                "Clients may be unable to write: %s is the primary, but %s.".formatted(primary, it))
        .orElse("Clients can write%s: %s is the primary.".formatted(exception, primary));
  }

  private static boolean isOfSingleDatabases(Finding finding) {
    return finding.code() == ProblemCode.DATABASE_REJECTS_CONNECTIONS
        || finding.code() == ProblemCode.LOCALE_MISSING
        || (finding.code() == ProblemCode.PRIMARY_READ_ONLY
            && finding.problem().contains(" is on in the database "));
  }

  private String withoutPrimary() {
    if (views.isEmpty()) {
      return "It is unknown whether clients can write: no member has sent its status.";
    }
    List<MemberRow> unheard =
        views.getFirst().members().stream()
            .filter(row -> row.postgresPort().isPresent() && !answers(row.member()))
            .toList();
    if (unheard.isEmpty() || views.stream().anyMatch(WriteAccess::isKnown)) {
      return "Clients CANNOT write: no primary accepts connections.";
    }
    // A firewall can refuse connections too, so a refusal does not prove that a node is stopped.
    boolean areStopped =
        unheard.stream()
            .allMatch(it -> !it.showsLife() && it.portState().equals(Optional.of("refused")));
    return "%s: none of the members that answer is the primary, and there is no answer from %s."
        .formatted(
            areStopped
                ? "Clients probably CANNOT write"
                : "It is unknown whether clients can write",
            unheard.stream().map(MemberRow::member).collect(Collectors.joining(", ")));
  }

  private boolean answers(String member) {
    return views.stream().flatMap(it -> it.member(member).stream()).anyMatch(MemberRow::reachable);
  }
}
