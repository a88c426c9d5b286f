package dev.regent.node.addon.backup.find;

import static dev.regent.node.postgres.config.HostAuthentication.MEMBERS_DATABASE;

import dev.regent.node.addon.backup.find.Event.Kind;
import dev.regent.node.addon.backup.find.Names.Entry;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.EnumMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.PriorityQueue;
import java.util.Set;
import java.util.stream.Stream;

/**
 * Keeps the events that a search will list: the largest deletes and updates, and the newest of each
 * other kind. Each kind has its own limit, so that frequent ones cannot displace a rare one.
 */
public final class Findings {
  static final int MAX_NAMES = 10;
  private static final int MAX_WARNINGS = 20;

  private static final Comparator<Change> LEAST_IMPORTANT_FIRST =
      Comparator.comparingLong(Change::rows).thenComparing(Change::position);

  private final Names names;
  private final EventFilter filter;
  private final Map<Kind, PriorityQueue<Change>> changes = new EnumMap<>(Kind.class);
  private final List<Event> restorePoints = new ArrayList<>();
  private final Set<String> warnings = new LinkedHashSet<>();
  private long omitted;

  /**
   * The result of a search.
   *
   * @param events sorted oldest first
   * @param omitted how many events exceeded the limit
   * @param warnings why events may be inexact
   */
  public record Result(List<Event> events, long omitted, List<String> warnings) {}

  Findings(Names names, EventFilter filter) {
    this.names = names;
    this.filter = filter;
  }

  /** Whether a relation belongs in the list. An unknown one does, because it may be the table. */
  boolean wants(int database, int number) {
    return wantsDatabase(database)
        && !isBookkeeping(database)
        && names.get(database, number).map(it -> listedAs(database, it).isPresent()).orElse(true);
  }

  /** The node changes the tables of its own database, for example after each promotion. */
  private boolean isBookkeeping(int database) {
    return filter.database().isEmpty()
        && names.database(database).filter(MEMBERS_DATABASE::equals).isPresent();
  }

  boolean wantsDatabase(int database) {
    return filter.database().isEmpty() || names.mayBeDatabase(database, filter.database().get());
  }

  /** Returns the table under which a partition's rows are counted; empty if it is not wanted. */
  Optional<Entry> listedAs(int database, Entry relation) {
    if (!relation.isTable()) {
      return Optional.empty();
    }
    List<Entry> lineage = names.lineage(database, relation);
    return filter.table().isEmpty()
        ? Optional.of(lineage.getLast())
        : lineage.stream()
            .filter(it -> names.isNamed(database, it, filter.table().get()))
            .findFirst();
  }

  /** Whether a change of this many rows would be kept. Otherwise it need not be created. */
  boolean admits(Kind kind, long rows) {
    PriorityQueue<Change> kept = changes.get(kind);
    boolean admits = kept == null || kept.size() < filter.limit() || rows >= kept.element().rows();
    omitted += admits ? 0 : 1;
    return admits;
  }

  void add(Change change) {
    PriorityQueue<Change> kept =
        changes.computeIfAbsent(change.kind(), it -> new PriorityQueue<>(LEAST_IMPORTANT_FIRST));
    kept.add(change);
    if (kept.size() > filter.limit()) {
      kept.remove();
      omitted++;
    }
  }

  void addRestorePoint(Event point) {
    restorePoints.add(point);
    if (restorePoints.size() > filter.limit()) {
      restorePoints.removeFirst();
      omitted++;
    }
  }

  void warn(String warning) {
    if (warnings.size() < MAX_WARNINGS) {
      warnings.add(warning);
    }
  }

  Result result() {
    List<Event> events =
        Stream.concat(
                changes.values().stream().flatMap(PriorityQueue::stream).flatMap(this::named),
                restorePoints.stream())
            .sorted(Comparator.comparing(Event::position))
            .toList();
    return new Result(events, omitted, List.copyOf(warnings));
  }

  private Stream<Event> named(Change change) {
    int database = change.database();
    List<String> tables =
        change.relations().stream()
            .filter(number -> wants(database, number))
            .map(number -> name(change, number))
            .toList();
    if (tables.isEmpty() && change.kind() != Kind.DROP_DATABASE) {
      return Stream.empty();
    }
    return Stream.of(
        new Event(
            change.kind(),
            change.time(),
            Optional.of(Integer.toUnsignedLong(change.transaction())),
            Optional.of(
                names.database(database).orElse("OID " + Integer.toUnsignedString(database))),
            tables,
            change.more(),
            change.rows(),
            change.position()));
  }

  private String name(Change change, int number) {
    int database = change.database();
    Optional<Entry> known = names.get(database, number);
    if (known.isEmpty()) {
      return (change.kind() == Kind.DROP_TABLE ? "OID " : "file ")
          + Integer.toUnsignedString(number);
    }
    List<Entry> lineage = names.lineage(database, known.get());
    return names.qualified(database, known.get())
        + (lineage.size() == 1
            ? ""
            : " (part of %s)".formatted(names.qualified(database, lineage.getLast())));
  }
}
