package dev.regent.node.cli.command;

import dev.regent.protocol.status.Finding;
import dev.regent.protocol.status.ProblemCode;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Formats findings for the terminal: the problem, its consequence and its code, then the remedy.
 */
public final class FindingText {
  private FindingText() {}

  /** Merges identical findings of several members into one. */
  public static List<Finding> merged(List<Finding> findings) {
    Map<Finding, Set<String>> members = new LinkedHashMap<>();
    findings.forEach(
        each ->
            members
                .computeIfAbsent(each.on(List.of()), one -> new LinkedHashSet<>())
                .addAll(each.members()));
    return members.entrySet().stream()
        .map(each -> each.getKey().on(List.copyOf(each.getValue())))
        .toList();
  }

  /** Returns the finding's lines, each with a line terminator. */
  public static String of(Finding finding) {
    String where = finding.members().isEmpty() ? "" : String.join(", ", finding.members()) + ": ";
    String since =
        finding
            .forMillis()
            .map(millis -> millis / 1000)
            .filter(seconds -> seconds > 0)
            .map(", for %d s"::formatted)
            .orElse("");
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
  public static String tag(Optional<ProblemCode> code) {
    return code.map(" [%s]"::formatted).orElse("");
  }
}
