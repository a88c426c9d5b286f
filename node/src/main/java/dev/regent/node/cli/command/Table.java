package dev.regent.node.cli.command;

import dev.regent.protocol.status.ClusterStatus.Tone;
import java.util.List;
import java.util.regex.Pattern;

/** Aligns and colors text for the terminal. */
public final class Table {
  private static final String PLAIN = "\u001b[0m";
  private static final Pattern COLOR = Pattern.compile("\u001b\\[\\d+m");

  private Table() {}

  /** Returns a line for each row, without a line terminator. Cells may be {@link #colored}. */
  public static List<String> lines(List<List<String>> rows) {
    int[] widths = new int[rows.isEmpty() ? 0 : rows.getFirst().size()];
    for (List<String> row : rows) {
      for (int column = 0; column < widths.length; column++) {
        widths[column] = Math.max(widths[column], width(row.get(column)));
      }
    }
    return rows.stream().map(row -> line(row, widths)).toList();
  }

  /** Returns the text in green, yellow or red. */
  public static String colored(String text, Tone tone) {
    return switch (tone) {
      case GOOD -> "\u001b[32m" + text + PLAIN;
      case WARNING, UNKNOWN -> "\u001b[33m" + text + PLAIN;
      case BAD -> "\u001b[31m" + text + PLAIN;
    };
  }

  private static String line(List<String> cells, int[] widths) {
    StringBuilder line = new StringBuilder();
    for (int column = 0; column < widths.length; column++) {
      String cell = cells.get(column);
      line.append(cell).append(" ".repeat(widths[column] - width(cell) + 2));
    }
    return line.toString().stripTrailing();
  }

  private static int width(String cell) {
    return COLOR.matcher(cell).replaceAll("").length();
  }
}
