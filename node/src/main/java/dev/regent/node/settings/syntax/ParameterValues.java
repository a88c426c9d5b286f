package dev.regent.node.settings.syntax;

import java.util.OptionalInt;

/**
 * Interprets the values of PostgreSQL's parameters as {@code parse_bool} and {@code parse_int} do.
 */
public final class ParameterValues {
  private ParameterValues() {}

  public static boolean isOn(String value) {
    return value.strip().matches("(?i)on|1|t|tr|tru|true|y|ye|yes");
  }

  public static boolean isOff(String value) {
    return value.strip().matches("(?i)of|off|0|f|fa|fal|fals|false|n|no");
  }

  /** Returns the value of an integer parameter that has no unit, or empty if it is invalid. */
  public static OptionalInt integer(String value) {
    String text = value.strip();
    try {
      if (text.matches("[+-]?(0[xX]\\p{XDigit}+|\\d+)")) {
        return OptionalInt.of(Integer.decode(text)); // A leading zero means octal.
      }
      return text.matches("[+-]?[\\d.]+([eE][+-]?\\d+)?")
          ? OptionalInt.of((int) Math.rint(Double.parseDouble(text)))
          : OptionalInt.empty();
    } catch (NumberFormatException e) {
      return OptionalInt.empty();
    }
  }
}
