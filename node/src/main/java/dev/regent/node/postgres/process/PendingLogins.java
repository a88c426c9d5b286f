package dev.regent.node.postgres.process;

import dev.regent.node.database.programs.Processes;
import java.io.IOException;
import java.nio.file.Path;
import java.util.LinkedHashSet;
import java.util.SequencedSet;
import java.util.Set;

/**
 * Keeps the processes whose clients have not logged in off the {@link ReservedCpu}. They do no
 * work, but thousands of them exit together when a connection storm ends. Not thread-safe.
 */
final class PendingLogins {
  /** Reading all titles in each update would take too long during a storm. */
  private static final int CHECKS_PER_UPDATE = 64;

  private final ReservedCpu reserved;
  private final SequencedSet<String> pids = new LinkedHashSet<>();

  PendingLogins(ReservedCpu reserved) {
    this.reserved = reserved;
  }

  /** Notes a process, unless its title shows that it has logged in. */
  void consider(String pid, String title) throws IOException {
    if (isPending(title)) {
      reserved.exclude(pid, true);
      pids.add(pid);
    }
  }

  /** Releases processes that have logged in, and returns the number of those that are left. */
  int update(Set<String> running) throws IOException {
    pids.retainAll(running);
    for (int left = Math.min(pids.size(), CHECKS_PER_UPDATE); left > 0; left--) {
      String pid = pids.removeFirst();
      if (isPending(Processes.title(Path.of("/proc", pid)).orElse(""))) {
        pids.addLast(pid);
      } else {
        reserved.exclude(pid, false);
      }
    }
    return pids.size();
  }

  private static boolean isPending(String title) {
    return !title.startsWith(Postmaster.TITLE) || title.endsWith(" authentication");
  }
}
