package dev.regent.node.cli.admin;

import dev.regent.node.cli.command.MemberAddresses;
import dev.regent.node.cli.command.MemberHttp;
import dev.regent.node.observation.doctor.Report;
import dev.regent.node.observation.doctor.check.NextStart;
import dev.regent.node.runtime.Deadline;
import dev.regent.node.settings.NodeSettings;
import dev.regent.protocol.MemberClient;
import dev.regent.protocol.MemberClient.Answer;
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

  /** How long a busy member may take to test a start. */
  private static final Duration TEST_TIMEOUT = Duration.ofSeconds(45);

  private static final Duration POLL_INTERVAL = Duration.ofMillis(200);

  /** Returns why the member must keep running; empty if no reason is known. Blocks. */
  Optional<String> obstacle(MemberRow member, ClusterStatus status) throws InterruptedException {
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
    String address = MemberAddresses.known(settings).get(member.member());
    return address == null ? Optional.empty() : startObstacle(address);
  }

  /** A firewall may block the member's management port, so a missing answer is no obstacle. */
  private Optional<String> startObstacle(String address) throws InterruptedException {
    MemberClient<Report> doctor = MemberHttp.of(settings).client("doctor", TIMEOUT, Report.class);
    Deadline deadline = Deadline.after(TEST_TIMEOUT);
    Optional<Finding> untested = Optional.empty();
    do {
      Answer<Report> answer = doctor.ask(address).join();
      if (answer instanceof Answer.Received<Report>(String text, Report report)) {
        untested = report.findings().stream().filter(NextStart::isMissingResult).findFirst();
        if (untested.isEmpty()) {
          return find(ProblemCode.POSTGRES_WOULD_NOT_START, report.findings())
              .map(Finding::problem);
        }
      } else if (answer instanceof Answer.Missing<Report> missing && !missing.isSlow()) {
        break;
      }
    } while (deadline.waitToRetry(POLL_INTERVAL));
    return untested.map(it -> "Regent %s. Run the command again".formatted(it.problem()));
  }

  private static Optional<Finding> find(ProblemCode code, List<Finding> findings) {
    return findings.stream().filter(finding -> finding.code() == code).findFirst();
  }
}
