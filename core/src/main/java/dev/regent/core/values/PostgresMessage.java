package dev.regent.core.values;

import java.util.regex.Pattern;

/**
 * The messages of PostgreSQL that several classes recognize. {@link ProcessFailure} lists those
 * that blame the data directory.
 */
public enum PostgresMessage {
  LIBRARY_MISSING("could not (?:access file|load library)"),
  /** A program or a statement names a locale that the machine lacks. */
  LOCALE_NAME_INVALID("locale name"),
  CIPHERS_INVALID("cipher list"),
  SHARED_MEMORY_DELETED("could not open shared memory segment");

  private final Pattern pattern;

  PostgresMessage(String regex) {
    pattern = Pattern.compile(regex);
  }

  /** Returns a regular expression that finds this message. */
  public String regex() {
    return pattern.pattern();
  }

  public boolean isIn(String text) {
    return pattern.matcher(text).find();
  }
}
