package dev.regent.node.postgres.sorting;

import dev.regent.node.jobs.Job;
import dev.regent.node.jobs.LongJob;
import dev.regent.node.postgres.background.YieldingSession;
import dev.regent.node.postgres.config.HostAuthentication;
import dev.regent.node.postgres.programs.Commands;
import dev.regent.node.postgres.sql.AllDatabases;
import dev.regent.node.postgres.sql.PersistentSession;
import dev.regent.node.postgres.sql.Session;
import dev.regent.node.postgres.sql.Sessions;
import dev.regent.node.runtime.Deadline;
import dev.regent.node.runtime.Failures;
import java.io.IOException;
import java.nio.file.Path;
import java.sql.SQLException;
import java.time.Duration;
import java.util.HashSet;
import java.util.Set;
import java.util.function.BooleanSupplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Rebuilds the text indexes of an adopted database in the background if the collation versions on
 * this machine differ from those on the database's previous machine. The pending work is recorded
 * in the database, so that a new primary resumes it after a failover.
 */
public final class TextIndexes {
  private static final Logger LOG = LoggerFactory.getLogger(TextIndexes.class);
  private static final Duration TIMEOUT = Duration.ofSeconds(10);

  /** The delay before a failed or interrupted rebuild is retried. */
  private static final Duration RETRY_DELAY = Duration.ofMinutes(1);

  /** After this many attempts on all primaries together, the doctor's report remains. */
  static final int MAX_ATTEMPTS = 10;

  /** The limit for one index doubles with each attempt, so a slow one only delays the others. */
  private static final Duration FIRST_LIMIT = Duration.ofHours(1);

  /** Clients need the other cores. */
  private static final String SESSION_SETTINGS =
      "set max_parallel_maintenance_workers = 0; set application_name = "
          + Sessions.MAINTENANCE_NAME;

  private static final String SETTING = "regent.text_indexes";

  /** The statement that records that the indexes of all databases have to be checked. */
  public static final String REQUEST = recording("to check");

  /** The statement that records that the check is complete. */
  public static final String DONE =
      "alter database %s reset %s".formatted(HostAuthentication.MEMBERS_DATABASE, SETTING);

  private static final String REQUESTED =
      """
      select not pg_is_in_recovery() and exists(select from pg_db_role_setting, unnest(setconfig) each
        where starts_with(each, '%s='))"""
          .formatted(SETTING);

  private static final String ATTEMPTS =
      """
      select coalesce(max(substring(each from '[0-9]+$')), '0') from pg_db_role_setting, unnest(setconfig) each
        where setrole = 0 and starts_with(each, '%s=')"""
          .formatted(SETTING);

  private final Path data;
  private final Sessions sessions;
  private final Commands programs;
  private final PersistentSession maintenanceSession;
  private final BooleanSupplier adopted;
  private final BooleanSupplier isEnabled;
  private final Set<String> rebuilt = new HashSet<>();
  private volatile String progress = "";
  private final LongJob job =
      new LongJob("text-indexes", new Job("checking the text indexes", this::rebuild));
  private volatile @Nullable Session open;
  private final Deadline retry = Deadline.expired(RETRY_DELAY);

  /**
   * Creates the job without starting it.
   *
   * @param adopted whether this data directory, or the one that it was cloned from, was adopted
   */
  public TextIndexes(
      Path data,
      Sessions sessions,
      Commands programs,
      PersistentSession maintenanceSession,
      BooleanSupplier adopted,
      BooleanSupplier isEnabled) {
    this.data = data;
    this.sessions = sessions;
    this.programs = programs;
    this.maintenanceSession = maintenanceSession;
    this.adopted = adopted;
    this.isEnabled = isEnabled;
  }

  /** Requests the rebuild if this is the primary and a check is pending. */
  public void keep() throws SQLException, IOException, InterruptedException {
    if (isDue()) {
      job.request();
    }
  }

  public LongJob job() {
    return job;
  }

  /** Describes the work for the status; empty if there is none. */
  public String progress() {
    return progress;
  }

  private static String recording(String state) {
    return "alter database %s set %s = '%s'"
        .formatted(HostAuthentication.MEMBERS_DATABASE, SETTING, state);
  }

  private boolean isDue() throws SQLException, IOException, InterruptedException {
    return adopted.getAsBoolean() && retry.hasPassed() && maintenanceSession.isTrue(REQUESTED);
  }

  /** Interrupts the rebuild before a shutdown. May be called from any thread. */
  public void interrupt() {
    Session current = open;
    if (current != null) {
      retry.renew();
      current.abort();
    }
  }

  private void rebuild() throws InterruptedException {
    try {
      if (!isDue()) {
        return;
      }
      int attempts = Integer.parseInt(maintenanceSession.rows(ATTEMPTS).getFirst().getFirst());
      if (attempts >= MAX_ATTEMPTS || !isEnabled.getAsBoolean()) {
        LOG.warn(
            "the text indexes are not rebuilt, because {}, so queries may miss rows if a collation"
                + " has changed: run regent doctor, and the statements that it prints",
            attempts >= MAX_ATTEMPTS
                ? attempts + " attempts have not finished"
                : "postgres.reindex-after-adoption is off");
        finish();
        return;
      }
      // The attempt is counted before it begins, because a statement may crash the server.
      maintenanceSession.run(recording("attempt " + (attempts + 1)));
      Duration limit = FIRST_LIMIT.multipliedBy(1L << attempts);
      SQLException failure = null;
      for (String database : maintenanceSession.use(AllDatabases::namesIn)) {
        try (Session session = new AllDatabases(sessions).openUnlessLocked(database, TIMEOUT);
            YieldingSession writer =
                new YieldingSession(sessions, programs, SESSION_SETTINGS, this::isWanted)) {
          open = session;
          new IndexRebuild(session, writer, database, data, limit, rebuilt, this::report).run();
        } catch (SQLException e) {
          if (Session.isTemporary(e) && !AllDatabases.LOCKED.equals(e.getSQLState())) {
            throw e;
          }
          failure =
              new SQLException("in the database %s: %s".formatted(database, Session.reason(e)), e);
        } finally {
          open = null;
          progress = "";
        }
      }
      if (failure != null) {
        throw failure;
      }
      finish();
    } catch (SQLException | IOException e) {
      retry.renew();
      LOG.warn(
          "could not check the text indexes for collation changes, so queries may miss"
              + " rows; retrying in {} s: {}",
          RETRY_DELAY.toSeconds(),
          Failures.describe(e));
    }
  }

  private boolean isWanted() {
    return retry.hasPassed() && isEnabled.getAsBoolean();
  }

  private void report(int remaining) throws SQLException {
    if (!isWanted()) {
      throw new SQLException("the rebuild was stopped");
    }
    progress = "rebuilding text indexes, %d left in this database".formatted(remaining);
  }

  private void finish() throws SQLException, IOException, InterruptedException {
    maintenanceSession.run(DONE);
    rebuilt.clear();
  }
}
