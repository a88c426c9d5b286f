package dev.regent.node.observation.doctor.comparison;

import dev.regent.node.observation.doctor.Report;
import dev.regent.protocol.status.Finding;
import dev.regent.protocol.status.ProblemCode;
import java.util.List;
import java.util.stream.Collectors;

/**
 * Finds members that read {@code pg_trgm} indexes differently. Before PostgreSQL 18, such an index
 * is sorted by the C type {@code char}, which is signed on x86 and unsigned on ARM, POWER, RISC-V
 * and s390.
 */
public final class DifferentArchitectures implements Comparison {
  @Override
  public List<Finding> findings(List<TimedReport> answers) {
    List<Report> reports =
        answers.stream()
            .map(TimedReport::report)
            .filter(it -> !architecture(it).isEmpty())
            .toList();
    if (reports.stream().map(DifferentArchitectures::hasSignedChar).distinct().count() < 2) {
      return List.of();
    }
    String members =
        reports.stream()
            .map(report -> "%s on %s".formatted(architecture(report), report.member()))
            .collect(Collectors.joining(", "));
    return List.of(
        Finding.warning(
                ProblemCode.ARCHITECTURES_DIFFER,
                "pg_trgm indexes can miss rows, because the processor architectures differ: "
                    + members,
                "use one architecture for all data members, or rebuild these indexes with REINDEX"
                    + " after each change of the primary and do not query them on a standby")
            .on(reports.stream().map(Report::member).toList()));
  }

  private static boolean hasSignedChar(Report report) {
    return architecture(report).matches("x86_64|i.86|loongarch.*|mips.*|sparc.*");
  }

  private static String architecture(Report report) {
    return report.installed().getOrDefault(Report.ARCHITECTURE, "");
  }
}
