package dev.regent.node.observation.doctor.comparison;

import dev.regent.node.observation.doctor.Report;
import dev.regent.protocol.status.Finding;
import dev.regent.protocol.status.ProblemCode;
import java.util.List;
import java.util.stream.Collectors;

/** Finds differing PostgreSQL versions: a standby with an older minor version lacks bug fixes. */
public final class PostgresVersions implements Comparison {
  @Override
  public List<Finding> findings(List<TimedReport> answers) {
    List<Report> data =
        answers.stream().map(TimedReport::report).filter(it -> !it.postgres().isEmpty()).toList();
    if (data.stream().map(Report::postgres).distinct().count() < 2) {
      return List.of();
    }
    String versions =
        data.stream()
            .map(report -> "%s on %s".formatted(report.postgres(), report.member()))
            .collect(Collectors.joining(", "));
    return List.of(
        Finding.warning(
                ProblemCode.POSTGRES_VERSIONS_DIFFER,
                "PostgreSQL's version differs: " + versions,
                "update the packages on the member with the older version, then restart that member with regent restart")
            .on(data.stream().map(Report::member).toList()));
  }
}
