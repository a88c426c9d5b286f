package dev.regent.node.postgres.process;

import dev.regent.node.database.programs.Processes;
import java.io.IOException;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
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

  void add(String pid) throws IOException {
    reserved.exclude(pid, true);
    pids.add(pid);
  }

  int count() {
    return pids.size();
  }

  /** Releases and returns processes that have logged in, and forgets those that have exited. */
  List<String> release(Set<String> running) throws IOException {
    pids.retainAll(running);
    List<String> released = new ArrayList<>();
    for (int left = Math.min(pids.size(), CHECKS_PER_UPDATE); left > 0; left--) {
      String pid = pids.removeFirst();
      if (isPending(Processes.title(pid).orElse(""))) {
        pids.addLast(pid);
      } else {
        reserved.exclude(pid, false);
        released.add(pid);
      }
    }
    return released;
  }

  static boolean isPending(String title) {
    return ProcessTitles.isUnset(title) || title.endsWith(" authentication");
  }
}
