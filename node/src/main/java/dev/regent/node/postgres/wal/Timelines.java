package dev.regent.node.postgres.wal;

import dev.regent.node.disk.Durable;
import dev.regent.node.disk.Folders;
import dev.regent.protocol.values.Lsn;
import dev.regent.protocol.values.Position;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.NavigableSet;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Predicate;

/**
 * Manages the timeline history files of a data directory. When it promotes, PostgreSQL uses the
 * first timeline number above the current one that has no history file. So Regent can
 * <em>reserve</em> a number, and make PostgreSQL skip it, by creating an empty history file.
 */
public final class Timelines {
  private final Path wal;

  public Timelines(Path data) {
    this(data, "pg_wal");
  }

  static Timelines inWalFolder(Path wal) {
    return new Timelines(wal, "");
  }

  /** Uses the history files in another subdirectory than {@code pg_wal}. */
  Timelines(Path parent, String name) {
    this.wal = parent.resolve(name);
  }

  /** The name of a timeline's history file. */
  public static String nameOf(int timeline) {
    return "%08X.history".formatted(timeline);
  }

  /**
   * The number that a promotion would use now.
   *
   * @param reached the server's current timeline
   */
  public int next(int reached) throws IOException {
    return Math.max(reached, histories().keySet().stream().reduce(0, Integer::max)) + 1;
  }

  /** Reserves a range of numbers with empty history files. */
  public void reserve(int first, int last) throws IOException {
    for (int number = first; number <= last; number++) {
      Path file = wal.resolve(nameOf(number));
      if (!Files.exists(file)) {
        Files.createFile(file);
      }
    }
    if (first <= last) {
      Durable.syncFolder(wal);
    }
  }

  /**
   * Deletes the newest history files, down to the first one whose timeline continues the local WAL.
   * PostgreSQL takes the newest history file as its recovery target at each start. With the empty
   * file of a promotion that never happened, it would wait for WAL that does not exist. With the
   * file of a timeline that branched off before the end of the local WAL, it would not start, or
   * would ignore a part of that WAL (S16). A diverged standby fetches such a file when it connects
   * to the primary or reads the archive.
   *
   * @param end the end of the local WAL
   */
  public void release(Position end) throws IOException {
    Map<Integer, Lsn> past = startLsns(end.timeline());
    for (Map.Entry<Integer, Path> file : histories().descendingMap().entrySet()) {
      String history = Files.readString(file.getValue());
      if (!history.isEmpty()) {
        NavigableMap<Integer, Lsn> began = startLsns(file.getKey(), history);
        if (file.getKey() <= end.timeline()
            || (continues(began, end) && began.entrySet().containsAll(past.entrySet()))) {
          return;
        }
        // The WAL receiver has marked the file as archived. That mark must not apply to an empty
        // file that later reserves the same number.
        Files.deleteIfExists(
            wal.resolve("archive_status").resolve(nameOf(file.getKey()) + ".done"));
      }
      Durable.delete(file.getValue());
    }
  }

  /** Whether the history with these start LSNs includes all WAL up to this position. */
  private static boolean continues(NavigableMap<Integer, Lsn> began, Position end) {
    Map.Entry<Integer, Lsn> next = began.higherEntry(end.timeline());
    return began.containsKey(end.timeline())
        && (next == null || !end.lsn().isAfter(next.getValue()));
  }

  /** Returns the contents of the history files above this timeline, except for empty ones. */
  public NavigableMap<Integer, String> historiesAfter(int timeline) throws IOException {
    NavigableMap<Integer, String> contents = new TreeMap<>();
    for (int later : histories().tailMap(timeline, false).keySet()) {
      contents.put(later, historyOf(later));
    }
    contents.values().removeIf(String::isEmpty);
    return contents;
  }

  /**
   * Writes the missing history files of older timelines, including the empty files of reserved
   * numbers. A base backup contains only the newest history file. But a standby that streams from
   * this server requests the history file of every timeline after its own.
   */
  public void complete() throws IOException {
    NavigableMap<Integer, Path> files = histories();
    for (Map.Entry<Integer, Path> newest : files.descendingMap().entrySet()) {
      String history = Files.readString(newest.getValue());
      List<TimelineSwitch> lines = TimelineSwitch.parse(newest.getKey(), history);
      if (lines.isEmpty()) {
        continue; // The number is only reserved.
      }
      for (int timeline = newest.getKey() - 1; timeline > 1; timeline--) {
        String past = until(timeline, lines);
        if (!files.containsKey(timeline) && !past.isEmpty()) {
          Durable.write(wal.resolve(nameOf(timeline)), past);
        }
      }
      reserve(2, newest.getKey() - 1);
      return;
    }
  }

  /**
   * Writes the history file of a timeline, and the missing ones below it.
   *
   * @param newest that timeline or one of its descendants
   * @param history the content of the history file of {@code newest}
   */
  public void add(int timeline, int newest, String history) throws IOException {
    List<TimelineSwitch> lines = TimelineSwitch.parse(newest, history);
    Durable.write(
        wal.resolve(nameOf(timeline)), timeline == newest ? history : until(timeline, lines));
    complete();
  }

  /** Whether any timeline below the given one has no history file in this data directory. */
  public boolean lacksBefore(int timeline) throws IOException {
    // Timeline 1 has no history file.
    return histories().headMap(timeline, false).size() < timeline - 2;
  }

  /**
   * Reserves the timeline numbers that a primary's history skips. Otherwise the standby would
   * request the history file of each skipped number before it streams. A forced promotion skips
   * dozens of numbers, and one by Regent 0.3.0 skipped more than a thousand.
   *
   * @param timeline the primary's timeline
   */
  public void reserveUnused(int timeline, String history) throws IOException {
    NavigableMap<Integer, Lsn> used = startLsns(timeline, history);
    int first = 2;
    for (int number : used.keySet()) {
      reserve(first, number - 1);
      first = number + 1;
    }
  }

  /** The history up to this timeline; empty if the number was only reserved. */
  private static String until(int timeline, List<TimelineSwitch> lines) {
    StringBuilder text = new StringBuilder();
    for (TimelineSwitch line : lines) {
      if (line.timeline() >= timeline) {
        return line.timeline() == timeline ? text.toString() : "";
      }
      text.append(line.text()).append('\n');
    }
    return "";
  }

  /**
   * Returns the start LSN of each timeline, up to the newest timeline that has local WAL and that
   * recovery can reach from the given position.
   */
  public NavigableMap<Integer, Lsn> newest(Position reached) throws IOException {
    NavigableSet<Integer> later = new TreeSet<>();
    for (int next = reached.timeline() + 1; Files.exists(wal.resolve(nameOf(next))); next++) {
      later.add(next);
    }
    return newestWithWal(later, reached.timeline(), began -> continues(began, reached));
  }

  /**
   * Returns the start LSN of each timeline up to the given one; empty if that timeline's history
   * file is missing.
   */
  public Map<Integer, Lsn> startLsns(int timeline) throws IOException {
    Path file = wal.resolve(nameOf(timeline));
    return Files.isRegularFile(file) ? beginnings(timeline, Files.readString(file)) : Map.of();
  }

  /**
   * Returns the start LSN of each timeline, up to the newest timeline that has local WAL.
   *
   * @param reached a timeline that the server has reached; the server may be on a later one
   */
  public NavigableMap<Integer, Lsn> latest(int reached) throws IOException {
    return newestWithWal(
        histories().navigableKeySet().tailSet(reached, false),
        reached,
        began -> began.containsKey(reached));
  }

  /**
   * Returns the start LSNs of the newest of the later timelines that has a WAL segment and passes
   * the test, or else those of the reached timeline. A history file alone does not count, because a
   * standby also stores the history files of timelines that it cannot follow.
   */
  private NavigableMap<Integer, Lsn> newestWithWal(
      NavigableSet<Integer> later, int reached, Predicate<NavigableMap<Integer, Lsn>> passes)
      throws IOException {
    for (int timeline : later.descendingSet()) {
      NavigableMap<Integer, Lsn> began = startLsns(timeline, historyOf(timeline));
      if (passes.test(began) && hasSegment(timeline)) {
        return began;
      }
    }
    return startLsns(reached, historyOf(reached));
  }

  private String historyOf(int timeline) throws IOException {
    Path file = wal.resolve(nameOf(timeline));
    return Files.exists(file) ? Files.readString(file) : "";
  }

  private boolean hasSegment(int timeline) throws IOException {
    String pattern = "%08X%s".formatted(timeline, "[0-9A-F]".repeat(16));
    return !Folders.list(wal, pattern).isEmpty();
  }

  /**
   * Parses a history file like {@code beginnings}, and adds the first timeline with LSN 0 as its
   * start.
   */
  public static NavigableMap<Integer, Lsn> startLsns(int timeline, String history) {
    List<TimelineSwitch> lines = TimelineSwitch.parse(timeline, history);
    NavigableMap<Integer, Lsn> began = new TreeMap<>(beginnings(timeline, history));
    began.put(lines.isEmpty() ? timeline : lines.getFirst().timeline(), Lsn.ZERO);
    return began;
  }

  /**
   * Parses a history file and returns the start LSN of each timeline except the first. Each line
   * gives a timeline and the LSN at which it ended, which is where the next timeline began.
   */
  static Map<Integer, Lsn> beginnings(int timeline, String history) {
    List<TimelineSwitch> lines = TimelineSwitch.parse(timeline, history);
    Map<Integer, Lsn> began = new HashMap<>();
    for (int i = 0; i < lines.size(); i++) {
      int next = i + 1 < lines.size() ? lines.get(i + 1).timeline() : timeline;
      began.put(next, lines.get(i).end());
    }
    return began;
  }

  private NavigableMap<Integer, Path> histories() throws IOException {
    NavigableMap<Integer, Path> found = new TreeMap<>();
    for (Path file : Folders.list(wal, "????????.history")) {
      String number = file.getFileName().toString().substring(0, 8);
      found.put(Integer.parseUnsignedInt(number, 16), file);
    }
    return found;
  }
}
