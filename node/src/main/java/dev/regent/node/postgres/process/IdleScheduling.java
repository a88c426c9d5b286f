package dev.regent.node.postgres.process;

import dev.regent.node.database.programs.Processes;
import dev.regent.node.runtime.Libc;
import java.io.IOException;
import java.lang.invoke.MethodHandle;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.Collection;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Map;
import java.util.Set;
import java.util.function.Predicate;

/**
 * Gives processes the scheduling policy SCHED_IDLE. They then weigh a fifth as much as with nice
 * 19, and yield to any other thread of their control group that wakes up. Not thread-safe.
 */
final class IdleScheduling {
  /** A process is judged in this update, because it gets its title only during the login. */
  static final int JUDGED_AT = 4;

  private static final long SCHED_IDLE = 5;

  /** A {@code sched_param} with the priority 0, as this policy requires. */
  private static final ByteBuffer PARAMETERS = ByteBuffer.allocateDirect(Long.BYTES);

  private final MethodHandle setScheduler;
  private final long parameters;
  private final Predicate<String> isWanted;
  private final Map<String, Integer> sightings = new HashMap<>();
  private final Set<String> pending = new HashSet<>();

  /**
   * Looks up the system call, which takes more CPU time than a starved node gets. The program
   * {@code chrt} is no alternative, because it accepts only one process.
   *
   * @param isWanted selects the processes by their titles
   */
  IdleScheduling(Predicate<String> isWanted) throws IOException {
    this.setScheduler = Libc.function("sched_setscheduler");
    this.parameters = Libc.addressOf(PARAMETERS);
    this.isWanted = isWanted;
  }

  /**
   * Notes the current processes. Their titles are read in advance, because that takes much longer
   * than the change. One that has exited is ignored.
   *
   * @param isNeeded whether the wanted processes get the policy now
   */
  void update(Collection<String> pids, boolean isNeeded) throws IOException {
    Set<String> current = new HashSet<>(pids);
    sightings.keySet().retainAll(current);
    pending.retainAll(current);
    for (String pid : pids) {
      if (sightings.merge(pid, 1, Integer::sum) == JUDGED_AT && hasWantedTitle(pid)) {
        pending.add(pid);
      }
      if (isNeeded && pending.remove(pid)) {
        var unused = Libc.call(setScheduler, Long.parseLong(pid), SCHED_IDLE, parameters);
      }
    }
  }

  private boolean hasWantedTitle(String pid) {
    return Processes.title(Path.of("/proc", pid)).filter(isWanted).isPresent();
  }
}
