package dev.regent.node.addon.upgrade.server;

import static org.assertj.core.api.Assertions.assertThat;

import dev.regent.node.addon.upgrade.after.RolledBackSubscriptions;
import dev.regent.node.postgres.TestMember;
import dev.regent.node.postgres.directory.ControlFile;
import dev.regent.node.postgres.sql.Session;
import dev.regent.protocol.values.Epoch;
import dev.regent.testing.NeedsPostgres;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The copy that a standby keeps for {@code regent upgrade --back}. */
@NeedsPostgres
class RollbackIT {
  @TempDir Path folder;

  /** A consumer that has read from the new version would ask an old slot to skip new commits. */
  @Test
  void aRollbackDropsTheLogicalSlotsAndDisablesTheSubscriptions() throws Exception {
    try (TestMember one =
        TestMember.ofVersion(17, "one", folder, Map.of("wal_level", "logical")).asFirstPrimary()) {
      try (Session session = one.superuser()) {
        session.run("select pg_create_logical_replication_slot('cdc', 'test_decoding')");
        session.run("select pg_create_physical_replication_slot('backup')");
        session.run(
            "create subscription s connection 'host=%s' publication p with (connect = false)"
                .formatted(folder));
        session.run("alter subscription s enable");
      }
      one.ask("stop", one.postgres.stop());
      Path data = one.settings.dataDirectory();
      FormerCopy files = new FormerCopy(one.settings);
      assertThat(files.obstacle(ControlFile.of(data).systemId(), one.copy()).orElseThrow())
          .as("the old copy is still the data directory")
          .contains("would skip commits");
      Files.move(data, data.resolveSibling("data.former"));
      assertThat(files.logicalSlots()).containsExactly("cdc");
      assertThat(files.startupObstacle()).isEmpty();
      Path settings = data.resolveSibling("data.former").resolve("postgresql.auto.conf");
      Files.writeString(settings, "shared_preload_libraries = purged");
      assertThat(files.startupObstacle().orElseThrow()).contains("would not start", "purged");

      one.ask("roll back", one.postgres.useFormer());

      one.ask("start", one.postgres.start());
      assertThat(one.ask("slots", one.postgres.ask("select slot_name from pg_replication_slots")))
          .containsExactly(List.of("backup"));
      one.ask("promote", one.postgres.promote(new Epoch(2)));
      RolledBackSubscriptions subscriptions =
          new RolledBackSubscriptions(one.me, one.postgres.context());
      assertThat(subscriptions.findings().getFirst().problem()).endsWith(": s");
      try (Session session = one.superuser()) {
        assertThat(session.isTrue("select subenabled from pg_subscription")).isFalse();
        session.run("alter subscription s enable");
      }
      assertThat(subscriptions.findings()).isEmpty();
    }
  }
}
