package dev.regent.node.instance.replication;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.regent.node.instance.TestMember;
import dev.regent.node.instance.api.PendingSetting;
import dev.regent.node.instance.process.Calls;
import dev.regent.node.postgres.programs.Processes;
import dev.regent.node.postgres.sql.Session;
import dev.regent.node.settings.PostgresSettings;
import dev.regent.node.settings.PostgresSettingsBuilder;
import dev.regent.protocol.values.Epoch;
import dev.regent.protocol.values.InSyncSet;
import dev.regent.testing.Await;
import dev.regent.testing.NeedsPostgres;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * Tests subscribers' replication slots, which a standby synchronizes so that they survive a
 * failover.
 */
@NeedsPostgres
class LogicalSlotsIT {
  private static final Duration TIMEOUT = Duration.ofSeconds(60);
  private static final Duration SHORTLY = Duration.ofMillis(500);
  private static final Duration POLL_INTERVAL = Duration.ofMillis(50);
  private static final Map<String, String> LOGICAL =
      Map.of("wal_level", "logical", "max_connections", "20");
  private static final String CREATE =
      "select pg_create_logical_replication_slot('capture', 'pgoutput', false, false, true)";
  private static final String COPIED =
      "select exists(select from pg_replication_slots where slot_name = 'capture' and synced and not temporary)";

  @TempDir Path folder;

  /** PostgreSQL copies slots to standbys from version 17 on. */
  private TestMember member(String name) throws Exception {
    return TestMember.ofVersion(17, name, folder, LOGICAL);
  }

  private static void await(String what, Session session, String condition) throws Exception {
    new Await(POLL_INTERVAL).until(what, TIMEOUT, () -> session.isTrue(condition));
  }

  @Test
  void aSlotIsOnTheStandbyAndOnTheFormerPrimaryAfterAFailover() throws Exception {
    try (TestMember one = member("one").asFirstPrimary();
        TestMember two = member("two").asStandbyOf(one)) {
      try (Session first = one.superuser();
          Session second = two.superuser()) {
        one.ask(
            "wait",
            one.postgres.replication().setSyncStandbys(InSyncSet.of(List.of(two.copy()), 1)));
        assertThat(first.text("show synchronized_standby_slots")).isEqualTo("regent_two");
        // PostgreSQL may synchronize a new slot at once, so its worker is held back for a moment.
        String worker = "select pid from pg_stat_activity where backend_type = 'slotsync worker'";
        await("slots are synchronized", second, "select exists(%s)".formatted(worker));
        long pid = Long.parseLong(second.text(worker));
        Processes.signal("STOP", pid);
        first.run(CREATE);
        assertThatThrownBy(
                () ->
                    one.ask(
                        "slots", one.postgres.replication().handOverSlots(two.upstream(), SHORTLY)))
            .as("it is not synchronized yet")
            .hasMessageContaining("two has no copy yet of these replication slots")
            .hasMessageContaining("capture");
        Processes.signal("CONT", pid);
        await(
            "a rejected handover does not pause the creation of slots",
            first,
            "select not exists(select from pg_stat_activity where state = 'idle in transaction')");
        boolean copied =
            new Await(POLL_INTERVAL)
                .holdsWithin(
                    TIMEOUT,
                    () -> {
                      first.run("select pg_log_standby_snapshot()");
                      first.run(
                          "select pg_replication_slot_advance('capture', pg_current_wal_lsn())");
                      return second.isTrue(COPIED);
                    });
        assertThat(copied).as("the standby has it, as its reader goes on").isTrue();
        one.ask("slots", one.postgres.replication().awaitCopiedSlots(two.upstream(), SHORTLY));

        one.ask("nobody", one.postgres.replication().setSyncStandbys(InSyncSet.EMPTY));
        assertThat(first.text("show synchronized_standby_slots")).isEmpty();
      }
      one.ask("kill", one.postgres.server().kill());
      two.ask("detach", two.postgres.replication().detach());
      two.promote(new Epoch(2));

      one.ask("start", one.postgres.server().start());
      one.ask("follow", one.postgres.replication().follow(two.upstream()));
      two.awaitStreaming(one);
      try (Session first = one.superuser()) {
        boolean copied =
            new Await(POLL_INTERVAL)
                .holdsWithin(
                    TIMEOUT,
                    () -> {
                      one.postgres.replication().poll().toCompletableFuture().join();
                      return first.isTrue(COPIED);
                    });
        assertThat(copied).as("the former primary has a copy").isTrue();
      }
      aSlotCannotBeCreatedBetweenTheCheckAndTheShutdown(two, one);
    }
  }

  private static void aSlotCannotBeCreatedBetweenTheCheckAndTheShutdown(
      TestMember primary, TestMember successor) throws Exception {
    try (Session client = primary.superuser();
        Session observer = primary.superuser()) {
      primary.ask(
          "slots", primary.postgres.replication().handOverSlots(successor.upstream(), TIMEOUT));
      primary.ask("checkpoint", primary.postgres.server().checkpoint());
      CompletableFuture<Void> creation =
          Calls.run("creating", TIMEOUT, () -> client.run(CREATE.replace("capture", "late")));
      await(
          "the creation waits",
          observer,
          "select exists(select from pg_stat_activity where wait_event = 'transactionid')");
      assertThat(primary.ask("stop", primary.postgres.server().stop()))
          .as("a clean shutdown")
          .isPresent();
      assertThat(creation).failsWithin(TIMEOUT);
    }
  }

  /** Members of an older release have no database for members. */
  @Test
  void aStandbyKeepsStreamingIfSlotSynchronizationFails() throws Exception {
    try (TestMember one = member("one").asFirstPrimary();
        TestMember two = member("two")) {
      two.cloneFrom(one);
      two.ask("start", two.postgres.server().start());
      try (Session first = one.superuser();
          Session second = two.superuser()) {
        first.run("alter database regent_members rename to another");
        two.ask("follow", two.postgres.replication().follow(one.upstream()));
        one.awaitStreaming(two);
        await(
            "copying slots has failed",
            second,
            "select not exists(select from pg_stat_activity where backend_type = 'slotsync worker')");
        first.run("create table public.t (n int)");
        await("it gets WAL", second, "select to_regclass('public.t') is not null");
      }
    }
  }

  /** Without Regent, PostgreSQL would not start. */
  @Test
  void aSlotThatIsLeftDoesNotKeepAServerWithoutWalLevelLogicalFromStarting() throws Exception {
    try (TestMember one = member("one").asFirstPrimary()) {
      try (Session session = one.superuser()) {
        session.run("select pg_create_logical_replication_slot('capture', 'pgoutput')");
      }
      PostgresSettings replica =
          PostgresSettingsBuilder.from(one.settings).own(Map.of("wal_level", "replica")).build();
      assertThat(one.ask("configure", one.postgres.settings().configure(replica)))
          .contains(
              new PendingSetting("wal_level", "logical, which this slot needs: capture", false));
      assertThat(restarted(one)).isEqualTo("logical");
      try (Session session = one.superuser()) {
        session.run("select pg_drop_replication_slot('capture')");
      }
      assertThat(restarted(one)).isEqualTo("replica");
    }
  }

  private static String restarted(TestMember member) throws Exception {
    member.ask("stop", member.postgres.server().stop());
    member.ask("start", member.postgres.server().start());
    try (Session session = member.superuser()) {
      return session.text("show wal_level");
    }
  }
}
