package dev.regent.node.instance.server;

import dev.regent.node.disk.VersionFile;
import dev.regent.node.instance.api.PendingSetting;
import dev.regent.node.instance.catalog.Caveats;
import dev.regent.node.instance.inspection.Inspection;
import dev.regent.node.instance.process.Postmaster;
import dev.regent.node.postgres.config.Configuration;
import dev.regent.node.postgres.config.HostAuthentication;
import dev.regent.node.postgres.config.LastStart;
import dev.regent.node.postgres.config.OfflineSettings;
import dev.regent.node.postgres.directory.ControlFile;
import dev.regent.node.postgres.directory.DataFolder;
import dev.regent.node.postgres.programs.Commands;
import dev.regent.node.postgres.sql.Session;
import dev.regent.node.postgres.sql.Sessions;
import dev.regent.node.postgres.values.DataDirectory;
import dev.regent.node.postgres.values.PostgresException;
import dev.regent.node.settings.PostgresSettings;
import dev.regent.node.settings.ServerCertificate;
import java.io.IOException;
import java.sql.SQLException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;

/** Applies changed settings to a running server and reports those that need a restart. */
public final class Reconfiguration {
  private static final Duration TIMEOUT = Duration.ofSeconds(2);

  /**
   * Selects settings that PostgreSQL rejects, except those that only need a restart. For a setting
   * that was removed from the file, the {@code name} column of {@code pg_file_settings} is null, so
   * the query looks for the name in the error message.
   */
  private static final String REFUSED =
      """
      select string_agg(concat_ws(': ', name, error), ', ') from pg_file_settings file
        where error is not null and not exists(
          select from pg_settings where pending_restart and (
            lower(name) = lower(file.name)
            or file.name is null and file.error like format('parameter "%s" %%', name)))""";

  /**
   * Selects settings that need a restart. PostgreSQL also sets {@code pending_restart} for a
   * setting that was added and then removed again, although its default is still in effect. The
   * query excludes such settings.
   */
  private static final String PENDING =
      """
      select name, current_setting(name) as value, source = 'command line' as given
        from pg_settings
        where pending_restart and (
          exists(select from pg_file_settings file where lower(file.name) = lower(pg_settings.name))
          or source = 'configuration file' and setting is distinct from boot_val)
        order by name""";

  private final DataFolder folder;
  private final Configuration configuration;
  private final Commands commands;
  private final Postmaster postmaster;
  private final HbaClientAccess admission;
  private final Sessions sessions;
  private final Reload reload;
  private final SettingsTrial trial;
  private long readings;

  public Reconfiguration(
      DataFolder folder,
      Configuration configuration,
      Commands commands,
      Postmaster postmaster,
      HbaClientAccess admission,
      Sessions sessions,
      Reload reload,
      SettingsTrial trial) {
    this.folder = folder;
    this.configuration = configuration;
    this.commands = commands;
    this.postmaster = postmaster;
    this.admission = admission;
    this.sessions = sessions;
    this.reload = reload;
    this.trial = trial;
  }

  /**
   * Applies new settings, and returns those that the server does not use yet. If this fails,
   * nothing has changed.
   */
  public List<PendingSetting> to(PostgresSettings next) throws Exception {
    PostgresSettings before = configuration.settings();
    validate(next);
    try {
      List<PendingSetting> pending = use(next);
      requireReadable();
      configuration.setAside("");
      boolean isComplete =
          pending.stream().noneMatch(PendingSetting::restart)
              && postmaster.tlsReloadFailure().isEmpty();
      if (postmaster.runs() && isComplete) {
        // A later start may fall back to these settings, because the server accepts them.
        new LastStart(folder.data).remember(next);
      }
      return pending;
    } catch (Exception e) {
      try {
        use(before);
      } catch (Exception again) {
        // A failure to restore the old settings is harmless, because each start generates the files
        // again.
        e.addSuppressed(again);
      }
      throw e;
    }
  }

  /**
   * Throws if the settings cannot be used, and changes nothing.
   *
   * @return whether PostgreSQL has tested them
   */
  public boolean validate(PostgresSettings next) throws Exception {
    PostgresSettings before = configuration.settings();
    Configuration.check(next);
    rejectIneffectiveLines(before, next);
    OfflineSettings offline = new OfflineSettings(commands, folder.data);
    // Settings cannot be tested before the first clone.
    boolean canTest = VersionFile.existsIn(folder.data);
    for (Map.Entry<String, String> configured : next.own().entrySet()) {
      if (canTest && !configured.getValue().equals(before.own().get(configured.getKey()))) {
        offline.require(configured.getKey(), configured.getValue());
      }
    }
    Optional<PostgresSettings.Certificate> certificate = next.clients().certificate();
    if (certificate.isPresent()) {
      ServerCertificate.read(certificate.get());
    }
    if (canTest && (certificate.isPresent() || !next.own().equals(before.own()))) {
      // The running server can test the login itself, unless the next one loads other libraries.
      boolean testsLogin =
          postmaster.acceptsConnections()
              && values(next, List.of("shared_preload_libraries"))
                  .equals(values(before, List.of("shared_preload_libraries")));
      Optional<String> objection = testsLogin ? trial.startObjection(next) : trial.objection(next);
      if (objection.isPresent()) {
        throw new PostgresException(
            "PostgreSQL would not start with these settings: " + objection.get());
      }
    }
    requireLogin(before, next);
    return canTest;
  }

  /**
   * Tests new session libraries on the running server. The trial assumes a restart, but these
   * settings apply at once, before a new {@code shared_preload_libraries} does.
   */
  private void requireLogin(PostgresSettings before, PostgresSettings next) {
    Map<String, String> libraries = values(next, OfflineSettings.SESSION_LIBRARIES);
    if (before.own().entrySet().containsAll(libraries.entrySet())
        || !postmaster.acceptsConnections()) {
      return;
    }
    try {
      sessions.logInWith(libraries, TIMEOUT);
    } catch (SQLException e) {
      throw new PostgresException(
          "PostgreSQL accepts no login with this %s: %s"
              .formatted(String.join(" and ", libraries.keySet()), Session.reason(e)),
          e);
    }
  }

  private static Map<String, String> values(PostgresSettings settings, List<String> names) {
    Map<String, String> values = new HashMap<>(settings.own());
    values.keySet().removeIf(name -> !names.contains(name.toLowerCase(Locale.ROOT)));
    return values;
  }

  /** Returns why the running server would not start again; empty if it would, or if none runs. */
  public Optional<String> startObstacle() throws IOException, InterruptedException {
    if (!postmaster.runs()) {
      return Optional.empty();
    }
    Optional<String> damage = new Inspection(folder).damage().map(DataDirectory.Damaged::reason);
    return damage.isPresent() ? damage : trial.startObjection(configuration.settings());
  }

  /** Returns the configured settings that the running server does not use yet. */
  public List<PendingSetting> pending() throws Exception {
    if (!postmaster.acceptsConnections()) {
      return List.of();
    }
    try (Session session = sessions.open(TIMEOUT)) {
      return pending(session, ControlFile.of(folder.data).limits());
    }
  }

  /**
   * Rejects {@code hba} lines that cannot take effect. Only new lines are checked, so that a line
   * that was already there when the node started does not block a reload.
   */
  private static void rejectIneffectiveLines(PostgresSettings before, PostgresSettings next) {
    for (String line : next.clients().lines()) {
      Optional<String> objection = HostAuthentication.objection(line);
      if (objection.isPresent() && !before.clients().lines().contains(line)) {
        throw new PostgresException(objection.get());
      }
    }
  }

  /** Puts {@code synchronous_commit = remote_write} into effect (S4). */
  public void relyOnMemory() throws Exception {
    configuration.relyOnMemory(true);
    try {
      use(configuration.settings());
    } catch (Exception e) {
      configuration.relyOnMemory(false); // This will be tried again.
      throw e;
    }
  }

  private List<PendingSetting> use(PostgresSettings settings) throws Exception {
    String reading = Long.toString(++readings);
    Optional<Map<String, Integer>> limits =
        admission.exclusively(
            () -> {
              configuration.use(settings);
              return postmaster.runs() ? Optional.of(generate(reading)) : Optional.empty();
            });
    List<PendingSetting> pending =
        // If no server runs, the next start reads the settings.
        limits.isPresent() ? reload(reading, limits.get()) : List.of();
    admission.rewrite();
    return pending;
  }

  /**
   * Fails if PostgreSQL cannot read pg_hba.conf. The running server would keep its old lines, and
   * the next start would fail.
   */
  private void requireReadable() throws Exception {
    if (!postmaster.acceptsConnections()) {
      return;
    }
    try (Session session = sessions.open(TIMEOUT)) {
      String unreadable = Caveats.unreadableLines(session);
      if (!unreadable.isEmpty()) {
        throw new PostgresException("PostgreSQL cannot read pg_hba.conf, " + unreadable);
      }
      String maps = Caveats.unreadableMaps(session);
      if (!maps.isEmpty()) {
        throw new PostgresException("PostgreSQL cannot read pg_ident.conf, " + maps);
      }
    }
  }

  private Map<String, Integer> generate(String reading) throws IOException, InterruptedException {
    if (!postmaster.acceptsConnections()) {
      throw new PostgresException("PostgreSQL accepts no connections yet");
    }
    Map<String, Integer> limits = ControlFile.of(folder.data).limits();
    int version = new Inspection(folder).present().majorVersion();
    configuration.generateSettings(folder.data, version, limits, reading);
    return limits;
  }

  private List<PendingSetting> reload(String reading, Map<String, Integer> limits)
      throws Exception {
    reload.until(Configuration.READING, reading);
    try (Session session = sessions.open(TIMEOUT)) {
      String refused = session.text(REFUSED);
      if (!refused.isEmpty()) {
        throw new PostgresException("PostgreSQL does not accept " + refused);
      }
      return pending(session, limits);
    }
  }

  private List<PendingSetting> pending(Session session, Map<String, Integer> limits)
      throws SQLException, IOException {
    List<PendingSetting> pending = new ArrayList<>();
    List<String> slots = configuration.slotsThatKeepWalLevel(folder.data);
    if (!slots.isEmpty()) {
      pending.add(
          new PendingSetting(
              "wal_level",
              "logical, which %s: %s"
                  .formatted(
                      slots.size() == 1 ? "this slot needs" : "these slots need",
                      String.join(", ", slots)),
              false));
    }
    int version = session.majorVersion();
    Map<String, Integer> tooHigh = configuration.limitsToLower(limits);
    for (Map.Entry<String, Integer> limit : tooHigh.entrySet()) {
      pending.add(
          LowerLimits.isPreventedBySlots(folder.data, version)
              ? new PendingSetting(
                  limit.getKey(),
                  limit.getValue() + " while logical replication slots exist",
                  false)
              : new PendingSetting(limit.getKey(), session.text("show " + limit.getKey()), true));
    }
    session.ask(
        PENDING,
        rows -> {
          while (rows.next()) {
            String name = rows.getString("name");
            String value = rows.getString("value");
            // unix_socket_directories is set on the command line, where it also lists the node's
            // own directory, so it never equals the configured value. No restart is needed if the
            // command-line value already contains the operator's directories.
            String configured = configuration.settings().own().getOrDefault(name, "");
            if (!tooHigh.containsKey(name)
                && (!rows.getBoolean("given") || !value.contains(configured))) {
              pending.add(new PendingSetting(name, value, true));
            }
          }
          return true;
        });
    return pending;
  }
}
