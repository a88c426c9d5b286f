package dev.regent.node.postgres.config;

import dev.regent.node.certificates.Credentials;
import dev.regent.node.certificates.SpareCredentials;
import dev.regent.node.settings.ConnectionTimeouts;
import dev.regent.node.settings.PostgresSettings;
import dev.regent.node.settings.SecretSettings;
import dev.regent.node.settings.syntax.ParameterValues;
import dev.regent.protocol.values.MemberId;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.regex.Pattern;

/**
 * Generates the settings with which the server starts. Regent's own settings come first, then the
 * settings that an adopted directory keeps, then the operator's. Later settings override earlier
 * ones.
 */
final class ServerSettings {
  private static final Pattern NAME = Pattern.compile("[A-Za-z_][A-Za-z0-9_.]*");

  /** The Linux versions from 5.8 on, whose {@code syncfs} reports write errors. */
  private static final Pattern KERNEL = Pattern.compile("([6-9]|\\d\\d+)\\.|5\\.([89]|\\d\\d)");

  static final String SOCKETS = "unix_socket_directories";

  /** First version with the setting {@code allow_alter_system}. */
  static final int ALLOW_ALTER_SYSTEM_SINCE = 17;

  private static final String LOG = "log_destination";

  /** The log destinations that Regent can read. It cannot read the system's log. */
  private static final Pattern READABLE = Pattern.compile("stderr|csvlog|jsonlog");

  private static final String COLLECTOR = "logging_collector";
  private static final String SLOT_CAP = "max_slot_wal_keep_size";

  /**
   * The limits that clients and members share. PostgreSQL cannot reserve replication slots or WAL
   * senders for a role, so Regent raises each limit by {@code OF_MEMBERS} to make space for the
   * members. It adds that number to the operator's value, or to PostgreSQL's default if the
   * operator has set none.
   */
  private static final List<String> SHARED = List.of("max_replication_slots", "max_wal_senders");

  private static final int OF_CLIENTS = 10;

  static final int OF_MEMBERS = 10;

  /** PostgreSQL's defaults of the settings that must not be lower than on the primary. */
  private static final Map<String, Integer> DEFAULTS =
      Map.of(
          "max_connections", 100,
          "max_locks_per_transaction", 64,
          "max_prepared_transactions", 0,
          "max_worker_processes", 8);

  private static final String WAL_LEVEL = "wal_level";
  private static final String LOGICAL = "logical";

  /** The first version that can synchronize logical replication slots to standbys. */
  private static final int FAILOVER_SLOTS_SINCE = 17;

  /** First version with the setting {@code reserved_connections}. */
  private static final int RESERVED_CONNECTIONS_SINCE = 16;

  /** Settings that the operator cannot change, because safety depends on them. */
  private static final Set<String> RESERVED =
      Set.of(
          "allow_alter_system",
          "archive_cleanup_command",
          "config_file",
          "data_directory",
          "fsync",
          "full_page_writes",
          "hba_file",
          "hot_standby",
          "ident_file",
          "include",
          "include_dir",
          "include_if_exists",
          "port",
          "primary_conninfo",
          "primary_slot_name",
          "promote_trigger_file",
          "recovery_end_command",
          "recovery_min_apply_delay",
          "restart_after_crash",
          "synchronous_commit",
          "synchronous_standby_names",
          "wal_log_hints");

  /** Settings that must be empty, even if an adopted directory had them. */
  private static final List<String> EMPTIED =
      List.of(
          "archive_cleanup_command",
          "recovery_end_command",
          "recovery_target",
          "recovery_target_lsn",
          "recovery_target_name",
          "recovery_target_time",
          "recovery_target_xid",
          "restore_command");

  private ServerSettings() {}

  /**
   * The data directory for which the settings are generated.
   *
   * @param limits the minimum values of settings such as {@code max_connections}, read from {@code
   *     pg_control}. A hot standby does not run with lower values than its primary
   * @param former the original settings that an adopted directory keeps
   * @param logicalSlots the directory's logical slots; if there are any, the server starts only
   *     with {@code wal_level = logical}
   */
  record Place(
      Path directory,
      Map<String, Integer> limits,
      Map<String, String> former,
      List<String> logicalSlots) {
    Place {
      limits = Map.copyOf(limits);
      logicalSlots = List.copyOf(logicalSlots);
      former = Map.copyOf(former);
    }
  }

  /**
   * Throws an {@link IllegalArgumentException} that names the first setting that cannot be used.
   *
   * <p>With {@code fence.kind = process}, {@code logging_collector} is rejected as well. That fence
   * has no firewall, and must tell client sessions from PostgreSQL's other processes. The log
   * collector would be one more process to tell apart.
   */
  static void check(PostgresSettings settings) {
    settings.own().forEach((name, value) -> check(name, value, settings));
    ArchiveCommand.of(settings.own()); // Fails if the command contains a comment.
  }

  private static void check(String name, String value, PostgresSettings settings) {
    String lower = name.toLowerCase(Locale.ROOT);
    if (RESERVED.contains(lower) || lower.startsWith("recovery_target")) {
      throw new IllegalArgumentException(
          "PostgreSQL's setting " + name + " is set by Regent: remove it");
    }
    if (!settings.startsOpen() && lower.equals(COLLECTOR)) {
      throw new IllegalArgumentException(
          ("PostgreSQL's setting %s cannot be used with fence.kind = process: remove it. "
                      + "PostgreSQL's log is part of")
                  .formatted(name)
              + " the node's");
    }
    if (lower.equals(SLOT_CAP) && value.strip().startsWith("-")) {
      throw new IllegalArgumentException(
          ("PostgreSQL's setting %s = %s sets no limit: WAL kept for a member that is down would"
                  + " fill the disk. Set a size such as 20GB")
              .formatted(name, value));
    }
    if (!NAME.matcher(name).matches() || value.lines().count() > 1) {
      throw new IllegalArgumentException(
          "not a valid PostgreSQL setting: %s = %s"
              .formatted(
                  SecretSettings.shownKey(name),
                  SecretSettings.shown("postgres.settings." + name, value)));
    }
  }

  static String render(MemberId me, PostgresSettings settings, int majorVersion, Place place) {
    StringBuilder text = new StringBuilder("# Generated by Regent at each start: do not edit.\n");
    own(me, settings, majorVersion, place)
        .forEach((name, value) -> text.append(RuntimeSettings.line(name, value)));
    if (!place.former().isEmpty()) {
      text.append("\n# Former settings of this directory, from before Regent adopted it.\n");
      render(text, completed(place.former()));
    }
    text.append("\n# The operator's settings.\n");
    render(text, completed(settings.own()));
    ArchiveCommand.forServer(settings.own(), majorVersion)
        .ifPresent(command -> text.append(RuntimeSettings.line(ArchiveCommand.ARCHIVE, command)));
    // restore_command is cleared, so that a standby receives WAL only from its upstream (S5).
    text.append(RuntimeSettings.line(ArchiveCommand.RESTORE, ""));
    if (HbaLines.admitPhysicalReplication(settings.clients().lines())) {
      // PostgreSQL then logs each replication command. Each such log line makes Regent check that
      // no client uses a member's application_name, before that client can begin to stream (S7).
      // This line follows the operator's settings, so that they cannot turn the check off.
      text.append(RuntimeSettings.line("log_replication_commands", "on"));
    }
    Map<String, String> requested = requested(settings, place);
    new TreeMap<>(place.limits()).forEach((name, limit) -> atLeast(text, name, limit, requested));
    if (isHeldBySlots(settings, place)) {
      text.append(RuntimeSettings.line(WAL_LEVEL, LOGICAL));
    }
    return text.toString();
  }

  /**
   * Whether a standby with these settings synchronizes logical replication slots from its primary.
   */
  static boolean copiesSlots(PostgresSettings settings, int majorVersion, Place place) {
    return majorVersion >= FAILOVER_SLOTS_SINCE
        && (wantsLogical(requested(settings, place)) || !place.logicalSlots().isEmpty());
  }

  /**
   * Whether logical slots force {@code wal_level = logical} although a lower level is configured.
   */
  static boolean isHeldBySlots(PostgresSettings settings, Place place) {
    return !wantsLogical(requested(settings, place)) && !place.logicalSlots().isEmpty();
  }

  private static boolean wantsLogical(Map<String, String> requested) {
    return requested.entrySet().stream()
        .anyMatch(
            configured ->
                configured.getKey().equalsIgnoreCase(WAL_LEVEL)
                    && configured.getValue().strip().equalsIgnoreCase(LOGICAL));
  }

  /** Regent's own settings that are neither overridden by former settings nor by the operator's. */
  static Map<String, String> inForce(
      MemberId me, PostgresSettings settings, int majorVersion, Place place) {
    Map<String, String> own = own(me, settings, majorVersion, place);
    own.keySet().removeAll(requested(settings, place).keySet());
    return own;
  }

  private static Map<String, String> requested(PostgresSettings settings, Place place) {
    Map<String, String> requested = new HashMap<>(place.former());
    requested.putAll(settings.own());
    return completed(requested);
  }

  private static Map<String, String> completed(Map<String, String> requested) {
    Map<String, String> all = new HashMap<>(requested);
    all.replaceAll(
        (name, value) ->
            SHARED.contains(name.toLowerCase(Locale.ROOT)) && number(requested, name, -1) >= 0
                ? Integer.toString(number(requested, name, -1) + OF_MEMBERS)
                : value);
    all.replaceAll(
        (name, value) ->
            name.equalsIgnoreCase(LOG) && !READABLE.matcher(value).find()
                ? value + ",stderr"
                : value);
    return all;
  }

  private static Map<String, String> own(
      MemberId me, PostgresSettings settings, int majorVersion, Place place) {
    Map<String, String> lines = new LinkedHashMap<>();
    lines.put("cluster_name", me.name());
    lines.put("listen_addresses", "*");
    lines.put("port", Integer.toString(settings.port()));
    lines.put(SOCKETS, ""); // The sockets are set on the command line.
    lines.put("hba_file", place.directory().resolve("pg_hba.conf").toString());
    lines.put("ident_file", place.directory().resolve("pg_ident.conf").toString());
    lines.put("password_encryption", "scram-sha-256");
    ConnectionTimeouts.Keepalive keepalive = settings.timeouts().sessions();
    lines.put("tcp_keepalives_idle", Integer.toString(keepalive.idle()));
    lines.put("tcp_keepalives_interval", Integer.toString(keepalive.interval()));
    lines.put("tcp_keepalives_count", Integer.toString(keepalive.count()));
    if (settings.tls().enabled()) {
      Path folder = SpareCredentials.folderInUse(settings.tls());
      lines.put("ssl", "on");
      lines.put("ssl_cert_file", folder.resolve(Credentials.CERTIFICATE).toString());
      lines.put("ssl_key_file", folder.resolve(Credentials.KEY).toString());
    }

    settings
        .clients()
        .certificate()
        .ifPresent(
            certificate -> {
              lines.put("ssl", "on");
              lines.put("ssl_cert_file", certificate.file().toString());
              lines.put("ssl_key_file", certificate.key().toString());
            });
    lines.put(WAL_LEVEL, "replica");
    if (copiesSlots(settings, majorVersion, place)) {
      // Otherwise vacuum on the primary may remove rows that the synchronized slots need.
      lines.put("hot_standby_feedback", "on");
    }
    lines.put("wal_log_hints", "on");
    lines.put("full_page_writes", "on");
    lines.put("fsync", "on");
    lines.put("synchronous_commit", settings.synchronousCommit());
    lines.put("restart_after_crash", "off");

    SHARED.forEach(name -> lines.put(name, Integer.toString(OF_CLIENTS + OF_MEMBERS)));
    if (majorVersion >= RESERVED_CONNECTIONS_SINCE) {
      lines.put("reserved_connections", reservedConnections(requested(settings, place)));
    }
    if (majorVersion >= 18) {
      // Before version 18, max_replication_slots also limited the number of subscriptions. In
      // version 18, max_active_replication_origins does that. It gets the same value, because an
      // upgraded server might not start with a lower one.
      String slots = lines.get("max_replication_slots");
      lines.put(
          "max_active_replication_origins",
          requested(settings, place).getOrDefault("max_replication_slots", slots));
    }
    lines.put("wal_keep_size", "256MB");
    lines.put(SLOT_CAP, "2GB");

    putRecovery(lines, majorVersion);

    lines.put("lc_messages", "C"); // Untranslated, because ProcessFailure parses the messages.
    // Regent reads the process titles to observe the server when it cannot log in.
    lines.put("update_process_title", "on");
    lines.put(LOG, "stderr");
    lines.put(COLLECTOR, "off");
    // The prefix has the process type but no user or database name, because clients choose those
    // names and could put line breaks in them.
    lines.put("log_line_prefix", "%m [%p] %b ");
    lines.put("shared_buffers", "128MB");
    if (needsCronWorkers(requested(settings, place))) {
      lines.put("cron.use_background_workers", "on");
    }
    if (majorVersion >= ALLOW_ALTER_SYSTEM_SINCE) {
      // Settings made with ALTER SYSTEM would override the generated files.
      lines.put("allow_alter_system", "off");
    }
    if (majorVersion == 18 && !copiesSlots(settings, majorVersion, place)) {
      // PostgreSQL invalidates a slot that is idle for longer than this timeout. The consumer of a
      // logical slot would then miss changes, so the timeout is set only if no logical slot can
      // exist.
      lines.put("idle_replication_slot_timeout", "1d");
    }
    return lines;
  }

  /**
   * Whether pg_cron must run its jobs in background workers. That is the case if pg_cron is loaded
   * and the operator has not set {@code cron.host}. By default, pg_cron logs in at localhost
   * without a password, which {@code pg_hba.conf} does not allow.
   */
  private static boolean needsCronWorkers(Map<String, String> requested) {
    return !requested.containsKey("cron.host")
        && FormerSettings.libraries(requested.getOrDefault(FormerSettings.PRELOADED, "")).stream()
            .anyMatch(library -> library.matches("(.*/)?pg_cron(\\.so)?"));
  }

  /**
   * Returns the value of {@code reserved_connections}, which keeps two connections free for a
   * member that is being rewound. Returns 0 if {@code max_connections} is very low, because
   * PostgreSQL does not start with too many reserved connections.
   */
  private static String reservedConnections(Map<String, String> requested) {
    int all = number(requested, "max_connections", 100);
    return all - number(requested, "superuser_reserved_connections", 3) > 10 ? "2" : "0";
  }

  private static int number(Map<String, String> requested, String name, int otherwise) {
    int number = ParameterValues.integer(requested.getOrDefault(name, "")).orElse(-1);
    return number < 0 ? otherwise : number;
  }

  private static void putRecovery(Map<String, String> lines, int majorVersion) {
    lines.put("hot_standby", "on");
    lines.put("recovery_target_timeline", "latest");
    lines.put("recovery_min_apply_delay", "0");
    EMPTIED.forEach(name -> lines.put(name, ""));
    if (majorVersion < 16) {
      lines.put("promote_trigger_file", "");
    }
    if (KERNEL.matcher(System.getProperty("os.version", "")).lookingAt()) {
      // Syncs the data directory before recovery with one system call instead of one per file.
      lines.put("recovery_init_sync_method", "syncfs");
    }
    lines.put("wal_receiver_status_interval", "1s");
    // A standby must reconnect quickly, because commits may be waiting for it. On a primary,
    // Configuration.usePrimaryRetryInterval overrides this value.
    lines.put(RuntimeSettings.RETRY_INTERVAL, "100ms");
    // A query on a standby may delay replay by one second at most, because it would also delay a
    // promotion.
    lines.put("max_standby_streaming_delay", "1s");
    lines.put("max_standby_archive_delay", "1s");
  }

  private static void render(StringBuilder text, Map<String, String> settings) {
    new TreeMap<>(settings)
        .forEach((name, value) -> text.append(RuntimeSettings.line(name, value)));
  }

  /**
   * Returns those of the data directory's limits that are higher than the values that the operator
   * has configured. A limit that the operator has not configured is never lowered, because an
   * adopted database may have had the higher value on its command line.
   */
  static Map<String, Integer> limitsToLower(
      PostgresSettings settings, Map<String, Integer> limits) {
    Map<String, String> own = completed(settings.own());
    Map<String, Integer> higher = new TreeMap<>(limits);
    higher.entrySet().removeIf(it -> number(own, it.getKey(), Integer.MAX_VALUE) >= it.getValue());
    return higher;
  }

  /** Appends a line that raises a setting if it is below the minimum that recovery needs. */
  private static void atLeast(
      StringBuilder text, String name, int limit, Map<String, String> requested) {
    if (number(requested, name, -1) < limit) {
      int otherwise = DEFAULTS.getOrDefault(name, OF_CLIENTS + OF_MEMBERS);
      int value = requested.containsKey(name) ? limit : Math.max(limit, otherwise);
      text.append(RuntimeSettings.line(name, Integer.toString(value)));
    }
  }
}
