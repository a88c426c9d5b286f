package dev.regent.node.instance;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.regent.core.values.Health;
import dev.regent.core.values.ReplicationView;
import dev.regent.node.instance.process.Calls;
import dev.regent.node.postgres.directory.ControlFile;
import dev.regent.node.postgres.sql.Session;
import dev.regent.node.postgres.values.DataDirectory;
import dev.regent.node.postgres.wal.WalTail;
import dev.regent.protocol.values.Copy;
import dev.regent.protocol.values.Epoch;
import dev.regent.protocol.values.InSyncSet;
import dev.regent.protocol.values.Lsn;
import dev.regent.protocol.values.MemberId;
import dev.regent.protocol.values.Position;
import dev.regent.protocol.values.PromotionRecord;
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
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests one or two real servers of the newest installed PostgreSQL. */
@NeedsPostgres
@Area("postgres")
class JdbcPostgresIT {
  @TempDir Path folder;

  @Test
  void becomesPrimaryByPromotionOnlyAndComesBackAsStandby() throws Exception {
    try (TestMember one = TestMember.member("one", folder)) {
      assertThat(one.ask("inspect", one.postgres.directory().inspect()))
          .isInstanceOf(DataDirectory.Absent.class);
      DataDirectory.Present made = one.ask("initialize", one.postgres.directory().initialize());
      assertThat(made.copy()).isPresent();

      CountDownLatch ended = new CountDownLatch(1);
      one.postgres.server().onExit(ended::countDown);
      Position start = one.ask("start", one.postgres.server().start());
      assertThat(start.timeline()).isEqualTo(1);
      assertThat(one.ask("replication", one.postgres.replication().poll()).inRecovery()).isTrue();
      assertThat(one.ask("probe", one.postgres.diagnostics().probe())).isEqualTo(new Health.Well());

      PromotionRecord promotion = one.promote(new Epoch(7));
      assertThat(promotion).isEqualTo(new PromotionRecord(new Epoch(7), one.me, 8, start.lsn()));
      assertThat(one.settings.dataDirectory().resolve("regent.promoting")).hasContent("7 8");
      assertThat(one.promote(new Epoch(7))).isEqualTo(promotion);
      one.app("create table t (n int)");
      assertThat(one.ask("probe", one.postgres.diagnostics().probe())).isEqualTo(new Health.Well());
      ReplicationView view = one.ask("replication", one.postgres.replication().poll());
      assertThat(view.inRecovery()).isFalse();
      assertThat(view.timeline()).isEqualTo(8);

      Position stop = one.ask("stop", one.postgres.server().stop()).orElseThrow();
      assertThat(ended.await(1, TimeUnit.SECONDS)).isTrue();
      assertThat(one.ask("start", one.postgres.server().start())).isEqualTo(stop);
      assertThat(one.ask("replication", one.postgres.replication().poll()).inRecovery()).isTrue();
      assertThatThrownBy(() -> one.app("insert into t values (1)"))
          .isInstanceOf(SQLException.class);
    }
  }

  @Test
  void aDetachedStandbyHasEveryCommitThatItConfirmed() throws Exception {
    try (TestMember one = TestMember.primary("one", folder);
        TestMember two = TestMember.member("two", folder).asStandbyOf(one)) {
      Copy copy = two.copy();
      assertThat(one.copy().id()).isNotEqualTo(copy.id());
      one.app("create table t (n int)");
      Lsn sampled =
          one.ask(
              "list", one.postgres.replication().setSyncStandbys(InSyncSet.of(List.of(copy), 1)));
      one.app("insert into t values (1)");
      ReplicationView.Standby seen =
          one.ask("replication", one.postgres.replication().poll())
              .standby(copy.applicationName())
              .orElseThrow();
      assertThat(seen.state()).isEqualTo("streaming");
      assertThat(seen.confirmed()).isGreaterThan(sampled);
      ReplicationView received = two.ask("look", two.postgres.replication().poll());
      assertThat(received.sourceEnd()).isGreaterThanOrEqualTo(sampled);

      Position told = two.ask("detach", two.postgres.replication().detach());
      assertThat(told.timeline()).isEqualTo(2);
      assertThat(told.lsn()).isGreaterThanOrEqualTo(seen.confirmed());
      CompletableFuture<Void> commit =
          CompletableFuture.runAsync(
              () -> unchecked(() -> one.app("insert into t values (2)")),
              Thread::startVirtualThread);
      assertThatThrownBy(() -> commit.get(300, TimeUnit.MILLISECONDS))
          .isInstanceOf(TimeoutException.class);
      assertThat(one.ask("probe", one.postgres.diagnostics().probe())).isEqualTo(new Health.Well());
      assertThat(two.ask("detach again", two.postgres.replication().detach())).isEqualTo(told);

      two.ask("follow", two.postgres.replication().follow(one.upstream()));
      commit.get(5, TimeUnit.SECONDS);
      one.app("create table ids (id serial primary key)");
      one.app("select nextval('ids_id_seq')");
      one.app("insert into ids values (nextval('ids_id_seq'))");
      one.ask("unlist", one.postgres.replication().setSyncStandbys(InSyncSet.EMPTY));
      two.ask("detach", two.postgres.replication().detach());
      one.app("insert into t values (3)");
      aSequenceValueThatWasStoredAndCommittedIsNotReturnedAgain(two);
    }
  }

  private static void aSequenceValueThatWasStoredAndCommittedIsNotReturnedAgain(TestMember standby)
      throws Exception {
    standby.ask("unlist", standby.postgres.replication().setSyncStandbys(InSyncSet.EMPTY));
    standby.promote(new Epoch(2));
    try (Connection connection = standby.app();
        Statement statement = connection.createStatement();
        ResultSet row = statement.executeQuery("select id, nextval('ids_id_seq') from ids")) {
      assertThat(row.next()).isTrue();
      assertThat(row.getLong(2)).isGreaterThan(row.getLong(1));
    }
  }

  /** S7: a new primary's clients wait for this, so it must not depend on a checkpoint. */
  @Test
  void commitsWaitForANewListAtOnceWithoutACheckpoint() throws Exception {
    try (TestMember one = TestMember.primary("one", folder)) {
      one.app("create table t (n int)");
      one.checkpoint();
      ControlFile before = ControlFile.of(one.settings.dataDirectory());
      Copy nobody = new Copy(new MemberId("nobody"), "000000000000000a");
      for (int round = 0; round < 10; round++) {
        one.ask(
            "list", one.postgres.replication().setSyncStandbys(InSyncSet.of(List.of(nobody), 1)));
        CompletableFuture<Void> commit =
            CompletableFuture.runAsync(
                () -> unchecked(() -> one.app("insert into t values (1)")),
                Thread::startVirtualThread);
        assertThatThrownBy(() -> commit.get(100, TimeUnit.MILLISECONDS))
            .as("round %d", round)
            .isInstanceOf(TimeoutException.class);
        one.ask("unlist", one.postgres.replication().setSyncStandbys(InSyncSet.EMPTY));
        commit.get(5, TimeUnit.SECONDS);
      }
      assertThat(ControlFile.of(one.settings.dataDirectory()).checkpoint())
          .isEqualTo(before.checkpoint());
    }
  }

  /**
   * Otherwise a healthy standby would be dropped from the in-sync set whenever writing stops there.
   */
  @Test
  void anIdleStandbyConfirmsFlushedWalThatEndsWithinARecord() throws Exception {
    try (TestMember one = TestMember.remoteApplying("one", folder).asFirstPrimary();
        TestMember two = TestMember.remoteApplying("two", folder).asStandbyOf(one)) {
      String name = two.copy().applicationName();
      for (int round = 0; round < 5; round++) {
        // Writes an uncommitted record of several pages, of which only the complete pages are
        // flushed.
        one.app("select pg_logical_emit_message(false, 'test', repeat('x', 30000))");
        new Await(Duration.ofMillis(5))
            .until(
                "confirmed within a record",
                Duration.ofSeconds(10),
                () -> {
                  ReplicationView view = one.ask("replication", one.postgres.replication().poll());
                  return view.lsn().value() % 8192 == 0
                      && view.standby(name).orElseThrow().confirmed().equals(view.lsn());
                });
      }
    }
  }

  @Test
  void aStopReturnsTheFinalLsnThatACaughtUpStandbyReceived() throws Exception {
    try (TestMember one = TestMember.primary("one", folder);
        TestMember two = TestMember.member("two", folder).asStandbyOf(one)) {
      for (int round = 0; round < 5; round++) {
        one.app("create table t%d as select generate_series(1, %d)".formatted(round, 777 * round));
        one.checkpoint();
        writeRecordLongerThanASegment(one);
        Position stop = one.ask("stop", one.postgres.server().stop()).orElseThrow();
        Position told = two.ask("detach", two.postgres.replication().detach());
        assertThat(told).isEqualTo(stop);
        assertThat(tail(two)).isEqualTo(stop);

        PromotionRecord promotion = two.promote(new Epoch(2 + round));
        assertThat(promotion.switchLsn()).isEqualTo(stop.lsn());
        assertThat(one.ask("start", one.postgres.server().start())).isEqualTo(stop);
        one.ask("follow", one.postgres.replication().follow(two.upstream()));
        two.awaitStreaming(one);
        Position second = two.ask("stop", two.postgres.server().stop()).orElseThrow();
        assertThat(one.ask("detach", one.postgres.replication().detach())).isEqualTo(second);
        assertThat(tail(one)).isEqualTo(second);
        one.promote(new Epoch(100 + round));
        two.ask("start", two.postgres.server().start());
        two.ask("follow", two.postgres.replication().follow(one.upstream()));
        one.awaitStreaming(two);
      }
    }
  }

  @Test
  void cloneReplacesAnOlderDirectoryUnderANewCopyId() throws Exception {
    try (TestMember one = TestMember.primary("one", folder);
        TestMember two = TestMember.member("two", folder).asStandbyOf(one)) {
      Copy before = two.copy();
      assertThatThrownBy(() -> two.cloneFrom(one)).hasMessageContaining("still running");
      two.ask("stop", two.postgres.server().stop());
      two.cloneFrom(one);
      assertThat(two.copy()).isNotEqualTo(before);
      two.ask("start", two.postgres.server().start());
      two.ask("follow", two.postgres.replication().follow(one.upstream()));
      one.awaitStreaming(two);
    }
  }

  private static void writeRecordLongerThanASegment(TestMember primary) throws Exception {
    try (Session session = primary.superuser()) {
      session.run("select pg_switch_wal()");
      session.run("select pg_logical_emit_message(false, 'long', repeat('x', 17000000))");
    }
  }

  private static Position tail(TestMember trial) throws Exception {
    Path data = trial.settings.dataDirectory();
    return new WalTail(data, ControlFile.of(data)).end();
  }

  private static void unchecked(Calls.Action action) {
    try {
      action.run();
    } catch (Exception e) {
      throw new IllegalStateException(e);
    }
  }
}
