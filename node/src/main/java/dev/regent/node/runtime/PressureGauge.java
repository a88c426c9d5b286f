package dev.regent.node.runtime;

import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/**
 * Reads the kernel's counters to tell whether this machine is short of CPU time. A machine that is
 * merely fully used has no pressure. No method waits for a disk. Not thread-safe.
 */
public final class PressureGauge {
  /**
   * Pressure begins well below the 45 runnable processes per CPU at which the default lease
   * expires.
   */
  private static final int RUNNABLE_PER_CPU = 20;

  /** A limit applies to periods of 100 ms, so this rate means most of them. */
  private static final int THROTTLED_PER_SECOND = 6;

  private static final Duration THROTTLING_WINDOW = Duration.ofMillis(400);

  private static final Pattern RUNNABLE = Pattern.compile("(\\d+)/");
  private static final Pattern THROTTLED = Pattern.compile("nr_throttled (\\d+)");
  private static final Pattern ALLOWED = Pattern.compile("Cpus_allowed_list:\\s*(\\S+)");

  /** This is computed when the node starts, because it binds itself to one CPU during a peak. */
  private static final long CROWDED_HERE = crowded(Path.of("/"));

  private final Path load;
  private final long crowded;
  private final Path throttling;
  private long throttledPeriods;
  private long sampledAt;
  private boolean wasThrottled;

  /** Reads the counters for the first time. {@code root} contains {@code proc} and {@code sys}. */
  public PressureGauge(Path root, long now) {
    this(root, crowded(root), now);
  }

  private PressureGauge(Path root, long crowded, long now) {
    this.crowded = crowded;
    load = root.resolve("proc/loadavg");
    throttling = throttling(new ControlGroups(root));
    throttledPeriods = number(throttling, THROTTLED);
    sampledAt = now;
  }

  public static PressureGauge ofProcess() {
    return new PressureGauge(Path.of("/"), CROWDED_HERE, System.nanoTime());
  }

  /** Returns the length of the machine's run queue at which this process has to wait too long. */
  private static long crowded(Path root) {
    Matcher allowed = ALLOWED.matcher(ControlGroups.read(root.resolve("proc/self/status")));
    long online = count(ControlGroups.read(root.resolve("sys/devices/system/cpu/online")));
    long own = allowed.find() ? Math.min(online, count(allowed.group(1))) : online;
    return RUNNABLE_PER_CPU * own + (online - own);
  }

  /** Returns the most dangerous pressure since the previous calls. */
  public Optional<Pressure> read(long now) {
    Optional<Pressure> limit =
        isThrottled(now) ? Optional.of(Pressure.CPU_LIMIT) : Optional.empty();
    return number(load, RUNNABLE) >= crowded ? Optional.of(Pressure.RUN_QUEUE) : limit;
  }

  /** Repeats the previous answer until a whole window has passed. */
  private boolean isThrottled(long now) {
    long millis = Duration.ofNanos(now - sampledAt).toMillis();
    if (millis >= THROTTLING_WINDOW.toMillis()) {
      long periods = number(throttling, THROTTLED);
      wasThrottled = (periods - throttledPeriods) * 1000 >= THROTTLED_PER_SECOND * millis;
      throttledPeriods = periods;
      sampledAt = now;
    }
    return wasThrottled;
  }

  /** Returns the number of runnable processes that can starve even a node with priority. */
  public long flood() {
    return 5 * crowded;
  }

  /** Whether a {@link #flood} is runnable now. */
  public boolean isFlooded() {
    return number(load, RUNNABLE) >= flood();
  }

  /** Prefers a group that has a limit. The innermost one may get a limit later. */
  private static Path throttling(ControlGroups groups) {
    List<Path> all = groups.of("cpu");
    Stream<Path> limited = all.stream().filter(it -> Double.isFinite(ControlGroups.cpuLimit(it)));
    return Stream.concat(limited, all.stream())
        .findFirst()
        .orElse(groups.root())
        .resolve("cpu.stat");
  }

  /** Counts the CPUs in a list such as {@code 0-3,8}. */
  private static long count(String list) {
    return Stream.of(list.strip().split(",", -1))
        .map(range -> range.split("-", -1))
        .mapToLong(it -> it.length < 2 ? 1 : Long.parseLong(it[1]) - Long.parseLong(it[0]) + 1)
        .sum();
  }

  private static long number(Path file, Pattern pattern) {
    Matcher matcher = pattern.matcher(ControlGroups.read(file));
    return matcher.find() ? Long.parseLong(matcher.group(1)) : 0;
  }
}
