package dev.regent.node.settings.cluster;

import com.typesafe.config.Config;
import com.typesafe.config.ConfigException;
import com.typesafe.config.ConfigFactory;
import com.typesafe.config.ConfigParseOptions;
import com.typesafe.config.ConfigSyntax;
import com.typesafe.config.ConfigUtil;
import dev.regent.node.settings.FormerNames;
import dev.regent.node.settings.SettingsReader;
import dev.regent.node.settings.WrittenSettings;
import dev.regent.node.settings.syntax.ParameterNotation;
import dev.regent.node.settings.syntax.SingleQuotes;
import dev.regent.node.settings.syntax.Spelling;
import dev.regent.node.settings.syntax.ValueLimits;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Stream;

/** The names of settings as {@code regent config} takes them, and the form of their values. */
public final class SettingKeys {
  /** The prefix of PostgreSQL's parameters. */
  public static final String POSTGRES = "postgres.settings.";

  private static final String ROOT = "regent.";

  /** The blocks in which the operator chooses the keys. */
  private static final List<String> OPEN_BLOCKS =
      List.of(
          POSTGRES,
          WrittenSettings.DELAY,
          WrittenSettings.UPSTREAM,
          "backup.options.",
          "backup.second.options.");

  private static final Set<String> LISTS = Set.of("postgres.clients", "postgres.hba");

  private static final Config DEFAULTS = SettingsReader.withDefaults(ConfigFactory.empty());
  private static final Set<String> DECLARED = WrittenSettings.of(DEFAULTS).values().keySet();

  private SettingKeys() {}

  /**
   * Returns the key below {@code regent} for a name that an operator has typed. A name outside of
   * Regent's blocks is a PostgreSQL parameter.
   */
  public static String of(String typed) {
    String name = withoutRoot(typed.strip().toLowerCase(Locale.ROOT));
    String key = withoutRoot(FormerNames.SETTINGS.getOrDefault(ROOT + name, name));
    String block = key.replaceFirst("\\..*", "");
    // The name of a PostgreSQL parameter never has a hyphen.
    return DEFAULTS.getObject("regent").containsKey(block) || key.contains("-")
        ? key
        : POSTGRES + key;
  }

  private static String withoutRoot(String name) {
    return name.startsWith(ROOT) ? name.substring(ROOT.length()) : name;
  }

  /** Returns the keys that reference.conf declares, sorted. */
  public static Set<String> declared() {
    return new TreeSet<>(DECLARED);
  }

  /** Returns an error message if this version of Regent has no such key. */
  public static Optional<String> unknown(String key) {
    boolean isKnown =
        DECLARED.contains(key)
            || OPEN_BLOCKS.stream()
                .anyMatch(it -> key.matches(it.replace(".", "\\.") + "[\\w-]+(\\.[\\w-]+)?"));
    return isKnown ? Optional.empty() : Optional.of(key + " is not a setting" + suggestion(key));
  }

  /** Suggests a declared key that is spelled similarly, or returns an empty string. */
  static String suggestion(String key) {
    return Spelling.closest(key, declared())
        .or(() -> declared().stream().filter(it -> it.endsWith("." + key)).findFirst())
        .map(meant -> ": did you mean " + meant + "?")
        .orElse("");
  }

  /** Whether the key's value is a list of strings, which is written in JSON. */
  public static boolean isList(String key) {
    return LISTS.contains(key);
  }

  /** Parses a JSON list of strings. Returns empty if the text is something else. */
  static Optional<List<String>> list(String json) {
    if (ValueLimits.isTooDeep(json)) {
      return Optional.empty();
    }
    try {
      return Optional.of(
          ConfigFactory.parseString(
                  "{\"list\": " + json + "}",
                  ConfigParseOptions.defaults().setSyntax(ConfigSyntax.JSON))
              .getStringList("list"));
    } catch (ConfigException e) {
      return Optional.empty();
    }
  }

  /**
   * Returns the form in which a value that an operator has typed is stored. PostgreSQL's notations
   * are resolved here and not by each member, so that members of all versions read the same value,
   * and the values that earlier versions have stored keep their meaning.
   *
   * @throws IllegalArgumentException with the limit or the correct form
   */
  public static String storedForm(String key, String typed) {
    if (typed.length() > ValueLimits.MAX_LENGTH) {
      throw new IllegalArgumentException(ValueLimits.TOO_LONG);
    }
    return key.startsWith(POSTGRES)
        ? SingleQuotes.addedIfNeeded(
            ParameterNotation.read(key.substring(POSTGRES.length()), typed))
        : typed;
  }

  /** Whether only data members use the setting. */
  public static boolean isOfDataMembers(String key) {
    return Stream.of("replication.", "postgres.", "fence.", "cache.").anyMatch(key::startsWith);
  }

  /**
   * Returns the key's path in the configuration. A PostgreSQL parameter is one element of the path
   * even if its name has a dot, so that it cannot replace a block of other parameters.
   */
  static String path(String key) {
    return key.startsWith(POSTGRES)
        ? ROOT + POSTGRES + ConfigUtil.quoteString(key.substring(POSTGRES.length()))
        : ROOT + key;
  }
}
