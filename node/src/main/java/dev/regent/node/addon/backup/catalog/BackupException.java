package dev.regent.node.addon.backup.catalog;

import dev.regent.core.values.KernelError;
import dev.regent.core.values.PostgresMessage;
import java.io.IOException;
import java.util.List;
import java.util.Set;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/** A failed backup operation. The message names the cause and, if there is one, the remedy. */
public final class BackupException extends IOException {
  private final Set<Kind> kinds;
  private final String output;

  /** A property of a failure to which a caller reacts. A failure may have several. */
  public enum Kind {
    /**
     * Another backup holds the cluster's lock. On a standby, pgBackRest names the primary's lock
     * only in a warning, and then fails with another exit status.
     */
    LOCKED("ERROR: \\[050]|\\[LockAcquireError]"),

    /** The primary runs with {@code archive_mode} off. */
    ARCHIVING_OFF("archive_mode must be enabled"),

    /** The timelines of the WAL and of pg_control differ. */
    TIMELINE_MISMATCH("does not match pg_control timeline"),

    /**
     * The failure comes from this member or from the network, and says nothing about the backup.
     */
    ENVIRONMENT(
        KernelError.anyOf(
            KernelError.DISK_FULL, KernelError.NO_FILE_HANDLES, KernelError.NO_MEMORY),
        "terminated (by|on) signal (9|\\[SIG)|exit status 137",
        PostgresMessage.LIBRARY_MISSING.regex(),
        "is not installed|Permission denied",
        "Connection (refused|reset|timed out)|Stale file handle|timeout after \\d+ms",
        // These are pgBackRest's codes for a protocol, connection, lock and service error.
        "ERROR: \\[(039|049|050|101)]|HostConnectError|ServiceError"),

    /** Replay needed the content of a page that the restore has left empty. */
    INVALID_PAGES("references to invalid pages"),

    /** The command was canceled, because it made no progress or lost its connection. */
    STALLED,

    /** The primary did not answer a request, or runs a version that does not know the request. */
    PRIMARY_UNANSWERED;

    /** Matches the output of pgBackRest or PostgreSQL; empty if only Regent reports this kind. */
    private final String regex;

    Kind(String... alternatives) {
      this.regex = String.join("|", alternatives);
    }

    /** Whether the failure is of this kind. */
    public boolean matches(IOException failure) {
      return failure instanceof BackupException backup && backup.kinds.contains(this);
    }

    private boolean appearsIn(String output) {
      return !regex.isEmpty() && Pattern.compile(regex).matcher(output).find();
    }
  }

  public BackupException(String message) {
    this(message, Set.of(), "");
  }

  public BackupException(Kind kind, String message) {
    this(message, Set.of(kind), "");
  }

  /** Rewords a failure. The new exception has the same kinds as its cause. */
  public BackupException(String message, Throwable cause) {
    super(message, cause);
    this.kinds = cause instanceof BackupException backup ? backup.kinds : Set.of();
    this.output = cause instanceof BackupException backup ? backup.output : "";
  }

  private BackupException(String message, Set<Kind> kinds, String output) {
    super(message);
    this.kinds = kinds;
    this.output = output;
  }

  /**
   * Classifies a failure that another program or member has reported only as text.
   *
   * @param prefix the beginning of the message, which the output follows
   */
  public static BackupException reported(String prefix, String output) {
    List<Kind> kinds = Stream.of(Kind.values()).filter(it -> it.appearsIn(output)).toList();
    return new BackupException(prefix + output, Set.copyOf(kinds), output);
  }

  /** Returns the text that the other program has reported; empty if Regent detected the failure. */
  public String output() {
    return output;
  }
}
