package dev.regent.node.instance.replication;

import static org.assertj.core.api.Assertions.assertThat;

import dev.regent.node.instance.TestMember;
import dev.regent.node.postgres.sql.Session;
import dev.regent.protocol.values.Epoch;
import dev.regent.testing.Area;
import dev.regent.testing.Await;
import dev.regent.testing.NeedsPostgres;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/**
 * The WAL since the last checkpoint exceeds {@code max_slot_wal_keep_size}, but the old primary
 * misses less than that limit, so it needs no clone.
 */
@NeedsPostgres
@Area("postgres")
class LargeMaxWalSizeIT {
  private static final Duration TIMEOUT = Duration.ofSeconds(60);
  private static final Await AWAIT = new Await(Duration.ofMillis(50));
  private static final Map<String, String> SETTINGS =
      Map.of(
          "wal_keep_size", "0",
          "max_wal_size", "16GB",
          "checkpoint_timeout", "30min",
          "max_slot_wal_keep_size", "48MB");
  private static final String ROWS = "select count(*) || ' ' || sum(n) from t";

  @TempDir Path folder;

  @ParameterizedTest(name = "PostgreSQL {0}, diverged: {1}")
  @CsvSource({"17, false", "15, true", "18, true"})
  void theOldPrimaryRejoinsWithoutAClone(int version, boolean diverges) throws Exception {
    try (TestMember one = member("one", version).asFirstPrimary();
        TestMember two = member("two", version).asStandbyOf(one)) {
      one.app("create table t (n int)");
      one.checkpoint();
      two.ask("maintenance", two.postgres.runMaintenance());
      writeSegments(one, 20);
      AWAIT.until(TIMEOUT, () -> isSlotCurrent(two) && two.appText(ROWS).equals("20 20"));
      if (diverges) {
        two.ask("detach", two.postgres.replication().detach());
        one.app("insert into t values (1000)");
        one.ask("kill", one.postgres.server().kill());
      } else {
        one.ask("stop", one.postgres.server().stop());
        two.ask("detach", two.postgres.replication().detach());
      }
      two.promote(new Epoch(2));
      for (int checkpoint = 0; checkpoint < 3; checkpoint++) {
        writeSegments(two, 1);
        two.checkpoint();
        two.ask("maintenance", two.postgres.runMaintenance());
      }

      if (diverges) {
        one.rewindTo(two);
      }
      one.ask("start", one.postgres.server().start());
      one.ask("follow", one.postgres.replication().follow(two.upstream()));
      two.awaitStreaming(one);
      AWAIT.until(TIMEOUT, () -> one.appText(ROWS).equals("23 23"));
      assertThat(one.superuserText("show wal_keep_size")).isEqualTo("0");
    }
  }

  @Test
  void theOldPrimaryRejoinsACloneThatWasPromotedBeforeItsFirstMaintenance() throws Exception {
    try (TestMember one = member("one", 17).asFirstPrimary();
        TestMember two = member("two", 17).asStandbyOf(one)) {
      one.app("create table t (n int)");
      AWAIT.until(TIMEOUT, () -> hasSlots(two));
      two.ask("stop", two.postgres.server().stop());
      two.asStandbyOf(one);
      AWAIT.until(TIMEOUT, () -> hasSlots(two));

      one.ask("stop", one.postgres.server().stop());
      two.ask("detach", two.postgres.replication().detach());
      two.promote(new Epoch(2));
      for (int checkpoint = 0; checkpoint < 3; checkpoint++) {
        writeSegments(two, 1);
        two.checkpoint();
      }

      one.ask("start", one.postgres.server().start());
      one.ask("follow", one.postgres.replication().follow(two.upstream()));
      AWAIT.until(TIMEOUT, () -> "3 3".equals(one.appText(ROWS)));
    }
  }

  private static boolean hasSlots(TestMember standby) throws Exception {
    standby.ask("poll", standby.postgres.replication().poll());
    return standby
        .superuserText(
            "select count(*) from pg_replication_slots"
                + " where slot_name in ('regent_one', 'regent__rewind')")
        .equals("2");
  }

  private TestMember member(String name, int version) throws Exception {
    return TestMember.ofVersion(version, name, folder, SETTINGS);
  }

  /** Only the polls advance the slot, because a failover does not wait for the maintenance. */
  private static boolean isSlotCurrent(TestMember standby) throws Exception {
    standby.ask("poll", standby.postgres.replication().poll());
    return standby
        .superuserText(
            "select pg_last_wal_replay_lsn() - restart_lsn < 16 << 20 and"
                + " pg_last_wal_replay_lsn() - redo_lsn > 64 << 20 from pg_replication_slots,"
                + " pg_control_checkpoint() where slot_name = 'regent_one'")
        .equals("t");
  }

  /** Writes segments of 4 MB, each with one row. */
  private static void writeSegments(TestMember primary, int count) throws Exception {
    try (Session session = primary.superuser()) {
      for (int i = 0; i < count; i++) {
        session.run("select pg_switch_wal()");
        primary.app("insert into t values (1)");
      }
    }
  }
}
