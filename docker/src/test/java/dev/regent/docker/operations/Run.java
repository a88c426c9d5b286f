package dev.regent.docker.operations;

import dev.regent.docker.Output;
import java.io.IOException;
import java.io.PrintStream;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.time.Duration;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.function.Supplier;
import java.util.stream.Stream;

/** One sequence on a new cluster. Its journal and logs go to {@code target/operations}. */
record Run<O extends Mode.Kind>(Supplier<Mode<O>> modes, String name) {
  /** Whether a run goes on after a failed step, unless it is the second one without a recovery. */
  private static final boolean CONTINUES = Boolean.getBoolean("operations.continue");

  /** A search begins no further step after this time. */
  private static final Optional<Duration> DURATION =
      Optional.ofNullable(Long.getLong("operations.seconds")).map(Duration::ofSeconds);

  /** Returns the number of steps to draw. No step takes less than a second. */
  static int length(int usual) {
    return Integer.getInteger(
        "operations.steps", DURATION.map(it -> Math.toIntExact(it.toSeconds())).orElse(usual));
  }

  /**
   * A check that did not hold.
   *
   * @param number the number of the step, from 1
   */
  private record Failure(int number, String check, Throwable cause) {}

  /** Runs the steps. After a failure, shortens them and prints the command that replays them. */
  void verify(List<Step<O>> steps) {
    Mode<O> mode = modes.get();
    List<Failure> failures = execute(mode, steps, DURATION, true);
    if (failures.isEmpty()) {
      return;
    }
    Failure failure = failures.getFirst();
    Instant end =
        Instant.now().plus(Duration.ofMinutes(Long.getLong("operations.shrink-minutes", 10)));
    Run<O> attempt = new Run<>(modes, name + "-shrinking");
    List<Step<O>> shortest =
        Shrinker.shrink(
            steps.subList(0, failure.number()),
            fewer ->
                attempt.execute(modes.get(), fewer, Optional.empty(), false).stream()
                    .anyMatch(
                        it -> it.number() == fewer.size() && it.check().equals(failure.check())),
            () -> Instant.now().isBefore(end));
    throw new AssertionError(
        """
        %s: "%s" failed in step %d: %s
        The journal is in %s. Failed steps: %s. To replay the first:
        %s"""
            .formatted(
                name,
                failure.check(),
                failure.number(),
                failure.cause().getMessage(),
                journal(),
                failures.stream().map(Failure::number).toList(),
                mode.replayCommand(Step.format(shortest))),
        failure.cause());
  }

  private List<Failure> execute(
      Mode<O> mode, List<Step<O>> steps, Optional<Duration> duration, boolean finishes) {
    try (mode;
        PrintStream file = new PrintStream(journal().toFile(), StandardCharsets.UTF_8)) {
      Consumer<String> journal =
          line -> file.println(Instant.now().truncatedTo(ChronoUnit.MILLIS) + " " + line);
      progress("starting");
      try {
        mode.start(journal);
      } catch (AssertionError | RuntimeException e) {
        progress("FAILED to start: " + e);
        print(e, file);
        mode.keepEvidence(Output.file("operations", name + "-0.log"), file);
        throw e;
      }
      List<Failure> failures = new ArrayList<>();
      Instant end = duration.map(Instant.now()::plus).orElse(Instant.MAX);
      for (int number = 1; number <= steps.size() && Instant.now().isBefore(end); number++) {
        Step<O> step = steps.get(number - 1);
        Instant begin = Instant.now();
        Optional<Failure> failure = executeStep(mode, number, step, journal);
        progress(
            "%d/%d %s %d s %s"
                .formatted(
                    number,
                    steps.size(),
                    step,
                    Duration.between(begin, Instant.now()).toSeconds(),
                    failure
                        .map(it -> "FAILED " + it.check() + ": " + it.cause())
                        .orElse("passed")));
        if (failure.isPresent()) {
          boolean isRepeated = !failures.isEmpty() && failures.getLast().number() == number - 1;
          failures.add(failure.get());
          print(failure.get().cause(), file);
          mode.keepEvidence(Output.file("operations", "%s-%d.log".formatted(name, number)), file);
          if (!CONTINUES || number == steps.size() || (!mode.recover(journal) && isRepeated)) {
            break;
          }
        }
      }
      if (finishes && failures.isEmpty()) {
        try {
          mode.finish(journal);
        } catch (AssertionError | RuntimeException e) {
          progress("FAILED at the end: " + e);
          mode.keepEvidence(Output.file("operations", name + "-end.log"), file);
          throw e;
        }
      }
      return failures;
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  private Optional<Failure> executeStep(
      Mode<O> mode, int number, Step<O> step, Consumer<String> journal) {
    journal.accept("step %d: %s".formatted(number, step));
    Map<String, Long> millis = new LinkedHashMap<>();
    for (Map.Entry<String, Runnable> part : mode.parts(step, journal).entrySet()) {
      long begin = System.nanoTime();
      try {
        part.getValue().run();
      } catch (AssertionError | RuntimeException e) {
        journal.accept("FAILED: " + part.getKey());
        return Optional.of(new Failure(number, part.getKey(), e));
      }
      millis.put(part.getKey(), (System.nanoTime() - begin) / 1_000_000);
    }
    journal.accept("  passed, in ms: " + millis);
    return Optional.empty();
  }

  /** Appends a line to the file that all runs share. */
  private void progress(String text) throws IOException {
    Files.writeString(
        Output.file("operations", "progress.txt"),
        "%s %s %.400s%n"
            .formatted(
                Instant.now().truncatedTo(ChronoUnit.SECONDS), name, text.replaceAll("\\s+", " ")),
        StandardOpenOption.CREATE,
        StandardOpenOption.APPEND);
  }

  private static void print(Throwable failure, PrintStream journal) {
    journal.println(failure);
    Stream.of(failure.getSuppressed()).forEach(also -> journal.println("Also: " + also));
    Stream.of(failure.getStackTrace())
        .filter(frame -> frame.getClassName().startsWith("dev.regent."))
        .forEach(frame -> journal.println("\tat " + frame));
  }

  private Path journal() {
    return Output.file("operations", name + ".txt");
  }
}
