package dev.regent.node.addon.fleet.process;

import com.sun.management.UnixOperatingSystemMXBean;
import dev.regent.node.addon.fleet.process.Resource.Capacity;
import dev.regent.node.addon.fleet.process.Resource.Use;
import dev.regent.protocol.status.FleetStatus;
import java.io.IOException;
import java.lang.management.ManagementFactory;
import java.lang.management.MemoryPoolMXBean;
import java.lang.management.MemoryType;
import java.lang.management.MemoryUsage;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.EnumMap;
import java.util.Map;
import java.util.Optional;
import java.util.function.LongSupplier;

/**
 * Measures a shared arbiter's resource usage and estimates how many more clusters it can serve. An
 * overloaded arbiter answers late, so operators need a warning before that happens.
 */
public final class ResourceMonitor {
  /**
   * An overload counts only after this many consecutive samples, about a minute. Starting clusters
   * causes brief peaks.
   */
  private static final int SUSTAINED_SAMPLES = 6;

  private static final double MEBIBYTE = 1 << 20;
  private static final double PAGE_BYTES = 4096;
  private static final double THOUSANDTHS = 1000;

  private static final UnixOperatingSystemMXBean SYSTEM =
      (UnixOperatingSystemMXBean) ManagementFactory.getOperatingSystemMXBean();

  private final LongSupplier cpuNanos;
  private long lastCpuNanos;
  private long lastAt;
  private int measured;
  private int overloadedSamples;
  private volatile double busy;
  private volatile double averageBusy;

  /**
   * Starts measuring.
   *
   * @param cpuNanos returns the event loop's total CPU time in nanoseconds
   */
  public ResourceMonitor(LongSupplier cpuNanos) {
    this.cpuNanos = cpuNanos;
    this.lastCpuNanos = cpuNanos.getAsLong();
    this.lastAt = System.nanoTime();
  }

  /** Takes a sample that covers the time since the last call. Call it every few seconds. */
  public synchronized void measure() {
    long now = System.nanoTime();
    long work = cpuNanos.getAsLong();
    busy = Math.clamp((double) (work - lastCpuNanos) / Math.max(1, now - lastAt), 0, 1);
    measured++;
    averageBusy += (busy - averageBusy) / Math.min(measured, SUSTAINED_SAMPLES);
    lastCpuNanos = work;
    lastAt = now;
    overloadedSamples = excess(uses(busy)).isPresent() ? overloadedSamples + 1 : 0;
  }

  /** Returns the event loop's utilization, from 0 to 1. */
  double busy() {
    return busy;
  }

  /** Returns the fraction of the heap that was in use after the last garbage collection. */
  double memory() {
    return heap().share();
  }

  /** Describes a sustained overload, or returns empty if there is capacity for more clusters. */
  public synchronized Optional<String> excess() {
    return overloadedSamples < SUSTAINED_SAMPLES ? Optional.empty() : excess(uses(busy));
  }

  /**
   * Checks whether the process's limits on memory and open files allow one more cluster, given the
   * number of clusters that already run. Returns a description of the exceeded limit, or empty if
   * the cluster fits.
   */
  public static Optional<String> excessOf(int clusters) {
    Capacity most = Resource.atMost(limits());
    return clusters < most.clusters()
        ? Optional.empty()
        : Optional.of(
            most.first().excess() + " (the limit is %d clusters)".formatted(most.clusters()));
  }

  /**
   * Estimates how many more clusters the arbiter can serve. Returns empty during the first minute,
   * when startup distorts the measurements.
   */
  public synchronized Optional<FleetStatus.Capacity> capacity(int clusters) {
    if (measured < SUSTAINED_SAMPLES) {
      return Optional.empty();
    }
    Capacity room = Resource.capacity(uses(averageBusy), clusters);
    return Optional.of(
        new FleetStatus.Capacity(Math.max(0, room.clusters()), room.first().label()));
  }

  static Optional<String> excess(Map<Resource, Use> uses) {
    return uses.entrySet().stream()
        .filter(use -> use.getKey().isExceeded(use.getValue()))
        .map(use -> use.getKey().excess())
        .findFirst();
  }

  private static Map<Resource, Use> uses(double busy) {
    Map<Resource, Use> uses = new EnumMap<>(Resource.class);
    limits().forEach((resource, all) -> uses.put(resource, new Use(used(resource, busy), all)));
    return uses;
  }

  private static Map<Resource, Double> limits() {
    return Map.of(
        Resource.TIME,
        THOUSANDTHS,
        Resource.HEAP,
        Runtime.getRuntime().maxMemory() / MEBIBYTE,
        Resource.MEMORY,
        SYSTEM.getTotalMemorySize() / MEBIBYTE,
        Resource.FILES,
        (double) SYSTEM.getMaxFileDescriptorCount());
  }

  private static double used(Resource resource, double busy) {
    return switch (resource) {
      case TIME -> busy * THOUSANDTHS;
      case HEAP -> heap().used();
      case MEMORY -> resident();
      case FILES -> SYSTEM.getOpenFileDescriptorCount();
    };
  }

  private static Use heap() {
    long used = 0;
    for (MemoryPoolMXBean pool : ManagementFactory.getMemoryPoolMXBeans()) {
      MemoryUsage left = pool.getCollectionUsage();
      if (pool.getType() == MemoryType.HEAP && left != null) {
        used += left.getUsed();
      }
    }
    return new Use(used / MEBIBYTE, Runtime.getRuntime().maxMemory() / MEBIBYTE);
  }

  /** Returns the resident set size in MiB, from the second field of {@code /proc/self/statm}. */
  private static double resident() {
    try {
      String[] numbers = Files.readString(Path.of("/proc/self/statm")).split(" ", -1);
      return Long.parseLong(numbers[1]) * PAGE_BYTES / MEBIBYTE;
    } catch (IOException | NumberFormatException e) {
      return 0;
    }
  }
}
