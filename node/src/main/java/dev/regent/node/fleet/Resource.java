package dev.regent.node.fleet;

import java.util.Comparator;
import java.util.Map;
import java.util.stream.Stream;

/**
 * What the clusters of an arbiter share. An arbiter that has too little of any of them answers
 * late, or ends.
 */
enum Resource {
  /** The thread that runs the actors of all clusters, in thousandths of its time. */
  TIME("processor time", 8, 0.2, 0.6, "give some of them to another arbiter"),

  /** The heap after a garbage collection, in MiB. Beyond its share, collections take longer. */
  HEAP(
      "memory of the Java process",
      22,
      0.7,
      0.8,
      "give the process more (-Xmx), or some of them to another arbiter"),

  /** The whole process's share of the machine or the container, in MiB. */
  MEMORY(
      "memory of the machine",
      200,
      1.2,
      0.8,
      "give the machine more, or some of them to another arbiter"),

  /** Open files and connections. */
  FILES(
      "open files",
      110,
      16,
      0.9,
      "allow the process more (LimitNOFILE), or give some of them to another arbiter");

  private final String words;
  private final int base;
  private final double each;
  private final double most;
  private final String remedy;

  /**
   * Describes a resource.
   *
   * @param base how much a process without clusters uses
   * @param each how much a cluster uses at least; {@code bench/fleet} measures both
   * @param most the share that may be in use
   */
  Resource(String words, int base, double each, double most, String remedy) {
    this.words = words;
    this.base = base;
    this.each = each;
    this.most = most;
    this.remedy = remedy;
  }

  /**
   * How much of a resource is in use.
   *
   * @param all how much there is; 0 if that is unknown
   */
  record Use(double used, double all) {
    double share() {
      return all > 0 ? used / all : 0;
    }
  }

  /**
   * For how many more clusters something is left.
   *
   * @param clusters may be negative
   * @param first what they run out of first
   */
  record Room(int clusters, Resource first) {}

  boolean isExceeded(Use use) {
    return use.share() > most;
  }

  /** Why no more clusters fit. */
  String excess() {
    return "its clusters use most of the %s: %s".formatted(words, remedy);
  }

  String words() {
    return words;
  }

  /** Estimates the room from what the present clusters use, which is more if they are busy. */
  private int room(Use use, int clusters) {
    if (use.all() <= 0) {
      return Integer.MAX_VALUE;
    }
    double one = clusters == 0 ? each : Math.max(each, (use.used() - base) / clusters);
    return (int) Math.floor((most * use.all() - Math.max(use.used(), base)) / one);
  }

  /** The room that all resources leave. */
  static Room room(Map<Resource, Use> uses, int clusters) {
    return uses.entrySet().stream()
        .map(use -> new Room(use.getKey().room(use.getValue(), clusters), use.getKey()))
        .min(Comparator.comparingInt(Room::clusters))
        .orElseThrow();
  }

  /**
   * How many clusters a process can have that is about to start them, by what does not depend on
   * their work.
   */
  static Room atMost(Map<Resource, Double> limits) {
    return Stream.of(HEAP, MEMORY, FILES)
        .map(it -> new Room(it.room(new Use(0, limits.getOrDefault(it, 0.0)), 0), it))
        .min(Comparator.comparingInt(Room::clusters))
        .orElseThrow();
  }
}
