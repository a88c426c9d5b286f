package dev.regent.node.postgres.programs;

import dev.regent.node.postgres.values.PostgresException;
import dev.regent.node.runtime.Deadline;
import dev.regent.node.runtime.KnownSecrets;
import dev.regent.node.runtime.Output;
import dev.regent.node.runtime.Program;
import dev.regent.node.runtime.RunningProgram;
import dev.regent.protocol.text.BoundedLines;
import dev.regent.protocol.text.BoundedText;
import java.io.IOException;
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
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Supplier;

/**
 * Runs PostgreSQL's programs and waits for them. None of Regent's secrets is ever in their
 * arguments or environment.
 */
public final class Commands {
  /**
   * The server's child processes have their own sessions anyway, and {@code pg_ctl} must get a
   * terminal's Ctrl-C. Any other program may leave workers behind, as {@code pg_basebackup} does.
   */
  private static final Set<String> WITHOUT_WORKERS = Set.of("postgres", "pg_ctl");

  private final Supplier<Path> binaries;
  private final Optional<Path> workingDirectory;
  private final Map<String, String> environment;
  private final Set<RunningProgram> running = ConcurrentHashMap.newKeySet();
  private final AtomicInteger cancellations = new AtomicInteger();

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
   * Runs a program and returns its output, including errors. Throws {@link ProgramFailedException}
   * if the exit status is not 0. The middle of a long output is omitted.
   */
  public String run(Duration limit, List<String> command) throws IOException, InterruptedException {
    return run(limit, command, "");
  }

  /** Runs a program with this standard input. */
  public String run(Duration limit, List<String> command, String input)
      throws IOException, InterruptedException {
    BoundedText output = new BoundedText();
    return run(limit, command, input, in -> in.transferTo(output), output);
  }

  /** Sees each line of a program's output. */
  @FunctionalInterface
  public interface LineFilter {
    /** Returns whether the line is left out of the output. */
    boolean consumes(String line) throws IOException;
  }

  /** Runs a program whose duration depends on the size of the database, without a timeout. */
  public String runToEnd(List<String> command, LineFilter filter)
      throws IOException, InterruptedException {
    BoundedText output = new BoundedText();
    Output reader =
        stream -> {
          BoundedLines lines = new BoundedLines(stream);
          for (String line = lines.next(); line != null; line = lines.next()) {
            if (!filter.consumes(line)) {
              output.write((line + "\n").getBytes(StandardCharsets.UTF_8));
            }
          }
        };
    return run(Deadline.none().remaining(), command, "", reader, output);
  }

  private String run(
      Duration limit, List<String> command, String input, Output reader, BoundedText output)
      throws IOException, InterruptedException {
    Program program =
        program(command)
            .input(input.getBytes(StandardCharsets.UTF_8))
            .output(reader)
            .errorsToOutput();
    int before = cancellations.get();
    RunningProgram process =
        (WITHOUT_WORKERS.contains(command.getFirst()) ? program : program.withWorkers()).start();
    running.add(process);
    try (process) {
      if (cancellations.get() != before) { // The program runs before it is in the set.
        process.killWithDescendants();
      }
      if (!process.await(limit)) {
        throw new PostgresException(
            command.getFirst() + " did not finish within " + limit.toSeconds() + " s");
      }
      String text = output.toString().strip();
      if (process.status() != 0) {
        throw new ProgramFailedException(
            command.getFirst(), process.status(), KnownSecrets.hideInOutput(text));
      }
      return text;
    } finally {
      running.remove(process);
    }
  }

  /** Whether the binaries include this program. */
  public boolean has(String program) {
    return Files.isExecutable(folder().resolve(program));
  }

  /** Kills the running programs; their callers get exceptions. */
  public void cancel() {
    cancellations.incrementAndGet();
    running.forEach(RunningProgram::killWithDescendants);
  }

  /** Describes one of the programs, with the {@link ServerEnvironment}. */
  public Program program(List<String> command) {
    List<String> full = new ArrayList<>(command);
    full.set(0, folder().resolve(command.getFirst()).toString());
    Program program = ServerEnvironment.program(full).with(environment);
    return workingDirectory.map(program::in).orElse(program);
  }
}
