package dev.regent.node.instance.copy;

import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** Reads the lines that {@code pg_basebackup} and {@code pg_rewind} print with --progress. */
final class ProgressLines {
  private static final Pattern LINE = Pattern.compile(" *(\\d{1,15})/(\\d{1,15}) kB \\(.*");

  private volatile long done;
  private volatile long all;

  /** Returns whether the line reports progress. */
  boolean read(String line) {
    Matcher figures = LINE.matcher(line);
    if (figures.matches()) {
      done = Long.parseLong(figures.group(1)) << 10;
      all = Long.parseLong(figures.group(2)) << 10;
    }
    return figures.matches();
  }

  long done() {
    return done;
  }

  long all() {
    return all;
  }
}
