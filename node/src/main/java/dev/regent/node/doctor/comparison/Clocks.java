package dev.regent.node.doctor.comparison;

import dev.regent.protocol.status.Finding;
import dev.regent.protocol.status.ProblemCode;
import java.time.Duration;
import java.util.List;

/**
 * Clocks that are wrong. No lease depends on them; the history's order, the end of certificates and
 * whoever restores to a point in time do.
 */
public final class Clocks implements Comparison {
  private static final Duration TOLERATED = Duration.ofSeconds(1);

  @Override
  public List<Finding> findings(List<Answer> answers) {
    return answers.stream()
        .filter(answer -> difference(answer).compareTo(TOLERATED) > 0)
        .map(
            answer ->
                Finding.warning(
                        ProblemCode.CLOCK_SKEW,
                        "its clock and that of the member on which this command runs differ by %d s"
                            .formatted(difference(answer).toSeconds()),
                        "have all members' machines set their clocks by the same servers (chrony, systemd-timesyncd)")
                    .on(List.of(answer.report().member())))
        .toList();
  }

  /** At least: the member looked at its clock at some moment between question and answer. */
  private static Duration difference(Answer answer) {
    long clock = answer.report().clockMillis();
    return Duration.ofMillis(
        Math.max(0, Math.max(clock - answer.cameMillis(), answer.askedMillis() - clock)));
  }
}
