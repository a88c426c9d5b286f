package dev.regent.node.addon.upgrade.server;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.regent.node.postgres.TestMember;
import dev.regent.node.postgres.sql.Session;
import dev.regent.testing.NeedsPostgres;
import java.nio.file.Path;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Upgrades a cluster that subscribes to another server, from a version before 17. */
@NeedsPostgres
class SubscriberUpgradeIT {
  private static final String ROWS = "select string_agg(n::text, ',' order by n) from public.t";

  @TempDir Path folder;

  @Test
  void aSubscriptionPreventsTheUpgradeAndTheManualsStepsCarryItOverWithoutAGap() throws Exception {
    Map<String, String> logical = Map.of("wal_level", "logical");
    try (TestMember publisher = TestMember.member("publisher", folder, logical).asFirstPrimary();
        TestMember one = TestMember.ofVersion(16, "one", folder).asFirstPrimary();
        Session source = publisher.superuser()) {
      String create =
          "create subscription s connection 'host=%s.socket port=%d dbname=postgres user=postgres'"
                  .formatted(publisher.settings.dataDirectory(), publisher.settings.port())
              + " publication p with (create_slot = false, slot_name = 's', copy_data = false,"
              + " enabled = false)";
      source.run("create table public.t (n int); create publication p for table public.t");
      source.run("select pg_create_logical_replication_slot('s', 'pgoutput')");
      String position;
      try (Session target = one.superuser()) {
        target.run("create table public.t (n int)");
        target.run(create);
        target.run("alter subscription s enable");
        source.run("insert into public.t values (1)");
        Upgrades.await("the first row", () -> target.text(ROWS).equals("1"));

        assertThat(Upgrades.obstacles(one, 18, false))
            .singleElement()
            .asString()
            .contains("s in the database postgres");
        assertThatThrownBy(() -> one.ask("prepare", one.postgres.prepareUpgrade(18)))
            .hasMessageContaining("s in the database postgres");

        target.run("alter subscription s disable");
        Upgrades.await(
            "the worker exits",
            () -> target.isTrue("select pid is null from pg_stat_subscription"));
        position =
            target.text(
                "select remote_lsn from pg_replication_origin_status, pg_subscription"
                    + " where external_id = 'pg_' || oid and subname = 's'");
        target.run("alter subscription s set (slot_name = none)");
        target.run("drop subscription s");
      }
      source.run("insert into public.t values (2)");

      Upgrades.upgrade(one, 18);

      try (Session target = one.superuser()) {
        target.run(create);
        target.run(
            "select pg_replication_origin_advance('pg_' || oid, '%s') from pg_subscription"
                    .formatted(position)
                + " where subname = 's'");
        target.run("alter subscription s enable");
        source.run("insert into public.t values (3)");
        Upgrades.await("the last row", () -> target.text(ROWS).endsWith("3"));
        assertThat(target.text(ROWS)).isEqualTo("1,2,3");
      }
    }
  }
}
