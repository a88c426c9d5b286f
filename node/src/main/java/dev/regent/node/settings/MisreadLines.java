package dev.regent.node.settings;

import com.typesafe.config.Config;
import com.typesafe.config.ConfigOrigin;
import com.typesafe.config.ConfigUtil;
import com.typesafe.config.ConfigValue;
import com.typesafe.config.ConfigValueType;
import dev.regent.node.settings.syntax.SingleQuotes;
import dev.regent.node.settings.syntax.Spelling;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * Finds lines that are valid HOCON but do not mean what their author intended: keys outside of the
 * block {@code regent}, and values that the parser has truncated or altered.
 */
final class MisreadLines {
  private static final String PREFIX = "regent.";

  private static final String DOUBLE_QUOTED = "\"(?:[^\"\\\\]|\\\\.)*+\"";

  /** Matches the quoted and unquoted parts of a value, up to a separator or a comment. */
  private static final String PARTS = "(?:" + DOUBLE_QUOTED + "|(?!//)[^\",#{}\\[\\]])++";

  /** Top-level blocks that belong to libraries, or to the application.conf that we ship. */
  private static final Set<String> OTHER_BLOCKS =
      Set.of("pekko", "ssl-config", "config", "management-dispatcher", "shared", "compose");

  /** The blocks in which the operator chooses the keys. */
  private static final List<String> OPEN_BLOCKS =
      List.of("postgres.settings.", WrittenSettings.DELAY, WrittenSettings.UPSTREAM);

  private final SortedMap<String, ConfigValue> values = new TreeMap<>();
  private final Map<String, Optional<ConfigurationText>> files = new HashMap<>();

  private MisreadLines(Config config) {
    config
        .withoutPath(AddOnSettings.WARNINGS)
        .entrySet()
        .forEach(entry -> values.put(entry.getKey(), entry.getValue()));
  }

  /** Returns one warning for each such line, with its location and a correction. */
  static List<Mistake> in(Config config) {
    return new MisreadLines(config).warnings();
  }

  private List<Mistake> warnings() {
    List<Mistake> warnings = new ArrayList<>();
    values.forEach(
        (key, value) -> {
          if (FormerNames.isDefault(value)
              || value.origin().description().equals("system properties")) {
            return;
          }
          (key.startsWith(PREFIX) ? alteredValue(key, value) : ignoredKey(key, value))
              .ifPresent(warnings::add);
        });
    return warnings;
  }

  private Optional<Mistake> ignoredKey(String key, ConfigValue value) {
    List<String> path = ConfigUtil.splitPath(key);
    if (OTHER_BLOCKS.contains(path.getFirst()) || isVariable(path.getFirst())) {
      return Optional.empty();
    }
    String why = ": this key has no effect, because it is not in the block regent: ";
    Optional<String> intended =
        intendedKey(String.join(".", path)).filter(it -> SecretSettings.shownKey(key).equals(key));
    return Optional.of(
        new Mistake(
            SecretSettings.shownKey(key) + Section.origin(value) + why + advice(intended),
            "a key"
                + Section.origin(value)
                + why
                + advice(intended.filter(it -> values.containsKey(it)))));
  }

  private static String advice(Optional<String> intended) {
    return intended.map(key -> "did you mean " + key + "?").orElse("move it there or remove it");
  }

  /** Whether one of the files refers to this top-level key in a substitution. */
  private boolean isVariable(String name) {
    Pattern reference = Pattern.compile("\\$\\{\\??\\s*\"?" + Pattern.quote(name) + "\"?\\s*[.}]");
    return values.values().stream()
        .filter(value -> !FormerNames.isDefault(value))
        .flatMap(value -> file(value.origin()).stream())
        .distinct()
        .anyMatch(file -> file.contains(reference));
  }

  private Optional<String> intendedKey(String written) {
    String lower = written.toLowerCase(Locale.ROOT);
    int dot = lower.indexOf('.');
    boolean misspelledPrefix =
        dot > 0 && Spelling.closest(lower.substring(0, dot), List.of("regent")).isPresent();
    String key = misspelledPrefix ? lower.substring(dot + 1) : lower;
    if (values.containsKey(PREFIX + key) || OPEN_BLOCKS.stream().anyMatch(key::startsWith)) {
      return Optional.of(PREFIX + key);
    }
    List<String> known = values.keySet().stream().filter(it -> it.startsWith(PREFIX)).toList();
    return known.stream()
        .filter(it -> it.endsWith("." + key))
        .findFirst()
        // Only PostgreSQL's settings have underscores in their names.
        .or(() -> Optional.of(PREFIX + "postgres.settings." + key).filter(it -> key.contains("_")));
  }

  private Optional<Mistake> alteredValue(String key, ConfigValue value) {
    String line = file(value.origin()).map(it -> it.line(value.origin().lineNumber())).orElse("");
    String name = SecretSettings.shownKey(key);
    // A correction can include the rest of the line, and so another setting.
    String rest = line.replaceFirst("[^=:]*[=:]", "");
    boolean isHidden =
        !name.equals(key) || SecretSettings.mayHoldSecret(key, value.unwrapped() + " " + rest);
    return alteredValue(key, value, line)
        .map(why -> isHidden ? Mistake.of(why.withoutQuotation()) : why)
        .map(why -> why.after(name + Section.origin(value) + ": "));
  }

  private static Optional<Mistake> alteredValue(String key, ConfigValue value, String line) {
    String text = String.valueOf(value.unwrapped());
    if (text.indexOf('\uFFFD') >= 0) {
      return Optional.of(Mistake.of("the value is not valid UTF-8: save the file as UTF-8"));
    }
    if (value.valueType() != ConfigValueType.STRING) {
      return Optional.empty();
    }
    String assignment = Pattern.quote(ConfigUtil.splitPath(key).getLast()) + "\"?\\s*[=:]\\s*";
    if (text.startsWith("'")) {
      return alteredInSingleQuotes(text, assignment, line);
    }
    Matcher cut =
        Pattern.compile(assignment + "(" + Pattern.quote(text) + "//[^\\s#][^#]*)").matcher(line);
    return cut.find()
        ? misread(text, "// starts a comment", cut.group(1).strip())
        : withoutInnerQuotes(text, assignment, line);
  }

  private static Optional<Mistake> misread(String text, String reason, String intended) {
    return Optional.of(
        new Mistake(
            "the value is read as %s, because %s: write %s"
                .formatted(text, reason, ConfigUtil.quoteString(intended)),
            "the value is misread, because %s: %s"
                .formatted(reason, ConfigurationText.USE_DOUBLE_QUOTES)));
  }

  /** Checks for double quotes inside a value. HOCON joins the parts and removes those quotes. */
  private static Optional<Mistake> withoutInnerQuotes(String text, String assignment, String line) {
    Matcher parts = Pattern.compile(assignment + "(" + PARTS + ")").matcher(line);
    if (!parts.find() || line.contains("${") || parts.group(1).startsWith("\"\"\"")) {
      return Optional.empty();
    }
    String written = parts.group(1).strip();
    if (!written.contains("\"") || written.matches("(" + DOUBLE_QUOTED + ")+")) {
      return Optional.empty();
    }
    // In "cp "%p" x" the outer quotes enclose the value, whereas in "a b" "c" they enclose words.
    boolean isEnclosed = written.matches(DOUBLE_QUOTED + "\\S.*\"");
    String intended = isEnclosed ? written.substring(1, written.length() - 1) : written;
    return misread(
        text,
        "double quotes inside a value are removed",
        intended.replaceAll("\\\\([\"\\\\])", "$1"));
  }

  /**
   * Checks a value in single quotes. HOCON does not treat them as quotes, so {@code #}, {@code //}
   * and {@code "} keep their special meaning between them.
   */
  private static Optional<Mistake> alteredInSingleQuotes(
      String text, String assignment, String line) {
    Matcher written = Pattern.compile(assignment + "(" + SingleQuotes.VALUE + ")").matcher(line);
    if (!written.find()) {
      return text.lastIndexOf('\'') == 0
          ? Optional.of(Mistake.of("the value has no closing single quote: add one"))
          : Optional.empty();
    }
    String quoted = written.group(1);
    return text.startsWith(quoted) || quoted.contains("${")
        ? Optional.empty()
        : misread(text, "single quotes do not protect #, // and \"", SingleQuotes.removed(quoted));
  }

  private Optional<ConfigurationText> file(ConfigOrigin origin) {
    return Optional.ofNullable(origin.filename())
        .flatMap(name -> files.computeIfAbsent(name, it -> ConfigurationText.of(Path.of(it))));
  }
}
