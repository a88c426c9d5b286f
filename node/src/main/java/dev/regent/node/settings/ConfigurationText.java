package dev.regent.node.settings;

import com.typesafe.config.Config;
import com.typesafe.config.ConfigException;
import com.typesafe.config.ConfigFactory;
import com.typesafe.config.ConfigParseOptions;
import com.typesafe.config.ConfigUtil;
import dev.regent.node.settings.syntax.SingleQuotes;
import dev.regent.node.settings.syntax.ValueLimits;
import java.io.IOException;
import java.nio.charset.Charset;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** The text of a configuration file. Explains common mistakes that the parser reports unclearly. */
final class ConfigurationText {
  private static final Pattern DECIMAL_COMMA =
      Pattern.compile("[=:]\\s*(\\d+),(\\d+\\s*[a-zA-Z]*)");
  private static final Pattern TYPOGRAPHIC = Pattern.compile("[“”„‟‘’‚‛«»]");

  private static final Pattern SINGLE_QUOTED =
      Pattern.compile("[=:]\\s*(" + SingleQuotes.VALUE + ")");

  /** The characters that HOCON reserves outside of double quotes. */
  private static final Pattern RESERVED = Pattern.compile("[\",$\\[\\]{}#:=+^?!@*&\\\\]");

  /** Matches a line whose only value is a comma-separated list without quotes or brackets. */
  private static final Pattern BARE_LIST =
      Pattern.compile(
          "([^=:#]*)[=:]\\s*(%1$s(?:\\s*,\\s*%1$s)+)[\\s}]*(?:#.*)?"
              .formatted("(?:\"[^\"]*\"|[^\\s,=\\[\\]{}#\"]++)"));

  /** Matches the keys whose values are HOCON lists rather than strings. */
  private static final Pattern LIST_KEY =
      Pattern.compile("\\b(clients|hba|ident|former-operators)\\s*$");

  private static final Pattern KEY = Pattern.compile("Key '\"?(.+?)\"?' may not be followed");

  private static final Pattern BLANK = Pattern.compile("\\s*((#|//).*)?");
  private static final Pattern NO_VALUE = Pattern.compile("[^#]*[\\w\"]\\s*[=:]\\s*(#.*)?");

  private final String name;
  private final Optional<Charset> utf16;
  private final List<String> lines;

  private ConfigurationText(String name, Optional<Charset> utf16, List<String> lines) {
    this.name = name;
    this.utf16 = utf16;
    this.lines = lines;
  }

  /** Reads a file, or returns empty if the file cannot be read. */
  static Optional<ConfigurationText> of(Path file) {
    try {
      byte[] bytes = Files.readAllBytes(file);
      Optional<Charset> utf16 = utf16(bytes);
      String text = new String(bytes, utf16.orElse(StandardCharsets.UTF_8));
      return Optional.of(
          new ConfigurationText(
              file.toString(), utf16, text.replace("\uFEFF", "").lines().toList()));
    } catch (IOException e) {
      return Optional.empty();
    }
  }

  /** Detects UTF-16 by its byte order mark, or by a zero byte in the first character. */
  private static Optional<Charset> utf16(byte[] bytes) {
    if (bytes.length < 2) {
      return Optional.empty();
    }
    int first = bytes[0] & 0xFF;
    int second = bytes[1] & 0xFF;
    if (first == 0 || (first == 0xFE && second == 0xFF)) {
      return Optional.of(StandardCharsets.UTF_16BE);
    }
    return second == 0 || (first == 0xFF && second == 0xFE)
        ? Optional.of(StandardCharsets.UTF_16LE)
        : Optional.empty();
  }

  /** Returns an error message if the file is encoded in UTF-16, or a line is nested too deeply. */
  Optional<String> errorMessage() {
    for (int number = 1; number <= lines.size(); number++) {
      if (ValueLimits.isTooDeep(line(number))) {
        return Optional.of("%s:%d: %s".formatted(name, number, ValueLimits.TOO_DEEP));
      }
    }
    return utf16.map(encoding -> name + " is saved as UTF-16: save it as UTF-8");
  }

  /** Explains a parser error, or returns empty if the parser's own message is clear enough. */
  Optional<String> errorMessage(ConfigException failure) {
    int number = lineOf(failure);
    String line = line(number);
    if (NO_VALUE.matcher(line).matches()) {
      return Optional.of(
          "%s:%d: the value is missing: add one, or remove the line".formatted(name, number));
    }
    return correction(line).map(advice -> "%s:%d: %s".formatted(name, number, advice));
  }

  private static Optional<String> correction(String line) {
    if (TYPOGRAPHIC.matcher(line).find()) {
      return Optional.of("the line has typographic quotes: use straight double quotes");
    }
    Matcher single = SINGLE_QUOTED.matcher(line);
    while (single.find()) {
      if (RESERVED.matcher(single.group(1)).find()) {
        return inDoubleQuotes(SingleQuotes.removed(single.group(1)));
      }
    }
    Matcher list = BARE_LIST.matcher(line);
    boolean isList = list.matches();
    if (isList && LIST_KEY.matcher(list.group(1)).find()) {
      return Optional.of("write the list in brackets, as [\"a\", \"b\"]");
    }
    Matcher comma = DECIMAL_COMMA.matcher(line);
    if (comma.find()) {
      return Optional.of(
          "write %s.%s, with a decimal point".formatted(comma.group(1), comma.group(2)));
    }
    return isList ? inDoubleQuotes(list.group(2)) : Optional.empty();
  }

  private static Optional<String> inDoubleQuotes(String value) {
    return Optional.of("write %s, in double quotes".formatted(ConfigUtil.quoteString(value)));
  }

  /**
   * Returns the number of the faulty line, or 0 if it is unknown. The parser often reports a later
   * line, because it looks ahead after a key.
   */
  private int lineOf(ConfigException failure) {
    if (failure.origin() == null) {
      return 0;
    }
    Matcher key = KEY.matcher(String.valueOf(failure.getMessage()));
    String word = key.find() ? key.group(1) : "";
    int number = Math.min(failure.origin().lineNumber(), lines.size());
    while (number > 0 && !lines.get(number - 1).contains(word)) {
      number--;
    }
    // After "key =" the parser takes the next line as the value, and fails there.
    int previous = number - 1;
    while (previous > 0 && BLANK.matcher(line(previous)).matches()) {
      previous--;
    }
    boolean isValue = line(number).strip().matches("[\\[{\"].*");
    return NO_VALUE.matcher(line(previous)).matches() && !isValue ? previous : number;
  }

  /** Returns the line with this number, counted from 1, or an empty string if there is none. */
  String line(int number) {
    return number > 0 && number <= lines.size() ? lines.get(number - 1) : "";
  }

  /** Whether any line contains a match of the pattern. */
  boolean contains(Pattern pattern) {
    return lines.stream().anyMatch(line -> pattern.matcher(line).find());
  }

  /**
   * Parses the file without the lines that the parser rejects. Returns an empty configuration if
   * that fails too.
   */
  Config parseIgnoringErrors() {
    List<String> remaining = new ArrayList<>(lines);
    remaining.replaceAll(line -> ValueLimits.isTooDeep(line) ? "" : line);
    for (int attempt = 0; attempt < lines.size(); attempt++) {
      try {
        return ConfigFactory.parseString(
            String.join("\n", remaining), ConfigParseOptions.defaults().setOriginDescription(name));
      } catch (ConfigException e) {
        int wrong = lineOf(e);
        if (wrong < 1 || remaining.get(wrong - 1).isEmpty()) {
          return ConfigFactory.empty();
        }
        remaining.set(wrong - 1, "");
      }
    }
    return ConfigFactory.empty();
  }
}
