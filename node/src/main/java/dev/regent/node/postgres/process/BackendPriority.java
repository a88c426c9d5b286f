package dev.regent.node.postgres.process;

import dev.regent.core.values.Pressure;
import dev.regent.node.database.programs.Processes;
import dev.regent.node.runtime.ControlGroups;
import dev.regent.node.runtime.Deadline;
import dev.regent.node.runtime.EventLoop;
import dev.regent.node.runtime.Failures;
import dev.regent.node.runtime.PressureGauge;
import dev.regent.node.runtime.ProcessStat;
import dev.regent.node.runtime.Program;
import dev.regent.node.runtime.RunningProgram;
import dev.regent.node.runtime.Threads;
import java.io.IOException;
import java.lang.ProcessBuilder.Redirect;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Set;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Keeps a server with many processes from starving the node, with a {@link ReservedCpu} and {@link
 * ClientScheduling}. Within a control group that the scheduler treats as a whole, the postmaster
 * loses priority too.
 */
final class BackendPriority {
  private static final Logger LOG = LoggerFactory.getLogger(BackendPriority.class);
  private static final Duration INTERVAL = Duration.ofMillis(500);
  private static final int SOME_PROCESSES = 32;
  private static final Duration TIMEOUT = Duration.ofMinutes(1);
  private static final Duration END_TIMEOUT = Duration.ofSeconds(10);

  /**
   * Nice 10 divides a weight by 9. With 19, the postmaster would be too slow for a promotion or a
   * login beside busy clients. The I/O priority follows the CPU priority unless it is set, so the
   * script sets the default.
   */
  private static final String RENICE =
      "renice 10 -p \"$@\"; case $(ionice) in none*) ionice -c 2 -n 4 -p \"$@\"; esac";

  /** Peaks often come in waves. */
  private static final Duration CALM_PERIOD = Duration.ofMinutes(1);

  private static final Set<Pressure> SHORT_OF_CPU = Set.of(Pressure.RUN_QUEUE, Pressure.CPU_LIMIT);

  private final RunningProgram server;
  private final ControlGroups groups;
  private volatile @Nullable Thread thread;
  private volatile boolean isCrowded;

  private BackendPriority(RunningProgram server, ControlGroups groups) {
    this.server = server;
    this.groups = groups;
  }

  /** Watches this postmaster until it exits. Does not block. */
  static BackendPriority watch(RunningProgram server) {
    // Only the main process of a service or container knows what it shares its CPUs with.
    boolean isMain = ProcessHandle.current().parent().filter(it -> it.pid() != 1).isEmpty();
    BackendPriority priority = new BackendPriority(server, new ControlGroups(Path.of("/")));
    if (isMain) {
      priority.awaitManyProcesses();
    }
    return priority;
  }

  /**
   * Waits until the node has all its CPUs again after the server's exit. The next server would
   * otherwise inherit a single CPU.
   */
  void awaitEnd() throws InterruptedException {
    Thread current = thread;
    if (current != null && !server.isRunning()) {
      current.join(END_TIMEOUT);
    }
  }

  boolean isCrowded() {
    return isCrowded && server.isRunning();
  }

  /** A server with few processes needs no thread. */
  private void awaitManyProcesses() {
    if (children().size() >= SOME_PROCESSES) {
      thread = Threads.platform("PostgreSQL's priority", this::control);
    } else if (server.isRunning()) {
      EventLoop.later(INTERVAL, this::awaitManyProcesses);
    }
  }

  /**
   * Blocks until the server exits. The postmaster stays at nice 10, so any further effect of a peak
   * ends with the sessions that were open during it.
   */
  private void control() {
    try {
      boolean hasOwnGroup = groups.isScheduledAsGroup();
      if (hasOwnGroup) {
        renice(Stream.of(Long.toString(server.pid()))); // New processes inherit the value.
        renice(unspared());
        LOG.info("PostgreSQL has many processes: they now have nice 10 within this cgroup");
      }
      followLoad(hasOwnGroup);
    } catch (IOException e) {
      LOG.warn("cannot give the node priority over PostgreSQL: {}", Failures.describe(e));
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    }
  }

  private void followLoad(boolean hasOwnGroup) throws IOException, InterruptedException {
    try (ReservedCpu reserved = new ReservedCpu(server.pid())) {
      ClientScheduling clients =
          new ClientScheduling(reserved, ProcessStat.of(server.pid()).nice());
      PressureGauge gauge = PressureGauge.ofProcess();
      Deadline calm = Deadline.expired(CALM_PERIOD);
      double mostRunnable = 0;
      do {
        if (reserved.update(groups.cpuLimit(), clients.pids())) {
          LOG.info("the backends' CPU affinity now matches the CPU limit of this cgroup");
        }
        if (gauge.read(System.nanoTime()).filter(SHORT_OF_CPU::contains).isPresent()) {
          calm.renew();
        }
        boolean isPeak = !calm.hasPassed();
        boolean isStorm = clients.pendingLogins() >= ClientNice.MANY_PROCESSES;
        reserved.bindNode(isStorm || (isPeak && reserved.excludesClients()), clients.spared());
        // The kernel would move the postmaster to a CPU that has only SCHED_IDLE processes.
        boolean mayIdle = isPeak && !reserved.excludesClients();
        List<String> children = children();
        if (hasOwnGroup) {
          clients.update(children, ClientNice.inOwnGroup(children.size(), mayIdle));
        } else {
          mostRunnable = isPeak ? Math.max(mostRunnable, clients.runnable()) : 0;
          ClientNice nice =
              new ClientNice(
                  children.size(),
                  reserved.cpusOfClients(),
                  ProcessStat.of(ProcessHandle.current().pid()).nice());
          clients.update(children, nice.besideOthers(mostRunnable, mayIdle));
          isCrowded = nice.isCrowdedAt(clients.nice());
        }
      } while (!server.exitsWithin(INTERVAL));
    }
  }

  private Stream<String> unspared() {
    return children().stream().filter(pid -> !isSpared(pid));
  }

  private static boolean isSpared(String pid) {
    return Processes.title(pid).filter(ClientScheduling.SPARED.asMatchPredicate()).isPresent();
  }

  /** The exit status is ignored, because some processes have always exited in the meantime. */
  private static void renice(Stream<String> pids) throws IOException, InterruptedException {
    Stream<String> shell = Stream.of("/bin/sh", "-c", RENICE, "renice");
    var unused =
        Program.of(Stream.concat(shell, pids).toList())
            .output(Redirect.DISCARD)
            .errors(Redirect.DISCARD)
            .run(TIMEOUT);
  }

  private List<String> children() {
    String pid = Long.toString(server.pid());
    return Processes.children(Path.of("/proc", pid, "task", pid));
  }
}
