package dev.regent.docker;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;

/** Runs programs of this host, each with a deadline. */
public final class Program {
  private static final Path NOTHING = Path.of("/dev/null");

  private Program() {}

  /** The result of a program. */
  public record Result(List<String> command, int status, String output, String errors) {
    public boolean succeeded() {
      return status == 0;
    }

    /** Returns itself if the program succeeded, and fails otherwise. */
    public Result orFail() {
      if (!succeeded()) {
        throw new AssertionError(
            "%s ended with status %d%n%s%s"
                .formatted(String.join(" ", command), status, output, errors));
      }
      return this;
    }
  }

  /**
   * Runs a program and waits for it. After the deadline it is killed, which counts as a failure.
   */
  static Result run(
      List<String> command, Map<String, String> environment, String input, Duration deadline) {
    try {
      Path folder = Files.createTempDirectory("regent");
      Path in = Files.writeString(folder.resolve("in"), input);
      Path out = folder.resolve("out");
      Path err = folder.resolve("err");
      try {
        Process process = builder(command, environment, in, out, err).start();
        boolean ended = process.waitFor(deadline.toMillis(), TimeUnit.MILLISECONDS);
        if (!ended) {
          process.destroyForcibly();
        }
        String errors = text(err) + (ended ? "" : "killed after " + deadline + "\n");
        return new Result(command, ended ? process.exitValue() : -1, text(out), errors);
      } finally {
        for (Path file : List.of(in, out, err, folder)) {
          Files.deleteIfExists(file);
        }
      }
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      throw new IllegalStateException("interrupted: " + command, e);
    }
  }

  /** Runs Docker's own client. */
  static Result docker(Duration deadline, String input, String... arguments) {
    List<String> command = Stream.concat(Stream.of("docker"), Stream.of(arguments)).toList();
    return run(command, Map.of(), input, deadline);
  }

  /** Runs a Docker command that must succeed within minutes, and returns its output. */
  public static String docker(String... arguments) {
    return docker(Duration.ofMinutes(5), "", arguments).orFail().output().strip();
  }

  /** Builds an image that needs no files other than its Dockerfile. */
  static void build(Duration deadline, Path recipe, String tag, String... options) {
    try {
      docker(
              deadline,
              Files.readString(recipe),
              Stream.of(
                      Stream.of("build", "--quiet", "--network=host", "--tag=" + tag),
                      Stream.of(options),
                      Stream.of("-"))
                  .flatMap(each -> each)
                  .toArray(String[]::new))
          .orFail();
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  /** Starts a program without waiting for it. */
  static Process start(List<String> command, Map<String, String> environment, Path out, Path err) {
    try {
      return builder(command, environment, NOTHING, out, err).start();
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  /** Starts a program whose input and output are pipes. The caller must end it. */
  static Process open(List<String> command) {
    try {
      return new ProcessBuilder(command).redirectErrorStream(true).start();
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  private static ProcessBuilder builder(
      List<String> command, Map<String, String> environment, Path in, Path out, Path err) {
    ProcessBuilder builder =
        new ProcessBuilder(command)
            .redirectInput(in.toFile())
            .redirectOutput(out.toFile())
            .redirectError(err.toFile());
    builder.environment().putAll(environment);
    return builder;
  }

  private static String text(Path file) throws IOException {
    return Files.exists(file) ? new String(Files.readAllBytes(file), StandardCharsets.UTF_8) : "";
  }
}
