package dev.regent.node.instance;

import static org.assertj.core.api.Assertions.assertThat;

import dev.regent.node.instance.Maintenance.Step;
import dev.regent.node.jobs.JobHealth;
import java.sql.SQLException;
import java.time.Duration;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.CompletionException;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicLong;
import org.junit.jupiter.api.Test;

class MaintenanceTest {
  private final List<String> ran = new CopyOnWriteArrayList<>();
  private final List<String> warnings = new CopyOnWriteArrayList<>();
  private final AtomicLong now = new AtomicLong();
  private final JobHealth health = new JobHealth(now::get);
  private final AtomicBoolean serverRuns = new AtomicBoolean(true);

  @Test
  void aFailedJobDoesNotSkipLaterJobsAndEachFailureNamesItsJob() {
    Maintenance maintenance = of(failing("roles"), working("slots"), failing("backup"));

    assertThat(failureOf(maintenance)).isEqualTo("roles: denied; backup: denied");
    assertThat(ran).containsExactly("slots");
  }

  @Test
  void aJobIsSkippedUnlessItsPrerequisitesSucceeded() {
    Step session = failing("session");
    Step slots = working("slots", session);
    Step certificate = working("certificate");
    Maintenance maintenance =
        of(session, slots, working("delete", slots), certificate, working("log", certificate));

    assertThat(failureOf(maintenance)).isEqualTo("session: denied");
    assertThat(ran).containsExactly("certificate", "log");
  }

  @Test
  void aJobThatHangsDoesNotUseUpTheDeadlineOfLaterJobs() {
    List<Step> jobs = List.of(Step.of("roles", new CountDownLatch(1)::await), working("slots"));
    Maintenance maintenance =
        new Maintenance(jobs, Duration.ofSeconds(1), serverRuns::get, warnings::add, health);

    assertThat(failureOf(maintenance)).startsWith("roles: ").doesNotContain("slots");
    assertThat(ran).containsExactly("slots");
  }

  @Test
  void noJobStartsAfterTheServerHasStopped() {
    assertThat(failureOf(of(Step.of("stop", () -> serverRuns.set(false)), working("slots"))))
        .isEmpty();
    assertThat(ran).isEmpty();
  }

  @Test
  void onlyAPersistentFailureIsLoggedAndOnlyOnce() {
    AtomicBoolean broken = new AtomicBoolean(true);
    Maintenance maintenance =
        of(
            Step.of(
                "roles",
                () -> {
                  if (broken.get()) {
                    throw new SQLException("denied");
                  }
                }));
    repeat(maintenance, Maintenance.FAILURES_BEFORE_WARNING - 1);
    broken.set(false);
    repeat(maintenance, 1);
    broken.set(true);
    repeat(maintenance, Maintenance.FAILURES_BEFORE_WARNING - 1);
    assertThat(warnings).isEmpty();

    repeat(maintenance, 3);
    assertThat(warnings).singleElement().asString().endsWith("roles: denied");
  }

  @Test
  void aRestartOfTheServerDoesNotRepeatTheWarning() {
    Maintenance maintenance = of(failing("roles"));
    repeat(maintenance, Maintenance.FAILURES_BEFORE_WARNING);
    serverRuns.set(false);
    repeat(maintenance, 1);
    serverRuns.set(true);
    repeat(maintenance, Maintenance.FAILURES_BEFORE_WARNING);

    assertThat(warnings).hasSize(1);
  }

  @Test
  void aJobThatKeepsFailingIsInTheStatusUntilTheServerStops() {
    Maintenance maintenance = of(failing("roles"), working("slots"));
    repeat(maintenance, 1);
    now.set(Duration.ofMinutes(6).toNanos());
    repeat(maintenance, 1);
    assertThat(health.findings()).singleElement().asString().contains("roles: denied");

    serverRuns.set(false);
    repeat(maintenance, 1);
    assertThat(health.findings()).isEmpty();
  }

  private Maintenance of(Step... jobs) {
    return new Maintenance(
        List.of(jobs), Duration.ofMinutes(1), serverRuns::get, warnings::add, health);
  }

  private Step working(String name, Step... prerequisites) {
    return Step.of(name, () -> ran.add(name), prerequisites);
  }

  private static Step failing(String name) {
    return Step.of(
        name,
        () -> {
          throw new SQLException("denied");
        });
  }

  private static void repeat(Maintenance maintenance, int rounds) {
    for (int round = 0; round < rounds; round++) {
      failureOf(maintenance);
    }
  }

  private static String failureOf(Maintenance maintenance) {
    try {
      maintenance.run().toCompletableFuture().join();
      return "";
    } catch (CompletionException e) {
      return String.valueOf(Objects.requireNonNull(e.getCause()).getMessage());
    }
  }
}
