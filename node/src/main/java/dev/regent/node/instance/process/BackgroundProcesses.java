package dev.regent.node.instance.process;

import dev.regent.node.postgres.programs.Processes;
import dev.regent.node.runtime.Deadline;
import dev.regent.node.runtime.ProcessStat;
import java.io.File;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Objects;
import java.util.Set;

/**
 * Lists a postmaster's children that serve no connection. A failover looks for them several times,
 * so calls in quick succession do not read the files of a thousand backends again.
 */
final class BackgroundProcesses {
  /** The kernel cannot cycle through all PIDs within this time. */
  private static final Duration VALIDITY = Duration.ofSeconds(2);

  private final Deadline valid = Deadline.expired(VALIDITY);

  /** The backends and the processes of other programs, as of the previous call. */
  private Set<Long> ignored = Set.of();

  private long lastPid;

  /** The result includes new processes whose type is not known yet. */
  synchronized List<ProcessHandle> of(long postmaster) {
    String[] entries = Objects.requireNonNull(new File("/proc").list(), "cannot list /proc");
    long newest = newestPid();
    Set<Long> known = valid.hasPassed() ? Set.of() : ignored;
    valid.renew();
    Set<Long> next = new HashSet<>();
    List<ProcessHandle> found = new ArrayList<>();
    for (String entry : entries) {
      if (Character.isDigit(entry.charAt(0))) {
        long pid = Long.parseLong(entry);
        if ((known.contains(pid) && !isAssigned(pid, lastPid, newest))
            || isIgnored(pid, postmaster)) {
          next.add(pid);
        } else {
          ProcessHandle.of(pid)
              .filter(it -> ProcessStat.of(pid).isChildOf(postmaster))
              .ifPresent(found::add);
        }
      }
    }
    ignored = next;
    lastPid = newest;
    return found;
  }

  /** Whether the kernel, which assigns PIDs in a cycle, may have reused this one in the range. */
  static boolean isAssigned(long pid, long after, long until) {
    return after <= until ? pid > after && pid <= until : pid > after || pid <= until;
  }

  private static long newestPid() {
    try {
      return Long.parseLong(Files.readString(Path.of("/proc/loadavg")).strip().split(" ", -1)[4]);
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  /**
   * A background process sets its title before it first sleeps, so a sleeping process without one
   * waits for its client. The state is read first, because the title may be set at any moment.
   */
  private static boolean isIgnored(long pid, long postmaster) {
    ProcessStat stat = ProcessStat.of(pid);
    if (!stat.isChildOf(postmaster)) {
      return stat.isAlive();
    }
    return Processes.title(Long.toString(pid))
        .filter(
            it ->
                ProcessTitles.isUnset(it)
                    ? stat.state().equals("S")
                    : ProcessTitles.isConnection(it))
        .isPresent();
  }
}
