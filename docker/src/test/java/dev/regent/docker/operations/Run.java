package dev.regent.docker.operations;

import static dev.regent.docker.Member.ARBITER;

import dev.regent.docker.Cluster;
import dev.regent.docker.Member;
import dev.regent.docker.Output;
import dev.regent.docker.Release;
import java.io.IOException;
import java.io.PrintStream;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Consumer;

/** One sequence on a new cluster. Its journal and logs go to {@code target/operations}. */
record Run(Cluster cluster, Optional<Release> release, String name) {
  /**
   * A check that did not hold.
   *
   * @param steps the steps up to the one that failed
   */
  private record Failure(List<Step> steps, String check, Throwable cause) {}

  /** Runs the steps. After a failure, shortens them and prints the command that replays them. */
  void verify(List<Step> steps) {
    Optional<Failure> result = execute(steps);
    if (result.isEmpty()) {
      return;
    }
    Failure failure = result.get();
    Instant end =
        Instant.now().plus(Duration.ofMinutes(Long.getLong("operations.shrink-minutes", 10)));
    Run attempt = new Run(cluster, release, name + "-shrinking");
    List<Step> shortest =
        Shrinker.shrink(
            failure.steps(),
            fewer ->
                attempt
                    .execute(fewer)
                    .filter(it -> it.steps().equals(fewer) && it.check().equals(failure.check()))
                    .isPresent(),
            () -> Instant.now().isBefore(end));
    throw new AssertionError(
        """
        %s: "%s" failed in step %d: %s
        The journal is in %s. To replay:
        ./regent test 'LongOperationsIT#replay' -Doperations.replay=%s%s"""
            .formatted(
                name,
                failure.check(),
                failure.steps().size(),
                failure.cause().getMessage(),
                journal(),
                Step.format(shortest),
                release.map(it -> " -Doperations.release=" + it).orElse("")),
        failure.cause());
  }

  /** Runs the steps until the first failure. */
  private Optional<Failure> execute(List<Step> steps) {
    try (Deployment deployment = new Deployment(cluster);
        PrintStream file = new PrintStream(journal().toFile(), StandardCharsets.UTF_8)) {
      Consumer<String> journal =
          line -> file.println(Instant.now().truncatedTo(ChronoUnit.MILLIS) + " " + line);
      deployment.start(release);
      Operator first = new Operator(deployment, steps.getFirst(), journal);
      if (release.isEmpty()) {
        Backups.awaitFirstBackup(first);
      }
      new Outcomes(first).checks().values().forEach(Runnable::run);
      for (int done = 1; done <= steps.size(); done++) {
        Optional<Failure> failure = executeLast(steps.subList(0, done), deployment, journal);
        if (failure.isPresent()) {
          failure.get().cause().printStackTrace(file);
          keepEvidence(deployment, file);
          return failure;
        }
      }
      return Optional.empty();
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  private static Optional<Failure> executeLast(
      List<Step> steps, Deployment deployment, Consumer<String> journal) {
    Step step = steps.getLast();
    journal.accept("step %d: %s".formatted(steps.size(), step));
    Operator operator = new Operator(deployment, step, journal);
    Map<String, Runnable> parts = new LinkedHashMap<>();
    parts.put("procedure", () -> step.operation().run(operator));
    parts.putAll(new Outcomes(operator).checks());
    Map<String, Long> millis = new LinkedHashMap<>();
    for (Map.Entry<String, Runnable> part : parts.entrySet()) {
      long begin = System.nanoTime();
      try {
        part.getValue().run();
      } catch (AssertionError | RuntimeException e) {
        journal.accept("FAILED: " + part.getKey());
        return Optional.of(new Failure(steps, part.getKey(), e));
      }
      millis.put(part.getKey(), (System.nanoTime() - begin) / 1_000_000);
    }
    operator.note("passed, in ms: " + millis);
    return Optional.empty();
  }

  private void keepEvidence(Deployment deployment, PrintStream file) {
    cluster.keepLogs(Output.file("operations", name + ".log"));
    for (String command : List.of("status", "doctor")) {
      file.println(cluster.tryExec(ARBITER, "regent", command).output());
    }
    for (Member member : deployment.dataMembers()) {
      String script =
          "hostname; find . -type d -name global; psql -h /run/postgresql -XAU postgres -c 'table pg_replication_slots'";
      file.println(cluster.tryExec(member, "sh", "-c", script).output());
    }
  }

  private Path journal() {
    return Output.file("operations", name + ".txt");
  }
}
