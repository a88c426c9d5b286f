package dev.regent.node.postgres.process;

import dev.regent.node.database.programs.Processes;
import dev.regent.node.runtime.Deadline;
import dev.regent.node.runtime.ProcessStat;
import java.io.File;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.regex.Pattern;

/**
 * Lists a postmaster's children that serve no connection. A failover looks for them several times,
 * so calls in quick succession do not read the files of a thousand backends again.
 */
final class BackgroundProcesses {
  /** The kernel does not use a process id twice within this time. */
  private static final Duration VALIDITY = Duration.ofSeconds(2);

  /** The client's address follows {@code cluster_name}, which may look like an address too. */
  private static final Pattern CONNECTION = Pattern.compile(".*(\\(\\d+\\)|\\[local])(?!.*: ).*");

  private final Deadline valid = Deadline.expired(VALIDITY);
  private Set<String> others = Set.of();

  /** The result includes new processes whose type is not known yet. */
  synchronized List<ProcessHandle> of(long postmaster) {
    String[] entries = Objects.requireNonNull(new File("/proc").list(), "cannot list /proc");
    Set<String> known = valid.hasPassed() ? Set.of() : others;
    Set<String> next = new HashSet<>();
    List<ProcessHandle> found = new ArrayList<>();
    for (String entry : entries) {
      if (known.contains(entry) || !isBackground(entry, postmaster)) {
        next.add(entry);
      } else {
        ProcessHandle.of(Long.parseLong(entry)).ifPresent(found::add);
      }
    }
    others = next;
    valid.renew();
    return found;
  }

  /**
   * A background process sets its title before it first sleeps, so a sleeping process without one
   * waits for its client. The state is read first, because the title may be set at any moment.
   */
  private static boolean isBackground(String entry, long postmaster) {
    if (!Character.isDigit(entry.charAt(0))) {
      return false;
    }
    ProcessStat stat = ProcessStat.of(Long.parseLong(entry));
    if (!stat.isChildOf(postmaster)) {
      return false;
    }
    String title = Processes.title(new File("/proc", entry).toPath()).orElse("");
    return title.startsWith(Postmaster.TITLE)
        ? !CONNECTION.matcher(title).matches()
        : !stat.state().equals("S");
  }
}
