package dev.regent.node.instance.process;

import dev.regent.node.postgres.programs.Processes;
import dev.regent.node.runtime.ControlGroups;
import dev.regent.node.runtime.Deadline;
import dev.regent.node.runtime.EventLoop;
import dev.regent.node.runtime.Failures;
import dev.regent.node.runtime.Pressure;
import dev.regent.node.runtime.PressureGauge;
import dev.regent.node.runtime.ProcessStat;
import dev.regent.node.runtime.RunningProgram;
import dev.regent.node.runtime.Threads;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.function.Function;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Uses a {@link ReservedCpu} while the node's priority cannot protect it from very many backends.
 * That is so if it has no priority, if a CPU limit throttles its control group, or if hundreds of
 * them are runnable or have not logged in. Linux can then starve a thread whatever its priority is.
 */
final class CpuContention {
  private static final Logger LOG = LoggerFactory.getLogger(CpuContention.class);
  private static final Duration INTERVAL = Duration.ofMillis(500);
  private static final Duration FLOOD_INTERVAL = Duration.ofMillis(50);
  private static final int MANY_PROCESSES = 64;
  private static final int TITLE_SAMPLES = 8;
  private static final Duration END_TIMEOUT = Duration.ofSeconds(10);

  /** Peaks often come in waves. */
  private static final Duration CALM_PERIOD = Duration.ofMinutes(1);

  private final RunningProgram server;
  private volatile @Nullable Thread thread;

  private CpuContention(RunningProgram server) {
    this.server = server;
  }

  /** Watches this postmaster until it exits. Does not block. */
  static CpuContention watch(RunningProgram server) {
    // Only the main process of a service or container knows what it shares its CPUs with.
    boolean isMain = ProcessHandle.current().parent().filter(it -> it.pid() != 1).isEmpty();
    CpuContention contention = new CpuContention(server);
    if (isMain) {
      contention.awaitManyProcesses();
    }
    return contention;
  }

  /** Waits until the node has all its CPUs again after the server's exit. */
  void awaitEnd() throws InterruptedException {
    Thread current = thread;
    if (current != null && !server.isRunning()) {
      current.join(END_TIMEOUT);
    }
  }

  /** A server with few processes needs no thread. */
  private void awaitManyProcesses() {
    if (children().size() >= MANY_PROCESSES) {
      thread = Threads.platform("CPU contention", this::control);
    } else if (server.isRunning()) {
      EventLoop.later(INTERVAL, this::awaitManyProcesses);
    }
  }

  private void control() {
    boolean hasPriority = ProcessStat.of(ProcessHandle.current().pid()).nice() < 0;
    PressureGauge gauge = PressureGauge.ofProcess();
    Deadline peak = Deadline.expired(CALM_PERIOD);
    try (ReservedCpu cpu = new ReservedCpu(server.pid())) {
      while (cpu.remaining() > 0 && server.isRunning()) {
        List<String> children = children();
        double limit = new ControlGroups(Path.of("/")).cpuLimit();
        // With such a limit the reservation costs no throughput, so it precedes the peak.
        boolean isFree = limit <= cpu.remaining() && children.size() >= MANY_PROCESSES;
        Optional<Pressure> pressure = gauge.read(System.nanoTime());
        boolean isExposed = Double.isFinite(limit) || !hasPriority;
        if ((isExposed && pressure.equals(Optional.of(Pressure.RUN_QUEUE)))
            || (isFree && pressure.equals(Optional.of(Pressure.CPU_LIMIT)))
            || isConnectionStorm(children, gauge.flood(), Processes::title)) {
          peak.renew();
        }
        update(cpu, children, isFree || !peak.hasPassed(), !peak.hasPassed());
        if (!isExposed) {
          cpu.share();
        }
        if (awaitFlood(gauge, children.size(), !peak.hasPassed())) {
          peak.renew();
          update(cpu, children, true, true);
        }
      }
    } catch (IOException e) {
      LOG.warn("cannot reserve a CPU for this node: {}", Failures.describe(e));
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    }
  }

  /**
   * Whether most of the newest {@code flood} children have not logged in. They are asleep, but they
   * exit together, and the node may then be starved before it can notice the flood.
   *
   * @param children their process IDs, with the newest last
   */
  static boolean isConnectionStorm(
      List<String> children, long flood, Function<String, Optional<String>> titles) {
    return children.size() >= flood
        && IntStream.range(0, TITLE_SAMPLES)
                .mapToObj(sample -> children.reversed().get((int) (sample * flood / TITLE_SAMPLES)))
                .flatMap(pid -> titles.apply(pid).stream())
                .filter(ProcessTitles::isLoggingIn)
                .count()
            > TITLE_SAMPLES / 2;
  }

  /**
   * Waits for one interval, but returns early at the start of a flood, while the node still runs.
   */
  private boolean awaitFlood(PressureGauge gauge, int processes, boolean isPeak)
      throws InterruptedException {
    boolean isPossible = processes >= gauge.flood();
    Deadline end = Deadline.after(INTERVAL);
    while (!end.hasPassed()
        && !server.exitsWithin(isPossible && !isPeak ? FLOOD_INTERVAL : INTERVAL)) {
      if (isPossible && gauge.isFlooded()) {
        return true;
      }
    }
    return false;
  }

  private static void update(
      ReservedCpu cpu, List<String> children, boolean isNeeded, boolean isPeak) throws IOException {
    boolean wasReserved = cpu.isReserved();
    if (isNeeded) {
      cpu.reserve(children, isPeak);
      if (!wasReserved) {
        LOG.info(
            "keeping {} PostgreSQL processes off one CPU, because they could starve this node",
            children.size());
      }
    } else if (wasReserved) {
      cpu.release(children);
      LOG.info("PostgreSQL may use all CPUs again");
    }
  }

  private List<String> children() {
    String pid = Long.toString(server.pid());
    return Processes.children(Path.of("/proc", pid, "task", pid));
  }
}
