package dev.regent.node.instance.replication;

import static org.assertj.core.api.Assertions.assertThat;

import dev.regent.core.values.ReplicationView;
import dev.regent.node.instance.TestMember;
import dev.regent.node.postgres.sql.Session;
import dev.regent.node.settings.PostgresSettingsBuilder;
import dev.regent.protocol.values.InSyncSet;
import dev.regent.testing.Area;
import dev.regent.testing.Await;
import dev.regent.testing.NeedsPostgres;
import java.nio.file.Files;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.ResultSet;
import java.sql.Statement;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A synchronous standby that flushes WAL at once, but replays it seconds later. */
@NeedsPostgres
@Area("postgres")
class ReplayWaitIT {
  private static final Duration TIMEOUT = Duration.ofMinutes(1);
  private static final Duration POLL_INTERVAL = Duration.ofMillis(100);

  @Test
  void commitsWaitOnlyForTheFlushUntilReplayKeepsUpAgain(@TempDir Path folder) throws Exception {
    try (TestMember one = TestMember.remoteApplying("one", folder).asFirstPrimary();
        TestMember two = TestMember.remoteApplying("two", folder).asStandbyOf(one);
        Session primary = one.superuser();
        Session standby = two.superuser()) {
      one.ask("peers", one.postgres.replication().peers(List.of(two.upstream())));
      one.ask(
          "configure",
          one.postgres
              .settings()
              .configure(
                  PostgresSettingsBuilder.from(one.settings)
                      .replayPatience(Duration.ofMillis(500))
                      .build()));
      one.ask(
          "wait for two",
          one.postgres.replication().setSyncStandbys(InSyncSet.of(List.of(two.copy()), 1)));
      one.app("create table sale (id int)");

      delay(two, standby, "3s");
      new Await(POLL_INTERVAL)
          .until(
              TIMEOUT,
              () -> {
                primary.run("select pg_logical_emit_message(true, '', repeat('x', 100000))");
                poll(one);
                return one.postgres.replication().synchronousCommit().equals("on");
              });
      ReplicationView.Standby seen = poll(one);
      assertThat(seen.confirmed()).isEqualTo(seen.flushed());
      assertThat(seen.isAwaited()).isFalse();

      standby.run("select pg_wal_replay_pause()");
      awaitLevel(one, "on");
      one.app("insert into sale values (1)"); // Under remote_apply, this commit would hang.

      delay(two, standby, "0");
      standby.run("select pg_wal_replay_resume()");
      awaitLevel(one, "remote_apply");
    }
  }

  private static ReplicationView.Standby poll(TestMember primary) {
    return primary.ask("poll", primary.postgres.replication().poll()).standbys().getFirst();
  }

  private static void awaitLevel(TestMember primary, String level) throws Exception {
    new Await(POLL_INTERVAL)
        .until(
            "clients use %s".formatted(level),
            TIMEOUT,
            () -> {
              poll(primary);
              try (Connection client = primary.app();
                  Statement query = client.createStatement();
                  ResultSet rows = query.executeQuery("show synchronous_commit")) {
                return Session.Reader.text(rows).equals(level);
              }
            });
  }

  private static void delay(TestMember standby, Session session, String delay) throws Exception {
    Files.writeString(
        standby.settings.dataDirectory().resolve("postgresql.auto.conf"),
        "recovery_min_apply_delay = '%s'\n".formatted(delay));
    session.run("select pg_reload_conf()");
  }
}
