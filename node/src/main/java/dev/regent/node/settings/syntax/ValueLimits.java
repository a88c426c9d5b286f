package dev.regent.node.settings.syntax;

import com.typesafe.config.ConfigList;
import com.typesafe.config.ConfigObject;
import com.typesafe.config.ConfigValue;
import java.util.Collection;
import java.util.List;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** The limits on a setting's value, which are the same for commands, requests and files. */
public final class ValueLimits {
  public static final int MAX_LENGTH = 8000;

  /** The parsers are recursive, so much deeper nesting would exhaust a thread's stack. */
  public static final int MAX_DEPTH = 32;

  public static final String TOO_LONG =
      "the value must be one line of at most %d characters".formatted(MAX_LENGTH);
  public static final String TOO_DEEP =
      "lists and blocks may be nested at most %d levels deep".formatted(MAX_DEPTH);

  /** A bracket, or a string or a comment whose brackets do not count. */
  private static final Pattern TOKEN =
      Pattern.compile("[\\[\\]{}]|\"(?:[^\"\\\\]|\\\\.)*+\"?|(?:#|//).*");

  private ValueLimits() {}

  /** Whether JSON or a line of HOCON is nested too deeply. Call this before parsing the text. */
  public static boolean isTooDeep(String text) {
    int depth = 0;
    for (Matcher token = TOKEN.matcher(text); depth <= MAX_DEPTH && token.find(); ) {
      char first = text.charAt(token.start());
      if (first == '[' || first == '{') {
        depth++;
      } else if (first == ']' || first == '}') {
        depth--;
      }
    }
    return depth > MAX_DEPTH;
  }

  /** Returns a value that is nested too deeply in this resolved one, if there is any. */
  public static Optional<ConfigValue> tooDeep(ConfigValue root) {
    List<ConfigValue> level = List.of(root);
    for (int depth = 0; depth <= MAX_DEPTH; depth++) {
      level = level.stream().flatMap(value -> children(value).stream()).toList();
    }
    return level.stream().findFirst();
  }

  /** Whether the value is a string that is too long, or contains one. */
  public static boolean isTooLong(ConfigValue value) {
    return (value.unwrapped() instanceof String text && text.length() > MAX_LENGTH)
        || children(value).stream().anyMatch(ValueLimits::isTooLong);
  }

  private static Collection<ConfigValue> children(ConfigValue value) {
    return value instanceof ConfigObject block
        ? block.values()
        : value instanceof ConfigList list ? list : List.of();
  }
}
