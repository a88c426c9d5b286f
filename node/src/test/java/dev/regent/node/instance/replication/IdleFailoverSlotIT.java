package dev.regent.node.instance.replication;

import static org.assertj.core.api.Assertions.assertThat;

import dev.regent.core.values.Retention;
import dev.regent.node.instance.TestMember;
import dev.regent.node.observation.doctor.slots.MissingSlots;
import dev.regent.node.postgres.config.LogicalSlots;
import dev.regent.node.postgres.sql.Session;
import dev.regent.protocol.status.Finding;
import dev.regent.protocol.status.ProblemCode;
import dev.regent.protocol.values.Epoch;
import dev.regent.testing.Area;
import dev.regent.testing.Await;
import dev.regent.testing.NeedsPostgres;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.function.Supplier;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Failover slots whose consumers never confirm anything, as on a quiet table. */
@NeedsPostgres
@Area("postgres")
class IdleFailoverSlotIT {
  private static final Duration TIMEOUT = Duration.ofSeconds(90);
  private static final Duration POLL_INTERVAL = Duration.ofMillis(100);
  private static final String CREATE =
      "select pg_create_logical_replication_slot('%s', 'test_decoding', false, false, %s)";

  @TempDir Path folder;

  @ParameterizedTest(name = "PostgreSQL {0} at wal_level = {1}")
  @CsvSource({"17, logical", "19, replica"})
  void idleSlotsSurviveTwoFailoversAndALostSlotIsReportedUntilItIsAcknowledged(
      int version, String walLevel) throws Exception {
    Map<String, String> settings = Map.of("wal_level", walLevel, "max_connections", "20");
    try (TestMember one = TestMember.ofVersion(version, "one", folder, settings).asFirstPrimary();
        TestMember two = TestMember.ofVersion(version, "two", folder, settings)) {
      // The standby is cloned later, so it lacks the WAL and the snapshot of this slot.
      createSlotAmongRunningTransactions(one, "early");
      insert(one, "checkpoint", "select pg_switch_wal()");
      two.asStandbyOf(one);
      insert(one, CREATE.formatted("late", true), CREATE.formatted("plain", false));
      awaitCopies(one, two);
      awaitStatus(two, "early COPY", "late COPY");

      failOver(one, two, 2);
      insert(two, CREATE.formatted("plain", false));
      two.ask("maintenance", two.postgres.runMaintenance());
      assertThat(findings(two))
          .as("creating the slot again does not hide the loss")
          .singleElement()
          .satisfies(it -> assertThat(it.code()).isEqualTo(ProblemCode.SLOT_LOST))
          .satisfies(it -> assertThat(it.problem()).endsWith(": plain"));

      // The test binaries of PostgreSQL 19 have no pg_rewind.
      one.ask(
          "rejoin",
          version == 17
              ? one.postgres.directory().rewindTo(two.upstream(), Retention.NONE)
              : one.postgres.directory().cloneFrom(two.upstream(), Retention.NONE));
      one.ask("start", one.postgres.server().start());
      one.ask("follow", one.postgres.replication().follow(two.upstream()));
      insert(two, "select pg_drop_replication_slot('plain')");
      awaitCopies(two, one);
      awaitStatus(two, "early FAILOVER", "late FAILOVER");
      awaitStatus(one, "early COPY", "late COPY");

      failOver(two, one, 3);
      one.ask("maintenance", one.postgres.runMaintenance());
      assertThat(findings(one)).extracting(Finding::code).containsExactly(ProblemCode.SLOT_LOST);
      try (Session session = one.superuser()) {
        assertThat(decodedInserts(session, "early")).isEqualTo("5");
        assertThat(decodedInserts(session, "late")).isEqualTo("3");
        session.run("alter role regent reset regent.lost_slots");
      }
      one.ask("maintenance", one.postgres.runMaintenance());
      assertThat(findings(one)).isEmpty();
    }
  }

  @Test
  void slotsThatSurviveAForcedPromotionAreReportedUntilThatIsAcknowledged() throws Exception {
    Map<String, String> settings = Map.of("wal_level", "logical", "max_connections", "20");
    try (TestMember one = TestMember.ofVersion(17, "one", folder, settings).asFirstPrimary();
        TestMember two = TestMember.ofVersion(17, "two", folder, settings).asStandbyOf(one)) {
      insert(
          one,
          "create table public.t (n int)",
          CREATE.formatted("a", true),
          CREATE.formatted("b", true));
      awaitCopies(one, two);

      one.ask("kill", one.postgres.server().kill());
      two.ask("promote", two.postgres.server().promote(new Epoch(1).nextGeneration(1), 50));
      two.postgres.server().admitInside(true);
      insert(two, CREATE.formatted("later", true));
      two.ask("maintenance", two.postgres.runMaintenance());
      assertThat(findings(two))
          .singleElement()
          .satisfies(it -> assertThat(it.code()).isEqualTo(ProblemCode.SLOT_DIVERGED))
          .satisfies(it -> assertThat(it.problem()).endsWith(": a, b"));

      insert(two, "alter role regent reset regent.diverged_slots");
      two.ask("maintenance", two.postgres.runMaintenance());
      assertThat(findings(two)).isEmpty();
    }
  }

  @Test
  void anInvalidatedSlotIsReportedUntilItIsAcknowledged() throws Exception {
    Map<String, String> settings =
        Map.of(
            "wal_level",
            "logical",
            "max_connections",
            "20",
            "max_slot_wal_keep_size",
            "1MB",
            "wal_keep_size",
            "0");
    try (TestMember one = TestMember.ofVersion(17, "one", folder, settings).asFirstPrimary();
        Session session = one.superuser()) {
      session.run("create table public.t (n int)");
      session.run(CREATE.formatted("cdc", true));
      one.ask("maintenance", one.postgres.runMaintenance());
      assertThat(LogicalSlots.validIn(one.settings.dataDirectory())).containsExactly("cdc");
      insert(one, "select pg_switch_wal()");
      insert(one, "select pg_switch_wal()", "checkpoint");
      assertThat(
              session.text("select wal_status from pg_replication_slots where slot_name = 'cdc'"))
          .isEqualTo("lost");

      one.ask("maintenance", one.postgres.runMaintenance());
      assertThat(LogicalSlots.validIn(one.settings.dataDirectory())).isEmpty();
      assertThat(findings(one)).extracting(Finding::code).containsExactly(ProblemCode.SLOT_LOST);
      session.run("alter role regent reset regent.lost_slots");
      one.ask("maintenance", one.postgres.runMaintenance());
      assertThat(findings(one)).isEmpty();
    }
  }

  /**
   * Leaves a slot whose {@code restart_lsn} lies inside a transaction. Only the primary's saved
   * snapshot lets decoding start there. The slot has one insert to deliver.
   */
  private static void createSlotAmongRunningTransactions(TestMember primary, String slot)
      throws Exception {
    try (Session session = primary.superuser();
        Session first = primary.superuser();
        Session second = primary.superuser()) {
      session.run("create table public.t (n int)");
      session.run(CREATE.formatted(slot, true));
      first.run("begin; insert into public.t values (0)");
      session.run("select pg_log_standby_snapshot()");
      second.run("begin; insert into public.t values (0)");
      first.run("commit");
      session.run("select pg_log_standby_snapshot(), pg_switch_wal()");
      session.run("select pg_replication_slot_advance('%s', pg_current_wal_lsn())".formatted(slot));
      second.run("commit");
    }
  }

  /** Runs the statements, and then inserts one row. */
  private static void insert(TestMember primary, String... before) throws Exception {
    try (Session session = primary.superuser()) {
      for (String statement : before) {
        session.run(statement);
      }
      session.run("insert into public.t values (1)");
    }
  }

  /** Waits until the standby has both failover slots and all of the primary's WAL. */
  private static void awaitCopies(TestMember primary, TestMember standby) throws Exception {
    try (Session first = primary.superuser();
        Session second = standby.superuser()) {
      primary.ask("maintenance", primary.postgres.runMaintenance());
      String complete =
          ("select count(*) = 2 and pg_last_wal_replay_lsn() >= '%s'"
                  + " from pg_replication_slots where synced and not temporary")
              .formatted(first.text("select pg_current_wal_insert_lsn()"));
      boolean copied =
          new Await(POLL_INTERVAL)
              .holdsWithin(
                  TIMEOUT,
                  () -> {
                    standby.postgres.replication().poll().toCompletableFuture().join();
                    return second.isTrue(complete);
                  });
      assertThat(copied).as("%s has copies of both slots", standby.me).isTrue();
      assertThat(findings(standby)).isEmpty();
    }
  }

  /** Waits until the member's status lists exactly these slots, each with its state. */
  private static void awaitStatus(TestMember member, String... slots) throws Exception {
    Supplier<List<String>> listed =
        () ->
            member.postgres.diagnostics().logicalSlots().stream()
                .map(it -> it.name() + " " + it.state())
                .toList();
    new Await(POLL_INTERVAL)
        .holdsWithin(
            TIMEOUT,
            () -> {
              member.postgres.replication().poll().toCompletableFuture().join();
              return listed.get().equals(List.of(slots));
            });
    assertThat(listed.get()).containsExactly(slots);
  }

  private static void failOver(TestMember from, TestMember to, int epoch) {
    from.ask("kill", from.postgres.server().kill());
    to.ask("detach", to.postgres.replication().detach());
    to.promote(new Epoch(epoch));
    to.postgres.server().admitInside(true);
  }

  private static List<Finding> findings(TestMember member) {
    return new MissingSlots(member.postgres.diagnostics()::ask).findings();
  }

  private static String decodedInserts(Session session, String slot) throws Exception {
    return session.text(
        "select count(*) from pg_logical_slot_get_changes('%s', null, null) where data ~ 'INSERT'"
            .formatted(slot));
  }
}
