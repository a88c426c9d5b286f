package dev.regent.playground.load;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import dev.regent.playground.cluster.Cluster;
import dev.regent.playground.cluster.Member;
import dev.regent.playground.machine.MachineException;
import dev.regent.playground.machine.Signals;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;

/**
 * Runs the writer as a separate process.
 *
 * @param log the file with its progress lines and errors
 * @param output the file with its report
 */
public record Load(Path log, Path output, Process process) implements AutoCloseable {
  private static final Pattern ACKNOWLEDGED = Pattern.compile("acknowledged (\\d+)");

  /** The maximum duration of a run. Normally {@link #finish} stops the writer earlier. */
  private static final int LONGEST_SECONDS = 600;

  private static final int SETTLE_SECONDS = 60;

  /** Milliseconds between progress lines, which tests use to detect that writes continue. */
  private static final String PROGRESS = "250";

  /** Starts a writer with the given number of rows per second. */
  public static Load start(Cluster cluster, int rate) {
    return start(cluster, rate, 0);
  }

  /** Starts a writer with readers. The rate applies to both writes and reads. */
  public static Load start(Cluster cluster, int rate, int readers) {
    Path folder = cluster.folder();
    int number = 1;
    while (Files.exists(folder.resolve("writer-" + number + ".log"))) {
      number++;
    }
    Path log = folder.resolve("writer-" + number + ".log");
    Path output = folder.resolve("writer-" + number + ".json");
    List<String> program = new ArrayList<>(cluster.installation().program("writer", List.of()));
    program.addAll(
        List.of(
            "--hosts",
            cluster.dataMembers().stream()
                .map(Member::postgresAddress)
                .collect(Collectors.joining(",")),
            "--password-file",
            cluster.passwordFile().toString(),
            "--rate",
            Integer.toString(rate),
            "--readers",
            Integer.toString(readers),
            "--read-rate",
            Integer.toString(rate),
            "--progress",
            PROGRESS,
            "--seconds",
            Integer.toString(LONGEST_SECONDS),
            "--settle",
            Integer.toString(SETTLE_SECONDS),
            "--ledger",
            folder.resolve("writer").resolve("ledger-" + number + ".log").toString(),
            "--json"));
    try {
      Process process =
          new ProcessBuilder(cluster.plan().account().detachedCommand(program))
              .redirectInput(Path.of("/dev/null").toFile())
              .redirectOutput(output.toFile())
              .redirectError(log.toFile())
              .start();
      return new Load(log, output, process);
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  /** Returns the number of acknowledged rows in the latest progress line. */
  public long acknowledged() {
    Matcher matcher = ACKNOWLEDGED.matcher(read(log));
    return matcher.results().mapToLong(found -> Long.parseLong(found.group(1))).max().orElse(0);
  }

  /**
   * Returns true if the writer is still running.
   *
   * @throws MachineException with the writer's output, if it has exited
   */
  public boolean isRunning() {
    if (!process.isAlive()) {
      throw new MachineException("the writer exited unexpectedly:\n" + read(log));
    }
    return true;
  }

  /** Stops the writer, which then compares its rows with the primary, and returns the result. */
  public WriterResult finish() {
    isRunning();
    process.destroy();
    try {
      if (!process.waitFor(2L * SETTLE_SECONDS, TimeUnit.SECONDS)) {
        throw new MachineException("the writer did not exit:\n" + read(log));
      }
      JsonNode report = new ObjectMapper().readTree(output.toFile());
      return new WriterResult(process.exitValue(), report);
    } catch (IOException e) {
      throw new UncheckedIOException("the writer left no report; its output was:\n" + read(log), e);
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      throw new MachineException("interrupted", e);
    }
  }

  /** Kills the writer if it is still running. */
  @Override
  public void close() {
    if (process.isAlive()) {
      Signals.kill(process.toHandle());
    }
  }

  private static String read(Path file) {
    try {
      return Files.readString(file);
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }
}
