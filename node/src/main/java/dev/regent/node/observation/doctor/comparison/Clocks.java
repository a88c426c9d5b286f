package dev.regent.node.observation.doctor.comparison;

import dev.regent.protocol.status.Finding;
import dev.regent.protocol.status.ProblemCode;
import java.time.Duration;
import java.util.List;
import java.util.LongSummaryStatistics;

/**
 * Finds clock skew. Leases do not depend on wall clocks, but the order of the history, certificate
 * validity and point-in-time recovery do.
 */
public final class Clocks implements Comparison {
  private static final Duration TOLERATED = Duration.ofSeconds(1);

  @Override
  public List<Finding> findings(List<TimedReport> answers) {
    List<TimedReport> skewed = answers.stream().filter(it -> isLarge(skew(it))).toList();
    LongSummaryStatistics skews = skewed.stream().mapToLong(Clocks::skew).summaryStatistics();
    // If most members agree with each other, the clock that this command uses is the wrong one.
    if (2 * skewed.size() > answers.size()
        && skewed.size() < answers.size()
        && !isLarge(skews.getMax() - skews.getMin())) {
      return answers.stream()
          .filter(it -> !skewed.contains(it))
          .map(it -> finding(it, skews.getMax(), "the clocks of most other members"))
          .toList();
    }
    return skewed.stream()
        .map(it -> finding(it, skew(it), "the clock of the member that runs this command"))
        .toList();
  }

  private static Finding finding(TimedReport answer, long skewMillis, String reference) {
    return Finding.warning(
            ProblemCode.CLOCK_SKEW,
            "its clock differs by %d s from %s".formatted(Math.abs(skewMillis) / 1000, reference),
            "synchronize all machines with the same NTP servers (chrony, systemd-timesyncd)")
        .on(List.of(answer.report().member()));
  }

  private static boolean isLarge(long skewMillis) {
    return Math.abs(skewMillis) > TOLERATED.toMillis();
  }

  /**
   * Returns by how many milliseconds the member's clock is at least ahead, or behind if negative.
   * The member read its clock at an unknown time between the request and the response.
   */
  private static long skew(TimedReport answer) {
    long clock = answer.report().clockMillis();
    return Math.max(0, clock - answer.cameMillis()) + Math.min(0, clock - answer.askedMillis());
  }
}
