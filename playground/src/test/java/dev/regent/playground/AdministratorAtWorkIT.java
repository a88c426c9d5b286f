package dev.regent.playground;

import dev.regent.playground.cluster.Member;
import dev.regent.playground.cluster.Members;
import dev.regent.playground.cluster.Status;
import dev.regent.testing.Area;
import dev.regent.testing.cluster.RunningWriter;
import java.sql.SQLException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.NoSuchElementException;
import java.util.SplittableRandom;
import java.util.function.Function;
import java.util.function.IntPredicate;
import org.junit.jupiter.api.Test;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Runs random administrative statements, and injects a random fault while they run. {@code
 * -Dadministrator.seed=…} and {@code -Dadministrator.minutes=…} change the random sequence.
 */
@OnPlayground(fresh = true)
@Area("failover")
final class AdministratorAtWorkIT {
  private static final Logger LOG = LoggerFactory.getLogger(AdministratorAtWorkIT.class);

  /** This seed begins with a prepared transaction and locked catalogs. */
  private static final long SEED = 193517;

  private static final int FIXED_FAULTS = 5;

  private static final String PREPARE =
      "begin; insert into work values (2); lock table idle in access exclusive mode;"
          + " prepare transaction 'work'";

  private static final String COMMIT = "commit prepared 'work'";

  /** Each of them is undone by {@link #REPAIRS}, or ends with its session or its server. */
  private static final List<String> STATEMENTS =
      List.of(
          "begin; lock table pg_class, pg_attribute, pg_type, pg_proc in access exclusive mode",
          "begin; lock table pg_authid, pg_database in access exclusive mode",
          "begin; insert into work values (1)",
          PREPARE,
          COMMIT,
          "vacuum full pg_attribute",
          "vacuum full pg_authid",
          "reindex system app",
          "drop database postgres with (force)",
          "alter database postgres rename to main",
          "alter database postgres allow_connections false",
          "alter database postgres connection limit 0",
          "alter database template1 allow_connections false",
          "alter database postgres set role app",
          "alter database postgres set default_transaction_read_only = on",
          "alter role regent nologin",
          "alter role regent connection limit 0",
          "alter role regent set role = app",
          "alter role regent set statement_timeout = 1",
          "alter role regent nosuperuser",
          "alter role replicator connection limit 0",
          "revoke pg_monitor from regent",
          "revoke connect on database postgres from public",
          "revoke execute on function pg_reload_conf() from public",
          "create event trigger work on ddl_command_start execute function refuse()",
          "select pg_terminate_backend(pid) from pg_stat_activity where application_name = 'regent'");

  /** Each statement may have nothing to repair. */
  private static final List<String> REPAIRS =
      List.of(
          "rollback prepared 'work'",
          "drop event trigger work",
          "alter database main rename to postgres",
          "create database postgres",
          "alter database postgres allow_connections true connection limit -1",
          "alter database template1 allow_connections true",
          "alter database postgres reset all",
          "grant connect on database postgres to public",
          "grant execute on function pg_reload_conf() to public");

  /** Each function injects a fault into the primary, and returns an action that undoes it. */
  private static final List<Function<Member, Runnable>> FAULTS =
      List.of(
          primary -> {
            primary.kill();
            return primary::start;
          },
          primary -> {
            primary.crashPostgres();
            return () -> {};
          },
          primary -> {
            Members.suspendPostgres(primary);
            return () -> {};
          },
          primary -> {
            primary.freeze();
            return primary::thaw;
          });

  @Test
  void primaryServesAgainAfterPreparedTransactionsAndLockedCatalogs(ProcessCluster cluster)
      throws Exception {
    run(cluster, SEED, faults -> faults < FIXED_FAULTS);
  }

  @Test
  @Area("random-faults")
  void primaryServesAgainWhateverTheDatabasesContain(ProcessCluster cluster) throws Exception {
    long end =
        System.nanoTime() + Duration.ofMinutes(Long.getLong("administrator.minutes", 10)).toNanos();
    run(
        cluster,
        Long.getLong("administrator.seed", System.nanoTime()),
        faults -> System.nanoTime() - end < 0);
  }

  private static void run(ProcessCluster cluster, long seed, IntPredicate continuesAfter)
      throws Exception {
    SplittableRandom dice = new SplittableRandom(seed);
    int faults = 0;
    prepare(cluster);
    try (RunningWriter writer = cluster.write()) {
      do {
        Status before = cluster.awaitRedundant();
        Member primary = cluster.primary();
        List<String> done = new ArrayList<>();
        List<SqlSession> sessions = work(cluster, dice, done);
        int fault = dice.nextInt(FAULTS.size());
        LOG.info("seed {}, fault {}, after {}", seed, fault, done);
        Runnable over = FAULTS.get(fault).apply(primary);
        cluster.await(
            "a primary serves again: seed %d, fault %d, after %s".formatted(seed, fault, done),
            now -> now.servedAfter(before));
        writer.awaitWrites();
        over.run();
        for (SqlSession session : sessions) {
          session.close();
        }
        if (done.lastIndexOf(PREPARE) > done.lastIndexOf(COMMIT)) {
          cluster.await("what was said to be prepared is there", now -> isPrepared(cluster));
        }
        repair(cluster);
      } while (continuesAfter.test(++faults));
      cluster.awaitRedundant();
      writer.finish().assertNothingLost();
    }
  }

  private static void prepare(ProcessCluster cluster) throws SQLException {
    try (SqlSession administrator = administrator(cluster)) {
      administrator.run("create table if not exists work (n int)");
      administrator.run("create table if not exists idle (n int)");
      administrator.run(
          "create or replace function refuse() returns event_trigger language plpgsql"
              + " as $$ begin raise exception 'not now'; end $$");
    }
  }

  /**
   * Some statements fail because others block them. All sessions log in first, because a locked
   * catalog prevents logins.
   */
  private static List<SqlSession> work(
      ProcessCluster cluster, SplittableRandom dice, List<String> done) {
    List<SqlSession> sessions = new ArrayList<>();
    for (int count = dice.nextInt(1, 4); count > 0; count--) {
      sessions.add(administrator(cluster));
    }
    for (SqlSession session : sessions) {
      String statement = STATEMENTS.get(dice.nextInt(STATEMENTS.size()));
      try {
        session.run("set lock_timeout = '1s'");
        session.run(statement);
        done.add(statement);
      } catch (SQLException e) {
        done.add("%s (failed: %s)".formatted(statement, e.getSQLState()));
      }
    }
    return sessions;
  }

  private static boolean isPrepared(ProcessCluster cluster) {
    try (SqlSession administrator = administrator(cluster)) {
      return administrator.text("select count(*) from pg_prepared_xacts").equals("1");
    } catch (SQLException e) {
      return false; // The connection was lost during the statement.
    }
  }

  private static void repair(ProcessCluster cluster) throws SQLException {
    try (SqlSession administrator = administrator(cluster)) {
      for (String statement : REPAIRS) {
        try {
          administrator.run(statement);
        } catch (SQLException e) {
          LOG.debug("nothing to repair: {}", e.getMessage());
        }
      }
    }
  }

  /**
   * Runs in the writers' database, because a session cannot drop its own. On a busy machine a
   * primary occasionally blocks its clients for a moment.
   */
  private static SqlSession administrator(ProcessCluster cluster) {
    List<SqlSession> session = new ArrayList<>();
    cluster.await(
        "an administrator logs in",
        now -> {
          try {
            Member primary = cluster.member(now.primary().orElseThrow());
            session.add(SqlSession.superuser(primary, "app", cluster.processes().passwordFile()));
            return true;
          } catch (SQLException | NoSuchElementException e) {
            return false;
          }
        });
    return session.getFirst();
  }
}
