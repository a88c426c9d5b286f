package dev.regent.core.values;

import java.util.stream.Collectors;
import java.util.stream.Stream;

/** The errors of a machine, as PostgreSQL, pgBackRest and Java quote them. */
public enum KernelError {
  DISK_FULL("No space left|quota exceeded"),
  DISK_FAILING("Input/output error"),
  READ_ONLY("Read-only file system"),
  NO_MEMORY("Cannot allocate memory|out of memory"),
  NO_FILE_HANDLES("Too many open files"),
  DENIED("Permission denied|Operation not permitted");

  private final String regex;

  KernelError(String regex) {
    this.regex = regex;
  }

  /** Returns a regular expression that finds this error. */
  public String regex() {
    return regex;
  }

  /** Returns a regular expression that finds any of these errors. */
  public static String anyOf(KernelError... errors) {
    return Stream.of(errors).map(KernelError::regex).collect(Collectors.joining("|"));
  }
}
