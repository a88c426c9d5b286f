package dev.regent.node.addon.upgrade.server;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.regent.node.instance.TestMember;
import dev.regent.node.postgres.sql.Session;
import dev.regent.protocol.values.Copy;
import dev.regent.protocol.values.InSyncSet;
import dev.regent.protocol.values.MemberId;
import dev.regent.testing.Area;
import dev.regent.testing.NeedsPostgres;
import java.nio.file.Path;
import java.sql.SQLException;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * Upgrades a cluster that both subscribes and publishes, from a version for which {@code
 * pg_upgrade} migrates neither.
 */
@NeedsPostgres
@Area("upgrade")
class SubscriberUpgradeIT {
  private static final String ROWS = "select string_agg(n::text, ',' order by n) from public.";
  private static final String TABLES =
      "create table public.incoming (n int); create table public.outgoing (n int)";

  @TempDir Path folder;

  @Test
  void subscriptionsAndSlotsContinueWithoutAGapOrADuplicate() throws Exception {
    Map<String, String> logical = Map.of("wal_level", "logical");
    try (TestMember other = TestMember.member("other", folder, logical).asFirstPrimary();
        TestMember one = TestMember.ofVersion(16, "one", folder, logical).asFirstPrimary();
        Session remote = other.superuser()) {
      remote.run(TABLES + "; create publication p for table public.incoming");
      try (Session local = one.superuser()) {
        local.run(TABLES + "; create publication p for table public.outgoing");
        local.run(subscriptionTo(other));
        remote.run(subscriptionTo(one));
        remote.run("insert into public.incoming values (1)");
        local.run("insert into public.outgoing values (1)");
        awaitRows(local, "incoming", "1");
        awaitRows(remote, "outgoing", "1");
      }
      one.ask("prepare", one.postgres.directory().prepareUpgrade(18));
      try (Session local = one.superuser()) {
        local.run("insert into public.outgoing values (2)");
      }

      one.ask("drain", one.postgres.directory().drainConsumers());
      assertThatThrownBy(one::app).as("clients are blocked").isInstanceOf(SQLException.class);
      remote.run("insert into public.incoming values (2)");
      Upgrades.complete(one, 18);

      try (Session local = one.superuser()) {
        remote.run("insert into public.incoming values (3)");
        local.run("insert into public.outgoing values (3)");
        awaitRows(local, "incoming", "1,2,3");
        awaitRows(remote, "outgoing", "1,2,3");
      }
    }
  }

  /** S15: a worker that starts, in either version, confirms the last commit to its publisher. */
  @Test
  void anUpgradeNeedsTheStandbysToHaveEveryCommitOfASubscription() throws Exception {
    Map<String, String> logical = Map.of("wal_level", "logical");
    InSyncSet absent = InSyncSet.of(List.of(new Copy(new MemberId("two"), "2".repeat(16))), 1);
    String waiting =
        "select pid from pg_stat_activity where wait_event = 'SyncRep' and backend_type ~ 'logical'";
    try (TestMember other = TestMember.member("other", folder, logical).asFirstPrimary();
        TestMember one = TestMember.ofVersion(16, "one", folder).asFirstPrimary();
        Session remote = other.superuser();
        Session local = one.superuser()) {
      remote.run(TABLES + "; create publication p for table public.incoming");
      local.run(TABLES);
      local.run(subscriptionTo(other).replace("false", "false, synchronous_commit = on"));
      one.ask("prepare", one.postgres.directory().prepareUpgrade(18));
      one.ask("list", one.postgres.replication().setSyncStandbys(absent));
      remote.run("insert into public.incoming values (1)");
      Upgrades.await("the worker waits", () -> !local.text(waiting).isEmpty());
      String worker = local.text(waiting);

      assertThatThrownBy(() -> one.ask("drain", one.postgres.directory().drainConsumers()))
          .hasMessageContaining("some sessions did not end");
      assertThat(local.text(waiting)).as("a waiting worker is not terminated").isEqualTo(worker);

      local.run("select pg_terminate_backend(%s)".formatted(worker));
      assertThatThrownBy(() -> one.ask("drain", one.postgres.directory().drainConsumers()))
          .hasMessageContaining("the standbys have not confirmed");
      assertThat(local.text("show wal_retrieve_retry_interval")).isEqualTo("20d");

      one.ask("no list", one.postgres.replication().setSyncStandbys(InSyncSet.EMPTY));
      remote.run("insert into public.incoming values (2)");
      awaitRows(local, "incoming", "1,2");
    }
  }

  private static String subscriptionTo(TestMember publisher) {
    return "create subscription s connection 'host=%s.socket port=%d dbname=postgres user=postgres'"
            .formatted(publisher.settings.dataDirectory(), publisher.settings.port())
        + " publication p with (copy_data = false)";
  }

  private static void awaitRows(Session session, String table, String rows) throws Exception {
    Upgrades.await(table + " has " + rows, () -> session.text(ROWS + table).equals(rows));
  }
}
