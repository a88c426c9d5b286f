package dev.regent.node.fleet;

import com.sun.management.UnixOperatingSystemMXBean;
import dev.regent.node.fleet.Resource.Room;
import dev.regent.node.fleet.Resource.Use;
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
 * How much of what all clusters share is in use, and how many more clusters fit. An arbiter that
 * has too much to do answers late, so it says so before.
 */
public final class Load {
  /** A start takes a moment's work; only what lasts for a minute counts. */
  private static final int LASTING = 6;

  private static final double MEBIBYTE = 1 << 20;
  private static final double PAGE = 4096;
  private static final double THOUSANDTHS = 1000;

  private static final UnixOperatingSystemMXBean SYSTEM =
      (UnixOperatingSystemMXBean) ManagementFactory.getOperatingSystemMXBean();

  private final LongSupplier worked;
  private long lastWorked;
  private long lastAt;
  private int measured;
  private int inExcess;
  private volatile double busy;
  private volatile double usuallyBusy;

  /**
   * Begins to measure.
   *
   * @param worked the processor time of the shared thread so far, in nanoseconds
   */
  public Load(LongSupplier worked) {
    this.worked = worked;
    this.lastWorked = worked.getAsLong();
    this.lastAt = System.nanoTime();
  }

  /** Measures the time since the last call, which should be some seconds ago. */
  public synchronized void measure() {
    long now = System.nanoTime();
    long work = worked.getAsLong();
    busy = Math.clamp((double) (work - lastWorked) / Math.max(1, now - lastAt), 0, 1);
    measured++;
    usuallyBusy += (busy - usuallyBusy) / Math.min(measured, LASTING);
    lastWorked = work;
    lastAt = now;
    inExcess = excess(uses(busy)).isPresent() ? inExcess + 1 : 0;
  }

  /** The share of its time that the shared thread works. */
  double busy() {
    return busy;
  }

  /** The share of the heap that was in use after the last garbage collection. */
  double memory() {
    return heap().share();
  }

  /** Why no more clusters fit; empty if some do. */
  public synchronized Optional<String> excess() {
    return inExcess < LASTING ? Optional.empty() : excess(uses(busy));
  }

  /** Why one more cluster than these cannot even start; empty if it can. */
  public static Optional<String> excessOf(int clusters) {
    Room most = Resource.atMost(limits());
    return clusters < most.clusters()
        ? Optional.empty()
        : Optional.of(most.first().excess() + " (%d fit)".formatted(most.clusters()));
  }

  /** How many more clusters fit beside these; empty in the first minute, when many may start. */
  public synchronized Optional<FleetStatus.Room> room(int clusters) {
    if (measured < LASTING) {
      return Optional.empty();
    }
    Room room = Resource.room(uses(usuallyBusy), clusters);
    return Optional.of(new FleetStatus.Room(Math.max(0, room.clusters()), room.first().words()));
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

  /** By the second number in {@code /proc/self/statm}: proc_pid_statm(5). */
  private static double resident() {
    try {
      String[] numbers = Files.readString(Path.of("/proc/self/statm")).split(" ", -1);
      return Long.parseLong(numbers[1]) * PAGE / MEBIBYTE;
    } catch (IOException | NumberFormatException e) {
      return 0;
    }
  }
}
