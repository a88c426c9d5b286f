package dev.regent.node.database.programs;

import dev.regent.node.runtime.Program;
import dev.regent.node.runtime.RunningProgram;
import java.io.Closeable;
import java.io.IOException;
import java.lang.ProcessBuilder.Redirect;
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
   * The shell's script. It passes each input line to {@code kill}. It answers an empty line with an
   * empty line, which tells the caller that all earlier signals have been sent.
   */
  private static final String LOOP =
      "echo; while read -r order; do"
          + " if [ -z \"$order\" ]; then echo; else kill $order 2>/dev/null; fi; done";

  private final RunningProgram shell;
  private final Lock answers = new ReentrantLock();

  private SignalShell(RunningProgram shell) {
    this.shell = shell;
  }

  /** Starts the shell and returns when it is ready. */
  public static SignalShell start() throws IOException {
    RunningProgram process = Program.of("/bin/sh", "-c", LOOP).output(Redirect.PIPE).start();
    if (process.readLine() == null) {
      throw new IOException("the shell that sends signals has exited");
    }
    return new SignalShell(process);
  }

  /** Sends the signal to these processes in the given order, without waiting. */
  void send(String name, long... pids) throws IOException {
    String all = LongStream.of(pids).mapToObj(Long::toString).collect(Collectors.joining(" "));
    shell.send("-s %s %s%n".formatted(name, all));
  }

  /**
   * Sends the signal to one process and waits until it has been sent. Returns false if the shell
   * has exited.
   */
  public boolean sends(String name, long pid) {
    answers.lock();
    try {
      send(name, pid);
      shell.send("\n");
      return shell.readLine() != null;
    } catch (IOException e) {
      return false;
    } finally {
      answers.unlock();
    }
  }

  @Override
  public void close() {
    shell.kill();
  }
}
