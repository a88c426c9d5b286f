package dev.regent.node.addon.fleet.process;

import java.util.Comparator;
import java.util.Map;
import java.util.stream.Stream;

/**
 * A resource that the clusters of a shared arbiter compete for. When one runs out, the arbiter
 * answers late or crashes.
 */
enum Resource {
  /** CPU time of the event loop that runs all clusters' actors, in thousandths of a core. */
  TIME("processor time", 8, 0.2, 0.6, "move some clusters to another arbiter"),

  /**
   * Heap in use after a garbage collection, in MiB. Collections slow down if the heap is too full.
   */
  HEAP(
      "memory of the Java process",
      22,
      0.7,
      0.8,
      "raise -Xmx, or move some clusters to another arbiter"),

  /** Resident memory of the process in MiB, compared with the memory of the host or container. */
  MEMORY(
      "memory of the machine",
      200,
      1.2,
      0.8,
      "add memory, or move some clusters to another arbiter"),

  /** File descriptors, including sockets. */
  FILES("open files", 110, 16, 0.9, "raise LimitNOFILE, or move some clusters to another arbiter");

  private final String label;
  private final int base;
  private final double each;
  private final double most;
  private final String remedy;

  /**
   * Describes a resource. The values of {@code base} and {@code each} come from {@code
   * bench/fleet}.
   *
   * @param base the usage of a process without clusters
   * @param each the minimum usage per cluster
   * @param most the highest acceptable utilization, from 0 to 1
   */
  Resource(String words, int base, double each, double most, String remedy) {
    this.label = words;
    this.base = base;
    this.each = each;
    this.most = most;
    this.remedy = remedy;
  }

  /**
   * The usage of a resource.
   *
   * @param all the total amount, or 0 if it is unknown
   */
  record Use(double used, double all) {
    double share() {
      return all > 0 ? used / all : 0;
    }
  }

  /**
   * The remaining capacity.
   *
   * @param clusters how many more clusters fit; negative if the arbiter is overloaded
   * @param first the resource that will run out first
   */
  record Capacity(int clusters, Resource first) {}

  boolean isExceeded(Use use) {
    return use.share() > most;
  }

  /** Returns the message for an arbiter that is running out of this resource. */
  String excess() {
    return "the clusters use most of the %s: %s".formatted(label, remedy);
  }

  String label() {
    return label;
  }

  /** Estimates how many more clusters fit, assuming that they use as much as the current ones. */
  private int capacity(Use use, int clusters) {
    if (use.all() <= 0) {
      return Integer.MAX_VALUE;
    }
    double one = clusters == 0 ? each : Math.max(each, (use.used() - base) / clusters);
    return (int) Math.floor((most * use.all() - Math.max(use.used(), base)) / one);
  }

  /** Returns the remaining capacity, as limited by the scarcest resource. */
  static Capacity capacity(Map<Resource, Use> uses, int clusters) {
    return uses.entrySet().stream()
        .map(use -> new Capacity(use.getKey().capacity(use.getValue(), clusters), use.getKey()))
        .min(Comparator.comparingInt(Capacity::clusters))
        .orElseThrow();
  }

  /**
   * Returns the maximum number of clusters that the process's limits allow. CPU time is ignored,
   * because it depends on how busy the clusters are.
   */
  static Capacity atMost(Map<Resource, Double> limits) {
    return Stream.of(HEAP, MEMORY, FILES)
        .map(it -> new Capacity(it.capacity(new Use(0, limits.getOrDefault(it, 0.0)), 0), it))
        .min(Comparator.comparingInt(Capacity::clusters))
        .orElseThrow();
  }
}
