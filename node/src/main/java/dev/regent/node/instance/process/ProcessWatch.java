package dev.regent.node.instance.process;

import dev.regent.node.postgres.programs.Processes;
import dev.regent.node.runtime.Deadline;
import dev.regent.node.runtime.ProcessStat;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.function.Supplier;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Watches one of the server's processes by its title and the kernel's counters, to see what it does
 * and whether it makes progress.
 */
public final class ProcessWatch {
  private static final Duration POLL_INTERVAL = Duration.ofMillis(50);

  /** A process counts as waiting after it was found asleep in this many consecutive checks. */
  private static final int SAMPLES_UNTIL_WAITING = 5;

  private final Supplier<Stream<ProcessHandle>> children;
  private final Pattern title;

  private @Nullable Path process;
  private Seen seen = new Seen("", "", "");
  private final Deadline nextPoll = Deadline.after(POLL_INTERVAL);
  private long progressAt = System.nanoTime();
  private int sleeping;
  private boolean worked;

  /**
   * Creates a watch.
   *
   * @param type the process's type, as in {@code pg_stat_activity.backend_type}
   */
  public ProcessWatch(Supplier<Stream<ProcessHandle>> children, String type) {
    this.children = children;
    this.title = ProcessTitles.ofType(type);
  }

  /**
   * One observation of the process.
   *
   * @param at its activity, according to its title
   * @param counted its CPU time and context switches so far
   */
  private record Seen(String state, String at, String counted) {}

  /** The processes of this type, including new ones that have no title yet. */
  public List<ProcessHandle> candidates() {
    return children
        .get()
        .filter(
            child ->
                Processes.title(child)
                    .filter(it -> title.matcher(it).matches() || ProcessTitles.isUnset(it))
                    .isPresent())
        .toList();
  }

  /** Whether the title of this process shows that it is of this type. */
  public boolean isTitled(ProcessHandle child) {
    return Processes.hasTitle(child, title);
  }

  /** What the process does, according to its title; empty if there is no such process. */
  public synchronized Optional<String> at() {
    sample();
    return process == null ? Optional.empty() : Optional.of(seen.at());
  }

  /** Whether the process has been asleep for a while. */
  public synchronized boolean waits() {
    sample();
    return sleeping >= SAMPLES_UNTIL_WAITING;
  }

  /** Starts to measure idle time. */
  public synchronized void begin() {
    nextPoll.renew(); // The first check is delayed, because short work needs none.
    progressAt = System.nanoTime();
  }

  /** For how long the process has used neither the processor nor the disk. */
  public synchronized Duration idleFor() {
    sample();
    return Duration.ofNanos(System.nanoTime() - progressAt);
  }

  private void sample() {
    if (!nextPoll.hasPassed()) {
      return;
    }
    nextPoll.renew();
    Path known = process == null ? find() : process;
    Seen now = known == null ? null : read(known);
    process = now == null ? null : known;
    if (now == null) {
      sleeping = 0;
      return;
    }
    boolean works = !now.state().equals("S");
    sleeping = works ? 0 : sleeping + 1;
    // A waiting process also wakes up now and then. So it counts as working only if two consecutive
    // samples find it awake and its counters have changed.
    boolean progresses = works && worked && !now.counted().equals(seen.counted());
    if (progresses || !now.at().equals(seen.at())) {
      progressAt = System.nanoTime();
    }
    worked = works;
    seen = now;
  }

  private @Nullable Path find() {
    return children
        .get()
        .map(child -> Path.of("/proc", Long.toString(child.pid())))
        .filter(child -> read(child) != null)
        .findFirst()
        .orElse(null);
  }

  private @Nullable Seen read(Path directory) {
    Matcher matcher = title.matcher(Processes.title(directory).orElse(""));
    if (!matcher.matches()) {
      return null;
    }
    try {
      ProcessStat stat = ProcessStat.of(Long.parseLong(directory.toFile().getName()));
      String at = matcher.group(1);
      String switches =
          Files.readString(directory.resolve("status"))
              .lines()
              .filter(line -> line.contains("ctxt_switches"))
              .reduce("", String::concat);
      return new Seen(stat.state(), at == null ? "" : at, stat.cpuTicks() + switches);
    } catch (IOException e) {
      return null; // The process has exited.
    }
  }
}
