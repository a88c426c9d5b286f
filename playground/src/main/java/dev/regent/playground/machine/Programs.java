package dev.regent.playground.machine;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;

/** Runs external programs and waits for them to exit. */
final class Programs {
  private static final Duration DEADLINE = Duration.ofSeconds(20);

  private Programs() {}

  /**
   * The result of a program.
   *
   * @param output standard output and standard error combined
   */
  record Outcome(boolean succeeded, String output) {}

  /** Runs a command with the default deadline. A missing program counts as a failure. */
  static Outcome run(List<String> command) {
    return run(DEADLINE, command);
  }

  /** Runs a command with the given deadline. */
  static Outcome run(Duration deadline, List<String> command) {
    try {
      Path output = Files.createTempFile("regent", ".out");
      try {
        Process process =
            new ProcessBuilder(command)
                .redirectErrorStream(true)
                .redirectInput(Path.of("/dev/null").toFile())
                .redirectOutput(output.toFile())
                .start();
        boolean ended = process.waitFor(deadline.toMillis(), TimeUnit.MILLISECONDS);
        if (!ended) {
          process.destroyForcibly();
        }
        String text = new String(Files.readAllBytes(output), StandardCharsets.UTF_8).strip();
        return new Outcome(ended && process.exitValue() == 0, text);
      } finally {
        Files.delete(output);
      }
    } catch (IOException e) {
      return new Outcome(false, String.valueOf(e.getMessage()));
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      return new Outcome(false, "interrupted");
    }
  }

  /** Finds a program on the PATH. */
  static Optional<Path> find(String name) {
    String path = Optional.ofNullable(System.getenv("PATH")).orElse("/usr/bin:/bin");
    return Stream.of(path.split(":", -1))
        .filter(folder -> !folder.isEmpty())
        .map(folder -> Path.of(folder, name))
        .filter(Files::isExecutable)
        .findFirst();
  }
}
