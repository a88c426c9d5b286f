package dev.regent.node.instance.replication;

import static org.assertj.core.api.Assertions.assertThat;

import dev.regent.core.values.ProcessFailure;
import dev.regent.node.instance.TestMember;
import dev.regent.node.postgres.sql.Session;
import dev.regent.protocol.values.Epoch;
import dev.regent.protocol.values.Lsn;
import dev.regent.testing.Area;
import dev.regent.testing.Await;
import dev.regent.testing.NeedsPostgres;
import java.nio.file.Path;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CopyOnWriteArrayList;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Three members whose servers keep no more WAL than they must. */
@NeedsPostgres
@Area("postgres")
class SlotsIT {
  private static final Duration TIMEOUT = Duration.ofSeconds(60);
  private static final Duration POLL_INTERVAL = Duration.ofMillis(50);
  private static final Map<String, String> SPARING =
      Map.of("wal_keep_size", "0", "max_connections", "20", "max_slot_wal_keep_size", "160MB");

  @TempDir Path folder;

  private TestMember member(String name) throws Exception {
    return TestMember.member(name, folder, SPARING);
  }

  @Test
  @Area(Area.VERIFY)
  void aPromotedStandbyHasTheWalThatAnAbsentStandbyNeeds() throws Exception {
    try (TestMember one = member("one").asFirstPrimary();
        TestMember two = member("two").asStandbyOf(one);
        TestMember three = member("three").asStandbyOf(one)) {
      one.app("create table t (n int)");
      runMaintenance(one);
      runMaintenance(two);
      assertThat(one.superuserText("select count(*) from pg_replication_slots")).isEqualTo("2");
      assertThat(two.superuserText("select count(*) from pg_replication_slots")).isEqualTo("3");
      three.ask("stop", three.postgres.server().stop());
      writeSegments(one, 3);
      awaitReplayed(one, two);
      two.checkpoint();
      runMaintenance(two);
      one.ask("kill", one.postgres.server().kill());
      two.promote(new Epoch(2));
      writeSegments(two, 3);

      three.ask("start", three.postgres.server().start());
      three.ask("follow", three.postgres.replication().follow(two.upstream()));
      two.awaitStreaming(three);
      awaitReplayed(two, three);
    }
  }

  /** The primary creates an unused slot again whenever that slot has reached its limit. */
  @Test
  void aStandbyKeepsTheWalOfAMemberThatWasReceivingFromIt() throws Exception {
    try (TestMember one = member("one").asFirstPrimary();
        TestMember two = member("two").asStandbyOf(one);
        TestMember three = member("three").asStandbyOf(two)) {
      one.app("create table t (n int)");
      runMaintenance(two);
      three.ask("stop", three.postgres.server().stop());
      String isIdle = "select not bool_or(active) from pg_replication_slots";
      new Await(POLL_INTERVAL).until(TIMEOUT, () -> two.superuserText(isIdle).equals("t"));
      Lsn needed = kept(two, "regent_three");
      one.superuserText(
          "select pg_drop_replication_slot(slot_name) from pg_replication_slots where not active");
      writeSegments(one, 2);
      runMaintenance(one);
      awaitReplayed(one, two);

      runMaintenance(two);
      assertThat(kept(two, "regent_three")).isEqualTo(needed);

      three.asStandbyOf(one);
      runMaintenance(two);
      assertThat(kept(two, "regent_three")).isGreaterThan(needed);
    }
  }

  @Test
  void aStandbyThatCouldNotCreateItsSlotUsesOneLater() throws Exception {
    String isUsed = "select active from pg_replication_slots where slot_name = 'regent_two'";
    try (TestMember one = member("one").asFirstPrimary();
        TestMember two = member("two").asStandbyOf(one);
        Session admin = one.superuser()) {
      two.ask("stop", two.postgres.server().stop());
      admin.run("alter role replicator nologin");
      two.ask("start", two.postgres.server().start());
      two.ask("follow", two.postgres.replication().follow(one.upstream()));
      admin.run("alter role replicator login");
      one.awaitStreaming(two);
      assertThat(admin.isTrue(isUsed)).isFalse();

      runMaintenance(two);
      new Await(POLL_INTERVAL).until(TIMEOUT, () -> admin.isTrue(isUsed));
    }
  }

  @Test
  void aMissingSlotDoesNotReconnectADetachedStandby() throws Exception {
    try (TestMember one = member("one").asFirstPrimary();
        TestMember two = member("two").asStandbyOf(one);
        Session admin = one.superuser()) {
      admin.run("alter role replicator nologin");
      two.ask("follow", two.postgres.replication().follow(one.upstream()));
      two.ask("detach", two.postgres.replication().detach());
      admin.run("alter role replicator login");

      runMaintenance(two);
      assertThat(two.superuserText("show primary_conninfo")).isEmpty();
    }
  }

  /** A forced promotion skips many timelines, and the network link may be slow. */
  @Test
  void aStandbyKnowsSkippedTimelinesBeforeItStreams() throws Exception {
    try (TestMember one = member("one").asFirstPrimary();
        TestMember two = member("two").asStandbyOf(one);
        TestMember three = member("three").asStandbyOf(one)) {
      one.ask("kill", one.postgres.server().kill());
      two.ask("promote", two.postgres.server().promote(new Epoch(1).nextGeneration(1), 152));
      three.ask("follow", three.postgres.replication().follow(two.upstream()));
      assertThat(three.settings.dataDirectory().resolve("pg_wal").toFile().list())
          .as("known before the stream begins")
          .hasSizeGreaterThan(149);
      two.awaitStreaming(three);
    }
  }

  @Test
  void aStandbyKeepsWalFromItsRestartpointForARewindUntilTheOldPrimaryIsBack() throws Exception {
    try (TestMember one = member("one").asFirstPrimary();
        TestMember two = member("two").asStandbyOf(one)) {
      one.app("create table t (n int)");
      runMaintenance(two);
      Lsn before = kept(two, "regent_one");
      writeSegments(one, 3);
      awaitReplayed(one, two);
      two.checkpoint();
      runMaintenance(two);
      Lsn redo = Lsn.parse(two.superuserText("select redo_lsn from pg_control_checkpoint()"));
      assertThat(kept(two, "regent__rewind")).isEqualTo(redo).isGreaterThan(before);
      assertThat(kept(two, "regent_one")).isGreaterThan(redo);

      one.ask("stop", one.postgres.server().stop());
      two.ask("detach", two.postgres.replication().detach());
      two.promote(new Epoch(2));
      runMaintenance(two);
      writeSegments(two, 1);
      runMaintenance(two);
      assertThat(kept(two, "regent__rewind")).isEqualTo(redo);

      two.superuserText("select pg_drop_replication_slot('regent_three')");
      one.ask("start", one.postgres.server().start());
      one.ask("follow", one.postgres.replication().follow(two.upstream()));
      two.awaitStreaming(one);
      runMaintenance(two);
      assertThat(two.superuserText("select count(*) from pg_replication_slots")).isEqualTo("2");
    }
  }

  @Test
  void aLostSlotIsRecreatedAndASlotOfNoMemberIsDropped() throws Exception {
    try (TestMember one = member("one").asFirstPrimary()) {
      one.app("create table t (n int)");
      runMaintenance(one);
      try (Session session = one.superuser()) {
        session.run("select pg_create_physical_replication_slot('regent_0123456789abcdef', true)");
      }
      writeSegments(one, 13);
      String status = "select wal_status from pg_replication_slots where slot_name = 'regent_two'";
      assertThat(one.superuserText(status)).isEqualTo("lost");
      runMaintenance(one);
      assertThat(one.superuserText(status)).isEqualTo("reserved");
      assertThat(one.superuserText("select count(*) from pg_replication_slots")).isEqualTo("2");
    }
  }

  /** The WAL receiver streams for a moment on each attempt before it is refused. */
  @Test
  void standbyWhoseWalIsGoneIsNeverSeenToReceive() throws Exception {
    try (TestMember one = member("one").asFirstPrimary();
        TestMember two = member("two").asStandbyOf(one)) {
      one.app("create table t (n int)");
      two.ask("stop", two.postgres.server().stop());
      writeSegments(one, 13);
      two.ask("start", two.postgres.server().start());
      two.ask("follow", two.postgres.replication().follow(one.upstream()));
      assertThat(
              new Await(Duration.ofMillis(10))
                  .holdsWithin(
                      Duration.ofSeconds(3),
                      () -> two.ask("look", two.postgres.replication().poll()).receiving()))
          .isFalse();
    }
  }

  /** The standby's own log goes to a file, with a custom prefix. */
  @Test
  void standbyLearnsFromItsPrimaryThatItsWalIsGone() throws Exception {
    Map<String, String> settings = new HashMap<>(SPARING);
    settings.putAll(Map.of("logging_collector", "on", "log_line_prefix", "%u@%d "));
    try (TestMember one = member("one").asFirstPrimary();
        TestMember two = TestMember.member("two", folder, settings).asStandbyOf(one)) {
      List<ProcessFailure> output = new CopyOnWriteArrayList<>();
      two.postgres.replication().onComplaint(output::add);
      one.app("create table t (n int)");
      two.ask("stop", two.postgres.server().stop());
      writeSegments(one, 13);
      two.ask("start", two.postgres.server().start());
      two.ask("follow", two.postgres.replication().follow(one.upstream()));
      new Await(POLL_INTERVAL)
          .until(
              TIMEOUT,
              () -> {
                two.ask("look", two.postgres.replication().poll());
                return output.stream().anyMatch(ProcessFailure::isWalRemoved);
              });
      assertThat(output).filteredOn(ProcessFailure::isWalRemoved).allMatch(ProcessFailure::ofData);
    }
  }

  private static void runMaintenance(TestMember member) {
    member.ask("slots", member.postgres.runMaintenance());
  }

  /**
   * Writes this many WAL segments of 16 MB, each with a row. Two checkpoints remove WAL that no
   * slot retains.
   */
  private static void writeSegments(TestMember primary, int count) throws Exception {
    try (Session session = primary.superuser()) {
      for (int i = 0; i < count; i++) {
        primary.app("insert into t values (1)");
        session.run("select pg_logical_emit_message(false, 'x', repeat('x', 12 << 20))");
        session.run("select pg_switch_wal()");
      }
      session.run("checkpoint");
      session.run("checkpoint");
    }
  }

  private static void awaitReplayed(TestMember primary, TestMember standby) throws Exception {
    Lsn end = Lsn.parse(primary.superuserText("select pg_current_wal_flush_lsn()"));
    new Await(POLL_INTERVAL)
        .until(
            TIMEOUT,
            () ->
                Lsn.parse(standby.superuserText("select pg_last_wal_replay_lsn()")).compareTo(end)
                    >= 0);
  }

  @Test
  void formerPrimarysSlotsDoNotHoldBackVacuum() throws Exception {
    Map<String, String> feedback = Map.of("hot_standby_feedback", "on");
    String holders = "select count(*) from pg_replication_slots where xmin is not null";
    try (TestMember one = TestMember.member("one", folder, feedback).asFirstPrimary();
        TestMember two = TestMember.member("two", folder, feedback).asStandbyOf(one)) {
      new Await(POLL_INTERVAL).until(TIMEOUT, () -> one.superuserText(holders).equals("1"));
      // The copy has the same xmin, like the slot of a standby outside the cluster.
      one.superuserText("select pg_copy_physical_replication_slot('regent_two', 'outside')");
      Lsn needed = kept(one, "outside");
      one.ask("stop", one.postgres.server().stop());
      two.ask("detach", two.postgres.replication().detach());
      two.promote(new Epoch(2));
      one.ask("start", one.postgres.server().start());
      one.ask("follow", one.postgres.replication().follow(two.upstream()));
      two.awaitStreaming(one);
      assertThat(one.superuserText(holders)).as("PostgreSQL itself keeps the xmin").isEqualTo("2");
      one.superuserText("select pg_copy_physical_replication_slot('outside', 'cascading')");
      two.app("create table t (n int)");
      awaitReplayed(two, one);
      one.superuserText(
          "select pg_replication_slot_advance('cascading', pg_last_wal_replay_lsn())");

      one.ask("maintenance", one.postgres.runMaintenance());

      assertThat(one.superuserText(holders.replace("count(*)", "string_agg(slot_name, ',')")))
          .as("only a slot that was used on the new timeline keeps its xmin")
          .isEqualTo("cascading");
      assertThat(kept(one, "outside")).isEqualTo(needed);
      assertThat(one.superuserText("select count(*) from pg_replication_slots")).isEqualTo("5");
    }
  }

  private static Lsn kept(TestMember member, String slot) throws Exception {
    return Lsn.parse(
        member.superuserText(
            "select restart_lsn from pg_replication_slots where slot_name = '%s'".formatted(slot)));
  }
}
