package dev.regent.node.observation.doctor;

import static org.assertj.core.api.Assertions.assertThat;

import dev.regent.node.api.Check;
import dev.regent.node.observation.doctor.check.NextStart;
import dev.regent.node.observation.doctor.check.WithLogin;
import dev.regent.node.runtime.Deadline;
import dev.regent.protocol.status.Finding;
import dev.regent.protocol.status.ProblemCode;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.Test;

class ExaminationTest {
  private static final Finding FOUND =
      Finding.warning(ProblemCode.SETTINGS_REJECTED, "it is wrong", "mend it");

  @Test
  void aCheckThatHangsOrFailsIsAFindingAndHidesNoOther() throws InterruptedException {
    CountDownLatch never = new CountDownLatch(1);
    Check hangs =
        () -> {
          never.await();
          return List.of();
        };
    Check fails =
        () -> {
          throw new IllegalStateException("no such table");
        };

    CountDownLatch answered = new CountDownLatch(1);
    Finding late = Finding.warning(ProblemCode.POSTGRES_WOULD_NOT_START, "it is late", "wait");
    Check slow =
        () -> {
          answered.await();
          return List.of(late);
        };
    Examination examination = new Examination(List.of(hangs, fails, () -> List.of(FOUND)));
    Examination ofSlow = new Examination(List.of(slow, hangs));
    var early = ofSlow.findings();
    List<Finding> findings = examination.findings().join();
    assertThat(early.join()).doesNotContain(late);
    answered.countDown();
    assertThat(
            Deadline.after(Duration.ofMinutes(1))
                .await(Duration.ofMillis(10), () -> ofSlow.findings().join().contains(late)))
        .as("a repeated request gets a late result")
        .isTrue();
    never.countDown();

    assertThat(findings).hasSize(3).contains(FOUND);
    assertThat(findings.get(0).problem()).endsWith("no result within 5 s");
    assertThat(findings.get(1).problem()).endsWith("no such table");
  }

  @Test
  void aFailedTestOfTheNextStartIsToldFromOtherFailedChecks() {
    Check nextStart =
        new NextStart(() -> CompletableFuture.failedFuture(new IllegalStateException("busy")));
    Check other =
        () -> {
          throw new IllegalStateException("busy");
        };

    assertThat(new Examination(List.of(nextStart, other)).findings().join())
        .map(NextStart::isMissingResult)
        .containsExactly(true, false);
  }

  @Test
  void aLoginFailureIsReportedOnceForAllChecks() {
    Check never =
        () -> {
          throw new AssertionError("asked without a login");
        };
    Check hindered =
        new WithLogin(
            () ->
                Optional.of(
                    Finding.warning(ProblemCode.SETTINGS_REJECTED, "it is wrong", "mend it")),
            never);

    assertThat(new Examination(List.of(hindered, hindered)).findings().join())
        .containsExactly(FOUND);
  }

  @Test
  void concurrentRequestsShareOneExamination() {
    AtomicInteger runs = new AtomicInteger();
    CountDownLatch both = new CountDownLatch(1);
    Examination examination =
        new Examination(
            List.of(
                () -> {
                  both.await();
                  runs.incrementAndGet();
                  return List.of(FOUND);
                }));

    var first = examination.findings();
    var second = examination.findings();
    both.countDown();

    assertThat(first.join()).isEqualTo(second.join()).containsExactly(FOUND);
    assertThat(runs).hasValue(1);
  }
}
