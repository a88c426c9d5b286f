package dev.regent.node.postgres.programs;

import dev.regent.core.values.ProcessFailure;
import java.nio.file.Path;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * The first line of a message in a server's log. Clients can write any text into that log, so this
 * class distinguishes messages of the server from those of clients.
 *
 * @param writer the beginning of the line, as set by {@code log_line_prefix}
 */
public record LogLine(String writer, String severity, String message) {
  /**
   * Matches the first line of a message. PostgreSQL begins all further lines with a tab. With
   * {@code log_error_verbosity = verbose}, the SQLSTATE precedes the message.
   */
  private static final Pattern LINE =
      Pattern.compile(
          "^(?!\t)(.*?)\\b(DEBUG\\d?|LOG|INFO|NOTICE|WARNING|ERROR|FATAL|PANIC|DETAIL|HINT|QUERY"
              + "|CONTEXT|LOCATION|STATEMENT|BACKTRACE):  (?:[0-9A-Z]{5}: )?(.*)$");

  /**
   * Recognizes clients by the type of the process, or by USER@DATABASE or user=USER in an
   * operator's own log_line_prefix.
   */
  private static final Pattern CLIENT =
      Pattern.compile("client backend|walsender|not initialized|[^\\s@]@|\\buser=[^\\s,]");

  /**
   * Matches the usual messages that end a client's session. They identify a client if the
   * operator's log_line_prefix does not.
   */
  private static final Pattern SESSION_MESSAGE =
      Pattern.compile(
          """
          [\\w ]*authentication failed for user|no pg_hba\\.conf entry|pg_hba\\.conf rejects\
          |(database|role) "|permission denied (for|to) |must be superuser\
          |the database system is |sorry, too many clients|too many connections for\
          |remaining connection slots|number of requested standby connections\
          |terminating connection|canceling authentication|connection to client lost\
          |connection requires a valid client certificate|unsupported frontend protocol\
          |no PostgreSQL user name|invalid (frontend message|startup packet|command-line argument)""");

  private static final Pattern WALSENDER = Pattern.compile("\\[\\d+] walsender ");

  private static final Pattern RECOVERY = Pattern.compile("\\[\\d+] (startup|walreceiver) ");

  /**
   * Matches the messages of a standby that retries streaming, for a log_line_prefix without the
   * type of the process.
   */
  private static final Pattern RECOVERY_MESSAGE =
      Pattern.compile(
          """
          (streaming replication receiver ".*" )?could not connect to the primary server\
          |could not (start WAL streaming|receive data from WAL stream)\
          |waiting for WAL to become available|started streaming WAL|restarted WAL streaming\
          |replication terminated by primary server|End of WAL reached on timeline\
          |primary server contains no more WAL|(new|highest) timeline \\d\
          |invalid (record length|magic number|resource manager ID)|unexpected pageaddr\
          |record with incorrect prev-link""");

  private static final Pattern DENIED =
      Pattern.compile("\"([\\w./-]+)\"[a-z ]*: Permission denied");

  private static final String REPLICATION_COMMAND = "received replication command: ";
  private static final String UPSTREAM_ENDED = "replication terminated by primary server";
  private static final String OLD_CERTIFICATE = "SSL configuration was not reloaded";

  /** Signal 6 follows a PANIC, whose own message is the better explanation. */
  private static final Pattern KILLED =
      Pattern.compile("[\\w ]+ \\(PID \\d+\\) was terminated by signal (?!6\\b)(\\d+).*");

  private static final Pattern TIME =
      Pattern.compile("^\\d{4}-\\d\\d-\\d\\d [\\d:.]+ \\S+ (?=\\[)");

  /** Removes the timestamp, so that a failure that repeats is reported with the same text. */
  public static String withoutTime(String line) {
    return TIME.matcher(line).replaceFirst("");
  }

  /** Parses a line; empty if it does not begin a message. */
  public static Optional<LogLine> parse(String line) {
    Matcher matcher = LINE.matcher(withoutTime(line));
    return matcher.find()
        ? Optional.of(new LogLine(matcher.group(1), matcher.group(2), matcher.group(3)))
        : Optional.empty();
  }

  /** Whether the line comes from the process that replays WAL or the one that receives it. */
  public boolean isOfRecovery() {
    return RECOVERY.matcher(writer).matches()
        || (isOfServer() && RECOVERY_MESSAGE.matcher(message).lookingAt());
  }

  /** Whether the line comes from one of the server's own processes, and not from a client's. */
  public boolean isOfServer() {
    return !CLIENT.matcher(writer).find() && !SESSION_MESSAGE.matcher(message).lookingAt();
  }

  /** The failure of one of the server's own processes, if the line reports one. */
  public Optional<ProcessFailure> failure() {
    boolean ends = severity.equals("FATAL") || severity.equals("PANIC");
    if (!ends || !isOfServer()) {
      return Optional.empty();
    }
    boolean ofReplay = severity.equals("PANIC") && writer.endsWith("] startup ");
    return Optional.of(ofReplay ? ProcessFailure.ofReplay(message) : ProcessFailure.of(message));
  }

  /** Whether a client's session has ended with an error that is not one of the usual rejections. */
  public boolean endsSessionUnusually() {
    return severity.equals("FATAL")
        && !isOfRecovery()
        && !SESSION_MESSAGE.matcher(message).lookingAt();
  }

  /** The file that the server had no permission to open. A client can forge such a line. */
  public Optional<Path> deniedFile() {
    return message.contains("Permission denied")
        ? DENIED.matcher(message).results().findFirst().map(found -> Path.of(found.group(1)))
        : Optional.empty();
  }

  /** The postmaster's report that a signal has ended one of its processes, if this is one. */
  Optional<String> killedProcess() {
    Matcher killed = KILLED.matcher(message);
    if (!severity.equals("LOG") || !isOfServer() || !killed.matches()) {
      return Optional.empty();
    }
    return Optional.of(
        killed.group(1).equals("9")
            ? message + " (probably by the OOM killer: see the kernel's log)"
            : message);
  }

  /**
   * Whether the line indicates that the replication state has changed: it comes from a WAL sender,
   * or it reports that the primary has ended the stream. A replication command counts whatever the
   * prefix is, because a forged line causes only an additional check.
   */
  public boolean isOfReplication() {
    return WALSENDER.matcher(writer).matches()
        || message.startsWith(REPLICATION_COMMAND)
        || (isOfServer() && message.startsWith(UPSTREAM_ENDED));
  }

  /**
   * Whether the server reports that it could not load new certificates. The line before has the
   * reason.
   */
  public boolean saysThatCertificateIsOld() {
    return isOfServer() && message.equals(OLD_CERTIFICATE);
  }
}
