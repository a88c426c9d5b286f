package dev.regent.node.postgres.process;

import dev.regent.node.database.programs.Processes;
import dev.regent.node.runtime.Libc;
import dev.regent.node.runtime.ProcessStat;
import java.io.IOException;
import java.lang.invoke.MethodHandle;
import java.nio.ByteBuffer;
import java.util.Collection;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.regex.Pattern;
import java.util.stream.IntStream;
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

  /** Reading the state of every client would take too long during a peak. */
  private static final int SAMPLE = 32;

  private final MethodHandle setPriority = Libc.function("setpriority");
  private final MethodHandle setScheduler = Libc.function("sched_setscheduler");
  private final long parameters = Libc.addressOf(PARAMETERS);
  private final ReservedCpu reserved;
  private final PendingLogins logins;

  /** The number of updates that have seen each process. */
  private final Map<String, Integer> ages = new HashMap<>();

  private final Set<String> spared = new HashSet<>();
  private final Set<String> clients = new HashSet<>();
  private final int inherited;
  private int applied;

  /**
   * Looks up the system calls, which takes more CPU time than a starved node gets. The program
   * {@code chrt} is no alternative, because it accepts only one process.
   *
   * @param inherited the postmaster's nice value
   */
  ClientScheduling(ReservedCpu reserved, int inherited) throws IOException {
    this.inherited = inherited;
    this.applied = inherited;
    this.reserved = reserved;
    this.logins = new PendingLogins(reserved);
  }

  Stream<String> spared() {
    return spared.stream();
  }

  Stream<String> pids() {
    return clients.stream();
  }

  int nice() {
    return applied;
  }

  int pendingLogins() {
    return logins.count();
  }

  /** Estimates how many clients are running or waiting for a CPU. */
  double runnable() {
    List<String> all = List.copyOf(clients);
    int size = Math.min(SAMPLE, all.size());
    return IntStream.range(0, size)
        .mapToObj(i -> ProcessStat.of(Long.parseLong(all.get(i * all.size() / size))))
        .mapToInt(stat -> stat.state().equals("R") ? all.size() : 0)
        .average()
        .orElse(0);
  }

  /**
   * Notes the current processes, and gives the clients this {@link ClientNice}. Known clients come
   * first, because reading a title takes much longer than the change.
   */
  void update(Collection<String> pids, int nice) throws IOException {
    Set<String> running = Set.copyOf(pids);
    ages.keySet().retainAll(running);
    clients.retainAll(running);
    spared.retainAll(running);
    int wanted = Math.max(inherited, nice);
    if (wanted != applied) {
      applied = wanted;
      for (String pid : clients) {
        apply(pid, wanted);
      }
    }
    for (String pid : logins.release(running)) {
      ages.remove(pid);
      apply(pid, inherited);
    }
    for (String pid : running) {
      if (ages.merge(pid, 1, Integer::sum) == UPDATES_UNTIL_TITLE) {
        classify(pid);
      }
    }
  }

  /** A pending login never becomes idle, because it may be that of a standby or of the node. */
  private void classify(String pid) throws IOException {
    String title = Processes.title(pid).orElse("");
    if (PendingLogins.isPending(title)) {
      apply(pid, Math.min(applied, ClientNice.MAX));
      logins.add(pid);
    } else if (SPARED.matcher(title).matches()) {
      spared.add(pid);
      reserved.keepWithNode(pid);
    } else if (ProcessTitles.isConnection(title) || WORKER.matcher(title).matches()) {
      clients.add(pid);
      if (applied != inherited) {
        apply(pid, applied);
      }
      if (reserved.excludesClients()) {
        reserved.exclude(pid, true);
      }
    }
  }

  /** A failure is ignored: the process may have exited, and a lower value needs a privilege. */
  private void apply(String pid, int nice) throws IOException {
    long id = Long.parseLong(pid);
    var unused =
        nice > ClientNice.MAX
            ? Libc.call(setScheduler, id, SCHED_IDLE, parameters)
            : Libc.call(setPriority, PRIO_PROCESS, id, nice);
  }
}
