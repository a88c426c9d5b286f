package dev.regent.node.postgres.config;

import dev.regent.node.settings.ConnectionTimeouts;
import dev.regent.node.settings.syntax.Quoted;
import io.soabase.recordbuilder.core.RecordBuilder;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * The settings that change while the server runs. Their file is included last.
 *
 * @param primaryConninfo the connection to the upstream; empty to receive no WAL
 * @param primarySlotName the slot on the upstream; empty to use none
 * @param synchronousStandbyNames the standbys that confirm commits; empty if commits do not wait
 * @param synchronizedStandbySlots the physical slots of the synchronous standbys. Consumers of
 *     failover slots receive a change only after these standbys have it. Empty if PostgreSQL does
 *     not support that
 * @param restoreCommand the command that fetches WAL from the archive; empty to stream only
 * @param replayDelay the value of {@code recovery_min_apply_delay} in milliseconds; empty for no
 *     delay
 * @param retryInterval the value of {@code wal_retrieve_retry_interval}; empty for the short
 *     interval that a streaming standby needs
 * @param commitLevel the value of {@code synchronous_commit} while replay lags; empty for the
 *     configured level
 * @param skipsZeroFill whether {@code wal_init_zero} is off while this standby catches up
 * @param clients the id of the request that last wrote {@code pg_hba.conf}. PostgreSQL reloads both
 *     files together, so this setting shows which {@code pg_hba.conf} a session uses
 */
@RecordBuilder
public record RuntimeSettings(
    String primaryConninfo,
    String primarySlotName,
    String synchronousStandbyNames,
    String synchronizedStandbySlots,
    String restoreCommand,
    String replayDelay,
    String retryInterval,
    String commitLevel,
    boolean skipsZeroFill,
    String clients)
    implements RuntimeSettingsBuilder.With {
  public static final String CLIENTS = "regent.clients";
  public static final RuntimeSettings EMPTY =
      new RuntimeSettings("", "", "", "", "", "", "", "", false, "");

  /**
   * The database parameter. A standby's connection string has it only if the standby synchronizes
   * logical replication slots.
   */
  static final String DATABASE = " dbname=";

  static final String RETRY_INTERVAL = "wal_retrieve_retry_interval";

  /** PostgreSQL's own default of {@link #RETRY_INTERVAL}. */
  static final String DEFAULT_RETRY_INTERVAL = "5s";

  private static final String STANDBY_SLOTS = "synchronized_standby_slots";
  private static final String REPLAY_DELAY = "recovery_min_apply_delay";
  private static final String COMMIT_LEVEL = "synchronous_commit";
  private static final String ZERO_FILL = "wal_init_zero";
  private static final String RESTORE = "restore_command";
  private static final Pattern ADDRESS =
      Pattern.compile("hostaddr=|host='([0-9.]+|[0-9a-fA-F]*:[0-9a-fA-F:.]*)' ");
  private static final Pattern SENDER_TIMEOUT = Pattern.compile("wal_sender_timeout=(\\d+s)");
  private static final String HEADER = "# Written by Regent while PostgreSQL runs: do not edit.\n";

  /** Reads what {@link #render} wrote. */
  static RuntimeSettings parse(String text) {
    return new RuntimeSettings(
        value(text, "primary_conninfo"),
        value(text, "primary_slot_name"),
        value(text, "synchronous_standby_names"),
        value(text, STANDBY_SLOTS),
        value(text, RESTORE),
        value(text, REPLAY_DELAY),
        value(text, RETRY_INTERVAL),
        value(text, COMMIT_LEVEL),
        value(text, ZERO_FILL).equals("off"),
        value(text, CLIENTS));
  }

  /**
   * Renders the file.
   *
   * <p>{@code wal_receiver_timeout} is set only while streaming, so that subscriptions on a primary
   * keep the server's default.
   *
   * <p>Slot synchronization is enabled only if {@code primary_conninfo} names a database. That is
   * the case only while logical decoding is possible, because PostgreSQL would not start with slot
   * synchronization otherwise.
   *
   * <p>A delayed standby synchronizes no slots, because synchronization needs {@code
   * hot_standby_feedback}. That feedback would hold back vacuum on the primary for the whole delay.
   */
  String render() {
    return HEADER
        + line("primary_conninfo", primaryConninfo)
        + line("primary_slot_name", primarySlotName)
        + (primaryConninfo.isEmpty() ? "" : line("wal_receiver_timeout", walTimeout()))
        + (restoreCommand.isEmpty() ? "" : line(RESTORE, restoreCommand))
        + (retryInterval.isEmpty() ? "" : line(RETRY_INTERVAL, retryInterval))
        + (primaryConninfo.contains(DATABASE) && replayDelay.isEmpty()
            ? line("sync_replication_slots", "on") + line("hot_standby_feedback", "on")
            : "")
        + (replayDelay.isEmpty()
            ? ""
            : line(REPLAY_DELAY, replayDelay) + line("hot_standby_feedback", "off"))
        + (commitLevel.isEmpty() ? "" : line(COMMIT_LEVEL, commitLevel))
        + (skipsZeroFill ? line(ZERO_FILL, "off") : "")
        + line("synchronous_standby_names", synchronousStandbyNames)
        + (synchronizedStandbySlots.isEmpty() ? "" : line(STANDBY_SLOTS, synchronizedStandbySlots))
        + line(CLIENTS, clients);
  }

  /** Returns the WAL sender's timeout for this connection, which the WAL receiver uses too. */
  private String walTimeout() {
    Matcher sender = SENDER_TIMEOUT.matcher(primaryConninfo);
    return sender.find() ? sender.group(1) : ConnectionTimeouts.DEFAULT.walTimeoutSeconds() + "s";
  }

  /** Sets the upstream and removes any replay delay. */
  public RuntimeSettings streaming(String conninfo, String slot) {
    return EMPTY
        .waitingFor(synchronousStandbyNames, synchronizedStandbySlots)
        .withClients(clients)
        .withPrimaryConninfo(conninfo)
        .withPrimarySlotName(slot);
  }

  /** Returns settings with which the standby gets all WAL from the archive and does not stream. */
  public RuntimeSettings restoring(String command) {
    return detached().withRestoreCommand(command).withRetryInterval(DEFAULT_RETRY_INTERVAL);
  }

  /**
   * Removes the upstream. {@code synchronous_standby_names} is kept, because clearing it would
   * acknowledge commits that are still waiting for a standby.
   */
  public RuntimeSettings detached() {
    return streaming("", "");
  }

  /** Whether WAL arrives, from an upstream or from the archive. */
  public boolean streams() {
    return !primaryConninfo.isEmpty() || !restoreCommand.isEmpty();
  }

  /** Whether the upstream is given by a host name, which has to be resolved. */
  public boolean looksUpName() {
    return !primaryConninfo.isEmpty() && !ADDRESS.matcher(primaryConninfo).lookingAt();
  }

  /** Sets the standbys that confirm commits, and their slots. */
  public RuntimeSettings waitingFor(String names, String slots) {
    return withSynchronousStandbyNames(names).withSynchronizedStandbySlots(slots);
  }

  /** Formats a line of a configuration file. */
  public static String line(String name, String value) {
    return name + " = " + Quoted.escapedLiteral(value) + "\n";
  }

  private static String value(String text, String name) {
    Matcher matcher = Pattern.compile("(?m)^" + Pattern.quote(name) + " = '(.*)'$").matcher(text);
    return matcher.find() ? matcher.group(1).replace("''", "'").replace("\\\\", "\\") : "";
  }
}
