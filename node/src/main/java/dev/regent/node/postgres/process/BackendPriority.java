package dev.regent.node.postgres.process;

import dev.regent.node.database.programs.Processes;
import dev.regent.node.runtime.ControlGroups;
import dev.regent.node.runtime.EventLoop;
import dev.regent.node.runtime.Failures;
import dev.regent.node.runtime.Program;
import dev.regent.node.runtime.RunningProgram;
import dev.regent.node.runtime.Threads;
import java.io.IOException;
import java.lang.ProcessBuilder.Redirect;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Raises the nice value of a server with many processes, so that they cannot starve the node. It
 * does so only within a control group that the scheduler treats as a whole, where PostgreSQL loses
 * nothing against other programs. Without a privilege, the change lasts until the server exits.
 */
final class BackendPriority {
  private static final Logger LOG = LoggerFactory.getLogger(BackendPriority.class);
  private static final Duration INTERVAL = Duration.ofMillis(500);
  private static final Duration TIMEOUT = Duration.ofMinutes(1);

  /** The I/O priority follows the nice value unless it is set, so the script sets the default. */
  private static final String RENICE =
      "renice \"$0\" -p \"$@\"; case $(ionice) in none*) ionice -c 2 -n 4 -p \"$@\"; esac";

  /** Commits and the health check wait for these processes, so they keep their priority. */
  private static final Pattern SPARED =
      Pattern.compile(
          "postgres: (.*: )?(walsender replicator|walreceiver|regent \\S+ \\[local]).*");

  private final RunningProgram server;
  private int nice;

  private BackendPriority(RunningProgram server) {
    this.server = server;
  }

  /** Watches this postmaster until it exits. Does not block. */
  static void watch(RunningProgram server) {
    // Only the main process of a service or container knows that it has the group to itself.
    boolean isMain = ProcessHandle.current().parent().filter(it -> it.pid() != 1).isEmpty();
    if (isMain && new ControlGroups(Path.of("/")).isScheduledAsGroup()) {
      new BackendPriority(server).schedule();
    }
  }

  /**
   * Returns the nice value that leaves each thread of the node at least 3 % of the group's CPU
   * time, with up to 2,000 runnable processes. A value of 10 divides a weight by 9, and 19 by 68.
   */
  static int niceFor(int processes) {
    return processes < 32 ? 0 : processes < 128 ? 10 : 19;
  }

  private void schedule() {
    if (server.isRunning() && nice < niceFor(Integer.MAX_VALUE)) {
      EventLoop.later(INTERVAL, this::check);
    }
  }

  private void check() {
    int wanted = niceFor(children().size());
    if (wanted > nice) {
      Threads.platform("PostgreSQL's priority", () -> lower(wanted));
    } else {
      schedule();
    }
  }

  /** The postmaster comes first, so that later processes inherit the value. */
  private void lower(int wanted) {
    try {
      renice(wanted, Stream.of(Long.toString(server.pid())));
      renice(wanted, children().stream().filter(pid -> !isSpared(pid)));
      LOG.info("PostgreSQL has many processes: they now have nice {} within this cgroup", wanted);
      nice = wanted;
      schedule();
    } catch (IOException e) {
      LOG.warn("cannot give the node priority over PostgreSQL: {}", Failures.describe(e));
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    }
  }

  private static boolean isSpared(String pid) {
    return Processes.title(Path.of("/proc", pid)).filter(SPARED.asMatchPredicate()).isPresent();
  }

  /** The exit status is ignored, because some processes have always exited in the meantime. */
  private static void renice(int value, Stream<String> pids)
      throws IOException, InterruptedException {
    Stream<String> shell = Stream.of("/bin/sh", "-c", RENICE, Integer.toString(value));
    var unused =
        Program.of(Stream.concat(shell, pids).toList())
            .output(Redirect.DISCARD)
            .errors(Redirect.DISCARD)
            .run(TIMEOUT);
  }

  /** {@link ProcessHandle#children} would read a file of every process on the machine. */
  private List<String> children() {
    String pid = Long.toString(server.pid());
    try {
      return List.of(Files.readString(Path.of("/proc", pid, "task", pid, "children")).split(" "));
    } catch (IOException e) {
      return List.of(); // The server has exited.
    }
  }
}
