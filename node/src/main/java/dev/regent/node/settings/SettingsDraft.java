package dev.regent.node.settings;

import com.typesafe.config.Config;
import dev.regent.core.decision.state.Durations;
import dev.regent.core.decision.state.Rules;
import dev.regent.node.disk.DataLocation;
import dev.regent.node.runtime.LogLevel;
import dev.regent.node.settings.NodeSettings.Fence;
import dev.regent.node.settings.NodeSettings.Hooks;
import dev.regent.node.settings.NodeSettings.Management;
import dev.regent.node.settings.NodeSettings.Management.Reading;
import dev.regent.node.settings.NodeSettings.Replication;
import dev.regent.node.settings.NodeSettings.Timing;
import dev.regent.node.settings.syntax.SingleQuotes;
import dev.regent.protocol.values.Member;
import java.nio.file.Path;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;

/**
 * Reads the settings from a configuration and collects all problems. An invalid value is replaced
 * by a placeholder so that reading can continue. The resulting settings are therefore meaningful
 * only if there are no errors.
 */
final class SettingsDraft {
  private static final List<String> SYNCHRONOUS_COMMITS =
      List.of("off", "local", "remote_write", "on", "remote_apply");

  /** The events for which a hook can be configured. */
  private static final List<String> HOOKS =
      List.of(
          "failover",
          "switchover",
          "start",
          "outage",
          "access",
          "demotion",
          "in-sync",
          "cluster",
          "rejoin",
          "database",
          "finding");

  private static final String ADDRESS = "an address or a host name is expected";
  private static final String IPV4 = "|\\d{1,3}(\\.\\d{1,3}){3}";
  private static final int MAX_CONFIRMATIONS = 100;

  private static final String REPOSITORY = "backup.repository";
  private static final String DELAY = "delay";
  private static final String UPSTREAM = "upstream";

  /**
   * PostgreSQL limits {@code recovery_min_apply_delay} and {@code max_standby_streaming_delay} to
   * just under 25 days.
   */
  private static final Duration MAX_DELAY = Duration.ofDays(24);

  /** A lease must outlive two lost heartbeats. */
  private static final int HEARTBEATS_PER_LEASE = 3;

  private final Section replication;
  private final Section time;
  private final Section postgres;
  private final Section firewall;
  private final ConfiguredMembers members;
  private final NodeSettings settings;

  /**
   * Whether a backup repository is configured. If so, a missing {@code restore_command} is not an
   * error. A running node derives that setting from the repository, but the command-line tools read
   * the configuration without deriving it.
   */
  private final boolean derivesRestoreCommand;

  /** Reads the configuration, and adds every unknown key and invalid value to the problems. */
  SettingsDraft(Config config, Problems problems) {
    Section regent = Section.of(FormerNames.replaced(config), problems).section("regent");
    problems.warnings().addAll(MisreadValues.in(config));
    members = new ConfiguredMembers(regent);
    derivesRestoreCommand = regent.has(REPOSITORY) && !regent.isDefault(REPOSITORY);
    String cluster = cluster(regent);
    regent.text(
        // This key is only validated here. Pekko's configuration refers to it directly.
        "listen", ConfiguredMembers.HOST, ADDRESS);
    NodeSettings.Failover failover = regent.choice("failover", NodeSettings.Failover.values());
    NodeSettings.Repair repair = regent.choice("repair", NodeSettings.Repair.values());
    LogLevel logLevel = regent.choice("log-level", LogLevel.values());
    replication = regent.section("replication");
    String synchronousCommit = replication.choice("synchronous-commit", SYNCHRONOUS_COMMITS);
    Map<String, Duration> delays = delays(replication);
    Map<String, String> upstreams = replication.texts(UPSTREAM);
    Duration maxStandbyDelay = maxStandbyDelay(replication);
    Replication rules = replication(replication);
    time = regent.section("timing");
    postgres = regent.section("postgres");
    Duration probeDeadline = postgres.duration("probe-deadline");
    firewall = regent.section("fence");
    Fence fence = fence(firewall);
    Timing timing = timing(time, probeDeadline, fence);
    Path witness = witness(regent.section("witness"));
    Section managed = regent.section("management");
    Tls tls = tls(regent.section("tls"), witness);
    Hooks hooks = hooks(regent.section("hooks"));
    Member me = members.me();
    Management management = management(managed, members);
    PostgresSettings server =
        postgres(
            postgres,
            me.postgresPort(),
            synchronousCommit,
            rules.strict() ? Duration.ZERO : replayPatience(rules.dropAfter()),
            new ImpliedSettings(maxStandbyDelay),
            probeDeadline,
            fence,
            new PostgresSettings.Remote(
                delays.getOrDefault(me.name().name(), PostgresSettings.Remote.NONE.delay()),
                upstreams.getOrDefault(me.name().name(), PostgresSettings.Remote.NONE.upstream())),
            tls,
            timing.connections());
    Defaults.keys().forEach(regent::has); // Each add-on validates its own block.
    regent.rejectUnknownKeys();
    settings =
        new NodeSettings(
            cluster,
            members.all(),
            me,
            rules,
            timing,
            server,
            witness,
            fence,
            management,
            tls,
            hooks,
            failover,
            repair,
            logLevel);
  }

  NodeSettings settings() {
    return settings;
  }

  /** Reports conflicts between values that are valid on their own. */
  void check() {
    members.check();
    Timing timing = settings.timing();
    if (settings.fence().primaryPort() == settings.me().postgresPort()) {
      firewall.reportError(
          "primary-port", "PostgreSQL already listens on this port: choose another one");
    }
    if (!isAtLeast(timing.lease(), HEARTBEATS_PER_LEASE, timing.heartbeatInterval())) {
      String least = HEARTBEATS_PER_LEASE + " times heartbeat-interval";
      time.reportError(
          "lease",
          "at least %s (%s) is expected".formatted(least, time.text("heartbeat-interval")));
    }
    if (timing.witnessGone().compareTo(timing.lease()) < 0) {
      time.reportError(
          "witness-gone-after",
          "at least the lease (%s) is expected".formatted(time.text("lease")));
    }
    if (!isAtLeast(timing.unresponsive(), 2, settings.postgres().probeDeadline())) {
      time.reportError(
          "unresponsive-after",
          "at least twice postgres.probe-deadline (%s) is expected"
              .formatted(postgres.text("probe-deadline")));
    }
    if (settings.postgres().remote().readsArchive()
        && !derivesRestoreCommand
        && !settings.postgres().own().containsKey("restore_command")) {
      replication.reportError(
          UPSTREAM, "archive requires regent.postgres.settings.restore_command: set that too");
    }
    String level = settings.postgres().synchronousCommit();
    if (settings.replication().strict() && PostgresSettings.isAsynchronous(level)) {
      replication.reportError(
          "strict",
          "commits do not wait for standbys with synchronous-commit = %s: change one of the two settings"
              .formatted(level));
    }
  }

  /**
   * Whether {@code whole} is at least {@code times} as long as {@code part}. Avoids {@link
   * Duration#multipliedBy}, whose first call takes longer than reading the whole configuration.
   */
  private static boolean isAtLeast(Duration whole, int times, Duration part) {
    return whole.toNanos() / times >= part.toNanos();
  }

  private static String cluster(Section regent) {
    return regent.text(
        "cluster",
        "[A-Za-z0-9][A-Za-z0-9._-]{0,62}",
        "a name of 1 to 63 characters from A-Z, a-z, 0-9, '.', '_' and '-' is expected");
  }

  private static Map<String, Duration> delays(Section section) {
    Map<String, Duration> delays = section.durations(DELAY);
    delays.values().forEach(delay -> checkDelay(section, DELAY, delay));
    return delays;
  }

  private static Duration maxStandbyDelay(Section section) {
    Duration delay = section.duration("max-standby-delay");
    checkDelay(section, "max-standby-delay", delay);
    return delay;
  }

  private static void checkDelay(Section section, String key, Duration delay) {
    if (delay.compareTo(MAX_DELAY) > 0) {
      section.reportError(key, "a delay of at most %dd is expected".formatted(MAX_DELAY.toDays()));
    }
  }

  private static Replication replication(Section section) {
    Duration dropAfter = section.duration("drop-after");
    Replication replication =
        new Replication(
            section.integer("confirmations", 1, MAX_CONFIRMATIONS),
            dropAfter,
            dropSlowAfter(section, dropAfter),
            section.duration("gone-after"),
            section.bytes("maximum-lag"),
            section.duration("patience"),
            section.flag("strict"));
    section.rejectUnknownKeys();
    return replication;
  }

  /**
   * Before 0.7.0, {@code drop-after} limited every wait, so it still does where it is set alone.
   */
  private static Duration dropSlowAfter(Section section, Duration dropAfter) {
    Duration limit = section.duration("drop-slow-after");
    if (section.isDefault("drop-slow-after")) {
      return section.isDefault("drop-after") ? limit : dropAfter;
    }
    if (limit.compareTo(dropAfter) < 0) {
      section.reportError("drop-slow-after", "a duration of at least drop-after is expected");
    }
    return limit;
  }

  /**
   * Reads the timeouts, and adapts the defaults to the values that the operator has set. For
   * example, a shorter lease needs more frequent heartbeats.
   */
  private static Timing timing(Section section, Duration probeDeadline, Fence fence) {
    Duration heartbeat = section.duration("heartbeat-interval");
    Duration lease = section.duration("lease");
    Duration unresponsive = section.duration("unresponsive-after");
    Duration witnessGone = section.duration("witness-gone-after");
    if (section.isDefault("lease")) {
      // The process fence ends all sessions before its lease expires, so adapting would be too
      // late.
      Duration least = fence.kind() == Fence.Kind.PROCESS ? Rules.LONGEST_ADAPTED_LEASE : lease;
      lease = atLeast(least, HEARTBEATS_PER_LEASE, heartbeat);
      if (isAtLeast(witnessGone, 1, section.duration("lease"))) {
        witnessGone = atLeast(witnessGone, 1, lease); // 0.5.0 accepted such a value.
      }
    } else if (section.isDefault("heartbeat-interval")
        && !isAtLeast(lease, HEARTBEATS_PER_LEASE, heartbeat)) {
      heartbeat = Duration.ofMillis(Math.max(1, lease.toMillis() / HEARTBEATS_PER_LEASE));
    }
    if (section.isDefault("unresponsive-after")) {
      unresponsive = atLeast(unresponsive, 2, probeDeadline);
    }
    Timing timing =
        new Timing(
            heartbeat,
            lease,
            section.isDefault("lease"),
            section.durationOrZero("hold"),
            section.duration("handover"),
            section.duration("resign-hold"),
            section.duration("probe-interval"),
            section.duration("down-after"),
            witnessGone,
            unresponsive);
    section.rejectUnknownKeys();
    return timing;
  }

  private static Duration atLeast(Duration whole, int times, Duration part) {
    return isAtLeast(whole, times, part) ? whole : Duration.ofNanos(times * part.toNanos());
  }

  private static PostgresSettings postgres(
      Section section,
      int port,
      String synchronousCommit,
      Duration replayPatience,
      ImpliedSettings implied,
      Duration probeDeadline,
      Fence fence,
      PostgresSettings.Remote remote,
      Tls tls,
      ConnectionTimeouts timeouts) {
    PostgresSettings postgres =
        new PostgresSettings(
            section.path("binaries"),
            DataLocation.of(section.path("data-directory")),
            port,
            section.path("secrets"),
            section.path("trigger-file"),
            implied.synchronousCommit(synchronousCommit),
            replayPatience,
            probeDeadline,
            section.duration("stop-deadline"),
            section.duration("backup-overdue-after"),
            section.integer("clone-limit", 0, 1000),
            section.flag("analyze-after-promotion"),
            section.flag("reindex-after-adoption"),
            switch (fence.kind()) {
              case NFTABLES -> true;
              case PROCESS -> false;
            },
            clients(section),
            remote,
            implied.addedTo(own(section.texts("settings"))),
            tls,
            timeouts);
    section.rejectUnknownKeys();
    return postgres;
  }

  private static PostgresSettings.Clients clients(Section section) {
    List<String> networks =
        section.texts(
            "clients",
            HostLine::isNetwork,
            "a list of networks is expected, such as [\"10.0.0.0/8\", \"fd00::/8\"]");
    List<String> lines =
        section.texts(
            "hba",
            HostLine::isValid,
            "a list of pg_hba.conf lines is expected, each of the form host DATABASE USER"
                + " ADDRESS METHOD");
    List<String> maps =
        section.texts(
            "ident",
            IdentLine::isValid,
            "a list of pg_ident.conf lines is expected, each of the form MAP SYSTEM-USER ROLE,"
                + " with a map name other than regent");
    return new PostgresSettings.Clients(
        networks,
        lines,
        maps,
        certificate(section),
        new ImageVariables(System.getenv()).admitSuperuser());
  }

  private static Optional<PostgresSettings.Certificate> certificate(Section section) {
    String file = section.text("ssl-cert-file");
    String key = section.text("ssl-key-file");
    return file.isEmpty() && key.isEmpty()
        ? Optional.empty()
        : Optional.of(
            new PostgresSettings.Certificate(
                section.path("ssl-cert-file"), section.path("ssl-key-file")));
  }

  private static Map<String, String> own(Map<String, String> written) {
    written.replaceAll(
        (name, value) ->
            name.toLowerCase(Locale.ROOT).endsWith("_command")
                ? SingleQuotes.removedFromCommand(value)
                : SingleQuotes.removed(value));
    return written;
  }

  private static Path witness(Section section) {
    Path directory = section.path("directory");
    section.rejectUnknownKeys();
    return directory;
  }

  private static Fence fence(Section section) {
    Fence fence =
        new Fence(
            section.choice("kind", Fence.Kind.values()),
            section.text("nft", ".*\\S.*", "the path or name of the nft program is expected"),
            section.integer("primary-port", 0, 65_535),
            Optional.of(section.text("virtual-address", IPV4, "an IPv4 address is expected"))
                .filter(address -> !address.isEmpty()));
    if (fence.kind() == Fence.Kind.PROCESS && fence.primaryPort() > 0) {
      section.reportError(
          "primary-port", "this requires kind = nftables, because the firewall opens the port");
    }
    if (fence.kind() == Fence.Kind.PROCESS && fence.virtualAddress().isPresent()) {
      section.reportError(
          "virtual-address",
          "this requires kind = nftables, because an unprivileged node cannot add an IP address");
    }
    section.rejectUnknownKeys();
    return fence;
  }

  private static Management management(Section section, ConfiguredMembers members) {
    Management management =
        new Management(
            section.text("host", ConfiguredMembers.HOST, ADDRESS),
            members.me().managementPort(),
            section.integer("health-port", 0, 65_535),
            section.path("token-file"),
            section.choice("reading", Reading.values()),
            members.pages());
    Member me = members.me();
    List<Integer> own = List.of(me.port(), me.ringPort(), me.managementPort(), me.postgresPort());
    if (management.healthPort() != 0 && own.contains(management.healthPort())) {
      section.reportError("health-port", "the member already uses this port: choose another one");
    }
    // This key is only validated here. It can be reloaded, so SettingsInForce holds its value.
    section.texts(
        "former-operators",
        name -> name.matches(ConfiguredMembers.NAME),
        "a list of certificate names is expected, such as [alice, bob]");
    section.rejectUnknownKeys();
    return management;
  }

  private static Tls tls(Section section, Path witness) {
    Tls tls = new Tls(section.flag("enabled"), section.path("folder"), witness.resolve(Tls.SPARE));
    section.rejectUnknownKeys();
    return tls;
  }

  private static Hooks hooks(Section section) {
    Duration deadline = section.duration("deadline");
    Map<String, String> hooks = new HashMap<>();
    for (String kind : HOOKS) {
      String hook = SingleQuotes.removedFromCommand(section.text(kind));
      if (!hook.isBlank()) {
        hooks.put(kind, hook);
      }
    }
    section.rejectUnknownKeys();
    return new Hooks(deadline, hooks);
  }

  /** Commits must stop waiting for replay before the standby would leave the in-sync set. */
  private static Duration replayPatience(Duration dropAfter) {
    return Durations.min(dropAfter.dividedBy(2), Duration.ofMillis(500));
  }
}
