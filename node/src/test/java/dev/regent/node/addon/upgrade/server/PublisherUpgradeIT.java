package dev.regent.node.addon.upgrade.server;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.regent.node.instance.TestMember;
import dev.regent.node.postgres.sql.Session;
import dev.regent.testing.Area;
import dev.regent.testing.NeedsPostgres;
import java.nio.file.Path;
import java.sql.SQLException;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Upgrades a cluster that has a logical replication slot. */
@NeedsPostgres
@Area("upgrade")
class PublisherUpgradeIT {
  private static final String CONSUME =
      "select pg_replication_slot_advance('cdc', pg_current_wal_flush_lsn())";

  private static final String CHANGES =
      "select string_agg(data, ', ') from pg_logical_slot_get_changes('cdc', null, null)"
          + " where data like 'table%'";

  @TempDir Path folder;

  @Test
  void anUnconfirmedChangeCancelsTheUpgradeAndClientsAreAdmittedAgain() throws Exception {
    Map<String, String> settings = Map.of("wal_level", "logical", "autovacuum", "off");
    try (TestMember one = TestMember.ofVersion(17, "one", folder, settings).asFirstPrimary()) {
      one.app("create table t (n int)");
      run(one, "app", "select pg_create_logical_replication_slot('cdc', 'test_decoding')");
      run(
          one,
          "postgres",
          "create subscription cdc connection 'host=%s' publication p with (connect = false)"
              .formatted(folder));
      run(one, "postgres", "alter subscription cdc enable");
      assertThat(Upgrades.obstacles(one, 18, false))
          .singleElement()
          .asString()
          .contains("another database of this cluster", "cdc in the database postgres");
      run(one, "postgres", "alter subscription cdc disable");
      try (Session session = one.superuser()) {
        assertThat(OwnSubscriptions.internal(session)).isEmpty();
      }
      one.ask("prepare", one.postgres.directory().prepareUpgrade(18));
      one.app("insert into t values (1)");

      assertThatThrownBy(() -> one.ask("drain", one.postgres.directory().drainConsumers()))
          .hasMessageContaining("no connected consumer: cdc");

      Upgrades.await("clients are admitted again", () -> writes(one));
      run(one, "app", CONSUME);
      // Neither a commit in another database nor an aborted transaction needs a confirmation.
      run(one, "postgres", "create table public.elsewhere as select 1 as n");
      one.app("begin; insert into t values (3); rollback");
      Upgrades.upgrade(one, 18);

      one.app("insert into t values (4)");
      try (Session app = one.sessions().open("app", Upgrades.TIMEOUT)) {
        assertThat(app.text(CHANGES)).isEqualTo("table public.t: INSERT: n[integer]:4");
      }
    }
  }

  private static void run(TestMember member, String database, String sql) throws SQLException {
    try (Session session = member.sessions().open(database, Upgrades.TIMEOUT)) {
      session.run(sql);
    }
  }

  private static boolean writes(TestMember member) {
    try {
      member.app("insert into t values (2)");
      return true;
    } catch (SQLException blocked) {
      return false;
    }
  }
}
