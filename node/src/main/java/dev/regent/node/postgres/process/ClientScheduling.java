package dev.regent.node.postgres.process;

import dev.regent.node.database.programs.Processes;
import dev.regent.node.runtime.Libc;
import java.io.IOException;
import java.lang.invoke.MethodHandle;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.Collection;
import java.util.HashMap;
import java.util.Map;
import java.util.function.Predicate;

/** Lowers the CPU priority of the processes that work for clients. Not thread-safe. */
final class ClientScheduling {
  /** A process is judged in this update, because it gets its title only during the login. */
  static final int JUDGED_AT = 3;

  private static final long PRIO_PROCESS = 0;
  private static final long SCHED_IDLE = 5;

  /** A {@code sched_param} with the priority 0, as {@code SCHED_IDLE} requires. */
  private static final ByteBuffer PARAMETERS = ByteBuffer.allocateDirect(Long.BYTES);

  /** Without a privilege, a process can only move down this list. */
  enum Level {
    INHERITED,
    NICE_19,
    /** A process weighs a fifth as much as with nice 19, and yields to any other that wakes up. */
    IDLE
  }

  private final MethodHandle setPriority = Libc.function("setpriority");
  private final MethodHandle setScheduler = Libc.function("sched_setscheduler");
  private final long parameters = Libc.addressOf(PARAMETERS);
  private final Predicate<String> isClient;
  private final PendingLogins logins;
  private Map<String, Integer> sightings = Map.of();
  private final Map<String, Level> clients = new HashMap<>();

  /**
   * Looks up the system calls, which takes more CPU time than a starved node gets. The program
   * {@code chrt} is no alternative, because it accepts only one process.
   *
   * @param isClient selects the processes by their titles
   */
  ClientScheduling(Predicate<String> isClient, PendingLogins logins) throws IOException {
    this.logins = logins;
    this.isClient = isClient;
  }

  /**
   * Notes the current processes, and lowers the clients to this level. Known clients come first,
   * because reading a title takes much longer than the change.
   */
  void update(Collection<String> pids, Level wanted) throws IOException {
    Map<String, Integer> before = sightings;
    sightings = new HashMap<>();
    pids.forEach(pid -> sightings.put(pid, before.getOrDefault(pid, 0) + 1));
    clients.keySet().retainAll(sightings.keySet());
    for (Map.Entry<String, Level> client : clients.entrySet()) {
      if (client.getValue().compareTo(wanted) < 0) {
        client.setValue(lower(client.getKey(), wanted));
      }
    }
    for (Map.Entry<String, Integer> seen : sightings.entrySet()) {
      String pid = seen.getKey();
      if (seen.getValue() == JUDGED_AT) {
        String title = Processes.title(Path.of("/proc", pid)).orElse("");
        if (isClient.test(title)) {
          clients.put(pid, lower(pid, wanted));
          logins.consider(pid, title);
        }
      }
    }
  }

  /** A failure is ignored, because the process may have exited. */
  private Level lower(String pid, Level level) throws IOException {
    long id = Long.parseLong(pid);
    var unused =
        switch (level) {
          case INHERITED -> 0;
          case NICE_19 -> Libc.call(setPriority, PRIO_PROCESS, id, 19);
          case IDLE -> Libc.call(setScheduler, id, SCHED_IDLE, parameters);
        };
    return level;
  }
}
