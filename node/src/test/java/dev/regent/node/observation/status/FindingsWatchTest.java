package dev.regent.node.observation.status;

import static org.assertj.core.api.Assertions.assertThat;

import dev.regent.core.report.Change;
import dev.regent.protocol.status.ClusterStatus;
import dev.regent.protocol.status.ClusterStatusBuilder;
import dev.regent.protocol.status.Finding;
import dev.regent.protocol.status.ProblemCode;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

class FindingsWatchTest {
  private static final ClusterStatus WELL =
      Statuses.status(
          Statuses.primary(true), Statuses.standby(Statuses.COPY_OF_S), Statuses.arbiter());
  private static final ClusterStatus ALONE =
      Statuses.status(Statuses.primary(true), Statuses.standby(Statuses.COPY_OF_S));

  private final List<String> told = new ArrayList<>();
  private final FindingsWatch watch = new FindingsWatch(change -> told.add(text(change)));

  private static String text(Change change) {
    return change.kind().key() + ": " + change.sentence();
  }

  @Test
  void aLastingFindingIsRecordedOnceAndSoIsItsEnd() {
    for (ClusterStatus status : List.of(WELL, ALONE, WELL, ALONE)) {
      watch.update(status);
    }
    assertThat(told).as("each lasted for less than a period").isEmpty();

    for (ClusterStatus status : List.of(ALONE, ALONE, WELL, ALONE, WELL, WELL, WELL)) {
      watch.update(status);
    }
    assertThat(told)
        .containsExactly(
            "finding: a: does not answer [MEMBER_UNREACHABLE]",
            "finding: only 1 of 3 voters would be left, and 2 must agree [QUORUM_AT_RISK]",
            "finding: over: a: does not answer [MEMBER_UNREACHABLE]",
            "finding: over: only 1 of 3 voters would be left, and 2 must agree [QUORUM_AT_RISK]");
    assertThat(watch.current()).isEmpty();
  }

  @Test
  void onlyTheFirstReachableMemberRecordsFindings() {
    ClusterStatus other = ClusterStatusBuilder.from(ALONE).answeredBy("s").build();
    watch.update(other);
    watch.update(other);

    assertThat(told).isEmpty();
    assertThat(watch.current())
        .extracting(Finding::code)
        .containsExactly(ProblemCode.MEMBER_UNREACHABLE, ProblemCode.QUORUM_AT_RISK);
  }
}
