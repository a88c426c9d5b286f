package dev.regent.node.runtime;

import java.io.IOException;
import java.lang.ProcessBuilder.Redirect;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.OptionalInt;
import java.util.function.Consumer;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Describes another program, and starts it. By default, the program inherits the environment, the
 * working directory and the privileges of this process, and its output is discarded. This class
 * uses only the JDK, because the guard runs it too.
 */
public final class Program {
  /**
   * A shell script that runs the program, and signals it as soon as the script reads a line or its
   * standard input closes. The line names the signal, and {@code $0} is the default.
   */
  private static final String UNTIL_INPUT_ENDS =
      "exec 3<&0; \"$@\" </dev/null 3<&- & child=$!;"
          + " { read -r signal <&3; kill -${signal:-$0} $child; } >/dev/null 2>&1 & watcher=$!;"
          + " wait $child; status=$?; kill $watcher 2>/dev/null; exit $status";

  private final ProcessBuilder builder =
      new ProcessBuilder().redirectOutput(Redirect.DISCARD).redirectError(Redirect.DISCARD);

  private List<String> words;
  private boolean isUnprivileged;
  private boolean hasWorkers;
  private byte @Nullable [] input;
  private @Nullable Output output;
  private @Nullable Output errors;
  private Duration outputGrace = Duration.ofSeconds(1);
  private RunningProgram.Stop stop = RunningProgram.Stop.NONE;
  private Duration stopTimeout = Duration.ZERO;

  private Program(List<String> words) {
    this.words = List.copyOf(words);
  }

  public static Program of(List<String> words) {
    return new Program(words);
  }

  public static Program of(String... words) {
    return of(List.of(words));
  }

  /** Runs the program without the node's capabilities; see {@link Unprivileged}. */
  public Program unprivileged() {
    isUnprivileged = true;
    return this;
  }

  /** Sets the working directory. */
  public Program in(Path directory) {
    builder.directory(directory.toFile());
    return this;
  }

  /** Adds environment variables. */
  public Program with(Map<String, String> variables) {
    return environment(all -> all.putAll(variables));
  }

  /** Changes the program's environment in place. */
  public Program environment(Consumer<Map<String, String>> change) {
    change.accept(builder.environment());
    return this;
  }

  /**
   * Sets the whole standard input. Without it, the input stays open for {@link
   * RunningProgram#send}.
   */
  public Program input(byte[] bytes) {
    input = bytes.clone();
    return this;
  }

  public Program output(Output reader) {
    output = reader;
    return output(Redirect.PIPE);
  }

  /** Redirects the standard output. With a pipe, read it through the {@link RunningProgram}. */
  public Program output(Redirect target) {
    builder.redirectOutput(target);
    return this;
  }

  public Program errors(Output reader) {
    errors = reader;
    return errors(Redirect.PIPE);
  }

  public Program errors(Redirect target) {
    builder.redirectError(target);
    return this;
  }

  /** Merges the standard error into the standard output. */
  public Program errorsToOutput() {
    builder.redirectErrorStream(true);
    return this;
  }

  /**
   * Sets how long to wait for remaining output after the program has exited; the default is one
   * second. The wait is limited, because a daemon may keep the pipe open forever.
   */
  public Program outputGrace(Duration time) {
    outputGrace = time;
    return this;
  }

  /**
   * Runs the program in its own session, and kills the rest of that session when the program has
   * failed or was stopped. A daemon survives, because it starts another session. A terminal's
   * Ctrl-C does not reach the program.
   */
  public Program withWorkers() {
    hasWorkers = true;
    return this;
  }

  /** Stops the program with SIGTERM, and kills it only after the timeout. */
  public Program terminatedWithin(Duration timeout) {
    stop = RunningProgram.Stop.TERMINATE;
    stopTimeout = timeout;
    return this;
  }

  /**
   * Stops the program with this signal, and kills it only after the timeout. The program also gets
   * the signal when this process dies. That takes a shell, and the program has no standard input.
   */
  public Program tiedToThisProcess(String signal, Duration timeout) {
    words =
        Stream.concat(Stream.of("/bin/sh", "-c", UNTIL_INPUT_ENDS, signal), words.stream())
            .toList();
    stop = RunningProgram.Stop.CLOSE_INPUT;
    stopTimeout = timeout;
    return this;
  }

  /** Starts the program. Unless it is tied to this process, it may outlive this process. */
  public RunningProgram start() throws IOException {
    List<String> command = isUnprivileged ? Unprivileged.command(words) : words;
    Process process = builder.command(hasWorkers ? Workers.inNewSession(command) : command).start();
    RunningProgram running = new RunningProgram(process, stop, stopTimeout, outputGrace);
    if (hasWorkers) {
      running.watchWorkers();
    }
    if (output != null) {
      running.read("program's output", output);
    }
    if (errors != null) {
      running.read("program's errors", process.getErrorStream(), errors);
    }
    if (input != null) {
      running.sendAndClose(input);
    }
    return running;
  }

  /**
   * Runs the program to its end. Stops the program at the limit, or if this thread is interrupted.
   *
   * @return the exit status, or empty if the program did not finish within the limit
   */
  public OptionalInt run(Duration limit) throws IOException, InterruptedException {
    try (RunningProgram running = start()) {
      return running.await(limit) ? OptionalInt.of(running.status()) : OptionalInt.empty();
    }
  }
}
