package dev.regent.node.addon.backup.repository;

import dev.regent.node.postgres.process.Commands;
import dev.regent.protocol.text.BoundedLines;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;

/** A running program that is stopped when it is closed, and also when this process dies. */
public final class ChildProcess implements AutoCloseable {
  /**
   * A shell script that runs the program, and sends it the signal named in {@code $0} as soon as
   * the script's standard input closes. The input also closes when this JVM dies, so the program
   * does not outlive the JVM.
   */
  private static final String UNTIL_INPUT_ENDS =
      "exec 3<&0; \"$@\" </dev/null 3<&- & child=$!;"
          + " { read -r end <&3; kill -$0 $child; } >/dev/null 2>&1 & watcher=$!;"
          + " wait $child; status=$?; kill $watcher 2>/dev/null; exit $status";

  private static final Duration STOP_TIMEOUT = Duration.ofSeconds(30);

  /** How long to wait for remaining output. A daemonized child may keep the pipe open forever. */
  private static final Duration OUTPUT_GRACE = Duration.ofSeconds(10);

  private final Process shell;
  private final List<Thread> readers;

  /** Consumes a program's output on a separate thread. */
  @FunctionalInterface
  public interface Output {
    void read(InputStream stream) throws IOException;

    /** Passes each line to the consumer. */
    static Output lines(Consumer<String> consumer) {
      return stream -> {
        BoundedLines lines = new BoundedLines(stream);
        for (String line = lines.next(); line != null; line = lines.next()) {
          consumer.accept(line);
        }
      };
    }
  }

  /**
   * A program with its arguments.
   *
   * @param stopSignal the name of the signal that stops it gracefully, such as {@code TERM}
   * @param environment additional environment variables
   */
  public record Program(List<String> words, String stopSignal, Map<String, String> environment) {
    public Program(List<String> words) {
      this(words, "TERM", Map.of());
    }
  }

  /**
   * Starts the program in the root directory, because the caller's working directory may not be
   * accessible.
   */
  public ChildProcess(Program program, Output out, Output err) throws IOException {
    List<String> command =
        new ArrayList<>(List.of("sh", "-c", UNTIL_INPUT_ENDS, program.stopSignal()));
    command.addAll(program.words());
    ProcessBuilder builder = new Commands(Path.of("/bin")).in(Path.of("/")).builder(command);
    builder.environment().putAll(program.environment());
    shell = builder.start();
    readers = List.of(read(shell.getInputStream(), out), read(shell.getErrorStream(), err));
  }

  private static Thread read(InputStream stream, Output output) {
    // A virtual thread would occupy its carrier thread while it reads from a pipe.
    return Thread.ofPlatform()
        .daemon()
        .name("backup-output")
        .start(
            () -> {
              try (stream) {
                output.read(stream);
              } catch (IOException e) {
                // The pipe is closed now. The program's next write fails, and its exit status
                // reports that failure.
              }
            });
  }

  /** Waits until the program has exited and its output is read. Returns whether it has exited. */
  public boolean await(Duration timeout) throws InterruptedException {
    if (!shell.waitFor(timeout.toMillis(), TimeUnit.MILLISECONDS)) {
      return false;
    }
    for (Thread reader : readers) {
      reader.join(OUTPUT_GRACE);
    }
    return true;
  }

  public boolean isRunning() {
    return shell.isAlive();
  }

  /** Returns the exit status of a program that has exited. */
  public int status() {
    return shell.exitValue();
  }

  /** Asks the program to stop, without waiting for it. */
  public void stop() throws IOException {
    shell.getOutputStream().close();
  }

  /** Stops the program, and kills it if it does not exit in time. */
  @Override
  public void close() throws IOException {
    stop();
    boolean interrupted = Thread.interrupted();
    try {
      if (!shell.waitFor(STOP_TIMEOUT.toSeconds(), TimeUnit.SECONDS)) {
        shell.descendants().forEach(ProcessHandle::destroyForcibly);
      }
    } catch (InterruptedException e) {
      interrupted = true;
    } finally {
      if (interrupted) {
        Thread.currentThread().interrupt();
      }
    }
  }
}
