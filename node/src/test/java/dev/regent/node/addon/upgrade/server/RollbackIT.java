package dev.regent.node.addon.upgrade.server;

import static org.assertj.core.api.Assertions.assertThat;

import dev.regent.node.addon.upgrade.after.RollbackMark;
import dev.regent.node.addon.upgrade.after.RolledBackReplication;
import dev.regent.node.instance.TestMember;
import dev.regent.node.postgres.directory.ControlFile;
import dev.regent.node.postgres.roles.Passwords;
import dev.regent.node.postgres.sql.Session;
import dev.regent.protocol.values.ClusterState;
import dev.regent.protocol.values.Epoch;
import dev.regent.protocol.values.PromotionRecord;
import dev.regent.testing.Area;
import dev.regent.testing.NeedsPostgres;
import java.nio.file.Files;
import java.nio.file.Path;
import java.sql.SQLException;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The copy that a standby keeps for {@code regent upgrade --back}. */
@NeedsPostgres
@Area("upgrade")
class RollbackIT {
  private static final String REPLICATION =
      """
      select slot_name from pg_replication_slots where slot_type = 'logical'
        union all select subname from pg_subscription where subenabled""";

  @TempDir Path folder;

  /** A consumer that has read from the new version would ask an old slot to skip new commits. */
  @Test
  void aRollbackDropsTheLogicalSlotsAndDisablesTheSubscriptions() throws Exception {
    try (TestMember one =
        TestMember.ofVersion(17, "one", folder, Map.of("wal_level", "logical")).asFirstPrimary()) {
      try (Session session = one.superuser()) {
        createSlotAndSubscription(session);
        session.run("select pg_create_physical_replication_slot('backup')");
        session.run(subscription("paused"));
      }
      one.ask("stop", one.postgres.server().stop());
      Path data = one.settings.dataDirectory();
      FormerCopy files = new FormerCopy(one.settings);
      Files.move(data, data.resolveSibling("data.former"));
      assertThat(files.logicalSlots()).containsExactly("cdc");
      assertThat(files.startupObstacle()).isEmpty();
      Path settings = data.resolveSibling("data.former").resolve("postgresql.auto.conf");
      Files.writeString(settings, "shared_preload_libraries = purged");
      assertThat(files.startupObstacle().orElseThrow()).contains("would not start", "purged");

      one.ask("roll back", one.postgres.directory().useFormer());

      one.ask("start", one.postgres.server().start());
      assertThat(
              one.ask(
                  "slots",
                  one.postgres.diagnostics().ask("select slot_name from pg_replication_slots")))
          .containsExactly(List.of("backup"));
      one.promote(new Epoch(2));
      RolledBackReplication subscriptions =
          new RolledBackReplication(one.me, one.postgres.context());
      assertThat(subscriptions.recheck().getFirst().problem()).endsWith(": paused, s");
      try (Session session = one.superuser()) {
        assertThat(session.isTrue("select bool_or(subenabled) from pg_subscription")).isFalse();
        session.run("alter subscription s enable; alter subscription paused enable");
      }
      assertThat(subscriptions.recheck()).isEmpty();

      try (Session session = one.superuser()) {
        session.run("create extension citext");
        session.run("update pg_extension set extname = 'purged' where extname = 'citext'");
      }
      one.ask("stop", one.postgres.server().stop());
      assertThat(files.startupObstacle().orElseThrow())
          .contains("no longer installed for PostgreSQL 17: purged;");
    }
  }

  @Test
  void aRollbackKeepsRotatedPasswordsAndThoseSetByHand() throws Exception {
    try (TestMember one = TestMember.ofVersion(17, "one", folder, Map.of()).asFirstPrimary()) {
      Path data = one.settings.dataDirectory();
      Passwords passwords = new Passwords(one.settings);
      try (Session session = one.superuser()) {
        session.run("alter role postgres password 'set by hand'");
      }
      one.ask("stop", one.postgres.server().stop());
      Process copy = new ProcessBuilder("cp", "-a", data.toString(), data + ".former").start();
      assertThat(copy.waitFor()).isZero();
      one.ask("start", one.postgres.server().start());
      one.promote(new Epoch(2));
      Files.writeString(one.settings.secrets().resolve("app"), "rotated");
      one.ask("maintenance during a rotation", one.postgres.runMaintenance());
      assertThat(passwords.apply(List.of("app"), false).changed()).containsExactly("app");
      one.ask("maintenance", one.postgres.runMaintenance());
      one.ask("stop", one.postgres.server().stop());
      one.ask("start", one.postgres.server().start());
      one.promote(new Epoch(3));
      one.ask("stop", one.postgres.server().stop());

      one.ask("roll back", one.postgres.directory().useFormer());
      one.ask("start", one.postgres.server().start());
      assertThat(passwords.matching()).containsExactly("replicator", "rewind");
      one.promote(new Epoch(4));

      assertThat(passwords.matching()).containsExactly("replicator", "rewind", "app");
    }
  }

  /** Neither member has cloned the new system, so the old data is still in the data directory. */
  @Test
  void promotingReplacedDataStopsLogicalReplicationOnlyOnce() throws Exception {
    Map<String, String> logical = Map.of("wal_level", "logical");
    try (TestMember one = TestMember.ofVersion(17, "one", folder, logical).asFirstPrimary();
        TestMember two = TestMember.ofVersion(17, "two", folder, logical).asStandbyOf(one)) {
      try (Session session = one.superuser()) {
        createSlotAndSubscription(session);
      }
      one.ask("stop", one.postgres.server().stop());
      one.ask("start", one.postgres.server().start());
      String system = ControlFile.of(one.settings.dataDirectory()).systemId();
      RollbackMark first = new RollbackMark(one.me, one.postgres.context());
      RollbackMark second = new RollbackMark(two.me, two.postgres.context());
      first.setIfReplaced(FormerCopyIT.upgradedFrom("1", one.copy()));
      assertThat(first.isSet()).as("the data of the current system").isFalse();
      ClusterState upgraded = FormerCopyIT.upgradedFrom(system, one.copy()).withSystemId("2");
      first.setIfReplaced(upgraded);
      second.setIfReplaced(upgraded);
      assertThat(new FormerCopy(one.settings).obstacle(system, one.copy())).isEmpty();

      PromotionRecord promotion = one.promote(new Epoch(2));

      assertThat(one.ask("replication", one.postgres.diagnostics().ask(REPLICATION))).isEmpty();
      assertThat(first.isSet()).isFalse();
      two.ask("follow", two.postgres.replication().follow(one.upstream()));
      one.awaitStreaming(two);
      second.clearIfCompletedElsewhere(upgraded.rolledBack());
      second.clearIfCompletedElsewhere(upgraded.rolledBack());
      assertThat(second.isSet()).as("until the promotion is recorded").isTrue();
      ClusterState recorded = upgraded.rolledBack().withPromotion(promotion, 1);
      Upgrades.await(
          "the standby has removed its mark",
          () -> {
            second.clearIfCompletedElsewhere(recorded);
            return !second.isSet();
          });

      // The member is promoted by force before its background job has marked the data.
      try (Session session = one.superuser()) {
        session.run("select pg_create_logical_replication_slot('cdc', 'test_decoding')");
        session.run("alter subscription s enable");
      }
      afterForcedPromotion(one, recorded);
      assertThat(one.ask("replication", one.postgres.diagnostics().ask(REPLICATION)))
          .as("no rollback")
          .hasSize(2);
      afterForcedPromotion(one, upgraded);
      assertThat(one.ask("replication", one.postgres.diagnostics().ask(REPLICATION))).isEmpty();
      assertThat(first.isSet()).isFalse();
    }
  }

  private static void afterForcedPromotion(TestMember member, ClusterState before)
      throws Exception {
    new UpgradeSteps(
            member.me, member.settings, member.postgres.context(), () -> Optional.of(before))
        .afterPromotion();
  }

  private void createSlotAndSubscription(Session session) throws SQLException {
    session.run("select pg_create_logical_replication_slot('cdc', 'test_decoding')");
    session.run(subscription("s"));
    session.run("alter subscription s enable");
  }

  private String subscription(String name) {
    return "create subscription %s connection 'host=%s' publication p with (connect = false)"
        .formatted(name, folder);
  }
}
