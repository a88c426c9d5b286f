package dev.regent.node.postgres.programs;

import dev.regent.node.runtime.Deadline;
import dev.regent.node.runtime.Program;
import dev.regent.node.runtime.RunningProgram;
import java.io.Closeable;
import java.io.IOException;
import java.io.InputStream;
import java.lang.ProcessBuilder.Redirect;
import java.time.Duration;
import java.util.Objects;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.locks.Lock;
import java.util.concurrent.locks.ReentrantLock;
import java.util.stream.Collectors;
import java.util.stream.LongStream;

/**
 * Sends signals through a long-running shell, because starting a process on a busy machine may take
 * longer than the lease allows. The shell exits with this process.
 */
public final class SignalShell implements Closeable {
  /**
   * The shell's script. It passes each input line to {@code kill}, and then prints a period. It
   * answers an empty line with an empty line, which tells the caller that all earlier signals have
   * been sent.
   */
  private static final String LOOP =
      "echo; while read -r order; do"
          + " if [ -z \"$order\" ]; then echo; else kill $order 2>/dev/null; printf .; fi; done";

  /** Even a saturated machine runs the shell sooner. */
  private static final Duration ANSWER_TIMEOUT = Duration.ofSeconds(30);

  private final RunningProgram shell;
  private final Duration timeout;
  private final Lock turn = new ReentrantLock();

  /** Holds true for each answer, and false once the shell has exited. */
  private final BlockingQueue<Boolean> answers = new LinkedBlockingQueue<>();

  /** The number of orders that the shell has not executed yet. */
  private final AtomicInteger pending = new AtomicInteger();

  private volatile long executedAt = System.nanoTime();

  private SignalShell(RunningProgram shell, Duration timeout) {
    this.shell = shell;
    this.timeout = timeout;
  }

  /** Starts the shell and returns when it is ready. */
  public static SignalShell start() throws IOException {
    return start(ANSWER_TIMEOUT);
  }

  static SignalShell start(Duration timeout) throws IOException {
    RunningProgram process = Program.of("/bin/sh", "-c", LOOP).output(Redirect.PIPE).start();
    SignalShell signals = new SignalShell(process, timeout);
    process.read("signal shell", signals::countAnswers);
    if (!signals.awaitAnswer()) {
      throw new IOException("the shell that sends signals does not answer");
    }
    return signals;
  }

  /** Sends the signal to these processes in the given order, without waiting. */
  void send(String name, long... pids) throws IOException {
    String all = LongStream.of(pids).mapToObj(Long::toString).collect(Collectors.joining(" "));
    pending.incrementAndGet();
    shell.send("-s %s %s%n".formatted(name, all));
  }

  /**
   * Whether a signal has been on its way at or after this time, by {@link System#nanoTime}. On a
   * busy machine the shell may send a signal seconds after it was told to.
   */
  public boolean wasSendingSince(long nanos) {
    return (pending.get() > 0 && shell.isRunning()) || executedAt - nanos >= 0;
  }

  /**
   * Sends the signal to these processes and waits until it has been sent. Returns false if the
   * shell has exited or hangs.
   */
  public boolean trySend(String name, long... pids) {
    turn.lock();
    try {
      send(name, pids);
      shell.send("\n");
      return awaitAnswer();
    } catch (IOException e) {
      return false;
    } finally {
      turn.unlock();
    }
  }

  long pid() {
    return shell.pid();
  }

  private void countAnswers(InputStream output) throws IOException {
    try {
      for (int next = output.read(); next >= 0; next = output.read()) {
        if (next == '.') {
          executedAt = System.nanoTime();
          pending.decrementAndGet();
        } else {
          answers.add(true);
        }
      }
    } finally {
      answers.add(false);
    }
  }

  /** Kills a shell that does not answer, so that it cannot send an outdated signal later. */
  private boolean awaitAnswer() {
    Deadline deadline = Deadline.after(timeout);
    // An answer that stayed in the queue after an interrupt would confirm the next signal.
    boolean answered =
        Deadline.despiteInterrupts(
            () ->
                Objects.equals(
                    answers.poll(deadline.remaining().toNanos(), TimeUnit.NANOSECONDS), true));
    if (!answered) {
      close();
    }
    return answered;
  }

  @Override
  public void close() {
    shell.kill();
  }
}
