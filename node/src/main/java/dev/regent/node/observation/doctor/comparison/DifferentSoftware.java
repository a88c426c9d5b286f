package dev.regent.node.observation.doctor.comparison;

import dev.regent.node.observation.doctor.Report;
import dev.regent.protocol.status.Finding;
import dev.regent.protocol.status.ProblemCode;
import java.util.List;
import java.util.stream.Collectors;

/**
 * Finds extensions, libraries and collations whose versions differ between members. After a
 * failover, such a difference can make queries fail or miss rows.
 */
public final class DifferentSoftware implements Comparison {
  @Override
  public List<Finding> findings(List<TimedReport> answers) {
    List<Report> reports =
        answers.stream()
            .map(TimedReport::report)
            .filter(report -> !report.installed().isEmpty())
            .toList();
    String different =
        reports.stream()
            .flatMap(report -> report.installed().keySet().stream())
            .distinct()
            .sorted()
            .filter(name -> !name.equals(Report.ARCHITECTURE) && versions(name, reports) > 1)
            .map(name -> "%s (%s)".formatted(name, describeVersions(name, reports)))
            .collect(Collectors.joining("; "));
    return different.isEmpty()
        ? List.of()
        : List.of(
            Finding.warning(
                    ProblemCode.SOFTWARE_DIFFERS,
                    "installed software differs between members: " + different,
                    "install the same packages on all data members, because each may become the primary")
                .on(reports.stream().map(Report::member).toList()));
  }

  /**
   * Counts the different versions of this software. Members that lack it are ignored, because their
   * own checks report that it is missing.
   */
  private static long versions(String name, List<Report> reports) {
    return reports.stream()
        .filter(report -> report.installed().containsKey(name))
        .map(report -> report.installed().get(name))
        .distinct()
        .count();
  }

  private static String describeVersions(String name, List<Report> reports) {
    return reports.stream()
        .filter(report -> report.installed().containsKey(name))
        .map(
            report -> {
              String version = report.installed().getOrDefault(name, "");
              return "%s on %s".formatted(version.isEmpty() ? "none" : version, report.member());
            })
        .collect(Collectors.joining(", "));
  }
}
