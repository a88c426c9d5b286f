package dev.regent.node.settings;

import com.typesafe.config.Config;
import java.util.List;
import java.util.Optional;

/** Signals an invalid configuration. The message lists all errors on one line. */
public final class SettingsException extends RuntimeException {
  private final transient Optional<Config> parseablePart;

  /** Joins the lines of the message into one. */
  public SettingsException(String message) {
    this(message, Optional.empty());
  }

  SettingsException(List<String> problems) {
    this(String.join("; ", problems));
  }

  /** Also carries the part of the configuration that could be parsed. */
  public SettingsException(String message, Config rest) {
    this(message, Optional.of(rest));
  }

  private SettingsException(String message, Optional<Config> rest) {
    super(message.strip().replaceAll("\\s*\\R\\s*", " "));
    this.parseablePart = rest;
  }

  /** Returns the parseable part of a file with a syntax error, merged with the defaults. */
  Optional<Config> parseablePart() {
    return parseablePart;
  }
}
