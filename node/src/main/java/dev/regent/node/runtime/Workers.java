package dev.regent.node.runtime;

import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.stream.Stream;

/**
 * Finds and kills the processes that a program has started. They are recognized by their session,
 * because they get a new parent when the program exits.
 */
final class Workers {
  /**
   * How long to wait for killed processes. A process that takes longer hangs in a system call, and
   * cannot begin another one.
   */
  static final Duration KILL_TIMEOUT = Duration.ofSeconds(5);

  private static final Duration POLL_INTERVAL = Duration.ofMillis(2);

  private Workers() {}

  /**
   * Prefixes a command with {@code setsid}, which executes the program under the same process ID.
   */
  static List<String> inNewSession(List<String> command) {
    Stream<String> setsid =
        Stream.of("/usr/bin/setsid", "/bin/setsid").filter(it -> Files.isExecutable(Path.of(it)));
    return Stream.concat(setsid.limit(1), command.stream()).toList();
  }

  /**
   * Kills the session of a program that has just exited, and waits until the session is empty. Do
   * not call this much later, because another program may then have the same process ID.
   */
  static void killSession(long leader) throws InterruptedException {
    // The second listing finds a process whose parent has forked and exited during the first one.
    Deadline.after(KILL_TIMEOUT)
        .await(POLL_INTERVAL, () -> Stream.of(1, 2).noneMatch(round -> killMembers(leader)));
  }

  private static boolean killMembers(long leader) {
    List<ProcessHandle> members =
        ProcessHandle.allProcesses()
            .filter(it -> ProcessStat.of(it.pid()).isAliveInSession(leader))
            .toList();
    members.forEach(ProcessHandle::destroyForcibly);
    return !members.isEmpty();
  }

  /** Waits until these killed processes have exited. */
  static void awaitExit(List<ProcessHandle> killed) throws InterruptedException {
    Deadline.after(KILL_TIMEOUT)
        .await(
            POLL_INTERVAL,
            () ->
                killed.stream()
                    .noneMatch(it -> it.isAlive() && ProcessStat.of(it.pid()).isAlive()));
  }
}
