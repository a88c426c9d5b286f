package dev.regent.node.fencing;

import dev.regent.node.runtime.Deadline;
import dev.regent.node.runtime.Lines;
import dev.regent.node.runtime.Program;
import dev.regent.node.runtime.RunningProgram;
import java.io.IOException;
import java.io.InputStream;
import java.lang.ProcessBuilder.Redirect;
import java.time.Duration;
import java.util.Map;
import java.util.Optional;
import java.util.StringJoiner;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * A long-running {@code nft} process. The lease is renewed several times a second, and starting a
 * process for each renewal would use more CPU time than the rest of the node. The process is also
 * the owner of the fence's nftables table. The kernel applies each batch of commands completely or
 * not at all. This class is not thread-safe.
 */
final class Nft {
  private static final Duration TIMEOUT = Duration.ofSeconds(2);

  /**
   * The process is replaced after this many calls, because nft keeps every line in its history and
   * slows down.
   */
  private static final int MAX_CALLS = 1000;

  private static final int MAX_LINES = 1000;

  /**
   * A command that nft answers without asking the kernel. It is sent after each batch, and its
   * output marks the end of the batch's output.
   */
  private static final String MARK = "describe tcp dport";

  private static final String MARKED = "payload expression";
  private static final String ERROR = "Error:";

  private final String program;
  private final String first;
  private final Consumer<RunningProgram> kill;
  private volatile @Nullable Running running;
  private @Nullable Running successor;
  private @Nullable Running predecessor;
  private int calls;

  /**
   * Creates the wrapper. The process starts with the first call.
   *
   * @param first the command that every new process runs first; it may fail
   */
  Nft(String program, String first) {
    this(program, first, RunningProgram::kill);
  }

  Nft(String program, String first, Consumer<RunningProgram> kill) {
    this.program = program;
    this.first = first;
    this.kill = kill;
  }

  /**
   * The result of a call.
   *
   * @param output standard output and standard error
   * @param timedOut whether nft did not answer, so that the batch may or may not have been applied
   */
  record Outcome(boolean done, String output, boolean timedOut) {
    Outcome(boolean done, String output) {
      this(done, output, false);
    }
  }

  /** The process, and its output line by line. An empty item marks the end of the output. */
  private record Running(RunningProgram process, BlockingQueue<Optional<String>> lines) {
    static Running start(String program) throws IOException {
      // -n selects numeric output, -t listings without set elements, -a listings with handles,
      // and -i the interactive mode.
      RunningProgram process =
          Program.of(program, "-n", "-t", "-a", "-i")
              // Otherwise nft would write its history to the home directory.
              .with(Map.of("HOME", "/nonexistent"))
              .output(Redirect.PIPE)
              .errorsToOutput()
              .start();
      Running running = new Running(process, new LinkedBlockingQueue<>(MAX_LINES));
      process.read("nft's answers", running::listen);
      return running;
    }

    private void listen(InputStream output) throws IOException {
      try {
        // Lines beyond the limit are dropped.
        new Lines(line -> lines.offer(Optional.of(line))).read(output);
      } finally {
        lines.offer(Optional.empty());
      }
    }
  }

  /** Returns the id of the running process; 0 if there is none. Any thread may call this. */
  long processId() {
    Running current = running;
    return current != null && current.process().isRunning() ? current.process().pid() : 0;
  }

  /** Applies a batch, which is built only if and when a process is ready to read it. */
  Outcome apply(Supplier<String> batch) throws IOException, InterruptedException {
    Optional<Running> current = ensureRunning();
    return current.isPresent() ? apply(batch.get(), current.get()) : timeout();
  }

  private Outcome apply(String batch, Running current) throws InterruptedException {
    // nft takes one line as one batch.
    try {
      current.process().send(batch.replace('\n', ';') + "\n" + MARK + "\n");
    } catch (IOException e) {
      // The process has exited; its last output says why.
    }
    return answer(current);
  }

  /**
   * Returns no process if the machine is too slow to replace it in time. A new process can take
   * over the nftables table only after its predecessor has exited. If it tried earlier, the kernel
   * would reject its batches, and the table would then be left without an owner.
   */
  private Optional<Running> ensureRunning() throws IOException, InterruptedException {
    Running current = running;
    if (current == null || !current.process().isRunning()) {
      discardSuccessor();
    } else if (++calls <= MAX_CALLS || !probeSuccessor()) {
      return Optional.of(current);
    }
    end();
    if (predecessor != null && !predecessor.process().exitsWithin(TIMEOUT)) {
      return Optional.empty();
    }
    Running next = successor == null ? Running.start(program) : successor;
    successor = null;
    next.lines().clear();
    running = next;
    calls = 0;
    return apply(first, next).timedOut() ? Optional.empty() : Optional.of(next);
  }

  /**
   * Starts a replacement process if necessary, and returns whether it responds yet. The old process
   * is kept until then, because the start can fail while a package update is replacing {@code nft}.
   * Without a working process, the lease would expire.
   */
  private boolean probeSuccessor() {
    Running next = successor;
    if (next == null || !next.process().isRunning()) {
      try {
        next = Running.start(program);
        next.process().send(MARK + "\n");
        successor = next;
      } catch (IOException e) {
        return false;
      }
    }
    return next.lines().stream()
        .flatMap(Optional::stream)
        .anyMatch(line -> line.startsWith(MARKED));
  }

  /** A late answer to the successor's probe would be mistaken for the answer to a batch. */
  private void discardSuccessor() {
    if (successor != null) {
      successor.process().kill();
      successor = null;
    }
  }

  private Outcome answer(Running current) throws InterruptedException {
    Deadline deadline = Deadline.after(TIMEOUT);
    StringJoiner output = new StringJoiner("\n");
    boolean done = true;
    while (true) {
      Optional<String> line =
          current.lines().poll(deadline.remaining().toNanos(), TimeUnit.NANOSECONDS);
      if (line == null) {
        end();
        return timeout();
      }
      if (line.isEmpty()) {
        end();
        return new Outcome(
            false,
            output.length() == 0 ? program + " exited without a message" : output.toString());
      }
      if (line.get().startsWith(MARKED)) {
        return new Outcome(done, output.toString());
      }
      done &= !line.get().contains(ERROR);
      output.add(line.get());
    }
  }

  private Outcome timeout() {
    return new Outcome(
        false, program + " has not answered within " + TIMEOUT.toSeconds() + " s", true);
  }

  /** Kills the process, so that its delayed output is not mistaken for the next call's answer. */
  private void end() {
    Running current = running;
    running = null;
    if (current != null) {
      kill.accept(current.process());
      predecessor = current;
    }
  }
}
