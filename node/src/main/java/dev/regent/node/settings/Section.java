package dev.regent.node.settings;

import com.typesafe.config.Config;
import com.typesafe.config.ConfigException;
import com.typesafe.config.ConfigFactory;
import com.typesafe.config.ConfigRenderOptions;
import com.typesafe.config.ConfigUtil;
import com.typesafe.config.ConfigValue;
import com.typesafe.config.ConfigValueType;
import dev.regent.node.settings.syntax.Quantities;
import dev.regent.node.settings.syntax.Spelling;
import java.nio.file.InvalidPathException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.IntStream;

/**
 * A block of the configuration, read key by key. All blocks add their problems to one shared
 * collection, so that the operator sees them together. The returned values are meaningful only if
 * no error was collected.
 */
public final class Section {
  /** Quotes that HOCON treats as part of the text. */
  private static final Pattern QUOTED =
      Pattern.compile("(?s)(?:'(?<single>.*)'|[“”„‟«»‘’‚‛](?<typographic>.*)[“”„‟«»‘’‚‛])");

  private static final Pattern COMMA = Pattern.compile("(\\d+),(\\d+\\s*[a-zA-Z]*)");

  private static final Pattern NUMBER = Pattern.compile("\\+?[\\d.]*\\d\\.?([eE][+-]?\\d+)?");

  /** Matches a number with a fraction. This includes 1.000, whose author may have meant 1000. */
  private static final Pattern FRACTION = Pattern.compile("[+-]?\\d*\\.(?!0$)\\d+");

  private final Config config;
  private final String path;
  private final Problems problems;
  private final Set<String> knownKeys = new LinkedHashSet<>();

  private Section(Config config, String path, Problems problems) {
    this.config = config;
    this.path = path;
    this.problems = problems;
  }

  static Section of(Config config, Problems problems) {
    return new Section(config, "", problems);
  }

  public boolean has(String key) {
    knownKeys.add(key);
    return config.hasPath(key);
  }

  /** Whether the key has its default value. */
  public boolean isDefault(String key) {
    return config.hasPath(key) && FormerNames.isDefault(config.getValue(key));
  }

  public String text(String key) {
    return read(key, "", "a string is expected", config::getString);
  }

  /** Reads a string that must match the pattern. */
  public String text(String key, String pattern, String expected) {
    String text = read(key, "", expected, config::getString);
    if (config.hasPath(key) && !text.matches(pattern)) {
      reportError(key, expected);
    }
    return text;
  }

  /** Reads one of the allowed words, in any case, and returns it in lower case. */
  public String choice(String key, List<String> allowed) {
    String expected = "one of " + String.join(", ", allowed) + " is expected";
    return text(key, "(?i)" + String.join("|", allowed), expected).toLowerCase(Locale.ROOT);
  }

  /** Reads an enum constant by its name. Returns the first constant if the value is invalid. */
  public <E extends Enum<E>> E choice(String key, E[] allowed) {
    Map<String, E> byName = new LinkedHashMap<>();
    for (E each : allowed) {
      byName.put(each.name().toLowerCase(Locale.ROOT), each);
    }
    return byName.getOrDefault(choice(key, List.copyOf(byName.keySet())), allowed[0]);
  }

  public Path path(String key) {
    return read(key, Path.of(""), "a path is expected", Section.this::absolutePath);
  }

  public int integer(String key, int min, int max) {
    String expected = "a whole number from %d to %d is expected".formatted(min, max);
    Integer number = read(key, min, expected, config::getInt);
    if (number < min || number > max) {
      reportError(key, expected);
    } else if (isWrittenAs(key, FRACTION)) {
      String why = "write a whole number";
      warn(key, new Mistake("the value is read as %d: %s".formatted(number, why), why));
    }
    return number;
  }

  public int port(String key, int defaultPort) {
    return has(key) ? integer(key, 1, 65_535) : defaultPort;
  }

  public boolean flag(String key) {
    return read(key, false, "true or false is expected", this::booleanValue);
  }

  public long bytes(String key) {
    return bytes(key, 1, "a size of at least 1B is expected, such as 500kB or 1MB");
  }

  public long bytes(String key, long min, String expected) {
    Long bytes = read(key, min, expected, it -> Quantities.bytes(config, it));
    if (bytes < min) {
      reportError(key, expected);
    }
    return bytes;
  }

  public Duration duration(String key) {
    String expected = "a duration of at least 1ms is expected, such as 300ms, 1s or 2m";
    Duration duration =
        read(key, Duration.ofMillis(1), expected, it -> Quantities.duration(config, it));
    if (duration.toMillis() < 1) {
      reportError(key, expected);
    } else if (isWrittenAs(key, NUMBER)) {
      String number = config.getString(key).strip();
      String why = "a duration without a unit is read as milliseconds: ";
      warn(key, new Mistake("write %1$ss or %1$sms".formatted(number), "add a unit").after(why));
    }
    return duration;
  }

  /** Reads a duration for which zero turns a feature off. Zero needs no unit. */
  public Duration durationOrZero(String key) {
    String expected = "a duration such as 10s is expected, or 0";
    Duration duration = read(key, Duration.ZERO, expected, it -> Quantities.duration(config, it));
    return duration.isZero() ? duration : duration(key);
  }

  /** Reads a list of strings, which may be empty. The predicate must accept every element. */
  public List<String> texts(String key, Predicate<String> accepted, String expected) {
    List<String> texts = read(key, List.of(), expected, config::getStringList);
    for (int i = 0; i < texts.size(); i++) {
      if (!accepted.test(texts.get(i))) {
        // The entry has its own line, and the other entries may hold secrets.
        problem("%s[%d]".formatted(key, i), config.getList(key).get(i), expected);
      }
    }
    return texts;
  }

  /** Reads all keys of a block with their values as written. Names may contain dots. */
  public Map<String, String> texts(String key) {
    Map<String, String> texts = new LinkedHashMap<>();
    Config block = read(key, ConfigFactory.empty(), "a block {…} is expected", config::getConfig);
    for (Map.Entry<String, ConfigValue> entry : block.entrySet()) {
      String name = String.join(".", ConfigUtil.splitPath(entry.getKey()));
      switch (entry.getValue().valueType()) {
        case STRING, NUMBER, BOOLEAN -> {
          String text = block.getString(entry.getKey());
          if (isTypographic(text)) {
            problem(key + "." + name, entry.getValue(), "");
          }
          texts.put(name, text);
        }
        case LIST ->
            problem(key + "." + name, entry.getValue(), "a string is expected, such as \"a, b\"");
        case OBJECT, NULL ->
            problem(key + "." + name, entry.getValue(), "a string or a number is expected");
      }
    }
    return texts;
  }

  /** Reads a block that maps names to durations. */
  public Map<String, Duration> durations(String key) {
    Map<String, Duration> durations = new LinkedHashMap<>();
    Section block = section(key);
    texts(key).keySet().forEach(name -> durations.put(name, block.duration(name)));
    return durations;
  }

  public Section section(String key) {
    int before = problems.errors().size();
    Config block = read(key, ConfigFactory.empty(), "a block {…} is expected", config::getConfig);
    boolean broken = problems.errors().size() > before;
    // If the block itself is missing or invalid, errors about its keys would only add noise.
    return new Section(block, qualified(key), broken ? new Problems() : problems);
  }

  public List<Section> sections(String key) {
    List<? extends Config> blocks =
        read(key, List.of(), "a list [{…}, {…}] is expected", config::getConfigList);
    return IntStream.range(0, blocks.size())
        .mapToObj(i -> new Section(blocks.get(i), qualified(key) + "[" + i + "]", problems))
        .toList();
  }

  /** Reports every key that has not been read as unknown. Call this after reading the block. */
  public void rejectUnknownKeys() {
    config.root().entrySet().stream()
        .filter(entry -> !knownKeys.contains(entry.getKey()))
        .sorted(Map.Entry.comparingByKey())
        .forEach(entry -> problems.errors().add(unknown(entry.getKey(), entry.getValue())));
  }

  private Mistake unknown(String key, ConfigValue value) {
    String why =
        origin(value)
            + ": unknown key"
            + Spelling.closest(key, knownKeys).map(it -> ", did you mean " + it + "?").orElse("");
    return new Mistake(SecretSettings.shownKey(qualified(key)) + why, path + why);
  }

  /** Reports an invalid entry of a block that was read with {@link #texts(String)}. */
  public void reportError(String key, String name, String why) {
    Config block = config.getConfig(key);
    block.entrySet().stream()
        .filter(entry -> String.join(".", ConfigUtil.splitPath(entry.getKey())).equals(name))
        .forEach(entry -> problem(key + "." + name, entry.getValue(), why));
  }

  /** Reports an invalid value. */
  public void reportError(String key, String why) {
    problem(key, config.getValue(key), why);
  }

  /** Reports an error that concerns the block as a whole. */
  public void reportError(String why) {
    problems.errors().add(Mistake.of(path + ": " + why));
  }

  private <T> T read(String key, T placeholder, String expected, Function<String, T> getter) {
    knownKeys.add(key);
    try {
      return getter.apply(key);
    } catch (ConfigException.Missing e) {
      problems
          .errors()
          .add(Mistake.of(SecretSettings.shownKey(qualified(key)) + ": not set; " + expected));
    } catch (ConfigException | InvalidPathException e) {
      reportError(key, expected);
    }
    return placeholder;
  }

  /** Accepts the same words as PostgreSQL, in any case. */
  private boolean booleanValue(String key) {
    return switch (config.getString(key).toLowerCase(Locale.ROOT)) {
      case "true", "on", "yes", "1" -> true;
      case "false", "off", "no", "0" -> false;
      default -> throw new ConfigException.BadValue(key, "not a boolean");
    };
  }

  private boolean isWrittenAs(String key, Pattern form) {
    if (!config.hasPath(key)) {
      return false;
    }
    ConfigValueType type = config.getValue(key).valueType();
    return (type == ConfigValueType.NUMBER || type == ConfigValueType.STRING)
        && form.matcher(config.getString(key).strip()).matches();
  }

  private void warn(String key, Mistake why) {
    problems.warnings().add(about(key, config.getValue(key), config.getString(key), why));
  }

  private Path absolutePath(String key) {
    String text = config.getString(key);
    if (text.isBlank() || QUOTED.matcher(text).matches()) {
      throw new InvalidPathException(text, "the path is empty or includes its quotes");
    }
    return Path.of(text).toAbsolutePath();
  }

  private void problem(String key, ConfigValue value, String why) {
    Mistake reason = correction(String.valueOf(value.unwrapped())).orElse(Mistake.of(why));
    problems.errors().add(about(key, value, value.render(ConfigRenderOptions.concise()), reason));
  }

  /** Builds every message that shows a value, so that none can show a secret. */
  private Mistake about(String key, ConfigValue value, String written, Mistake why) {
    String name = SecretSettings.shownKey(qualified(key));
    String located = name + origin(value) + ": " + why.withoutQuotation();
    // An invalid line of pg_hba.conf, a list or a block can have a secret at any place.
    boolean isHidden =
        qualified(key).startsWith("regent.postgres.hba")
            || value.valueType() == ConfigValueType.OBJECT
            || (value.valueType() == ConfigValueType.LIST && written.contains("{"))
            || !name.equals(qualified(key))
            || SecretSettings.mayHoldSecret(name, String.valueOf(value.unwrapped()));
    return new Mistake(
        isHidden ? located : "%s = %s%s: %s".formatted(name, written, origin(value), why.text()),
        located,
        Optional.of(value.origin()));
  }

  private static boolean isTypographic(String text) {
    Matcher quoted = QUOTED.matcher(text);
    return quoted.matches() && quoted.group("typographic") != null;
  }

  /** Suggests a correction for a value with the wrong kind of quotes or a decimal comma. */
  private static Optional<Mistake> correction(String text) {
    Matcher quoted = QUOTED.matcher(text);
    if (quoted.matches()) {
      String kind = isTypographic(text) ? "typographic" : "single";
      return Optional.of(
          new Mistake("write \"%s\"".formatted(quoted.group(kind)), "use straight double quotes")
              .after(kind + " quotes would become part of the value: "));
    }
    Matcher comma = COMMA.matcher(text);
    return comma.matches()
        ? Optional.of(ConfigurationText.withDecimalPoint(comma))
        : Optional.empty();
  }

  private String qualified(String key) {
    return path.isEmpty() ? key : path + "." + key;
  }

  /** Describes where a value was set: a file and line, or an environment variable. */
  static String origin(ConfigValue value) {
    return " (" + value.origin().description().replaceAll(": (?=\\d+$)", ":") + ")";
  }
}
