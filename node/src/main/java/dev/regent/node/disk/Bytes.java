package dev.regent.node.disk;

import java.util.List;
import java.util.Locale;

/** Formats byte counts. */
public final class Bytes {
  private static final List<String> UNITS = List.of("kB", "MB", "GB", "TB");

  private Bytes() {}

  /** Returns a text such as {@code 4.1 GB}. */
  public static String format(long bytes) {
    double size = bytes / 1000.0;
    int unit = 0;
    while (size >= 1000 && unit < UNITS.size() - 1) {
      size /= 1000;
      unit++;
    }
    return String.format(Locale.ROOT, "%.1f %s", size, UNITS.get(unit));
  }

  /** Returns a single word, such as {@code 12B} or {@code 4.1kB}. */
  public static String compact(long bytes) {
    return bytes < 1000 ? bytes + "B" : format(bytes).replace(" ", "");
  }
}
