package dev.regent.node.addon.upgrade.after;

import dev.regent.node.api.ServerContext;
import dev.regent.node.disk.Durable;
import dev.regent.node.jobs.Job;
import dev.regent.node.jobs.LongJob;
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
import java.util.List;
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
      select quote_ident(name), installed_version, default_version from pg_available_extensions
        where installed_version <> default_version order by name""";

  private final Path data;

  private final Sessions sessions;
  private final PersistentSession maintenanceSession;
  private final OwnTransactions ownTransactions;
  private final FirstWrite firstWrite;
  private final RemainingWork remainingWork;
  private final LongJob job =
      new LongJob("after-upgrade", new Job("collecting statistics after the upgrade", this::work));

  public AfterUpgrade(ServerContext server, FirstWrite firstWrite) {
    this.data = server.folder().data;
    this.sessions = server.sessions();
    this.maintenanceSession = server.maintenanceSession();
    this.ownTransactions = server.ownTransactions();
    this.firstWrite = firstWrite;
    this.remainingWork = new RemainingWork(server);
  }

  /** Requests the work if this is the primary and the marker file exists. */
  public void keep() throws SQLException, IOException, InterruptedException {
    boolean marked = Files.exists(data.resolve(MARK));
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

  public LongJob job() {
    return job;
  }

  private void work() {
    if (!Files.exists(data.resolve(MARK))) {
      return;
    }
    try {
      long begin = System.nanoTime();
      List<String> databases = new AllDatabases(sessions).names();
      Statistics statistics = new Statistics();
      List<Step> steps =
          List.of(
              this::updateExtensions,
              Statistics::collectRough,
              statistics::collectFull,
              statistics::collectLocked);
      for (Step step : steps) {
        for (String database : databases) {
          try (Session session = sessions.open(database, TIMEOUT)) {
            step.run(session, database);
          }
        }
      }
      remainingWork.recordFailures();
      Durable.delete(data.resolve(MARK));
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
    void run(Session session, String database) throws SQLException, IOException;
  }

  private void updateExtensions(Session session, String database) throws SQLException, IOException {
    session.timeout(Duration.ZERO); // An update script may rewrite large tables.
    session.run("set lock_timeout = '5s'");
    for (List<String> extension : session.ask(OUTDATED, Session.Reader::texts)) {
      String update = "alter extension %s update".formatted(extension.getFirst());
      try {
        ownTransactions.run(session, List.of(update));
        LOG.info("updated the extension {} in the database {}", extension, database);
      } catch (SQLException e) {
        LOG.warn(
            "could not update the extension {} in the database {}: {}. Run in that database: {}",
            extension,
            database,
            Session.reason(e),
            update);
      }
    }
  }
}
