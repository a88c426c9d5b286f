package dev.regent.core.values;

import io.soabase.recordbuilder.core.RecordBuilder;
import java.util.List;
import java.util.regex.Pattern;

/**
 * The last message of a PostgreSQL background process that failed.
 *
 * @param ofData whether the data directory is the cause and must be replaced. It is false for
 *     causes that a new data directory would not fix, such as a wrong setting or password, a port
 *     in use, a full disk or a lack of memory
 * @param restartMayHelp whether a restart of PostgreSQL may help
 */
@RecordBuilder
public record ProcessFailure(String sentence, boolean ofData, boolean restartMayHelp)
    implements ProcessFailureBuilder.With {
  public static final String WAL_REMOVED = "has already been removed";

  /**
   * Messages of PostgreSQL 15 to 19 that blame the data directory. {@code ServerSettings} makes the
   * server log in English.
   */
  private static final List<String> DATA_ERRORS =
      List.of(
          // The WAL that the standby needs next no longer exists.
          WAL_REMOVED,
          // The standby has WAL that the primary never had.
          "is not in this server's history",
          "is ahead of the WAL flush position of this server",
          "is behind recovery timeline",
          "is not a child of this server's history",
          "does not contain minimum recovery point",
          // There is no checkpoint from which recovery could begin.
          "could not locate a valid checkpoint record",
          "could not locate required checkpoint record",
          "could not find redo location",
          "invalid redo in checkpoint record",
          "required WAL directory",
          "could not read from WAL segment",
          // The base backup is incomplete.
          "WAL ends before",
          // The data pages do not match the WAL.
          "WAL contains references to invalid pages",
          "invalid page in block",
          "could not read block",
          "relation mapping file",
          // Another file that recovery reads is damaged.
          "could not access status of transaction",
          "in history file",
          "invalid data in file",
          "replication checkpoint has wrong",
          "replication slot checkpoint has wrong",
          "replication slot file",
          "two-phase state file");

  /** Matches a failure to use one of PostgreSQL's own files in the data directory. */
  private static final Pattern FILE_ERROR =
      Pattern.compile("could not [a-z ]+\"(\\./)?(base|global|pg_(?!tblspc)[a-z]+)[/\"]");

  /** Matches the operating system's errors for a lack of resources. */
  private static final Pattern SHORTAGE =
      Pattern.compile(
          KernelError.anyOf(
                  KernelError.DISK_FULL,
                  KernelError.NO_FILE_HANDLES,
                  KernelError.NO_MEMORY,
                  KernelError.READ_ONLY)
              + "|out of shared memory");

  /**
   * The failure of a connection quotes the primary, whose files say nothing about this member's.
   */
  private static final String OF_PRIMARY = "could not connect to the primary";

  /** Whether the primary has removed the WAL that this server needs next. */
  public boolean isWalRemoved() {
    return sentence.contains(WAL_REMOVED);
  }

  /**
   * Adds a hint about {@code max_slot_wal_keep_size}, which an operator can raise to prevent this
   * failure.
   */
  public ProcessFailure withLimit() {
    return withSentence(sentence + " (the primary keeps no more than its max_slot_wal_keep_size)");
  }

  /**
   * Classifies the last message of a process. Everything from the first double quote on is ignored,
   * because quoted names can contain any text.
   */
  public static ProcessFailure of(String sentence) {
    String own = sentence.substring(0, (sentence + '"').indexOf('"'));
    boolean blamesData =
        DATA_ERRORS.stream().anyMatch(own::contains) || FILE_ERROR.matcher(sentence).lookingAt();
    return new ProcessFailure(
        sentence, blamesData && !sentence.contains(OF_PRIMARY) && !isShortage(sentence), false);
  }

  /** Describes damage that Regent itself has found in the data directory. */
  public static ProcessFailure ofDamage(String sentence) {
    return new ProcessFailure(sentence, true, false);
  }

  /** Classifies a PANIC of WAL replay, which means that the WAL does not fit the data files. */
  public static ProcessFailure ofReplay(String sentence) {
    return new ProcessFailure(sentence, !isShortage(sentence), false);
  }

  /** Whether the text names a lack of resources, which says nothing about the data. */
  public static boolean isShortage(String sentence) {
    return SHORTAGE.matcher(sentence).find();
  }
}
