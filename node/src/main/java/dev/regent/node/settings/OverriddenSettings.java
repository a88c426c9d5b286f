package dev.regent.node.settings;

import dev.regent.node.runtime.LogLevel;
import dev.regent.node.settings.syntax.ParameterValues;
import java.util.Locale;
import java.util.Optional;

/**
 * Settings that Regent or its environment overrides even if an operator sets them. Setting one is
 * not an error, because the operator's value can safely be ignored.
 */
public final class OverriddenSettings {
  private static final String PREFIX = "postgres.settings.";

  private OverriddenSettings() {}

  /**
   * Returns a description of what overrides this value and why, or empty if the value takes effect.
   *
   * @param name the name of the PostgreSQL setting, or its key below {@code regent}
   */
  public static Optional<String> by(String name, String value, Tls tls) {
    String written = value.strip().toLowerCase(Locale.ROOT);
    return switch (name.replace(PREFIX, "").toLowerCase(Locale.ROOT)) {
      case "log-level" ->
          LogLevel.ofEnvironment()
              .filter(level -> !level.equalsIgnoreCase(written))
              .map(level -> "%s=%s".formatted(LogLevel.VARIABLE, level));
      case "lc_messages" ->
          written.matches("c|c\\.utf-?8|posix")
              ? Optional.empty()
              : Optional.of("Regent (it needs PostgreSQL's messages in English)");
      case "update_process_title" ->
          ParameterValues.isOn(value)
              ? Optional.empty()
              : Optional.of(
                  "Regent (it reads process titles to see what a process is waiting for)");
      case "ssl" -> ParameterValues.isOn(value) ? Optional.empty() : byCertificate(tls);
      case "ssl_cert_file", "ssl_key_file" -> byCertificate(tls);
      default -> Optional.empty();
    };
  }

  private static Optional<String> byCertificate(Tls tls) {
    return tls.enabled()
        ? Optional.of(
            ("Regent (PostgreSQL uses the member certificate in %s, unless you set"
                    + " regent.postgres.ssl-cert-file and ssl-key-file)")
                .formatted(tls.folder()))
        : Optional.empty();
  }
}
