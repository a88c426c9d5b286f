package dev.regent.node.runtime;

import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** Decides which parts of a log line may leave this machine in a report. */
final class LogExcerpt {
  private static final Pattern SEVERITY =
      Pattern.compile("\\b([A-Z]{3,9}[1-5]?):  (?:(?!AUDIT)\\w{5}: )?");

  /** These messages have the severity LOG, but quote a statement or its plan. */
  private static final Pattern STATEMENT = Pattern.compile("statement: |execute |duration: |AUDIT");

  /** The errors that concern the server. Any other error may have an application's text. */
  private static final Pattern SERVER_ERROR =
      Pattern.compile(
          "could not (open|read|write|extend|fsync|access|send|receive|start|connect) "
              + "|requested (WAL|start|timeline)|replication slot |invalid page |out of (shared )?memory"
              + "|canceling |deadlock detected|page verification failed");

  /** PostgreSQL quotes a value after these words. */
  private static final Pattern VALUE =
      Pattern.compile("(: |changed to |at or near |near token |method |option )\".*");

  private static final Pattern CREDENTIAL =
      Pattern.compile(
          "(%s=|(?i:password) (?=')|://[^/:@\\s]{0,99}:(?=[^/\\s]{0,999}@))('[^']*'?|\"[^\"]*\"?|[^\\s@]+)"
              .formatted(KnownSecrets.NAME));

  private LogExcerpt() {}

  /**
   * Returns the part of a line of PostgreSQL's log that describes the server. Statements, details
   * and the output of other programs are left out, because they may have rows and passwords that
   * Regent does not know.
   */
  static Optional<String> ofServer(String line) {
    Matcher severity = SEVERITY.matcher(line);
    if (line.startsWith("\t") || !severity.find()) {
      return Optional.empty();
    }
    boolean describesServer =
        switch (severity.group(1)) {
          case "FATAL", "PANIC" -> true;
          case "LOG" -> !startsWith(STATEMENT, line, severity.end());
          case "ERROR", "WARNING" -> startsWith(SERVER_ERROR, line, severity.end());
          default -> false;
        };
    return describesServer
        ? Optional.of(VALUE.matcher(line).replaceFirst("$1" + KnownSecrets.HIDDEN))
        : Optional.empty();
  }

  /** Hides the known secrets, including those learned since, and text in the form of a password. */
  static String withoutSecrets(String line) {
    return CREDENTIAL.matcher(KnownSecrets.hide(line)).replaceAll("$1" + KnownSecrets.HIDDEN);
  }

  private static boolean startsWith(Pattern pattern, String line, int offset) {
    return pattern.matcher(line).region(offset, line.length()).lookingAt();
  }
}
