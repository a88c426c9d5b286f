package dev.regent.node.instance.health;

import dev.regent.node.postgres.programs.LogLine;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Collects the tables and indexes that the server's log calls damaged. A client can forge any line
 * of that log, so a hint says only where to look.
 */
final class DamageHints {
  private static final int MAX_HINTS = 16;

  private static final Pattern OF_FILE =
      Pattern.compile(
          """
          (?:could not open file|could not (?:read|write) blocks? (\\d{1,10})\\S* in file\
          |(?:invalid page in block|\\d+ invalid pages among blocks) (\\d{1,10})\\S* of relation)\
           "?(%s)\\b"""
              .formatted(DamagedRelations.PATH.pattern()));

  private static final Pattern OF_INDEX =
      Pattern.compile(
          "index \"(.{1,63})\" (?:contains (?:unexpected zero|corrupted) page(?: at block (\\d{1,10}))?|is not a )");

  /** A relation that a line names, either by its file or, for an index, by its name. */
  record Hint(String file, String index, long block) {}

  private final Set<Hint> noted = ConcurrentHashMap.newKeySet();
  private volatile List<Hint> searched = List.of();

  /** Remembers the relation that the line calls damaged, and returns whether there is one. */
  boolean note(LogLine line) {
    Optional<Hint> hint =
        line.severity().equals("ERROR") ? parse(line.message()) : Optional.empty();
    hint.ifPresent(this::add);
    return hint.isPresent();
  }

  void add(Hint hint) {
    if (noted.size() < MAX_HINTS) {
      noted.add(hint);
    }
  }

  /** Moves the noted hints to those that are searched, which begin with the given ones. */
  void beginSearch(List<Hint> first) {
    searched.forEach(this::add); // They remain from a search that was interrupted.
    List<Hint> taken = List.copyOf(noted);
    taken.forEach(noted::remove);
    searched = Stream.concat(first.stream(), taken.stream()).distinct().toList();
  }

  /** Returns the hints to look for in every database. */
  List<Hint> searched() {
    return searched;
  }

  void endSearch() {
    searched = List.of();
  }

  static Optional<Hint> parse(String message) {
    Matcher index = OF_INDEX.matcher(message);
    if (index.lookingAt()) {
      return Optional.of(new Hint("", index.group(1), number(index.group(2))));
    }
    Matcher file = OF_FILE.matcher(message);
    return file.lookingAt()
        ? Optional.of(new Hint(file.group(3), "", number(file.group(1)) + number(file.group(2))))
        : Optional.empty();
  }

  private static long number(@Nullable String digits) {
    return digits == null ? 0 : Long.parseLong(digits);
  }
}
