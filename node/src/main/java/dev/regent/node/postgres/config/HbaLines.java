package dev.regent.node.postgres.config;

import java.util.ArrayList;
import java.util.List;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/**
 * Interprets the operator's {@code hba} lines, to find those that concern logins that Regent
 * restricts: the superuser, Regent's own roles, and physical replication.
 */
final class HbaLines {
  private static final Pattern FIELD = Pattern.compile("(?:\"[^\"]*\"|[^\\s\"])++");
  private static final String SUPERUSER = "postgres";
  private static final int DATABASE = 1;
  private static final int USER = 2;

  private HbaLines() {}

  private record Line(List<String> fields) {
    static Line of(String text) {
      return new Line(FIELD.matcher(text).results().map(MatchResult::group).toList());
    }

    boolean names(String role) {
      return fields.size() > USER
          && Stream.of(fields.get(USER).split(",", -1))
              .anyMatch(name -> name.equals(role) || name.equals('"' + role + '"'));
    }

    boolean rejects() {
      return fields.getLast().equals("reject");
    }

    String onlyFor(String role) {
      List<String> narrowed = new ArrayList<>(fields);
      narrowed.set(USER, role);
      return String.join(" ", narrowed);
    }
  }

  /**
   * Selects the operator's lines that apply to the role {@code postgres}, and rewrites them to
   * match only that role. The selected lines are placed before Regent's own rules for the role.
   *
   * <p>A line admits {@code postgres} only if it names the role explicitly; a line for {@code all}
   * never admits it. If a line that rejects {@code all} comes before a selected line, it is
   * selected too. PostgreSQL uses the first matching line, so the rejection must still come first.
   */
  static List<String> forSuperuser(List<String> lines) {
    List<String> selected = new ArrayList<>();
    List<String> rejections = new ArrayList<>();
    for (String text : lines) {
      Line line = Line.of(text);
      if (line.names(SUPERUSER)) {
        selected.addAll(rejections);
        rejections.clear();
        selected.add(line.onlyFor(SUPERUSER));
      } else if (line.names("all") && line.rejects()) {
        rejections.add(line.onlyFor(SUPERUSER));
      }
    }
    return selected;
  }

  /** Whether the line names this role explicitly and does not reject it. */
  static boolean admits(String text, String role) {
    Line line = Line.of(text);
    return line.names(role) && !line.rejects();
  }

  /** Whether one of the lines admits a client for physical replication. */
  static boolean admitPhysicalReplication(List<String> lines) {
    return lines.stream()
        .map(Line::of)
        .filter(line -> line.fields().size() > DATABASE && !line.rejects())
        .anyMatch(
            line -> List.of(line.fields().get(DATABASE).split(",", -1)).contains("replication"));
  }
}
