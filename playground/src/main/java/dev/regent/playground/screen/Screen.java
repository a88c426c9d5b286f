package dev.regent.playground.screen;

import java.io.PrintStream;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.Locale;
import java.util.Optional;

/**
 * Prints lines with time, member and message. Times are relative to the start or, with a plus sign,
 * to the last incident. Uses colours only on a terminal. Thread-safe.
 */
public final class Screen {
  private static final String PLAIN = "\u001b[0m";
  private static final String DIM = "\u001b[2m";
  private static final String BOLD = "\u001b[1m";

  /** The kind of a line, which gives it its colour. */
  public enum Tone {
    /** Normal progress. */
    QUIET(""),
    /** Good news. */
    GOOD("\u001b[32m"),
    /** An incident that the demo caused. */
    STRIKING("\u001b[1;33m"),
    /** An error. */
    BAD("\u001b[31m");

    private final String code;

    Tone(String code) {
      this.code = code;
    }
  }

  private final PrintStream out;
  private final boolean colours;
  private final long beganMillis;
  private final Deque<Long> incidents = new ArrayDeque<>();

  /**
   * Creates a screen whose clock starts now.
   *
   * @param colours whether the output is a terminal that supports colors
   */
  public Screen(PrintStream out, boolean colours) {
    this.out = out;
    this.colours = colours;
    this.beganMillis = System.currentTimeMillis();
  }

  /** Prints a line without a time. */
  public synchronized void plain(String text) {
    out.println(text);
  }

  /** Prints a highlighted line without a time. */
  public synchronized void bold(String text) {
    out.println(colours ? BOLD + text + PLAIN : text);
  }

  /** Prints an incident. Later lines show the time since this incident, with a plus sign. */
  public synchronized void incident(String text) {
    long now = System.currentTimeMillis();
    incidents.push(now);
    out.println();
    at(now, "", text, Tone.STRIKING);
  }

  /** Prints an event with the current time. */
  public void now(String who, String what, Tone tone) {
    at(System.currentTimeMillis(), who, what, tone);
  }

  /**
   * Prints an event with the given time.
   *
   * @param millis epoch milliseconds by this machine's clock
   */
  public synchronized void at(long millis, String who, String what, Tone tone) {
    // A line that arrives late may be from before the latest incident.
    Optional<Long> incident = incidents.stream().filter(moment -> moment <= millis).findFirst();
    double seconds = (millis - incident.orElse(beganMillis)) / 1e3;
    String time = String.format(Locale.ROOT, incident.isPresent() ? "%+8.3f" : "%8.3f", seconds);
    String name = String.format(Locale.ROOT, "%-8s", who);
    out.println(
        colours
            ? DIM + time + PLAIN + "  " + BOLD + name + PLAIN + " " + tone.code + what + PLAIN
            : time + "  " + name + " " + what);
    out.flush();
  }
}
