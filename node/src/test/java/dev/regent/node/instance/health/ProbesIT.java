package dev.regent.node.instance.health;

import static org.assertj.core.api.Assertions.assertThat;

import dev.regent.core.values.Health;
import dev.regent.node.instance.JdbcPostgres;
import dev.regent.node.instance.TestMember;
import dev.regent.node.postgres.programs.Processes;
import dev.regent.node.postgres.sql.Session;
import dev.regent.node.postgres.sql.WalWrite;
import dev.regent.testing.Await;
import dev.regent.testing.NeedsPostgres;
import java.nio.file.Path;
import java.sql.SQLException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * A server that is full, locked or has one hung process is alive. A suspended postmaster is not.
 */
@NeedsPostgres
class ProbesIT {
  /** This is long enough for more than two checks of an open session. */
  private static final Duration LONG = Duration.ofMillis(2500);

  private static final Duration POLL_INTERVAL = Duration.ofMillis(100);
  private static final Duration TIMEOUT = Duration.ofSeconds(30);

  private static final String EACH =
      "select pid from pg_stat_activity where application_name = 'regent' and pid <> pg_backend_pid()";

  private static final String OTHERS =
      "select coalesce(string_agg(pid::text, ' '), '') from (%s) others".formatted(EACH);

  @TempDir Path folder;

  @Test
  void theProbeTellsALiveServerFromASuspendedOne() throws Exception {
    Map<String, String> own = Map.of("max_connections", "30", "update_process_title", "off");
    try (TestMember one = TestMember.member("one", folder, own).asFirstPrimary();
        Session operator = one.superuser()) {
      operator.run("alter role all set update_process_title = off");
      staysWell(one, "idle");

      String before = operator.text("select pg_current_wal_flush_lsn()");
      WalWrite.flush(operator);
      assertThat(operator.text("select pg_current_wal_flush_lsn()"))
          .as("on the disk when it returns")
          .isNotEqualTo(before);

      operator.run("begin");
      operator.run("lock table pg_authid, pg_database, pg_proc in access exclusive mode");
      staysWell(one, "catalogs are locked, and nobody can log in");
      operator.text("select pg_terminate_backend(pid) from (%s) others".formatted(EACH));
      assertThat(comesTo(one.postgres, Health.Busy.class)).isTrue();
      for (int probe = 0; probe < 4; probe++) {
        assertThat(one.ask("probe", one.postgres.diagnostics().probe()))
            .as("nor has the node a session from before")
            .isInstanceOf(Health.Busy.class);
      }
      operator.run("rollback");
      assertThat(comesTo(one.postgres, Health.Well.class)).isTrue();

      for (String pid : operator.text(OTHERS).split(" ", -1)) {
        Processes.signal("STOP", Long.parseLong(pid));
      }
      staysWell(one, "the processes that it asked are stopped");

      List<Session> crowd = new ArrayList<>();
      try {
        fill(one, crowd);
        staysWell(one, "the connection table is full");
        fill(one, crowd); // The login probe may have held a connection during the first attempt.
        JdbcPostgres without = one.reborn();
        assertThat(comesTo(without, Health.Busy.class))
            .as("who has no session is told so")
            .isTrue();
      } finally {
        crowd.forEach(Session::close);
      }

      long postmaster = Processes.postmaster(one.settings.dataDirectory());
      Processes.signal("STOP", postmaster);
      // The signal takes effect only when the postmaster is next scheduled.
      new Await(POLL_INTERVAL).until(TIMEOUT, () -> Processes.isStopped(postmaster));
      assertThat(operator.isTrue("select true")).as("old sessions work").isTrue();
      assertThat(one.ask("probe", one.postgres.diagnostics().probe()))
          .isInstanceOf(Health.Stopped.class);
      Processes.signal("CONT", postmaster);
      assertThat(comesTo(one.postgres, Health.Well.class)).as("it goes on").isTrue();
    }
  }

  private static void fill(TestMember one, List<Session> crowd) throws Exception {
    while (true) {
      try {
        crowd.add(one.superuser());
      } catch (SQLException e) {
        assertThat(e.getSQLState()).isEqualTo("53300");
        return;
      }
    }
  }

  /**
   * Asserts that the server stays healthy over several probes. A single answer may be late on a
   * busy machine.
   */
  private static void staysWell(TestMember one, String situation) throws Exception {
    long later = System.nanoTime() + LONG.toNanos();
    while (System.nanoTime() - later < 0) {
      one.postgres.diagnostics().probe().toCompletableFuture().join();
      Thread.sleep(POLL_INTERVAL);
    }
    assertThat(comesTo(one.postgres, Health.Well.class)).as(situation).isTrue();
  }

  private static boolean comesTo(JdbcPostgres postgres, Class<? extends Health> kind)
      throws Exception {
    return new Await(POLL_INTERVAL)
        .holdsWithin(
            TIMEOUT,
            () -> kind.isInstance(postgres.diagnostics().probe().toCompletableFuture().join()));
  }
}
