package dev.regent.node.addon.setup.debian;

import com.fasterxml.jackson.databind.JsonNode;
import com.typesafe.config.ConfigFactory;
import dev.regent.node.addon.setup.bundle.ClusterConfiguration;
import dev.regent.node.addon.setup.host.Host;
import dev.regent.node.addon.setup.host.LocalServer;
import dev.regent.node.addon.setup.host.PostgresUser;
import dev.regent.node.postgres.config.Configuration;
import dev.regent.node.postgres.config.FormerSettings;
import dev.regent.node.postgres.config.SettingSource;
import dev.regent.node.settings.NodeSettings;
import dev.regent.node.settings.SecretSettings;
import dev.regent.node.settings.SettingsReader;
import java.io.IOException;
import java.io.InterruptedIOException;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.BiFunction;
import java.util.stream.Stream;

/**
 * Compares the parameters of a running server with Regent's defaults. It keeps those that safety
 * does not depend on, and names the others.
 */
public final class Parameters implements SettingSource {
  /** Regent has other defaults for these than PostgreSQL, so even a default value is kept. */
  private static final List<String> OF_STANDBYS =
      List.of("max_standby_archive_delay", "max_standby_streaming_delay");

  private static final List<String> KEPT_IF_SET =
      List.of(
          "log_destination",
          "logging_collector",
          "tcp_keepalives_count",
          "tcp_keepalives_idle",
          "tcp_keepalives_interval");

  /** These depend on the member or on its role. */
  private static final List<String> MANAGED =
      List.of(
          "config_file",
          "external_pid_file",
          "hba_file",
          "hot_standby_feedback",
          "ident_file",
          "log_replication_commands",
          "max_replication_slots",
          "max_wal_senders",
          "primary_conninfo",
          "primary_slot_name",
          "ssl",
          "ssl_cert_file",
          "ssl_key_file",
          "sync_replication_slots",
          "synchronized_standby_slots",
          "synchronous_standby_names",
          "wal_receiver_timeout",
          "wal_sender_timeout");

  private static final List<String> ADDITIONS =
      List.of(
          "the roles regent, replicator, rewind, regent_pooler and app, and the databases regent_members and app",
          "the schema regent in the database postgres",
          "lines in pg_hba.conf for those roles, postgres and regent_any_client",
          "lines in pg_hba.conf that reject all roles on the Unix socket and for physical replication",
          "a replication slot regent_NAME for each standby",
          "the files regent.* in the data directory, where it also writes postgresql.conf, pg_hba.conf and pg_ident.conf",
          "a block of ALTER SYSTEM: use regent config set instead");

  private final Map<String, JsonNode> loaded = new HashMap<>();
  private final LocalServer server;
  private final boolean keepsArchive;
  private final Optional<String> restoreCommand;

  /**
   * Reads the parameters of the running server.
   *
   * @param keepsArchive whether the operator's archive stays, instead of Regent's own backups
   * @param restoreCommand the command that a supervisor gives only to its replicas
   */
  public Parameters(
      Host host, LocalServer server, boolean keepsArchive, Optional<String> restoreCommand)
      throws IOException {
    this.restoreCommand = restoreCommand;
    this.server = server;
    this.keepsArchive = keepsArchive;
    String sql =
        "select name, reset_val, boot_val, current_setting(name) as shown from pg_settings";
    new PostgresUser(host)
        .query(server, sql)
        .forEach(it -> loaded.put(it.path("name").asText(), it));
  }

  @Override
  public boolean isSet(String name) {
    return loaded.containsKey(name) && !value(name).equals(field(name, "boot_val"));
  }

  @Override
  public String value(String name) {
    return field(name, "reset_val");
  }

  private String field(String name, String column) {
    return loaded.containsKey(name) ? loaded.get(name).path(column).asText("") : "";
  }

  /** Returns the lines of {@code application.conf} that keep the parameters. */
  public List<String> settings() {
    return lines((key, value) -> value);
  }

  /** Like {@link #settings}, but without secrets. */
  public List<String> shownSettings() {
    return lines(SecretSettings::shown);
  }

  private List<String> lines(BiFunction<String, String, String> filter) {
    return kept().entrySet().stream()
        .map(it -> Map.entry("postgres.settings." + it.getKey(), it.getValue()))
        .map(
            it ->
                "regent.%s = %s"
                    .formatted(
                        it.getKey(),
                        ClusterConfiguration.quoted(filter.apply(it.getKey(), it.getValue()))))
        .toList();
  }

  private Map<String, String> kept() {
    Map<String, String> kept = new TreeMap<>();
    if (isSupervised()) {
      OF_STANDBYS.forEach(name -> kept.put(name, field(name, "shown")));
    }
    if (isSupervised() || isSet("logging_collector")) {
      kept.put("log_line_prefix", field("log_line_prefix", "shown"));
    }
    KEPT_IF_SET.stream().filter(this::isSet).forEach(name -> kept.put(name, value(name)));
    // Regent needs both commands to keep the archive free of gaps.
    String restore = restoreCommand.orElse(value("restore_command"));
    if (keepsArchive && !restore.isEmpty() && isSet("archive_mode") && isSet("archive_command")) {
      kept.put("archive_command", value("archive_command"));
      kept.put("restore_command", restore);
    }
    return kept;
  }

  private boolean isSupervised() {
    return !server.supervisedMembers().isEmpty();
  }

  /** Prints what the adoption changes, apart from its effects on clients. */
  public void announce(Host host) throws IOException {
    host.say(
        "Regent sets these parameters, for the reasons in docs/reference/differences.md. All others stay:");
    host.say("  %s", String.join(", ", changed()));
    if (isSupervised()) {
      host.say("Every member gets the leader's values of %s.", String.join(", ", kept().keySet()));
    }
    host.say("Regent adds these objects:");
    ADDITIONS.forEach(line -> host.say("  %s", line));
    if (!isSet("logging_collector")) {
      host.say(
          "PostgreSQL will log to %s instead of its present log file.", TakenCluster.MEMBER_LOG);
    }
  }

  /** Returns the names of the parameters that may get another value. */
  private Set<String> changed() throws IOException {
    NodeSettings defaults =
        SettingsReader.readLeniently(() -> SettingsReader.withDefaults(ConfigFactory.empty()))
            .settings();
    Set<String> names = new TreeSet<>(MANAGED);
    try {
      new Configuration(defaults.me().name(), defaults.postgres(), List.of())
          .inForce(server.data(), Integer.parseInt(server.version()), FormerSettings.staying(this))
          .forEach(
              (name, value) -> {
                if (!value.equals(field(name, "shown"))) {
                  names.add(name);
                }
              });
    } catch (InterruptedException e) {
      throw new InterruptedIOException();
    }
    Stream.of("archive_cleanup_command", "recovery_end_command")
        .filter(this::isSet)
        .forEach(names::add);
    names.retainAll(loaded.keySet());
    names.removeAll(kept().keySet());
    // Regent runs a kept pair of commands itself.
    if (!keepsArchive || kept().containsKey("archive_command")) {
      names.addAll(List.of("archive_command", "restore_command"));
    }
    if (!keepsArchive) {
      names.addAll(List.of("archive_mode", "archive_timeout"));
    }
    if (value("log_destination").equals("syslog")) {
      names.add("log_destination");
    }
    if (FormerSettings.SUPERFLUOUS.stream().anyMatch(value(FormerSettings.PRELOADED)::contains)) {
      names.add(FormerSettings.PRELOADED);
    }
    restoreCommand.ifPresent(it -> names.add("restore_command"));
    if (isSet("synchronous_commit")) {
      names.add("synchronous_commit");
    } else if (isSupervised()) {
      names.remove("synchronous_commit"); // Equivalents translates the default into a setting.
    }
    return names;
  }
}
