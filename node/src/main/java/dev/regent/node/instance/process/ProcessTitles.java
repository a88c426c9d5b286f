package dev.regent.node.instance.process;

import dev.regent.node.postgres.config.HostAuthentication;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.regex.Pattern;

/**
 * Classifies the postmaster's children by their titles, for PostgreSQL 15 to 19.
 *
 * <p>A title is {@code postgres: CLUSTER_NAME: } followed by a process type or, for a session, by
 * {@code ROLE DATABASE ADDRESS ACTIVITY}. Operators choose the cluster name, and clients choose the
 * role and database names. Any of these names may contain spaces or look like a process type. So
 * this class learns the prefix from the title of the background writer, and recognizes a session by
 * its address, which follows all the names.
 */
public final class ProcessTitles {
  private static final String START = "postgres: ";

  /**
   * The process from whose title the prefix is learned. It runs whenever sessions are possible, and
   * its title never shows an activity.
   */
  private static final String REFERENCE = "background writer";

  /** The client's address follows {@code cluster_name}, which may look like an address too. */
  private static final Pattern CONNECTION = Pattern.compile(".*(\\(\\d+\\)|\\[local])(?!.*: ).*");

  private static final Pattern REMOTE = Pattern.compile(".* \\S+\\(\\d+\\)( .*)?");
  private static final Pattern IDLE =
      Pattern.compile(".* \\S+\\(\\d+\\) idle( in transaction( \\(aborted\\))?)? *");
  private static final Pattern LOCAL = Pattern.compile(".* \\[local]( .*)?");
  private static final Pattern MEMBER =
      Pattern.compile(
          "(walsender replicator|(walsender )?(replicator|rewind) regent_members|rewind postgres)"
              + " \\S+\\(\\d+\\)( [^(]*)?");
  private static final Pattern WAL_SENDER =
      Pattern.compile(
          "walsender .*(\\(\\d+\\)|\\[local])"
              + " (idle|START_REPLICATION|streaming [0-9A-F/]+|BASE_BACKUP|sending backup \".*\")");
  private static final Pattern BUILT_IN =
      Pattern.compile(
          "(archiver|autovacuum launcher|autovacuum worker|background writer|checkpointer|io worker"
              + "|logger|logical replication launcher|slotsync worker|startup|walreceiver"
              + "|walsummarizer|walwriter)( .*)?");

  /** Matches every WAL sender. */
  public static final Pattern ANY_WAL_SENDER = title("walsender .*");

  /**
   * Matches the WAL senders of clients that decode or archive WAL over the network. A shutdown
   * waits for them, and they cannot confirm WAL while the fence blocks them.
   */
  public static final Pattern REMOTE_CONSUMER =
      title(
          "walsender (?!(%s) )(?!.*\\[local]).*"
              .formatted(String.join("|", HostAuthentication.MEMBERS)));

  public static final Pattern SLOT_SYNCHRONIZER = title("slotsync worker( .*)?");

  /**
   * Matches this node's sessions, except the one whose transaction pauses the creation of slots.
   */
  public static final Pattern NODE_SESSION =
      title(
          "%s \\S+ \\[local\\](?! idle in transaction).*".formatted(HostAuthentication.SUPERVISOR));

  /** Matches a session of this node that waits for a lock, possibly during login. */
  public static final Pattern WAITING_NODE_SESSION =
      title(
          "(%s) .* \\[local] .* waiting"
              .formatted(String.join("|", HostAuthentication.SUPERVISORS)));

  /** Matches the login with which the node tests client access, while it waits for a lock. */
  public static final Pattern WAITING_ACCESS_TEST =
      title(HostAuthentication.ANY_CLIENT + " .* waiting");

  /** Matches the processes for which commits and the health check wait. */
  static final Pattern ON_COMMIT_PATH =
      title(
          "(walsender replicator|walreceiver|startup( recovering| waiting|$)|regent \\S+ \\[local]).*");

  /** Matches the activity of the startup process, and captures the segment that it replays. */
  public static final Pattern RECOVERING = Pattern.compile("recovering ([0-9A-F]{24})");

  /** Matches the activity of the WAL receiver, and captures its position. */
  public static final Pattern STREAMING = Pattern.compile("streaming ([0-9A-F]+/[0-9A-F]+)");

  private final Optional<String> prefix;

  /** What a process is. */
  public enum Kind {
    /** A process that has not set its title yet, or has exited. */
    UNTITLED,
    /** A process that PostgreSQL itself needs, such as the checkpointer. */
    BUILT_IN,
    /** Any other background worker, such as a subscription or a scheduler. */
    WORKER,
    /** A session that this node opened with the role {@code regent}. */
    NODE,
    /** Any other session on a Unix-domain socket. */
    LOCAL_SESSION,
    /** A session or WAL sender of another member. */
    MEMBER,
    /** A client's WAL sender over TCP that is not running SQL. */
    CLIENT_WAL_SENDER,
    /** Any other session over TCP. */
    CLIENT
  }

  /** Learns the prefix from the titles of all children of one postmaster. */
  public ProcessTitles(List<String> titles) {
    this.prefix =
        titles.stream()
            .filter(title -> title.startsWith(START) && title.endsWith(": " + REFERENCE))
            .min(Comparator.comparingInt(String::length))
            .map(title -> title.substring(0, title.length() - REFERENCE.length()));
  }

  private static Pattern title(String afterClusterName) {
    return Pattern.compile(START + "(.*: )?" + afterClusterName);
  }

  /**
   * Matches a background process, and captures its activity. Titles with a client address are
   * excluded, because a role may have the name of a process type. The titles of autovacuum workers
   * and base backups end with a text that a client has chosen.
   */
  static Pattern ofType(String type) {
    return Pattern.compile(
        START
            + "(?!.*(?:autovacuum worker|sending backup) )(?:.*: )?%s(?: (?!.*(?:\\(\\d+\\)|\\[local]|: ))(.*))?"
                .formatted(type));
  }

  /** Whether a process still shows the postmaster's command line. */
  static boolean isUnset(String title) {
    return !title.startsWith(START);
  }

  /** Whether this is the title of a connection whose client has not logged in yet. */
  static boolean isLoggingIn(String title) {
    return isUnset(title) || title.endsWith(" authentication");
  }

  /** Whether this is the title of a session or a WAL sender. */
  static boolean isConnection(String title) {
    return CONNECTION.matcher(title).matches();
  }

  /** Whether this is the title of a session over TCP that is waiting for its client's request. */
  static boolean isIdleSession(String title) {
    return IDLE.matcher(title).matches();
  }

  public static boolean isWaiting(String activity) {
    return activity.endsWith(" waiting");
  }

  /** Whether this is the title of a client's session that runs a statement or has a transaction. */
  public boolean isBusySession(String title) {
    return !title.endsWith(" idle")
        && List.of(Kind.CLIENT, Kind.LOCAL_SESSION).contains(kindOf(title));
  }

  public Kind kindOf(String title) {
    if (isUnset(title)) {
      return Kind.UNTITLED;
    }
    String rest =
        title.substring(
            prefix
                .filter(title::startsWith)
                .map(String::length)
                .orElse(title.lastIndexOf(": ") + 2));
    if (REMOTE.matcher(rest).matches()) {
      if (MEMBER.matcher(rest).matches()) {
        return Kind.MEMBER;
      }
      return WAL_SENDER.matcher(rest).matches() ? Kind.CLIENT_WAL_SENDER : Kind.CLIENT;
    }
    if (LOCAL.matcher(rest).matches()) {
      return rest.startsWith("regent ") ? Kind.NODE : Kind.LOCAL_SESSION;
    }
    return BUILT_IN.matcher(rest).matches() ? Kind.BUILT_IN : Kind.WORKER;
  }
}
