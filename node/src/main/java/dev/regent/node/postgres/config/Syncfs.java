package dev.regent.node.postgres.config;

import java.util.List;
import java.util.regex.Pattern;

/** Decides whether a data directory is flushed with one system call instead of one per file. */
public final class Syncfs {
  /** The Linux versions from 5.8 on, whose {@code syncfs} reports write errors. */
  private static final Pattern KERNEL = Pattern.compile("([6-9]|\\d\\d+)\\.|5\\.([89]|\\d\\d)");

  /** The first version of PostgreSQL whose programs have {@code --sync-method}. */
  private static final int OPTION_SINCE = 17;

  private Syncfs() {}

  public static boolean isReliableOn(String kernel) {
    return KERNEL.matcher(kernel).lookingAt();
  }

  static boolean isReliable() {
    return isReliableOn(System.getProperty("os.version", ""));
  }

  /** Returns the options for {@code initdb} and {@code pg_rewind} of this version. */
  public static List<String> optionsFor(int majorVersion) {
    return majorVersion >= OPTION_SINCE && isReliable()
        ? List.of("--sync-method=syncfs")
        : List.of();
  }
}
