package dev.regent.node.addon.upgrade.server;

import static org.assertj.core.api.Assertions.assertThat;

import dev.regent.node.instance.TestMember;
import dev.regent.node.postgres.sql.Session;
import dev.regent.testing.Area;
import dev.regent.testing.NeedsPostgres;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Upgrades a database whose schema cannot be restored with PostgreSQL's default settings. */
@NeedsPostgres
@Area("upgrade")
class UpgradeSettingsIT {
  @TempDir Path folder;

  @Test
  void theNewVersionGetsTheSettingsOfExtensionsAndEnoughReplicationOrigins() throws Exception {
    Map<String, String> settings = Map.of("cron.database_name", "app");
    try (TestMember one = TestMember.ofVersion(17, "one", folder, settings).asFirstPrimary()) {
      // Like the script of pg_cron, creating this index reads the setting.
      one.app(
          """
          create function cron_database() returns text immutable language plpgsql
            as 'begin return current_setting(''cron.database_name''); end';
          create table t (name text);
          create index on t ((name || cron_database()));
          alter database app set statement_timeout = 1;
          alter database app set default_transaction_read_only = on""");
      try (Session session = one.superuser()) {
        for (int number = 1; number <= 11; number++) {
          session.run(
              "create subscription s%d connection 'dbname=none' publication p".formatted(number)
                  + " with (connect = false, slot_name = none)");
        }
      }

      assertThat(Upgrades.obstacles(one, 18, true)).isEmpty();
      Upgrades.upgrade(one, 18);

      assertThat(
              one.ask(
                  "count", one.postgres.diagnostics().ask("select count(*) from pg_subscription")))
          .containsExactly(List.of("11"));
    }
  }
}
