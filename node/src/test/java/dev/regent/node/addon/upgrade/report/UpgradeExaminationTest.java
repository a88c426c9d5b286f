package dev.regent.node.addon.upgrade.report;

import static org.assertj.core.api.Assertions.assertThat;

import dev.regent.node.addon.upgrade.server.UpgradeCheck;
import dev.regent.protocol.messages.Answer;
import dev.regent.protocol.status.ClusterStatus.Tone;
import dev.regent.protocol.status.Finding;
import dev.regent.protocol.status.ProblemCode;
import dev.regent.testing.Await;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CountDownLatch;
import org.junit.jupiter.api.Test;

class UpgradeExaminationTest {
  private static final Finding FOUND =
      Finding.of(ProblemCode.UPGRADE_DISK_SPACE, Tone.BAD, "no room", "", "make room");

  @Test
  void onlyOneCheckRunsAtATimeAndItsResultIsKept() throws Exception {
    CountDownLatch busy = new CountDownLatch(1);
    CountDownLatch go = new CountDownLatch(1);
    UpgradeExamination examination =
        new UpgradeExamination(
            "s",
            (major, rehearse, progress) -> {
              progress.accept("the schema");
              busy.countDown();
              waitFor(go);
              return new UpgradeCheck.Result(
                  "19.0", List.of(FOUND), Optional.of(Duration.ofSeconds(12)));
            });
    assertThat(examination.now()).isEqualTo(UpgradeReport.none("s"));

    assertThat(examination.begin(19, true)).isInstanceOf(Answer.Accepted.class);
    busy.await();
    assertThat(examination.now().done()).isFalse();
    assertThat(examination.now().step()).isEqualTo("the schema");
    assertThat(examination.begin(19, true)).as("repeated").isInstanceOf(Answer.Accepted.class);
    assertThat(examination.now().step()).isEqualTo("the schema");
    assertThat(examination.begin(18, true))
        .isEqualTo(new Answer.Declined("s is still checking an upgrade to PostgreSQL 19", true));

    go.countDown();
    assertThat(ended(examination))
        .isEqualTo(
            new UpgradeReport(
                "s",
                19,
                true,
                "the schema",
                "19.0",
                List.of(FOUND.on(List.of("s"))),
                Optional.of(12_000L)));
  }

  @Test
  void aCheckThatThrowsIsReportedAsAProblem() {
    UpgradeExamination examination =
        new UpgradeExamination(
            "s",
            (major, rehearse, progress) -> {
              throw new IllegalStateException("the configuration cannot be read");
            });
    assertThat(examination.begin(19, false)).isInstanceOf(Answer.Accepted.class);
    assertThat(ended(examination).findings())
        .singleElement()
        .satisfies(
            finding -> {
              assertThat(finding.tone()).isEqualTo(Tone.BAD);
              assertThat(finding.problem()).endsWith("the configuration cannot be read");
            });
  }

  private static UpgradeReport ended(UpgradeExamination examination) {
    new Await(Duration.ofMillis(5)).until(Duration.ofMinutes(1), () -> examination.now().done());
    return examination.now();
  }

  private static void waitFor(CountDownLatch latch) {
    try {
      latch.await();
    } catch (InterruptedException e) {
      throw new IllegalStateException(e);
    }
  }
}
