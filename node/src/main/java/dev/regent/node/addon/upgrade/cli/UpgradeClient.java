package dev.regent.node.addon.upgrade.cli;

import dev.regent.node.addon.upgrade.report.UpgradeReport;
import dev.regent.node.addon.upgrade.server.UpgradeFindings;
import dev.regent.node.cli.command.MemberAddresses;
import dev.regent.node.cli.command.MemberHttp;
import dev.regent.node.cli.command.NodeClient;
import dev.regent.node.cli.command.Outcome;
import dev.regent.node.runtime.Deadline;
import dev.regent.node.settings.NodeSettings;
import dev.regent.protocol.MemberClient;
import dev.regent.protocol.messages.OperatorCommand;
import dev.regent.protocol.status.ClusterStatus;
import dev.regent.protocol.status.Finding;
import dev.regent.protocol.status.MemberRow;
import dev.regent.protocol.status.ProblemCode;
import dev.regent.protocol.values.MemberId;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.stream.Collectors;

/** Runs the upgrade check on all data members in parallel and collects the results. */
final class UpgradeClient {
  private static final Duration ORDER_TIMEOUT = Duration.ofSeconds(10);
  private static final Duration ANSWER_TIMEOUT = Duration.ofSeconds(3);
  private static final Duration POLL_INTERVAL = Duration.ofMillis(500);

  /** The check fails after this many consecutive polls without an answer from a member. */
  private static final int MAX_MISSED_POLLS = 10;

  /** This key appears only in the status of Regent versions that support upgrades. */
  private static final String UPGRADE_SUPPORT_KEY = "\"formerData\"";

  private final NodeSettings settings;
  private final int to;
  private final Consumer<String> progress;
  private final List<Finding> findings = new ArrayList<>();
  private final Map<String, UpgradeReport> reports = new LinkedHashMap<>();
  private final Map<String, Integer> silent = new LinkedHashMap<>();

  /**
   * Creates the client.
   *
   * @param progress receives the current step of the first member that has not finished
   */
  UpgradeClient(NodeSettings settings, int to, Consumer<String> progress) {
    this.settings = settings;
    this.to = to;
    this.progress = progress;
  }

  /** Runs the check and returns all findings. It may overrun the timeout by a few seconds. */
  List<Finding> check(List<MemberRow> data, Duration timeout) throws InterruptedException {
    askForSoftware();
    Optional<String> rehearsing = rehearsing(data);
    List<String> asked = new ArrayList<>();
    for (MemberRow row : data) {
      OperatorCommand command =
          new OperatorCommand.CheckUpgrade(
              new MemberId(row.member()), to, rehearsing.equals(Optional.of(row.member())));
      switch (new NodeClient(settings).sendWithRetries(command, ORDER_TIMEOUT)) {
        case Outcome.Accepted accepted -> asked.add(row.member());
        case Outcome.Declined(String reason, var kind, var shortfall) ->
            add(
                ProblemCode.UPGRADE_CHECK_FAILED,
                row.member(),
                "it did not start the upgrade check: " + reason,
                "make sure that it is running, then check again");
      }
    }
    await(asked, Deadline.after(timeout));
    reports.values().forEach(report -> findings.addAll(report.findings()));
    compare();
    return findings;
  }

  /**
   * Checks that all members support upgrades. That includes arbiters, because every witness records
   * the upgrade's progress.
   */
  private void askForSoftware() {
    MemberClient<ClusterStatus> client = MemberHttp.of(settings).status(ANSWER_TIMEOUT);
    MemberAddresses.ofMembers(settings)
        .forEach(
            (member, address) -> {
              switch (client.ask(address).join()) {
                case MemberClient.Answer.Missing<ClusterStatus>(String why, boolean isSlow) ->
                    add(
                        ProblemCode.MEMBER_UNREACHABLE,
                        member,
                        "it does not answer: " + why,
                        "start it; the upgrade needs all members");
                case MemberClient.Answer.Received<ClusterStatus>(
                        String text,
                        ClusterStatus status) -> {
                  if (!text.contains(UPGRADE_SUPPORT_KEY)) {
                    add(
                        ProblemCode.UPGRADE_REGENT_TOO_OLD,
                        member,
                        "it runs a version of Regent that does not support upgrades",
                        "update Regent there first");
                  }
                }
              }
            });
  }

  /** Returns the expected downtime, as measured by the member that rehearsed the upgrade. */
  Optional<Long> outageMillis() {
    return reports.values().stream().flatMap(report -> report.outageMillis().stream()).findFirst();
  }

  /**
   * Chooses the member that rehearses the upgrade: an in-sync standby, which has the current schema
   * and keeps the load off the primary.
   */
  private static Optional<String> rehearsing(List<MemberRow> data) {
    return data.stream()
        .filter(row -> row.inSync() && row.reachable())
        .findFirst()
        .or(() -> data.stream().filter(MemberRow::isPrimary).findFirst())
        .map(MemberRow::member);
  }

  private void await(List<String> asked, Deadline deadline) throws InterruptedException {
    MemberClient<UpgradeReport> client =
        MemberHttp.of(settings).client("upgrade", ANSWER_TIMEOUT, UpgradeReport.class);
    Map<String, String> addresses = MemberAddresses.known(settings);
    Deadline.pause(POLL_INTERVAL);
    for (String member : asked) {
      Optional<String> ended =
          NodeClient.follow(
              client,
              addresses.getOrDefault(member, ""),
              deadline,
              POLL_INTERVAL,
              answer -> {
                boolean hasEnded = recordAndCheckEnd(member, answer);
                reportProgress();
                return hasEnded ? Optional.of(member) : Optional.empty();
              });
      if (ended.isEmpty()) {
        add(
            ProblemCode.UPGRADE_CHECK_FAILED,
            member,
            "its check did not finish in time",
            "check again with a longer --timeout");
      }
    }
  }

  private void reportProgress() {
    progress.accept(
        reports.values().stream()
            .filter(report -> !report.done())
            .map(report -> "%s: %s".formatted(report.member(), report.step()))
            .collect(Collectors.joining(", ")));
  }

  private boolean recordAndCheckEnd(String member, MemberClient.Answer<UpgradeReport> answer) {
    return switch (answer) {
      case MemberClient.Answer.Received<UpgradeReport>(String text, UpgradeReport report) -> {
        silent.remove(member);
        if (report.to() != to) {
          add(
              ProblemCode.UPGRADE_CHECK_FAILED,
              member,
              "its node was restarted during the check",
              "check again");
          yield true;
        }
        reports.put(member, report);
        yield report.done();
      }
      case MemberClient.Answer.Missing<UpgradeReport>(String why, boolean isSlow) -> {
        boolean gone = silent.merge(member, 1, Integer::sum) >= MAX_MISSED_POLLS;
        if (gone) {
          add(
              ProblemCode.MEMBER_UNREACHABLE,
              member,
              "it did not report the result of its check: " + why,
              "make sure that its node is running, then check again");
        }
        yield gone;
      }
    };
  }

  /**
   * Checks that all members have the same minor version of the new PostgreSQL. Any member may be
   * the one that runs the upgrade, and the others then clone its data.
   */
  private void compare() {
    List<UpgradeReport> installed =
        reports.values().stream().filter(report -> !report.postgres().isEmpty()).toList();
    if (installed.stream().map(UpgradeReport::postgres).distinct().count() > 1) {
      findings.add(
          UpgradeFindings.obstacle(
                  ProblemCode.UPGRADE_MINOR_VERSION,
                  "the new version differs: "
                      + installed.stream()
                          .map(report -> "%s on %s".formatted(report.postgres(), report.member()))
                          .collect(Collectors.joining(", ")),
                  "install the newest packages of PostgreSQL %d on every data member".formatted(to))
              .on(installed.stream().map(UpgradeReport::member).toList()));
    }
  }

  private void add(ProblemCode code, String member, String problem, String remedy) {
    findings.add(UpgradeFindings.obstacle(code, problem, remedy).on(List.of(member)));
  }
}
