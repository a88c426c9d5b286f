package dev.regent.node.addon.backup.repository;

import com.typesafe.config.Config;
import com.typesafe.config.ConfigValueFactory;
import dev.regent.node.addon.backup.repository.BackupSettings.Location;
import dev.regent.node.settings.AddOnSettings;
import dev.regent.node.settings.NodeSettings;
import dev.regent.node.settings.Section;
import dev.regent.node.settings.SettingsReader;
import dev.regent.protocol.values.Member;
import java.time.Duration;
import java.time.LocalTime;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/** Reads the block {@code regent.backup}, and derives PostgreSQL's archiving parameters from it. */
public final class BackupSection {
  private static final String REPOSITORY = "repository";
  private static final String SECOND = "second";
  private static final String TIME = "([01]\\d|2[0-3]):[0-5]\\d";
  private static final List<String> DERIVED =
      List.of("archive_command", "archive_library", "restore_command");

  private final Section section;

  private BackupSection(Section section) {
    this.section = section;
  }

  /** Reads and validates a configuration to which {@link #withArchiving} was not applied. */
  public static BackupSettings read(Config config) {
    return read(config, SettingsReader.read(config));
  }

  /** Reads the block {@code regent.backup} for a member whose other settings are known. */
  public static BackupSettings read(Config config, NodeSettings node) {
    return AddOnSettings.read(config, "backup", section -> new BackupSection(section).read(node));
  }

  /**
   * Validates the settings and, if a repository is set, adds PostgreSQL's archiving parameters to
   * the configuration.
   */
  public static Config withArchiving(Config config) {
    NodeSettings node = SettingsReader.read(config);
    Map<String, String> parameters =
        AddOnSettings.read(config, "backup", section -> new BackupSection(section).archiving(node));
    Config checked =
        AddOnSettings.check(config, "backup", section -> new BackupSection(section).read(node));
    return parameters.isEmpty()
        ? checked
        : ConfigValueFactory.fromMap(
                parameters, AddOnSettings.DERIVED_FROM + "regent.backup.repository")
            .atPath("regent.postgres.settings")
            .withFallback(checked);
  }

  private BackupSettings read(NodeSettings node) {
    String stanza =
        section.text(
            "stanza",
            "|[A-Za-z0-9][\\w.-]*",
            "a name of letters, digits, '.', '_' and '-' is expected");

    BackupSettings first =
        new BackupSettings(
            node,
            Locations.read(section),
            section.flag("read-only"),
            stanza.isEmpty() ? node.cluster() : stanza,
            retentionDays(),
            schedule(),
            section.text(
                "pgbackrest", ".*\\S.*", "the path or name of the pgbackrest program is expected"),
            section.integer("port", 0, 65_535),
            options(),
            false,
            Optional.empty());
    BackupSettings settings =
        BackupSettingsBuilder.from(first)
            .second(new BackupSection(section.section(SECOND)).second(first))
            .build();
    checkArbiter(settings);
    if (settings.port() == 0 && settings.all().stream().anyMatch(BackupSettings::isOnArbiter)) {
      section.reportError("port", "a repository on an arbiter requires a fixed port");
    }
    return settings;
  }

  /** Reads the block {@code regent.backup.second}. */
  private Optional<BackupSettings> second(BackupSettings first) {
    Map<String, String> options = new HashMap<>(first.options());
    options.keySet().removeIf(name -> !BackupSettings.isInherited(name));
    options.putAll(options());
    for (String name : List.of("archive-async", "archive-push-queue-max")) {
      if (options.containsKey(name)) {
        section.reportError(
            "options",
            name,
            "PostgreSQL does not wait for the second repository: remove this option");
      }
    }
    BackupSettings second =
        BackupSettingsBuilder.from(first)
            .repository(Locations.read(section))
            .retentionDays(retentionDays())
            .schedule(schedule())
            .options(options)
            .isSecond(true)
            .build();
    section.rejectUnknownKeys();
    if (second.repository().isEmpty()) {
      return Optional.empty();
    } else if (first.repository().isEmpty()) {
      section.reportError(
          REPOSITORY, "a second repository requires a first one: set regent.backup.repository");
    } else if (Locations.overlap(first.repository().get(), second.repository().get())) {
      section.reportError(
          REPOSITORY,
          "the two repositories must not share a directory or an arbiter: choose another location");
    }
    checkArbiter(second);
    return Optional.of(second);
  }

  /** Returns the PostgreSQL parameters that the repository needs and the operator has not set. */
  private Map<String, String> archiving(NodeSettings node) {
    BackupSettings settings = read(node);
    if (!settings.takesBackups()) {
      return Map.of();
    }
    Map<String, String> own = node.postgres().own();
    List<String> conflicts = new ArrayList<>(DERIVED);
    conflicts.removeIf(name -> !own.containsKey(name));
    if (!own.getOrDefault("archive_mode", "on").matches("(?i)on|true|yes|1")) {
      conflicts.add("archive_mode");
    }
    if (!conflicts.isEmpty()) {
      section.reportError(
          REPOSITORY,
          ("Regent configures WAL archiving for this repository: remove %s from"
                  + " regent.postgres.settings, or remove this setting to keep your own archiving")
              .formatted(String.join(" and ", conflicts)));
    }
    String command =
        "%s --config=%s --stanza=%s"
            .formatted(
                BackupSettings.quoted(settings.program()),
                BackupSettings.quoted(settings.configurationFile().toString()),
                settings.stanza())
            .replace("%", "%%");
    Map<String, String> parameters = new HashMap<>();
    parameters.put("archive_mode", "on");
    // An asynchronous upload includes every waiting file, and would replace a history file in the
    // archive by an empty one. History files, whose names alone end in "y", are therefore uploaded
    // one by one. PostgreSQL archives them before any segment. Backup history files, which end in
    // "p", can be empty after a crash, and that would stop an asynchronous upload of version
    // 2.59.0.
    String histories =
        settings.archivesInParallel() ? " $(case %f in *[yp]) echo --no-archive-async; esac)" : "";
    parameters.put("archive_command", command + " archive-push %p" + histories);
    parameters.put("restore_command", command + " archive-get %f \"%p\"");
    // An adopted database may have archive_library set, and PostgreSQL would then use that library
    // instead of archive_command.
    parameters.put("archive_library", "");
    // Archiving at least every five minutes limits the data loss if all members are destroyed. An
    // idle server does not switch segments.
    parameters.put("archive_timeout", "5min");
    parameters.keySet().removeAll(own.keySet());
    return parameters;
  }

  private void checkArbiter(BackupSettings settings) {
    if (!(settings.repository().orElse(null) instanceof Location.OnMember remote)) {
      return;
    }
    if (!settings.node().memberList().names(Member.Role.ARBITER).contains(remote.member())) {
      section.reportError(
          REPOSITORY,
          "%s is not an arbiter in regent.members: use the name of an arbiter"
              .formatted(remote.member().name()));
    } else if (remote.path().toString().contains(" ")) {
      // pgBackRest adds quotes to such a path when it passes the path to the repository's host.
      section.reportError(
          REPOSITORY,
          "pgBackRest cannot use a path with a space on an arbiter: choose another path");
    } else if (!settings.node().tls().enabled()) {
      section.reportError(REPOSITORY, "a repository on an arbiter requires tls.enabled = true");
    }
  }

  private int retentionDays() {
    Duration retention = section.duration("retention");
    long days = retention.toDays();
    if (section.has("retention")
        && (days < 1 || days > 36_500 || !retention.equals(Duration.ofDays(days)))) {
      section.reportError("retention", "a whole number of days is expected, such as 14d");
    }
    return (int) days;
  }

  private BackupSettings.Schedule schedule() {
    String time = section.text("start-time", TIME, "a time of day is expected, such as \"01:00\"");
    return new BackupSettings.Schedule(
        time.matches(TIME) ? LocalTime.parse(time) : LocalTime.MIDNIGHT,
        interval("interval"),
        section.duration("full-interval"),
        interval("verify-interval"));
  }

  private Optional<Duration> interval(String key) {
    if (section.text(key).equalsIgnoreCase("off")) {
      return Optional.empty();
    }
    Duration interval = section.duration(key);
    if (section.has(key) && interval.toSeconds() < 60) {
      section.reportError(key, "off or a duration of at least 1m is expected, such as 6h or 1d");
    }
    return Optional.of(interval);
  }

  private Map<String, String> options() {
    Map<String, String> options = section.texts("options");
    options.forEach(
        (name, value) -> {
          if (!name.matches("[a-z][a-z0-9-]*") || value.lines().count() > 1) {
            section.reportError("options", name, "this is not a valid pgBackRest option");
          } else if (name.matches("repo([2-9]|1\\d).*")) {
            section.reportError(
                "options",
                name,
                "pgBackRest's further repositories are not supported: set regent.backup.second.repository, and write its options as repo1-* in regent.backup.second.options");
          } else if (name.matches("stanza|config.*|lock-path|pg\\d.*")) {
            section.reportError("options", name, "Regent sets this pgBackRest option: remove it");
          }
        });
    return options;
  }
}
