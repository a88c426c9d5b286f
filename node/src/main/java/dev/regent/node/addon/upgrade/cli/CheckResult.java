package dev.regent.node.addon.upgrade.cli;

import dev.regent.node.cli.command.FindingText;
import dev.regent.protocol.status.ClusterStatus.Tone;
import dev.regent.protocol.status.Finding;
import dev.regent.protocol.status.ProblemCode;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.Predicate;
import java.util.stream.Stream;

/**
 * The result of the upgrade check on all members.
 *
 * @param to the target major version
 * @param ignored the codes of the problems that the operator has overridden
 * @param outageMillis the estimated downtime; empty if the rehearsal did not succeed
 */
record CheckResult(
    int to, List<Finding> findings, Set<ProblemCode> ignored, Optional<Long> outageMillis) {

  boolean isPossible() {
    return obstacles().isEmpty();
  }

  private List<Finding> obstacles() {
    return select(finding -> finding.tone() == Tone.BAD && !ignored.contains(finding.code()));
  }

  private List<Finding> overridden() {
    return select(finding -> finding.tone() == Tone.BAD && ignored.contains(finding.code()));
  }

  private List<Finding> notes() {
    return select(finding -> finding.tone() != Tone.BAD);
  }

  private List<Finding> select(Predicate<Finding> condition) {
    return findings.stream().filter(condition).toList();
  }

  Output json() {
    List<Finding> all =
        Stream.of(obstacles(), overridden(), notes()).flatMap(List::stream).toList();
    return new Output(to, isPossible(), outageMillis, all);
  }

  List<String> paragraphs() {
    List<String> paragraphs = new ArrayList<>(texts(obstacles()));
    addSection(paragraphs, "Ignored because of --ignore:", overridden());
    addSection(paragraphs, "Notes:", notes());
    paragraphs.add(
        isPossible()
            ? "Nothing %swould stop an upgrade to PostgreSQL %d"
                .formatted(overridden().isEmpty() ? "" : "else ", to)
            : "Found %d problem(s) to fix before an upgrade to PostgreSQL %d"
                .formatted(obstacles().size(), to));
    outageMillis.ifPresent(
        millis ->
            paragraphs.add(
                ("Clients would wait for about %d s, mostly to restore the schema; the"
                        + " amount of data hardly matters")
                    .formatted(Math.ceilDiv(millis, 1000L))));
    return paragraphs;
  }

  private static void addSection(List<String> paragraphs, String heading, List<Finding> findings) {
    if (!findings.isEmpty()) {
      paragraphs.add(heading);
      paragraphs.addAll(texts(findings));
    }
  }

  private static List<String> texts(List<Finding> findings) {
    return findings.stream().map(finding -> FindingText.of(finding).stripTrailing()).toList();
  }

  /** The output of {@code --json}. */
  record Output(int to, boolean possible, Optional<Long> outageMillis, List<Finding> findings) {}
}
