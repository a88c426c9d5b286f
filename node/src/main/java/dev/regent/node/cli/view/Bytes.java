package dev.regent.node.cli.view;

import java.util.Locale;

/** Formats byte counts. */
final class Bytes {
  private Bytes() {}

  /** Returns a text such as {@code 4.1kB}. */
  static String format(long left) {
    if (left < 1000) {
      return left + "B";
    }
    String[] units = {"kB", "MB", "GB", "TB"};
    double shown = left / 1000.0;
    int unit = 0;
    while (shown >= 1000 && unit < units.length - 1) {
      shown /= 1000;
      unit++;
    }
    return String.format(Locale.ROOT, "%.1f%s", shown, units[unit]);
  }
}
