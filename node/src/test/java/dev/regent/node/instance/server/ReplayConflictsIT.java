package dev.regent.node.instance.server;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.regent.node.instance.TestMember;
import dev.regent.node.postgres.sql.Session;
import dev.regent.node.settings.PostgresSettingsBuilder;
import dev.regent.protocol.values.Epoch;
import dev.regent.protocol.values.InSyncSet;
import dev.regent.testing.Area;
import dev.regent.testing.Await;
import dev.regent.testing.NeedsPostgres;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Statement;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicBoolean;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A standby whose replay waits for a long query, or has paused. */
@NeedsPostgres
@Area("postgres")
class ReplayConflictsIT {
  private static final Duration TIMEOUT = Duration.ofMinutes(1);
  private static final Duration POLL_INTERVAL = Duration.ofMillis(100);

  @Test
  void theQueryIsNamedAndDelaysNeitherCommitsNorAReconnectNorAPromotion(@TempDir Path folder)
      throws Exception {
    Map<String, String> own = Map.of("max_connections", "30", "max_standby_streaming_delay", "1h");
    try (TestMember one = TestMember.member("one", folder, own).asFirstPrimary();
        TestMember two = TestMember.member("two", folder, own).asStandbyOf(one);
        Session standby = two.superuser()) {
      one.ask(
          "wait for two",
          one.postgres.replication().setSyncStandbys(InSyncSet.of(List.of(two.copy()), 1)));
      one.app("set synchronous_commit = remote_apply; create table sale as select 1 as amount");

      // The report's snapshot conflicts with vacuum, because this standby sends no feedback.
      try (Connection report = two.app();
          Statement query = report.createStatement()) {
        query.execute("begin isolation level repeatable read");
        query.execute("select count(*) from sale where amount::text <> 'secret'");
        one.app("update sale set amount = 2");
        one.app("vacuum (truncate false) sale");
        one.app("insert into sale values (3)");

        await(two, () -> !two.postgres.diagnostics().standbyProblems().isEmpty());
        assertThat(two.postgres.diagnostics().standbyProblems().getFirst().problem())
            .contains("of role app in database app", "select count(*) from sale where")
            .doesNotContain("secret");
        query.execute("select 'the report is not cancelled'");

        try (Session primary = one.superuser()) {
          primary.run("select pg_terminate_backend(pid) from pg_stat_replication");
        }
        await(
            two,
            () ->
                standby.isTrue(
                    "select count(*) = 1 from pg_stat_wal_receiver where status ="
                        + " 'streaming' and flushed_lsn <= pg_last_wal_replay_lsn()"));
        assertThatThrownBy(() -> query.execute("select 1")).isInstanceOf(SQLException.class);
      }

      // This report holds a lock that the replay of ALTER TABLE needs.
      try (Connection report = two.app();
          Statement query = report.createStatement()) {
        query.execute("begin; lock table sale in access share mode");
        one.app("alter table sale add note text; insert into sale values (4)");
        await(two, () -> !two.postgres.diagnostics().standbyProblems().isEmpty());

        one.ask("kill", one.postgres.server().kill());
        two.ask("detach", two.postgres.replication().detach());
        CompletableFuture<?> promoted =
            two.postgres.server().promote(new Epoch(2), 3).toCompletableFuture();
        await(two, promoted::isDone);
        promoted.join();
      }

      try (Connection client = two.app();
          Statement query = client.createStatement();
          ResultSet rows = query.executeQuery("select sum(amount) from sale")) {
        rows.next();
        assertThat(rows.getInt(1)).isEqualTo(2 + 3 + 4);
      }
      two.ask("poll", two.postgres.replication().poll());
      assertThat(two.postgres.diagnostics().standbyProblems()).isEmpty();
    }
  }

  @Test
  void aStandbyWithLowerLimitsThanItsPrimaryExitsAndStartsWithThose(@TempDir Path folder)
      throws Exception {
    try (TestMember one = TestMember.primary("one", folder);
        TestMember two = TestMember.member("two", folder).asStandbyOf(one)) {
      AtomicBoolean hasExited = new AtomicBoolean();
      two.postgres.server().onExit(() -> hasExited.set(true));
      one.ask(
          "raise",
          one.postgres
              .settings()
              .configure(
                  PostgresSettingsBuilder.from(one.settings)
                      .own(Map.of("max_connections", "40"))
                      .build()));
      one.ask("stop", one.postgres.server().stop());
      one.ask("start", one.postgres.server().start());
      one.promote(new Epoch(2));
      one.app("create table later ()");

      await(two, hasExited::get);
      two.ask("start", two.postgres.server().start());

      try (Session standby = two.superuser()) {
        assertThat(standby.text("show max_connections")).isEqualTo("40");
      }
      assertThat(two.ask("metrics", two.postgres.diagnostics().walUsage()).databases())
          .isNotEmpty();
    }
  }

  /** Polls the replication state, as a node does, until the condition holds. */
  private static void await(TestMember member, Callable<Boolean> condition) throws Exception {
    new Await(POLL_INTERVAL)
        .until(
            TIMEOUT,
            () -> {
              member
                  .postgres
                  .replication()
                  .poll()
                  .toCompletableFuture()
                  .exceptionally(failure -> null)
                  .join();
              return condition.call();
            });
  }
}
