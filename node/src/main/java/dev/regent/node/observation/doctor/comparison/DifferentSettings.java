package dev.regent.node.observation.doctor.comparison;

import dev.regent.node.observation.doctor.Report;
import dev.regent.protocol.status.Finding;
import dev.regent.protocol.status.ProblemCode;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;

/**
 * Finds settings that differ between members. They should match, because any data member may become
 * the primary.
 */
public final class DifferentSettings implements Comparison {
  @Override
  public List<Finding> findings(List<TimedReport> answers) {
    List<Report> reports = answers.stream().map(TimedReport::report).toList();
    return reports.stream()
        .flatMap(report -> report.settings().keySet().stream())
        .distinct()
        .sorted()
        .collect(
            Collectors.groupingBy(
                key -> groupByValue(key, reports), LinkedHashMap::new, Collectors.toList()))
        .entrySet()
        .stream()
        .filter(each -> each.getKey().size() > 1)
        .map(each -> finding(each.getKey(), each.getValue()))
        .toList();
  }

  /**
   * Groups the members by their value for this key. An arbiter that lacks the key is left out,
   * because arbiters have no PostgreSQL settings. Data members that lack the key use the default,
   * and form their own group.
   */
  private static List<List<String>> groupByValue(String key, List<Report> reports) {
    Map<String, List<String>> members =
        reports.stream()
            .filter(each -> each.settings().containsKey(key) || !each.postgres().isEmpty())
            .collect(
                Collectors.groupingBy(
                    each -> each.settings().getOrDefault(key, ""),
                    LinkedHashMap::new,
                    Collectors.mapping(Report::member, Collectors.toList())));
    return List.copyOf(members.values());
  }

  private static Finding finding(List<List<String>> alike, List<String> keys) {
    return Finding.warning(
            ProblemCode.SETTINGS_DIFFER,
            "settings differ, with one value on %s: %s"
                .formatted(
                    alike.stream()
                        .map(members -> String.join(" and ", members))
                        .collect(Collectors.joining(", another on ")),
                    String.join(", ", keys)),
            "give all members the same application.conf, then run regent reload")
        .on(alike.stream().flatMap(List::stream).toList());
  }
}
