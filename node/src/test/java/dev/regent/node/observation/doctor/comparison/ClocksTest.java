package dev.regent.node.observation.doctor.comparison;

import static org.assertj.core.api.Assertions.assertThat;

import dev.regent.protocol.status.Finding;
import java.util.List;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class ClocksTest {
  /** The second between the request and the response does not count as clock skew. */
  @ParameterizedTest
  @CsvSource({"-1001, 1", "-1000, 0", "500, 0", "2000, 0", "2001, 1"})
  void aClockOutsideTheRequestsRoundTripIsReported(long afterQuestion, int findings) {
    assertThat(
            new Clocks()
                .findings(List.of(Answers.withClock("pg-1", Answers.ASKED + afterQuestion))))
        .hasSize(findings);
  }

  @ParameterizedTest
  @CsvSource({"0, 60000", "-60000, 0"})
  void theOddClockIsReportedWhereverTheCommandRuns(long ofMajority, long ofArbiter) {
    List<TimedReport> answers =
        List.of(
            Answers.withClock("pg-1", Answers.ASKED + ofMajority),
            Answers.withClock("pg-2", Answers.ASKED + ofMajority),
            Answers.withClock("arbiter", Answers.ASKED + ofArbiter));

    assertThat(new Clocks().findings(answers))
        .flatExtracting(Finding::members)
        .containsExactly("arbiter");
  }
}
