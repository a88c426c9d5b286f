package dev.regent.node.postgres.process;

import dev.regent.node.postgres.api.PostgresException;
import dev.regent.node.runtime.KnownSecrets;
import dev.regent.node.runtime.Unprivileged;
import dev.regent.protocol.text.BoundedText;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;

/**
 * Runs PostgreSQL's programs and waits for them. None of Regent's secrets is ever in their
 * arguments or environment.
 */
public final class Commands {
  /**
   * How long to wait for remaining output after the program has exited. A surviving child process
   * could keep the pipe open forever.
   */
  private static final Duration OUTPUT_GRACE = Duration.ofSeconds(1);

  private final Supplier<Path> binaries;
  private final Optional<Path> workingDirectory;
  private final Map<String, String> environment;
  private final Set<Process> running = ConcurrentHashMap.newKeySet();

  public Commands(Path binaries) {
    this(() -> binaries);
  }

  /**
   * Creates an instance that asks the supplier for the directory of the programs before each run.
   */
  Commands(Supplier<Path> binaries) {
    this(binaries, Optional.empty(), Map.of());
  }

  private Commands(
      Supplier<Path> binaries, Optional<Path> workingDirectory, Map<String, String> environment) {
    this.binaries = binaries;
    this.workingDirectory = workingDirectory;
    this.environment = Map.copyOf(environment);
  }

  /**
   * Returns an instance that runs the same programs in the given working directory. Some of
   * PostgreSQL's programs write files to their working directory.
   */
  public Commands in(Path folder) {
    return new Commands(binaries, Optional.of(folder), environment);
  }

  /** Returns an instance that runs the same programs with additional environment variables. */
  public Commands with(Map<String, String> variables) {
    return new Commands(binaries, workingDirectory, variables);
  }

  /** The directory of PostgreSQL's programs. */
  public Path folder() {
    return binaries.get();
  }

  /**
   * Runs a program and returns its output, including errors. Fails with that output if the exit
   * status is not 0. The middle of a long output is omitted.
   */
  public String run(Duration limit, List<String> command) throws IOException, InterruptedException {
    return run(limit, command, "");
  }

  /** Runs a program with this standard input. */
  public String run(Duration limit, List<String> command, String input)
      throws IOException, InterruptedException {
    Process process = builder(command).redirectErrorStream(true).start();
    running.add(process);
    try {
      BoundedText output = new BoundedText();
      // A virtual thread would occupy its carrier thread while it reads from a pipe.
      Thread reader = Thread.ofPlatform().daemon().start(() -> drain(process, output));
      try (OutputStream in = process.getOutputStream()) {
        in.write(input.getBytes(StandardCharsets.UTF_8));
      } catch (IOException e) {
        // The program exited without reading its input; its output says why.
      }
      if (!process.waitFor(limit.toMillis(), TimeUnit.MILLISECONDS)) {
        throw new PostgresException(
            command.getFirst() + " did not finish within " + limit.toSeconds() + " s");
      }
      reader.join(OUTPUT_GRACE);
      String text = output.toString().strip();
      if (process.exitValue() != 0) {
        throw new PostgresException(
            "%s exited with status %d: %s"
                .formatted(
                    command.getFirst(), process.exitValue(), KnownSecrets.hideInOutput(text)));
      }
      return text;
    } finally {
      end(process);
      running.remove(process);
    }
  }

  /** Whether the binaries include this program. */
  public boolean has(String program) {
    return Files.isExecutable(folder().resolve(program));
  }

  /** Kills the running programs; their callers get exceptions. */
  public void cancel() {
    running.forEach(Commands::end);
  }

  /** Kills a process and all its descendants, because the children of a shell would outlive it. */
  private static void end(Process process) {
    if (process.isAlive()) {
      List<ProcessHandle> children = process.descendants().toList();
      process.destroyForcibly();
      children.forEach(ProcessHandle::destroyForcibly);
    }
  }

  /** Prepares a process for one of the programs, with the {@link ServerEnvironment}. */
  public ProcessBuilder builder(List<String> command) {
    List<String> full = new ArrayList<>(command);
    full.set(0, folder().resolve(command.getFirst()).toString());
    ProcessBuilder builder = new ProcessBuilder(Unprivileged.command(full));
    workingDirectory.map(Path::toFile).ifPresent(builder::directory);
    ServerEnvironment.adjust(builder.environment());
    builder.environment().putAll(environment);
    return builder;
  }

  private static void drain(Process process, OutputStream to) {
    try {
      process.getInputStream().transferTo(to);
    } catch (IOException e) {
      // The process was killed, so there is no more output.
    }
  }
}
