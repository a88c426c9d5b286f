package dev.regent.node.postgres.process;

import dev.regent.node.database.programs.Processes;
import dev.regent.node.runtime.Libc;
import java.io.IOException;
import java.lang.invoke.MethodHandle;
import java.nio.ByteBuffer;
import java.util.Collection;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Map;
import java.util.Set;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/** Lowers the CPU priority of the processes that work for clients. Not thread-safe. */
final class ClientScheduling {
  /** The title of a process is read in its third update, by which most clients have logged in. */
  static final int UPDATES_UNTIL_TITLE = 3;

  /** Commits and the health check wait for these processes, so they keep their priority. */
  static final Pattern SPARED =
      Pattern.compile(
          "postgres: (.*: )?(walsender replicator|walreceiver|startup( recovering| waiting|$)|regent \\S+ \\[local]).*");

  /** These workers compete with sessions. */
  private static final Pattern WORKER =
      Pattern.compile(".*: (parallel|autovacuum) worker(?!.*: ).*");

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
  private final ReservedCpu reserved;
  private final PendingLogins logins;

  /** The number of updates that have seen each process. */
  private final Map<String, Integer> ages = new HashMap<>();

  private final Set<String> spared = new HashSet<>();
  private final Map<String, Level> clients = new HashMap<>();

  /**
   * Looks up the system calls, which takes more CPU time than a starved node gets. The program
   * {@code chrt} is no alternative, because it accepts only one process.
   */
  ClientScheduling(ReservedCpu reserved) throws IOException {
    this.reserved = reserved;
    this.logins = new PendingLogins(reserved);
  }

  Stream<String> spared() {
    return spared.stream();
  }

  Stream<String> pids() {
    return clients.keySet().stream();
  }

  int pendingLogins() {
    return logins.count();
  }

  /**
   * Notes the current processes, and lowers the clients to this level. Known clients come first,
   * because reading a title takes much longer than the change.
   */
  void update(Collection<String> pids, Level wanted) throws IOException {
    Set<String> running = Set.copyOf(pids);
    ages.keySet().retainAll(running);
    clients.keySet().retainAll(running);
    spared.retainAll(running);
    for (Map.Entry<String, Level> client : clients.entrySet()) {
      if (client.getValue().compareTo(wanted) < 0) {
        client.setValue(lower(client.getKey(), wanted));
      }
    }
    logins.release(running).forEach(ages::remove);
    for (String pid : running) {
      if (ages.merge(pid, 1, Integer::sum) == UPDATES_UNTIL_TITLE) {
        classify(pid, wanted);
      }
    }
  }

  /** A pending login never becomes idle, because it may be that of a standby or of the node. */
  private void classify(String pid, Level wanted) throws IOException {
    String title = Processes.title(pid).orElse("");
    if (PendingLogins.isPending(title)) {
      lower(pid, wanted == Level.IDLE ? Level.NICE_19 : wanted);
      logins.add(pid);
    } else if (SPARED.matcher(title).matches()) {
      spared.add(pid);
      reserved.keepWithNode(pid);
    } else if (ProcessTitles.isConnection(title) || WORKER.matcher(title).matches()) {
      clients.put(pid, lower(pid, wanted));
      if (reserved.excludesClients()) {
        reserved.exclude(pid, true);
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
