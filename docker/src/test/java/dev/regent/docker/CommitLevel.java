package dev.regent.docker;

import java.util.Locale;

/** The commit levels: {@code synchronous_commit}. */
public enum CommitLevel {
  REMOTE_APPLY,
  REMOTE_WRITE,
  OFF;

  String setting() {
    return name().toLowerCase(Locale.ROOT);
  }

  @Override
  public String toString() {
    return setting();
  }
}
