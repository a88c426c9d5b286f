package dev.regent.node.settings;

import com.typesafe.config.Config;
import com.typesafe.config.ConfigUtil;
import com.typesafe.config.ConfigValue;
import dev.regent.node.settings.syntax.ParameterNotation;
import dev.regent.node.settings.syntax.ValueLimits;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;

/**
 * Finds values that {@code regent config set} would reject or read differently. They keep the
 * meaning that they had in earlier releases, so they cause only warnings.
 */
final class MisreadValues {
  private static final String POSTGRES = "regent.postgres.settings.";

  private MisreadValues() {}

  static List<Mistake> in(Config config) {
    return config.withOnlyPath("regent").entrySet().stream()
        .sorted(Map.Entry.comparingByKey())
        .flatMap(
            entry ->
                reason(entry.getKey(), entry.getValue())
                    .map(
                        why ->
                            SecretSettings.shownKey(entry.getKey())
                                + Section.origin(entry.getValue())
                                + ": "
                                + why)
                    .map(Mistake::of)
                    .stream())
        .toList();
  }

  private static Optional<String> reason(String path, ConfigValue value) {
    if (ValueLimits.isTooLong(value)) {
      return Optional.of(ValueLimits.TOO_LONG);
    }
    String key = String.join(".", ConfigUtil.splitPath(path)).toLowerCase(Locale.ROOT);
    // A cluster setting has no line, and the quotes in a command may be meant for the shell.
    return value.origin().lineNumber() > 0
            && key.startsWith(POSTGRES)
            && !key.endsWith("_command")
            && ParameterNotation.isMisread(
                key.substring(POSTGRES.length()), String.valueOf(value.unwrapped()))
        ? Optional.of(
            "single quotes or backslashes would become part of the value: write only the value"
                + " itself, in double quotes, such as \"app, public\"")
        : Optional.empty();
  }
}
