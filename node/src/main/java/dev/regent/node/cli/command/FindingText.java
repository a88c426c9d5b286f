package dev.regent.node.cli.command;

import dev.regent.protocol.status.Finding;
import dev.regent.protocol.status.ProblemCode;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;

/**
 * Formats findings for the terminal: the problem, its consequence and its code, then the remedy. A
 * command has a line to itself, so that it can be copied.
 */
public final class FindingText {
  /** The advice for a problem that has no remedy, because Regent is working on it. */
  public static final String AUTOMATIC =
      "this usually resolves automatically; follow the progress with regent watch";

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
    boolean isConsequence = finding.causedBy().isPresent();
    String indent = isConsequence ? "    " : "";
    StringBuilder text = new StringBuilder(isConsequence ? "    Consequence: " : "");
    text.append(where + finding.problem() + since + means + tag(Optional.of(finding.code())));
    // The remedy of the root cause applies, unless the consequence has a command of its own.
    if (!finding.remedy().isEmpty() && (!isConsequence || finding.command().isPresent())) {
      text.append("\n%s    -> %s".formatted(indent, finding.remedy()));
    } else if (!isConsequence && finding.code() != ProblemCode.UNCLASSIFIED) {
      text.append("\n    -> " + AUTOMATIC);
    }
    finding.command().ifPresent(command -> text.append("\n%s       %s".formatted(indent, command)));
    return text.append('\n').toString();
  }

  /** Returns the lines of ordered problems, with an empty line before each further root cause. */
  public static String of(List<Finding> findings) {
    StringBuilder text = new StringBuilder();
    findings.forEach(
        it -> text.append(it.causedBy().isEmpty() && !text.isEmpty() ? "\n" : "").append(of(it)));
    return text.toString();
  }

  /** Formats a problem code for the end of a line. */
  public static String tag(Optional<ProblemCode> code) {
    return code.map(" [%s]"::formatted).orElse("");
  }
}
