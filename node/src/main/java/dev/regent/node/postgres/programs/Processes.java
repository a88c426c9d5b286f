package dev.regent.node.postgres.programs;

import dev.regent.node.postgres.values.PostgresException;
import dev.regent.node.runtime.Deadline;
import dev.regent.node.runtime.ProcessStat;
import dev.regent.node.runtime.Program;
import java.io.IOException;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Set;
import java.util.regex.Pattern;
import java.util.stream.LongStream;
import java.util.stream.Stream;

/**
 * Finds and kills all processes of a data directory, using {@code /proc}. PostgreSQL's server
 * processes have the directory as their working directory; tools that write to it have it in their
 * arguments.
 */
public final class Processes {
  private static final Path PROC = Path.of("/proc");
  private static final Set<String> PROGRAMS =
      Set.of(
          "postgres",
          "initdb",
          "pg_basebackup",
          "pg_rewind",
          "nice",
          "setsid",
          "setpriv"); // The last three execute one of the other programs.

  private static final String PGDATA = "--pgdata=";
  private static final Duration GRACE = Duration.ofMillis(500);
  private static final Duration KILL_TIMEOUT = Duration.ofSeconds(10);

  /** How long suspending may take. On a busy machine a process stops only once it is scheduled. */
  private static final Duration SUSPEND_TIMEOUT = Duration.ofSeconds(1);

  private Processes() {}

  /** A process. The start time distinguishes it from a later one with the same id. */
  private record Seen(long pid, String startTime) {}

  /** Whether there are processes of this directory. Zombies do not count. */
  public static boolean any(Path directory) throws IOException {
    return !of(directory).isEmpty();
  }

  /** The process id of the directory's postmaster; empty if none runs. */
  public static OptionalLong server(Path directory) throws IOException {
    long postmaster = postmaster(directory);
    return of(directory).stream().mapToLong(Seen::pid).filter(pid -> pid == postmaster).findFirst();
  }

  /**
   * Sends SIGQUIT to the postmaster, and SIGKILL to all processes after half a second, because a
   * suspended process does not react to SIGQUIT.
   */
  public static void end(Path directory) throws Exception {
    OptionalLong postmaster = server(directory);
    if (postmaster.isPresent() && !isStopped(postmaster.getAsLong())) {
      try {
        signal("QUIT", postmaster.getAsLong());
        Deadline.after(GRACE).await(Duration.ofMillis(5), () -> !any(directory));
      } catch (IOException e) {
        // Killing must work even if the machine cannot start another process to send the signal.
      }
    }
    kill(directory);
  }

  /**
   * Sends SIGKILL to all processes until none is left. The postmaster is killed last, because its
   * exit ends every wait for a standby, and a subscription's worker would then confirm its commit
   * to the publisher (S4).
   *
   * @return whether there was any process
   * @throws PostgresException if some processes are still running after ten seconds
   */
  public static boolean kill(Path directory) throws Exception {
    long postmaster = postmaster(directory);
    List<Seen> all = of(directory);
    boolean gone =
        Deadline.after(KILL_TIMEOUT)
            .await(
                Duration.ofMillis(5),
                () -> {
                  List<Seen> left = of(directory);
                  left.stream()
                      .sorted(Comparator.comparing(it -> it.pid() == postmaster))
                      .forEach(Processes::kill);
                  all.addAll(left);
                  return left.isEmpty() && all.stream().noneMatch(Processes::isAlive);
                });
    if (!gone) {
      throw new PostgresException(
          "processes %s of %s are still running after SIGKILL. They are probably waiting for disk I/O: check dmesg for storage errors"
              .formatted(of(directory).stream().map(Seen::pid).toList(), directory));
    }
    return !all.isEmpty();
  }

  /**
   * Sends SIGSTOP to all processes, first to the postmaster, and waits until each is suspended.
   * Lists the processes twice, because a process that was just started may be missing from the
   * first list.
   *
   * @param known recently listed {@link #pids}, which get the signal before anything else is done
   * @throws PostgresException if a process is still running after one second
   */
  public static Suspension suspend(Path directory, SignalShell signals, long... known)
      throws Exception {
    if (known.length > 0) {
      signals.send("STOP", known);
    }
    boolean still =
        Deadline.after(SUSPEND_TIMEOUT)
            .await(Duration.ofMillis(2), () -> areAllSuspended(directory, signals));
    if (!still) {
      throw new PostgresException("some processes of " + directory + " did not stop after SIGSTOP");
    }
    return new Suspension(of(directory));
  }

  private static boolean areAllSuspended(Path directory, SignalShell signals) throws IOException {
    for (int round = 0; round < 2; round++) {
      long[] running = pids(directory).filter(pid -> !isStopped(pid)).toArray();
      if (running.length > 0) {
        signals.send("STOP", running);
        return false;
      }
    }
    return true;
  }

  /** Sends SIGCONT to all processes. */
  public static void resume(Path directory, SignalShell signals) throws IOException {
    long[] suspended = pids(directory).toArray();
    if (suspended.length > 0) {
      signals.send("CONT", suspended);
    }
  }

  /** Processes that were suspended together. */
  public static final class Suspension {
    private final List<Seen> processes;

    private Suspension(List<Seen> processes) {
      this.processes = processes;
    }

    /**
     * Whether all these processes have exited. If so, any server that is running now was started
     * after the suspension.
     */
    public boolean isOver() {
      return processes.stream().noneMatch(Processes::isAlive);
    }

    /** Whether one of these processes was resumed by another program. */
    public boolean isBroken() {
      return processes.stream().anyMatch(each -> !isStopped(each.pid()) && isAlive(each));
    }
  }

  /** The process ids, with the postmaster first. */
  public static LongStream pids(Path directory) throws IOException {
    long postmaster = postmaster(directory);
    return of(directory).stream()
        .map(Seen::pid)
        .sorted(Comparator.comparing(pid -> pid != postmaster))
        .mapToLong(pid -> pid);
  }

  /**
   * Loads all classes that {@link #kill(Path)} and {@link #suspend} need, without affecting any
   * process. Those two methods then start without delay, and keep working after an update has
   * replaced the JAR files on disk.
   */
  public static void rehearse(Path directory, SignalShell signals) throws Exception {
    long self = ProcessHandle.current().pid();
    if (!isStopped(self)) {
      signals.send("0", self); // Signal 0 only checks that the process exists.
    }
    Seen noProcess = new Seen(0, "0");
    kill(noProcess);
    Path nowhere = directory.resolveSibling(directory.getFileName() + ".nobody");
    Suspension none = suspend(nowhere, signals);
    if (none.isOver() && !none.isBroken()) {
      resume(nowhere, signals);
    }
    if (!isAlive(noProcess)) {
      kill(nowhere);
    }
  }

  /**
   * The process id in the directory's lock file; 0 if there is none. It may belong to another
   * process by now.
   */
  public static long postmaster(Path directory) throws IOException {
    Path lock = directory.resolve("postmaster.pid");
    if (!Files.exists(lock)) {
      return 0;
    }
    try {
      return Long.parseLong(Files.readString(lock).lines().findFirst().orElse("").strip());
    } catch (NumberFormatException e) {
      return 0;
    }
  }

  /**
   * The title of a process. PostgreSQL's processes write it over their command line. Empty if the
   * process has exited.
   */
  public static Optional<String> title(ProcessHandle process) {
    return title(Long.toString(process.pid()));
  }

  public static Optional<String> title(String pid) {
    return title(PROC.resolve(pid));
  }

  /** The title of the process with this folder in {@code /proc}. */
  public static Optional<String> title(Path process) {
    try {
      String words = Files.readString(process.resolve("cmdline"));
      return Optional.of(words.replace('\0', ' ').strip()).filter(title -> !title.isEmpty());
    } catch (IOException e) {
      return Optional.empty();
    }
  }

  public static boolean hasTitle(ProcessHandle process, Pattern title) {
    return title(process).filter(title.asMatchPredicate()).isPresent();
  }

  /**
   * Returns the children of the thread with this directory in {@code /proc}. Unlike {@link
   * ProcessHandle#children}, it reads only one file, but may miss a child while another one exits.
   */
  public static List<String> children(Path thread) {
    try {
      String all = Files.readString(thread.resolve("children"));
      return all.isEmpty() ? List.of() : List.of(all.split(" "));
    } catch (IOException e) {
      return List.of(); // The thread has exited.
    }
  }

  /** Sends a signal with the shell's {@code kill}, because Java can only send TERM and KILL. */
  public static void signal(String name, long pid) throws IOException, InterruptedException {
    // The shell is not killed after the wait, because on a busy machine it may just be late.
    Program.of("/bin/sh", "-c", "kill -s %s %d".formatted(name, pid))
        .start()
        .exitsWithin(Duration.ofSeconds(1));
  }

  /** Whether the process id in the first line of a lock file belongs to a PostgreSQL server. */
  public static boolean isServer(String lockFile) {
    try {
      Path process = PROC.resolve(lockFile.lines().findFirst().orElse("").strip());
      return program(process).equals("postgres");
    } catch (IOException e) {
      return false;
    }
  }

  private static void kill(Seen seen) {
    ProcessHandle.of(seen.pid()).ifPresent(ProcessHandle::destroyForcibly);
  }

  private static List<Seen> of(Path directory) throws IOException {
    List<Seen> found = new ArrayList<>();
    try (DirectoryStream<Path> entries = Files.newDirectoryStream(PROC, "[0-9]*")) {
      for (Path entry : entries) {
        if (belongs(entry, directory)) {
          long pid = Long.parseLong(entry.getFileName().toString());
          String startTime = ProcessStat.of(pid).startTime();
          if (!startTime.isEmpty()) {
            found.add(new Seen(pid, startTime));
          }
        }
      }
    }
    return found;
  }

  private static boolean belongs(Path process, Path directory) {
    try {
      if (!PROGRAMS.contains(program(process))) {
        return false;
      }
      if (Files.isDirectory(directory) && Files.isSameFile(process.resolve("cwd"), directory)) {
        return true;
      }
      String arguments = Files.readString(process.resolve("cmdline"));
      return Stream.of(arguments.split("\0", -1))
          .anyMatch(word -> word.equals(directory.toString()) || word.equals(PGDATA + directory));
    } catch (IOException | IllegalArgumentException e) {
      return false; // The process has exited, or belongs to another user.
    }
  }

  /** The file name of the process's executable, even if an upgrade has since replaced that file. */
  private static String program(Path process) throws IOException {
    Path file = Files.readSymbolicLink(process.resolve("exe")).getFileName();
    // The program's name may be missing while a container is stopping.
    return file == null ? "" : file.toString().replace(" (deleted)", "");
  }

  /**
   * Whether the process is running and not exiting. An exiting process remains visible until its
   * memory is freed and its parent has reaped it.
   */
  public static boolean isActive(ProcessHandle process) {
    return ProcessStat.of(process.pid()).isActive();
  }

  /**
   * Whether a signal has suspended the process. A process under a debugger does not count, because
   * it continues afterwards.
   */
  public static boolean isStopped(long pid) {
    return ProcessStat.of(pid).state().equals("T");
  }

  /**
   * Whether the process is in interruptible sleep. This is false while it has a signal to handle.
   */
  public static boolean isSleeping(long pid) {
    return ProcessStat.of(pid).state().equals("S");
  }

  private static boolean isAlive(Seen seen) {
    return ProcessStat.of(seen.pid()).startTime().equals(seen.startTime());
  }
}
