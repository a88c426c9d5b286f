package dev.regent.node.addon.fleet.process;

import dev.regent.protocol.status.ClusterStatus;
import dev.regent.protocol.status.ClusterStatus.SummaryLine;
import dev.regent.protocol.status.ClusterStatus.Tone;
import dev.regent.protocol.status.Finding;
import dev.regent.protocol.status.FleetStatus.Line;
import dev.regent.protocol.status.LegacyText;
import dev.regent.protocol.status.MemberRow;
import dev.regent.protocol.status.ProblemCode;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;

/** Summarizes a cluster's status as one line of the shared arbiter's overview. */
public final class ClusterSummaries {
  /** Sorts the clusters that need attention first. */
  public static final Comparator<Line> WORST_FIRST =
      Comparator.comparing(Line::tone).reversed().thenComparing(Line::cluster);

  private ClusterSummaries() {}

  /** Summarizes a cluster whose arbiter is running. */
  public static Line of(String cluster, String page, ClusterStatus status) {
    // The summary has three lines: the primary, whether commits are safe, and either the standby
    // that would take over or what the operator should do.
    List<SummaryLine> summary = status.summary();
    Tone worst =
        summary.stream().map(SummaryLine::tone).max(Comparator.naturalOrder()).orElse(Tone.UNKNOWN);
    // A problem that the three lines do not show, such as a failed backup, needs attention too.
    Optional<Finding> other =
        status.findings().stream().findFirst().filter(it -> worst == Tone.GOOD);
    return new Line(
        cluster,
        other.map(Finding::tone).orElse(worst),
        status.servingPrimary().map(MemberRow::member),
        summary.size() > 1
            ? summary.get(1).tone() == Tone.GOOD ? LegacyText.COMMITS_SAFE : summary.get(1).text()
            : "",
        other
            .map(it -> String.join(", ", it.members()) + ": " + it.problem())
            .orElse(summary.isEmpty() ? "" : summary.getLast().text()),
        page,
        status.recordedEpoch(),
        summary.size() > 1 ? summary.get(1).tone() : Tone.UNKNOWN,
        summary.stream()
            .filter(line -> line.tone() == worst)
            .flatMap(line -> line.code().stream())
            .findFirst()
            .or(() -> other.map(Finding::code)));
  }

  /** Summarizes a cluster whose arbiter is not running. */
  public static Line withoutArbiter(String cluster, String reason) {
    return new Line(
        cluster,
        Tone.BAD,
        Optional.empty(),
        LegacyText.COMMITS_UNKNOWN,
        "its arbiter is not running: " + reason,
        "",
        0,
        Tone.UNKNOWN,
        Optional.of(ProblemCode.ARBITER_NOT_RUNNING));
  }
}
