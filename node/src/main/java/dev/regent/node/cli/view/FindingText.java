package dev.regent.node.cli.view;

import dev.regent.protocol.status.Finding;
import dev.regent.protocol.status.ProblemCode;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** A finding for people: what is wrong and what that means, then what to do. */
public final class FindingText {
  private FindingText() {}

  /** What several members say in the same words is one finding. */
  public static List<Finding> merged(List<Finding> findings) {
    Map<Finding, List<String>> members = new LinkedHashMap<>();
    findings.forEach(
        each ->
            members
                .computeIfAbsent(each.on(List.of()), one -> new ArrayList<>())
                .addAll(each.members()));
    return members.entrySet().stream().map(each -> each.getKey().on(each.getValue())).toList();
  }

  /** Some lines, the last one ended. */
  public static String of(Finding finding) {
    String where = finding.members().isEmpty() ? "" : String.join(", ", finding.members()) + ": ";
    String since =
        finding.forMillis().map(millis -> ", for %d s".formatted(millis / 1000)).orElse("");
    String means = finding.meaning().isEmpty() ? "" : "; " + finding.meaning();
    String todo =
        Stream.concat(Stream.of(finding.remedy()), finding.command().stream())
            .filter(part -> !part.isEmpty())
            .map("    -> %s%n"::formatted)
            .collect(Collectors.joining());
    return "%s%s%s%s%s%n%s"
        .formatted(where, finding.problem(), since, means, tag(Optional.of(finding.code())), todo);
  }

  /** Formats a problem code for the end of a line. */
  static String tag(Optional<ProblemCode> code) {
    return code.map(" [%s]"::formatted).orElse("");
  }
}
