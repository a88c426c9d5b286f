package dev.regent.node.settings;

import com.typesafe.config.Config;
import java.util.List;
import java.util.Optional;
import java.util.function.Function;
import java.util.stream.Collectors;

/** Signals an invalid configuration. The message lists all errors on one line. */
public final class SettingsException extends RuntimeException {
  private final String withoutQuotation;
  private final transient Optional<Config> parseablePart;
  private final transient List<Mistake> mistakes;

  /** Joins the lines of the message into one. The message must not quote a configuration file. */
  public SettingsException(String message) {
    this(List.of(Mistake.of(message)));
  }

  SettingsException(List<Mistake> mistakes) {
    this(mistakes, Optional.empty());
  }

  /** Also carries the part of the configuration that could be parsed. */
  public SettingsException(String message, Config rest) {
    this(List.of(Mistake.of(message)), Optional.of(rest));
  }

  SettingsException(List<Mistake> mistakes, Optional<Config> rest) {
    super(oneLine(mistakes, Mistake::text));
    this.withoutQuotation = oneLine(mistakes, Mistake::withoutQuotation);
    this.parseablePart = rest;
    this.mistakes = List.copyOf(mistakes);
  }

  private static String oneLine(List<Mistake> mistakes, Function<Mistake, String> text) {
    String all = mistakes.stream().map(text).collect(Collectors.joining("; "));
    return all.strip().replaceAll("(?:(?<!\\s)\\s*)?\\R\\s*", " ");
  }

  /** Returns the message for a reader without credentials. */
  public String withoutQuotation() {
    return withoutQuotation;
  }

  /** Whether one of the wrong values comes from the origin with this description. */
  public boolean hasValueFrom(String origin) {
    return mistakes.stream()
        .flatMap(mistake -> mistake.origin().stream())
        .anyMatch(it -> it.description().equals(origin));
  }

  /** Returns the parseable part of a file with a syntax error, merged with the defaults. */
  Optional<Config> parseablePart() {
    return parseablePart;
  }
}
