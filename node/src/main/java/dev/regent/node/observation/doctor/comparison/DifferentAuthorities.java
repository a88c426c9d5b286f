package dev.regent.node.observation.doctor.comparison;

import dev.regent.node.observation.doctor.Report;
import dev.regent.protocol.status.Finding;
import dev.regent.protocol.status.ProblemCode;
import java.util.Collections;
import java.util.List;
import java.util.Map;

/** Finds a member that has no certificate authority in common with at least half of the members. */
public final class DifferentAuthorities implements Comparison {
  @Override
  public List<Finding> findings(List<TimedReport> answers) {
    List<Report> reports =
        answers.stream()
            .map(TimedReport::report)
            .filter(it -> !it.authorities().isEmpty())
            .toList();
    return reports.stream()
        .filter(report -> 2 * strangers(report, reports).size() >= reports.size())
        .map(report -> finding(report, strangers(report, reports)))
        .toList();
  }

  private static List<String> strangers(Report report, List<Report> all) {
    return all.stream()
        .filter(other -> Collections.disjoint(other.authorities(), report.authorities()))
        .map(Report::member)
        .toList();
  }

  private static Finding finding(Report report, List<String> strangers) {
    return Finding.warning(
            ProblemCode.CERTIFICATE_INVALID,
            "has another certificate authority than %s, so their connections are rejected"
                .formatted(String.join(", ", strangers)),
            "issue this member's files with regent certificates, whose --folder must have the"
                + " cluster's authority.key, and copy all three here; no restart is needed")
        .withDetails(Map.of("authorities", String.join(", ", report.authorities())))
        .on(List.of(report.member()));
  }
}
