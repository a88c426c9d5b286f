package dev.regent.node.addon.upgrade.server;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.regent.node.postgres.TestMember;
import dev.regent.node.postgres.process.Polling;
import dev.regent.node.postgres.sql.Session;
import dev.regent.testing.NeedsPostgres;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.FutureTask;
import java.util.concurrent.atomic.AtomicBoolean;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Upgrades a cluster that has a logical replication slot. */
@NeedsPostgres
class PublisherUpgradeIT {
  private static final String CONSUME =
      "select pg_replication_slot_advance('cdc', pg_current_wal_flush_lsn())";

  @TempDir Path folder;

  @Test
  void changesInTheSlotsDatabasePreventTheUpgradeUntilTheyAreConsumed() throws Exception {
    Map<String, String> settings = Map.of("wal_level", "logical", "autovacuum", "off");
    try (TestMember one = TestMember.ofVersion(17, "one", folder, settings).asFirstPrimary()) {
      try (Session app = one.sessions().open("app", Upgrades.TIMEOUT);
          Session other = one.superuser()) {
        app.run("create table public.t (n int)");
        app.run("select pg_create_logical_replication_slot('cdc', 'test_decoding')");
        app.run("insert into public.t values (1)");
        assertThatThrownBy(() -> one.ask("prepare", one.postgres.prepareUpgrade(18)))
            .as("the consumer is behind")
            .hasMessageContaining("cdc");

        AtomicBoolean writing = new AtomicBoolean(true);
        FutureTask<Boolean> load =
            new FutureTask<>(
                () ->
                    Polling.until(
                        Upgrades.TIMEOUT,
                        Duration.ofMillis(50),
                        () -> {
                          app.run("insert into public.t values (2)");
                          app.run(CONSUME);
                          return !writing.get();
                        }));
        Thread.ofVirtual().start(load);
        List<String> underLoad = Upgrades.obstacles(one, 18, false);
        writing.set(false);
        load.get();
        assertThat(underLoad)
            .as("the consumer keeps up")
            .singleElement()
            .asString()
            .contains("cdc");

        other.run("create table public.elsewhere as select 1 as n");
      }

      assertThat(Upgrades.obstacles(one, 18, false)).isEmpty();
      Upgrades.upgrade(one, 18);
      assertThat(one.ask("slots", one.postgres.ask("select slot_name from pg_replication_slots")))
          .containsExactly(List.of("cdc"));
    }
  }
}
