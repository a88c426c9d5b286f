package dev.regent.writer.report;

import java.io.PrintStream;
import java.time.Duration;

/**
 * Prints progress and events to standard error. On a terminal, the progress line is rewritten in
 * place.
 */
public final class Console {
  private static final String ERASE = "\r\u001b[2K";

  private final PrintStream out;
  private final boolean terminal;
  private final Duration period;
  private boolean unfinished;

  /**
   * @param terminal whether lines may be rewritten and colored
   * @param period the interval between progress lines
   */
  public Console(PrintStream out, boolean terminal, Duration period) {
    this.out = out;
    this.terminal = terminal;
    this.period = period;
  }

  Duration period() {
    return period;
  }

  /** Shows the progress; on a terminal it replaces the last such line. */
  void progress(String line) {
    if (terminal) {
      out.print(ERASE + line);
      out.flush();
      unfinished = true;
    } else {
      out.println(line);
    }
  }

  /** Shows that something went wrong. */
  void alarm(String line) {
    event("\u001b[31m", line);
  }

  /** Shows that something works again. */
  void allClear(String line) {
    event("\u001b[32m", line);
  }

  /** Terminates an unfinished progress line, so that other output starts on a new line. */
  void finish() {
    if (unfinished) {
      out.println();
      unfinished = false;
    }
  }

  private void event(String colour, String line) {
    if (terminal) {
      out.println(ERASE + colour + line + "\u001b[0m");
      unfinished = false;
    } else {
      out.println(line);
    }
  }
}
