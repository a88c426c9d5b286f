package dev.regent.node.settings;

import com.typesafe.config.Config;
import com.typesafe.config.ConfigException;
import com.typesafe.config.ConfigFactory;
import com.typesafe.config.ConfigOrigin;
import com.typesafe.config.ConfigParseOptions;
import com.typesafe.config.ConfigUtil;
import dev.regent.node.runtime.KnownSecrets;
import dev.regent.node.settings.syntax.SingleQuotes;
import dev.regent.node.settings.syntax.ValueLimits;
import java.io.IOException;
import java.nio.charset.Charset;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * The text of a configuration file. Explains the parser's errors, whose own messages are never
 * shown, because they quote the file.
 */
public final class ConfigurationText {
  static final String USE_DOUBLE_QUOTES =
      "put the whole value in double quotes, and write \\\" for each double quote inside it";

  /** The reason for an error, by a phrase in the parser's message. The first match applies. */
  private static final List<Map.Entry<String, String>> REASONS =
      List.of(
          Map.entry("Could not resolve", "a ${…} names a variable or setting that is not set"),
          Map.entry("backslash", "a backslash is not escaped: write \\\\"),
          Map.entry("unescaped", "a double quote is not closed, or the value has a tab"),
          Map.entry("still open", "a double quote is not closed"),
          Map.entry("unbalanced", "a closing brace has no opening one"),
          Map.entry(
              "may not be followed",
              "a key without = and a value was found: add them, or " + USE_DOUBLE_QUOTES),
          Map.entry("end of file", "a brace or a bracket is not closed"),
          Map.entry("", "the syntax is invalid: check the braces, and " + USE_DOUBLE_QUOTES));

  /**
   * Matches the lines for which a correction may be shown. The block of a line that cannot be
   * parsed is unknown, so only the names of some of PostgreSQL's settings prove that it has no
   * secret.
   */
  private static final Pattern HARMLESS_LINE =
      Pattern.compile(
          "(?i)[\\w.\\s{]*\\b(search_path|datestyle|log_\\w+|\\w+_(libraries|tablespaces|addresses))"
              + "\\s*[=:](?:[^=]|=%)*+");

  private static final Pattern DECIMAL_COMMA =
      Pattern.compile("[=:]\\s*(\\d{1,3}),(\\d{1,3}\\s*[a-zA-Z]{0,7})(?![^\\s}])");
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

  /** Describes a parser error with its file, its line and a reason. */
  public static Mistake explain(ConfigException failure) {
    ConfigOrigin origin = failure.origin();
    String message = String.valueOf(failure.getMessage());
    if (failure instanceof ConfigException.IO) {
      // This message names a file or a URL that cannot be read.
      return Mistake.of(message.replaceAll("://\\S*", "://" + KnownSecrets.HIDDEN));
    }
    Mistake reason =
        REASONS.stream()
            .filter(it -> message.contains(it.getKey()))
            .map(it -> Mistake.of(it.getValue()))
            .findFirst()
            .orElseThrow();
    if (origin == null) {
      return reason;
    }
    return Optional.ofNullable(origin.filename())
        .flatMap(file -> of(Path.of(file)))
        .filter(text -> failure instanceof ConfigException.Parse)
        .map(text -> text.explain(text.lineOf(failure), reason))
        .orElseGet(() -> reason.after(origin.description().replaceAll(": (?=\\d)", ":") + ": "));
  }

  private Mistake explain(int number, Mistake otherwise) {
    return correction(line(number)).orElse(otherwise).after("%s:%d: ".formatted(name, number));
  }

  private static Optional<Mistake> correction(String line) {
    if (NO_VALUE.matcher(line).matches()) {
      return Optional.of(Mistake.of("the value is missing: add one, or remove the line"));
    }
    if (TYPOGRAPHIC.matcher(line).find()) {
      return Optional.of(Mistake.of("the line has typographic quotes: use straight double quotes"));
    }
    Matcher single = SINGLE_QUOTED.matcher(line);
    while (single.find()) {
      if (RESERVED.matcher(single.group(1)).find()) {
        return inDoubleQuotes(line, SingleQuotes.removed(single.group(1)));
      }
    }
    Matcher list = BARE_LIST.matcher(line);
    boolean isList = list.matches();
    if (isList && LIST_KEY.matcher(list.group(1)).find()) {
      return Optional.of(Mistake.of("write the list in brackets, as [\"a\", \"b\"]"));
    }
    Matcher comma = DECIMAL_COMMA.matcher(line);
    if (comma.find()) {
      return Optional.of(withDecimalPoint(comma));
    }
    return isList ? inDoubleQuotes(line, list.group(2)) : Optional.empty();
  }

  /** Corrects a number, whose parts before and after the comma are the matcher's groups. */
  static Mistake withDecimalPoint(Matcher comma) {
    return new Mistake(
        "write %s.%s, with a decimal point".formatted(comma.group(1), comma.group(2)),
        "write the number with a decimal point");
  }

  private static Optional<Mistake> inDoubleQuotes(String line, String value) {
    return Optional.of(
        new Mistake(
            HARMLESS_LINE.matcher(line).matches()
                ? "write %s, in double quotes".formatted(ConfigUtil.quoteString(value))
                : USE_DOUBLE_QUOTES,
            USE_DOUBLE_QUOTES));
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
    int reported = Math.min(failure.origin().lineNumber(), lines.size());
    int number = reported;
    while (number > 0 && !lines.get(number - 1).contains(word)) {
      number--;
    }
    number = number > 0 ? number : reported; // The parser has changed the spelling of the key.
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
