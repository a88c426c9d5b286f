package dev.regent.node.addon.upgrade.after;

import dev.regent.node.api.ServerContext;
import dev.regent.node.disk.Durable;
import dev.regent.node.jobs.Job;
import dev.regent.node.jobs.LongJob;
import dev.regent.node.postgres.background.PsqlSession;
import dev.regent.node.postgres.programs.Commands;
import dev.regent.node.postgres.sql.AllDatabases;
import dev.regent.node.postgres.sql.OwnTransactions;
import dev.regent.node.postgres.sql.PersistentSession;
import dev.regent.node.postgres.sql.Session;
import dev.regent.node.postgres.sql.Sessions;
import dev.regent.node.runtime.Failures;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.sql.SQLException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Completes a major upgrade while clients are connected: updates extensions and collects planner
 * statistics. A marker file stays in the data directory until this is done, so that a new primary
 * resumes the work after a failover.
 */
public final class AfterUpgrade {
  public static final String MARK = "regent.upgraded";

  private static final Logger LOG = LoggerFactory.getLogger(AfterUpgrade.class);
  private static final Duration TIMEOUT = Duration.ofSeconds(10);

  private static final String OUTDATED =
      """
      select oid, quote_ident(name) from pg_available_extensions join pg_extension on extname = name
        where installed_version <> default_version order by name""";

  private final Path data;

  private final Sessions sessions;
  private final Commands programs;
  private final PersistentSession maintenanceSession;
  private final OwnTransactions ownTransactions;
  private final FirstWrite firstWrite;
  private final RemainingWork remainingWork;

  /** A retry for a locked database skips these databases. */
  private final Set<String> finished = new HashSet<>();

  private final LongJob job =
      new LongJob("after-upgrade", new Job("collecting statistics after the upgrade", this::work));

  public AfterUpgrade(ServerContext server, FirstWrite firstWrite) {
    this.data = server.folder().data;
    this.sessions = server.sessions();
    this.programs = server.versions().commands();
    this.maintenanceSession = server.maintenanceSession();
    this.ownTransactions = server.ownTransactions();
    this.firstWrite = firstWrite;
    this.remainingWork = new RemainingWork(server);
  }

  /** Requests the work if this is the primary and the marker file exists. */
  public void keep() throws SQLException, IOException, InterruptedException {
    boolean marked = isPending();
    if ((!marked && !firstWrite.isOpen())
        || maintenanceSession.ask("select pg_is_in_recovery()", Session.Reader::text).equals("t")) {
      return;
    }
    var unused =
        firstWrite.scanAndCheckUnwritten(); // Scan the WAL now, before PostgreSQL recycles it.
    if (marked) {
      job.request();
    }
  }

  public boolean isPending() {
    return Files.exists(data.resolve(MARK));
  }

  public LongJob job() {
    return job;
  }

  private void work() throws InterruptedException {
    if (!isPending()) {
      return;
    }
    try {
      long begin = System.nanoTime();
      List<String> databases = new ArrayList<>(new AllDatabases(sessions).names());
      databases.removeAll(finished);
      SQLException postponed = null;
      Statistics statistics = new Statistics(sessions, programs);
      List<Step> steps =
          List.of(
              this::updateExtensions,
              statistics::collectRough,
              statistics::collectFull,
              statistics::collectLocked);
      for (Step step : steps) {
        for (String database : List.copyOf(databases)) {
          try {
            step.run(database);
          } catch (SQLException e) { // One database must not keep the others waiting.
            databases.remove(database);
            if (Session.isTemporary(e)) {
              postponed =
                  new SQLException(
                      "in the database %s: %s".formatted(database, Session.reason(e)), e);
            } else {
              giveUp(database, e);
            }
          }
        }
      }
      finished.addAll(databases);
      if (postponed != null) {
        throw postponed;
      }
      remainingWork.recordFailures();
      Durable.delete(data.resolve(MARK));
      finished.clear();
      LOG.info(
          "finished updating extensions and collecting statistics after the upgrade, in {} s",
          Duration.ofNanos(System.nanoTime() - begin).toSeconds());
    } catch (SQLException | IOException e) {
      LOG.warn(
          "queries may be slow after the upgrade, because statistics are missing; trying again: {}",
          Failures.describe(e));
    }
  }

  /** One step of the work. Each step runs in every database before the next step begins. */
  private interface Step {
    void run(String database) throws SQLException, IOException, InterruptedException;
  }

  private void giveUp(String database, SQLException failure) {
    finished.add(database);
    LOG.warn(
        "cannot work in the database {} after the upgrade, so its queries may be slow: {}."
            + " Update its extensions, and run ANALYZE in it",
        database,
        Session.reason(failure));
  }

  /** An update script may run the code of a table's owner, and may rewrite large tables. */
  private void updateExtensions(String database)
      throws SQLException, IOException, InterruptedException {
    List<List<String>> extensions;
    try (Session session = new AllDatabases(sessions).openUnlessLocked(database, TIMEOUT)) {
      extensions = session.rows(OUTDATED);
    }
    for (List<String> extension : extensions) {
      String name = extension.getLast();
      try (PsqlSession psql =
          new PsqlSession(sessions, programs, database, Sessions.MAINTENANCE_NAME, () -> {})) {
        psql.run("set lock_timeout = '5s'; begin");
        ownTransactions.announce(Long.parseLong(psql.text("select pg_current_xact_id()")));
        psql.runSelected(
            "select format('alter extension %I update', extname) from pg_extension where oid = "
                + extension.getFirst());
        psql.run("commit");
        LOG.info("updated the extension {} in the database {}", name, database);
      } catch (SQLException e) {
        if (PersistentSession.hasEnded(e)) {
          throw e;
        }
        LOG.warn(
            "could not update the extension {} in the database {}: {}. Run in that database:"
                + " ALTER EXTENSION {} UPDATE",
            name,
            database,
            Session.reason(e),
            name);
      }
    }
  }
}
