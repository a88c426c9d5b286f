package dev.regent.node.observation.status;

import dev.regent.core.report.Change;
import dev.regent.protocol.status.ClusterStatus;
import dev.regent.protocol.status.Finding;
import dev.regent.protocol.status.MemberRow;
import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.function.Consumer;

/**
 * Reports lasting problems and their resolution to the log, the history and the hooks. Every member
 * tracks the problems, but only the first reachable member in the member list reports them, so that
 * each problem is reported once.
 */
public final class FindingsWatch {
  /** The interval between checks. A problem that appears in only one check is not reported. */
  public static final Duration PERIOD = Duration.ofSeconds(10);

  private final Consumer<Change> changes;
  private final Map<String, Finding> reported = new LinkedHashMap<>();
  private Map<String, Finding> before = Map.of();

  public FindingsWatch(Consumer<Change> changes) {
    this.changes = changes;
  }

  /** Compares this status with the previous ones, and reports the differences. */
  public synchronized void update(ClusterStatus status) {
    Map<String, Finding> now = new LinkedHashMap<>();
    status.findings().forEach(finding -> now.put(sentence(finding), finding));
    boolean isReporter =
        status.members().stream()
            .filter(MemberRow::reachable)
            .findFirst()
            .filter(first -> first.member().equals(status.answeredBy()))
            .isPresent();
    now.forEach(
        (sentence, finding) -> {
          if (before.containsKey(sentence)
              && reported.putIfAbsent(sentence, finding) == null
              && isReporter) {
            changes.accept(change(sentence, finding, false));
          }
        });
    reported
        .entrySet()
        .removeIf(
            each -> {
              boolean resolved =
                  !now.containsKey(each.getKey()) && !before.containsKey(each.getKey());
              if (resolved && isReporter) {
                changes.accept(change(each.getKey(), each.getValue(), true));
              }
              return resolved;
            });
    before = now;
  }

  /** Returns the findings of the most recent status. */
  public synchronized List<Finding> current() {
    return List.copyOf(before.values());
  }

  /**
   * Builds the history entry for a finding. A resolved problem keeps the prefix "over: ", because
   * hooks that were written for Regent 0.3.0 match on it.
   */
  private static Change change(String sentence, Finding finding, boolean resolved) {
    return new Change(
        Change.Kind.FINDING,
        "%s%s [%s]".formatted(resolved ? "over: " : "", sentence, finding.code()),
        Map.of(
            "code",
            finding.code().name(),
            "resolved",
            resolved,
            "members",
            finding.members(),
            "problem",
            finding.problem(),
            "meaning",
            finding.meaning(),
            "remedy",
            finding.remedy(),
            "tone",
            finding.tone().name().toLowerCase(Locale.ROOT)));
  }

  private static String sentence(Finding finding) {
    return finding.members().isEmpty()
        ? finding.problem()
        : String.join(", ", finding.members()) + ": " + finding.problem();
  }
}
