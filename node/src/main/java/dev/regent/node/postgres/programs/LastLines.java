package dev.regent.node.postgres.programs;

import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.regex.Pattern;
import java.util.stream.Collectors;

/** Keeps the last lines of a server's log, to explain why the server exited. Thread-safe. */
public final class LastLines {
  private static final int MAX_LINES = 20;

  /**
   * Matches lines that explain a failure: errors, and also messages about a bad configuration file
   * or a port in use, which PostgreSQL logs at the level LOG. pgBackRest says only in a warning why
   * it cannot read a repository.
   */
  private static final Pattern REASON =
      Pattern.compile(
          "(FATAL|PANIC|ERROR): (?!.*is starting up)|LOG: .* in file \"|LOG:  could not bind "
              + "| WARN: repo\\d+: \\[\\w+Error]");

  /** Matches lines that belong to the previous one. */
  private static final Pattern CONTINUATION = Pattern.compile(" (HINT|DETAIL|CONTEXT): ");

  private final Deque<String> lines = new ArrayDeque<>();

  /** The report of a killed process. The errors that follow it are only its consequences. */
  private String killed = "";

  /** Extracts the reason for a program's failure from its output. */
  public static String reason(String log) {
    LastLines all = new LastLines();
    log.lines().forEach(all::add);
    return all.reason();
  }

  public synchronized void add(String line) {
    if (lines.size() == MAX_LINES) {
      lines.removeFirst();
    }
    lines.addLast(LogLine.withoutTime(line));
    if (line.contains("was terminated by signal")) {
      killed = LogLine.parse(line).flatMap(LogLine::killedProcess).orElse(killed);
    } else if (line.contains("database system is ready to accept")) {
      killed = "";
    }
  }

  /** The errors with their hints; all lines if there are no errors. */
  public synchronized String reason() {
    if (!killed.isEmpty()) {
      return killed;
    }
    List<String> reasons = new ArrayList<>();
    boolean isReason = false;
    for (String line : lines) {
      isReason = CONTINUATION.matcher(line).find() ? isReason : REASON.matcher(line).find();
      if (isReason) {
        reasons.add(line);
      }
    }
    return String.join("; ", reasons.isEmpty() ? lines : reasons);
  }

  /**
   * Returns the two lines before the last line, which are normally an error and its detail. A line
   * that only reports SIGHUP is left out.
   */
  public synchronized String beforeLast() {
    return lines.stream()
        .skip(Math.max(0, lines.size() - 3))
        .limit(2)
        .filter(line -> !line.contains("received SIGHUP"))
        .collect(Collectors.joining("; "));
  }
}
