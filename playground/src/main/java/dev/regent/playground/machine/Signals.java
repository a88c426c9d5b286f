package dev.regent.playground.machine;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CancellationException;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** Sends signals to processes that the playground has started, and to their children. */
public final class Signals {
  private static final Duration EXIT_DEADLINE = Duration.ofSeconds(10);
  private static final Duration POLL_INTERVAL = Duration.ofMillis(10);

  /** Indexes into {@code /proc/PID/stat}, counted from the field after the process name. */
  private static final int STATE = 0;

  private static final int THREADS = 17;

  private Signals() {}

  /** Sends a signal by its name in the shell, such as {@code STOP}. */
  public static void send(String name, long pid) {
    Programs.Outcome outcome =
        Programs.run(List.of("/bin/sh", "-c", "kill -s %s %d".formatted(name, pid)));
    if (!outcome.succeeded()) {
      throw new MachineException("SIG%s to %d: %s".formatted(name, pid, outcome.output()));
    }
  }

  /** Sends a signal to many processes almost simultaneously. Ignores those that have exited. */
  public static void sendAll(String name, Stream<ProcessHandle> processes) {
    String pids = processes.map(each -> Long.toString(each.pid())).collect(Collectors.joining(" "));
    Programs.run(List.of("/bin/sh", "-c", "kill -s %s %s".formatted(name, pids)));
  }

  /**
   * Kills a process and all of its descendants, and waits until they have exited. As in a machine's
   * failure, no backend lives to see the exit of its postmaster.
   */
  public static void kill(ProcessHandle root) {
    List<ProcessHandle> all =
        Stream.concat(Stream.of(root), root.descendants().toList().reversed().stream()).toList();
    all.forEach(ProcessHandle::destroyForcibly);
    all.forEach(Signals::awaitEnd);
  }

  private static void awaitEnd(ProcessHandle process) {
    try {
      if (!Pause.until(EXIT_DEADLINE, POLL_INTERVAL, () -> !runs(process))) {
        throw new MachineException("process %d survives SIGKILL".formatted(process.pid()));
      }
    } catch (CancellationException e) {
      // An interrupted caller does not want to wait.
    }
  }

  /**
   * Whether the process is still running. A zombie process with no other threads counts as exited,
   * because in a container a zombie may not be reaped for a long time.
   */
  private static boolean runs(ProcessHandle process) {
    if (!process.isAlive()) {
      return false;
    }
    try {
      String status = Files.readString(Path.of("/proc", Long.toString(process.pid()), "stat"));
      String[] afterName = status.substring(status.lastIndexOf(')') + 2).split(" ", -1);
      return !(afterName[STATE].equals("Z") && afterName[THREADS].equals("1"));
    } catch (IOException e) {
      return process.isAlive(); // The process has just exited, or its state is not readable.
    }
  }
}
