package dev.regent.node.observation.doctor.comparison;

import dev.regent.protocol.status.Finding;
import dev.regent.protocol.status.ProblemCode;
import java.time.Duration;
import java.util.List;

/**
 * Finds clock skew. Leases do not depend on wall clocks, but the order of the history, certificate
 * validity and point-in-time recovery do.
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
                        "its clock differs by %d s from the clock of the member that runs this command"
                            .formatted(difference(answer).toSeconds()),
                        "synchronize all machines with the same NTP servers (chrony, systemd-timesyncd)")
                    .on(List.of(answer.report().member())))
        .toList();
  }

  /**
   * Returns a lower bound for the clock skew. The exact skew is unknown, because the member read
   * its clock at some time between the request and the response.
   */
  private static Duration difference(Answer answer) {
    long clock = answer.report().clockMillis();
    return Duration.ofMillis(
        Math.max(0, Math.max(clock - answer.cameMillis(), answer.askedMillis() - clock)));
  }
}
