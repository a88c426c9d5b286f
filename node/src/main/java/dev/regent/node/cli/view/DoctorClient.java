package dev.regent.node.cli.view;

import dev.regent.node.cli.command.FindingText;
import dev.regent.node.cli.command.MemberAddresses;
import dev.regent.node.cli.command.MemberHttp;
import dev.regent.node.observation.doctor.Report;
import dev.regent.node.observation.doctor.comparison.Clocks;
import dev.regent.node.observation.doctor.comparison.Comparison;
import dev.regent.node.observation.doctor.comparison.DifferentArchitectures;
import dev.regent.node.observation.doctor.comparison.DifferentAuthorities;
import dev.regent.node.observation.doctor.comparison.DifferentSettings;
import dev.regent.node.observation.doctor.comparison.DifferentSoftware;
import dev.regent.node.observation.doctor.comparison.PostgresVersions;
import dev.regent.node.observation.doctor.comparison.TimedReport;
import dev.regent.node.observation.status.RootCauses;
import dev.regent.node.settings.NodeSettings;
import dev.regent.protocol.MemberClient;
import dev.regent.protocol.status.ClusterStatus;
import dev.regent.protocol.status.ClusterStatusBuilder;
import dev.regent.protocol.status.Finding;
import dev.regent.protocol.status.MemberRow;
import dev.regent.protocol.status.ProblemCode;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;

/**
 * Requests every member's report, and combines the findings. An instance accumulates the results of
 * one examination, so call {@link #examine} only once.
 */
final class DoctorClient {
  /**
   * The timeout of a request. A member answers within five seconds even if a check hangs, so this
   * timeout is longer than that.
   */
  static final Duration DEADLINE = Duration.ofSeconds(7);

  private static final List<Comparison> COMPARISONS =
      List.of(
          new Clocks(),
          new PostgresVersions(),
          new DifferentSettings(),
          new DifferentSoftware(),
          new DifferentArchitectures(),
          new DifferentAuthorities());

  private final MemberClient<ClusterStatus> statusClient;
  private final MemberClient<Report> client;
  private final List<TimedReport> answers = new ArrayList<>();
  private final List<Finding> findings = new ArrayList<>();
  private final Map<String, String> silent = new LinkedHashMap<>();
  private final List<String> sites = new ArrayList<>();
  private final List<ClusterStatus> views = new ArrayList<>();

  DoctorClient(MemberHttp members, Duration deadline) {
    this.statusClient = members.status(deadline);
    this.client = members.client("doctor", deadline, Report.class);
  }

  /** Returns the addresses of the members, as the local node knows them if it answers. */
  Map<String, String> members(NodeSettings settings) {
    return MemberAddresses.ofMembers(
        settings, statusClient.ask(MemberHttp.ownAddress(settings)).join().ifReceived());
  }

  private record Response(
      String member, MemberClient.Answer<Report> answer, long asked, long came) {}

  /** Returns the problems of the members at these addresses. Blocks for at most a few seconds. */
  List<Finding> examine(Map<String, String> addresses) {
    addresses.entrySet().stream()
        .map(each -> ask(each.getKey(), each.getValue()))
        .toList() // Send all requests before waiting for any.
        .forEach(heard -> addResponse(heard.join()));
    askForStatus(addresses);
    ClusterStatus status =
        views.stream().findFirst().orElseGet(() -> ClusterStatusBuilder.builder().build());
    sites.addAll(new Sites(status).lags());
    addClusterFindings(status);
    answers.forEach(answer -> findings.addAll(answer.report().findings()));
    COMPARISONS.forEach(comparison -> findings.addAll(comparison.findings(answers)));
    return RootCauses.first(FindingText.merged(findings), status).stream()
        .map(DoctorClient::withRemedy)
        .toList();
  }

  /** Asks further members only while the answers do not show whether a primary accepts clients. */
  private void askForStatus(Map<String, String> addresses) {
    for (Map.Entry<String, String> member : addresses.entrySet()) {
      if (!silent.containsKey(member.getKey()) && views.stream().noneMatch(WriteAccess::isKnown)) {
        statusClient.ask(member.getValue()).join().ifReceived().ifPresent(views::add);
      }
    }
    if (views.isEmpty()) {
      MemberAddresses.first(statusClient, addresses).ifReceived().ifPresent(views::add);
    }
    if (views.isEmpty() && !answers.isEmpty()) {
      findings.add(
          Finding.warning(
                  ProblemCode.CHECK_FAILED,
                  "cannot check the primary and its standbys: no member has sent its status",
                  "run regent status, which shows the error")
              .withDetails(Map.of("check", "status")));
    }
  }

  /** Says whether clients could write during the examination. */
  String writeAccess() {
    return new WriteAccess(views, findings).sentence();
  }

  /** Returns a line with each remote site's replication lag at the time of the checks. */
  List<String> sites() {
    return sites;
  }

  /** Returns the hints (advice that indicates no problem) of the examination. */
  List<Finding> hints() {
    return FindingText.merged(
        answers.stream().flatMap(answer -> answer.report().hints().stream()).toList());
  }

  /** Whether the doctor's own result replaces this finding, because its check could run. */
  private boolean isCheckedAgain(Finding ofStatus) {
    List<ProblemCode> own =
        answers.stream()
            .flatMap(answer -> answer.report().findings().stream())
            .filter(it -> !Collections.disjoint(it.members(), ofStatus.members()))
            .map(Finding::code)
            .toList();
    boolean couldRun =
        Collections.disjoint(silent.keySet(), ofStatus.members())
            && !own.contains(ProblemCode.LOGIN_FAILED)
            && !own.contains(ProblemCode.CHECK_FAILED);
    return ofStatus.code().isCheckedByDoctor() && (couldRun || own.contains(ofStatus.code()));
  }

  /**
   * Adds the findings that {@code regent status} shows, except those that the doctor checks itself,
   * and the members that do not answer the doctor.
   */
  private void addClusterFindings(ClusterStatus status) {
    for (Finding finding : status.findings()) {
      boolean isSilent =
          finding.code() == ProblemCode.MEMBER_UNREACHABLE
              && silent.keySet().containsAll(finding.members());
      if (!isCheckedAgain(finding) && !isSilent) {
        findings.add(
            isTakenForDown(finding, status)
                ? finding.withRemedy(
                    "it is running, because it answers the doctor: read its log, and check its network link to "
                        + status.answeredBy())
                : finding);
      }
    }
    silent.forEach(
        (member, why) ->
            findings.add(
                Finding.warning(
                        ProblemCode.MEMBER_UNREACHABLE,
                        "does not answer the doctor: " + why,
                        remedyForSilence(member, status))
                    .on(List.of(member))));
  }

  /** Whether the status has found no sign of life of a member that has answered the doctor. */
  private boolean isTakenForDown(Finding finding, ClusterStatus status) {
    return finding.code() == ProblemCode.MEMBER_UNREACHABLE
        && answers.stream()
            .map(answer -> answer.report().member())
            .filter(finding.members()::contains)
            .anyMatch(member -> status.member(member).filter(MemberRow::showsLife).isEmpty());
  }

  private static String remedyForSilence(String member, ClusterStatus status) {
    if (status.member(member).filter(MemberRow::reachable).isPresent()) {
      return "it is running and answers %s: open its management-port to this machine"
          .formatted(status.answeredBy());
    }
    return status.findings().stream()
        .filter(it -> it.code() == ProblemCode.MEMBER_UNREACHABLE && it.members().contains(member))
        .map(Finding::remedy)
        .filter(remedy -> !remedy.isEmpty())
        .findFirst()
        .orElse("start its node if it is stopped; otherwise check its log and its network");
  }

  /**
   * The status gives no remedy for a problem that Regent is working on, such as a standby that is
   * still being cloned. The doctor reports it anyway, because scripts take its silence to mean that
   * the cluster can survive a failure.
   */
  private static Finding withRemedy(Finding finding) {
    return finding.remedy().isBlank()
        ? finding.withRemedy(
            finding
                .causedBy()
                .map("fix the root cause, %s"::formatted)
                .orElse(FindingText.AUTOMATIC))
        : finding;
  }

  private CompletableFuture<Response> ask(String member, String address) {
    long asked = System.currentTimeMillis();
    return client
        .ask(address)
        .thenApply(answer -> new Response(member, answer, asked, System.currentTimeMillis()));
  }

  private void addResponse(Response heard) {
    switch (heard.answer()) {
      case MemberClient.Answer.Missing<Report>(String why, boolean isSlow) ->
          silent.put(heard.member(), why);
      case MemberClient.Answer.Received<Report>(String text, Report report) ->
          answers.add(new TimedReport(report, heard.asked(), heard.came()));
    }
  }
}
