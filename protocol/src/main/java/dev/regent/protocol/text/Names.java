package dev.regent.protocol.text;

import java.util.ArrayList;
import java.util.Collection;
import java.util.List;

/**
 * The first few names of a possibly very long list, and its total size. This keeps messages about
 * large databases short.
 */
public record Names(List<String> first, long count) {
  public static final Names NONE = new Names(List.of(), 0);

  /** How many names are kept. */
  private static final int NAMED = 10;

  /** Copies the list. */
  public Names {
    first = List.copyOf(first);
  }

  public static Names of(Collection<String> all) {
    return new Names(all.stream().limit(NAMED).map(PlainText::of).toList(), all.size());
  }

  /** Adds a name. */
  public Names and(String name) {
    if (first.size() == NAMED) {
      return new Names(first, count + 1);
    }
    List<String> more = new ArrayList<>(first);
    more.add(PlainText.of(name));
    return new Names(more, count + 1);
  }

  public boolean isEmpty() {
    return count == 0;
  }

  /** Formats the list like {@code a, b, c and 70 more}. */
  @Override
  public String toString() {
    long others = count - first.size();
    return String.join(", ", first) + (others == 0 ? "" : " and %d more".formatted(others));
  }
}
