package dev.regent.node.instance.replication;

import static org.assertj.core.api.Assertions.assertThat;

import dev.regent.core.values.ReplicationView;
import dev.regent.node.instance.TestMember;
import dev.regent.node.postgres.sql.Session;
import dev.regent.node.postgres.values.Upstream;
import dev.regent.node.settings.PostgresSettings;
import dev.regent.node.settings.PostgresSettingsBuilder;
import dev.regent.protocol.FreePorts;
import dev.regent.protocol.values.Epoch;
import dev.regent.protocol.values.Position;
import dev.regent.testing.Area;
import dev.regent.testing.Await;
import dev.regent.testing.NeedsPostgres;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.Statement;
import java.time.Duration;
import java.util.concurrent.Callable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests a standby in another site that replays WAL with a delay of one hour. */
@NeedsPostgres
@Area("postgres")
class ReplayDelayIT {
  private static final Duration LIMIT = Duration.ofMinutes(1);
  private static final Duration POLL_INTERVAL = Duration.ofMillis(50);

  @TempDir Path folder;

  @Test
  void keepsItsDelayAcrossABrokenLinkAndARestartUntilItMustCatchUp() throws Exception {
    try (TestMember one = TestMember.primary("one", folder);
        TestMember two = TestMember.member("two", folder).asStandbyOf(one)) {
      createTable(one, two);
      Upstream there = at(one, one.settings.port());
      PostgresSettings later =
          PostgresSettingsBuilder.from(two.settings)
              .remote(new PostgresSettings.Remote(Duration.ofHours(1), ""))
              .build();
      two.ask("configure", two.postgres.settings().configure(later));
      assertThat(look(two).remote().delay()).as("of a primary in the same site").isZero();

      two.ask("follow", two.postgres.replication().follow(there));
      await(() -> isDelayed(two));
      write(one, two);
      assertThat(rows(two)).isEqualTo("0");

      try (Session session = one.superuser()) {
        session.run("select pg_terminate_backend(pid) from pg_stat_replication");
      }
      two.ask("follow nobody", two.postgres.replication().follow(at(one, FreePorts.choose())));
      assertThat(isDelayed(two)).as("delayed while the primary cannot be reached").isTrue();
      assertThat(rows(two)).isEqualTo("0");

      two.ask("follow", two.postgres.replication().follow(there));
      await(() -> !look(two).receiving() && look(two).remote().backlog());
      assertThat(rows(two)).as("after a broken link").isEqualTo("0");

      two.ask("stop", two.postgres.server().stop());
      Position end = two.ask("start", two.postgres.server().start());
      await(() -> look(two).remote().backlog());
      assertThat(look(two).position()).as("the unreplayed WAL counts").isEqualTo(end);
      two.ask("follow", two.postgres.replication().follow(there));
      assertThat(isDelayed(two)).isTrue();
      assertThat(rows(two)).as("after a restart").isEqualTo("0");

      one.app("insert into t values (1)");
      two.postgres.replication().catchUp(true);
      await(() -> !isDelayed(two) && rows(two).equals("2"));
      two.postgres.replication().catchUp(false);
      await(() -> isDelayed(two));
      two.ask("follow as before", two.postgres.replication().follow(one.upstream()));
      assertThat(isDelayed(two)).isFalse();
    }
  }

  @Test
  void aPromotionReplaysTheRest() throws Exception {
    try (TestMember one = TestMember.primary("one", folder);
        TestMember two = TestMember.member("two", folder).asStandbyOf(one)) {
      createTable(one, two);
      PostgresSettings later =
          PostgresSettingsBuilder.from(two.settings)
              .remote(new PostgresSettings.Remote(Duration.ofHours(1), ""))
              .build();
      two.ask("configure", two.postgres.settings().configure(later));
      two.ask("follow", two.postgres.replication().follow(at(one, one.settings.port())));
      await(() -> isDelayed(two));
      write(one, two);
      write(one, two);
      assertThat(rows(two)).isEqualTo("0");
      one.ask("power loss", one.postgres.server().kill());
      two.promote(new Epoch(5));
      assertThat(rows(two)).isEqualTo("2");
    }
  }

  private static Upstream at(TestMember primary, int port) {
    return new Upstream(primary.me, "127.0.0.1", port, true, true);
  }

  /**
   * Returns when the standby has the table, because the delay would also hold back its creation.
   */
  private static void createTable(TestMember one, TestMember two) throws Exception {
    one.app("create table t (n int)");
    try (Session session = two.sessions().open("app", LIMIT)) {
      await(() -> session.isTrue("select exists(select from pg_class where relname = 't')"));
    }
  }

  /** Adds a row, and returns when the standby has received it. */
  private static void write(TestMember one, TestMember two) throws Exception {
    one.app("insert into t values (1)");
    try (Session session = one.superuser()) {
      String end = session.text("select pg_current_wal_flush_lsn()");
      await(
          () -> session.isTrue("select flush_lsn >= '%s' from pg_stat_replication".formatted(end)));
    }
    // A new WAL receiver counts only from the second poll that sees it.
    await(() -> look(two).receiving());
  }

  private static ReplicationView look(TestMember standby) throws Exception {
    return standby.ask("look", standby.postgres.replication().poll());
  }

  /** Whether PostgreSQL currently delays replay. A real node polls replication continuously. */
  private static boolean isDelayed(TestMember standby) throws Exception {
    look(standby);
    try (Session session = standby.superuser()) {
      return session.text("show recovery_min_apply_delay").equals("1h");
    }
  }

  private static String rows(TestMember member) throws Exception {
    try (Connection app = member.app();
        Statement statement = app.createStatement()) {
      return Session.Reader.text(statement.executeQuery("select count(*) from t"));
    }
  }

  private static void await(Callable<Boolean> condition) throws Exception {
    new Await(POLL_INTERVAL).until(LIMIT, condition);
  }
}
