package dev.regent.node.cli.admin;

import dev.regent.node.cli.command.MemberAddresses;
import dev.regent.node.cli.command.MemberHttp;
import dev.regent.node.observation.doctor.Report;
import dev.regent.node.settings.NodeSettings;
import dev.regent.protocol.status.ClusterStatus;
import dev.regent.protocol.status.Finding;
import dev.regent.protocol.status.MemberRow;
import dev.regent.protocol.status.ProblemCode;
import java.time.Duration;
import java.util.List;
import java.util.Optional;

/** Finds out whether a server could come back, before a rolling restart stops it. */
record RestartCheck(NodeSettings settings) {
  /** A member answers the doctor within five seconds. */
  private static final Duration TIMEOUT = Duration.ofSeconds(7);

  /** Returns why the member must keep running; empty if no reason is known. Blocks. */
  Optional<String> obstacle(MemberRow member, ClusterStatus status) {
    Optional<MemberRow> damaged =
        status.members().stream()
            .filter(row -> row.isPrimary() && !row.ready() && !member.isPrimary())
            .filter(row -> find(ProblemCode.POSTGRES_DAMAGED, row.findings()).isPresent())
            .findFirst();
    if (damaged.isPresent()) {
      return Optional.of(
          "it could not reconnect: the primary %s %s. Run regent switchover first"
              .formatted(damaged.get().member(), damaged.get().phase()));
    }
    return Optional.ofNullable(MemberAddresses.known(settings).get(member.member()))
        .flatMap(
            address ->
                MemberHttp.of(settings)
                    .client("doctor", TIMEOUT, Report.class)
                    .ask(address)
                    .join()
                    .ifReceived())
        .flatMap(report -> find(ProblemCode.POSTGRES_WOULD_NOT_START, report.findings()))
        .map(Finding::problem);
  }

  private static Optional<Finding> find(ProblemCode code, List<Finding> findings) {
    return findings.stream().filter(finding -> finding.code() == code).findFirst();
  }
}
