package dev.regent.node.instance.server;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.regent.core.values.Health;
import dev.regent.node.instance.TestMember;
import dev.regent.node.postgres.sql.Session;
import dev.regent.protocol.values.Epoch;
import dev.regent.protocol.values.InSyncSet;
import dev.regent.protocol.values.Lsn;
import dev.regent.protocol.values.Position;
import dev.regent.protocol.values.PromotionRecord;
import dev.regent.testing.Await;
import dev.regent.testing.NeedsPostgres;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.SQLException;
import java.sql.Statement;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.Callable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * Servers that start while a transaction with more than 64 subtransactions is open: PostgreSQL
 * accepts no session until it has seen the transaction's end.
 */
@NeedsPostgres
class WarmStandbyIT {
  private static final Duration LIMIT = Duration.ofMinutes(1);
  private static final Duration POLL_INTERVAL = Duration.ofMillis(10);

  @TempDir Path folder;

  @Test
  void streamsIsDetachedAndPromotedWithoutASession() throws Exception {
    try (TestMember one = TestMember.primary("one", folder);
        TestMember two = TestMember.member("two", folder).asStandbyOf(one)) {
      one.app("create table t (n int)");
      try (Connection open = one.app()) {
        beginManySubtransactions(open, one);
        two.ask("stop", two.postgres.server().stop());
        Position start = two.ask("start", two.postgres.server().start());
        assertThatThrownBy(two::superuser).hasMessageContaining("not yet accepting connections");
        assertThat(two.ask("probe", two.postgres.diagnostics().probe()))
            .isInstanceOf(Health.Busy.class);

        two.ask("follow", two.postgres.replication().follow(one.upstream()));
        one.awaitStreaming(two);
        two.ask("list", two.postgres.replication().setSyncStandbys(InSyncSet.EMPTY));
        Lsn sampled =
            one.ask(
                "list",
                one.postgres.replication().setSyncStandbys(InSyncSet.of(List.of(two.copy()), 1)));
        // The standby confirms this commit although it accepts no sessions.
        one.app("insert into t values (1)");
        one.ask("unlist", one.postgres.replication().setSyncStandbys(InSyncSet.EMPTY));
        await(() -> two.ask("look", two.postgres.replication().poll()).receiving());

        Position told = two.ask("detach", two.postgres.replication().detach());
        assertThat(told.timeline()).isEqualTo(start.timeline());
        assertThat(told.lsn()).isGreaterThan(sampled);
        one.app("insert into t values (2)");
        assertThat(two.ask("detach again", two.postgres.replication().detach())).isEqualTo(told);
        assertThatThrownBy(two::superuser).isInstanceOf(SQLException.class);

        PromotionRecord promotion = two.promote(new Epoch(5));
        assertThat(promotion).isEqualTo(new PromotionRecord(new Epoch(5), two.me, 6, told.lsn()));
        assertThat(rows(two)).isEqualTo("1");
        two.app("insert into t values (3)");

        one.ask("power loss", one.postgres.server().kill());
      }
      // The outcome of that transaction will never be known.
      Position end = one.ask("start", one.postgres.server().start());
      assertThatThrownBy(one::superuser).hasMessageContaining("not yet accepting connections");
      PromotionRecord again = one.promote(new Epoch(7));
      assertThat(again).isEqualTo(new PromotionRecord(new Epoch(7), one.me, 8, end.lsn()));
      assertThat(rows(one)).isEqualTo("2");
    }
  }

  @Test
  void sessionsAreAcceptedOnceTheTransactionHasEnded() throws Exception {
    try (TestMember one = TestMember.primary("one", folder);
        TestMember two = TestMember.member("two", folder).asStandbyOf(one)) {
      one.app("create table t (n int)");
      try (Connection open = one.app()) {
        beginManySubtransactions(open, one);
        two.ask("stop", two.postgres.server().stop());
        two.ask("start", two.postgres.server().start());
        two.ask("follow", two.postgres.replication().follow(one.upstream()));
        one.awaitStreaming(two);
        assertThatThrownBy(two::superuser).isInstanceOf(SQLException.class);
        open.commit();
      }
      one.checkpoint();
      await(() -> two.ask("probe", two.postgres.diagnostics().probe()).equals(new Health.Well()));
      await(() -> two.ask("look", two.postgres.replication().poll()).receiving());
      assertThat(two.ask("detach", two.postgres.replication().detach()).lsn())
          .isGreaterThan(Lsn.ZERO);
    }
  }

  private static void beginManySubtransactions(Connection open, TestMember primary)
      throws Exception {
    open.setAutoCommit(false);
    try (Statement statement = open.createStatement()) {
      for (int i = 0; i < 70; i++) {
        statement.execute("savepoint s" + i);
        statement.execute("insert into t values (%d)".formatted(1000 + i));
      }
    }
    primary.checkpoint();
    // The standby starts from this checkpoint, so it misses the beginning of the transaction.
    try (Session session = primary.superuser()) {
      String reached = session.text("select pg_current_wal_insert_lsn()");
      String replayed = "select replay_lsn >= '%s' from pg_stat_replication".formatted(reached);
      await(() -> session.isTrue(replayed));
    }
  }

  private static String rows(TestMember trial) throws Exception {
    try (Connection app = trial.app();
        Statement statement = app.createStatement()) {
      return Session.Reader.text(statement.executeQuery("select count(*) from t where n < 1000"));
    }
  }

  private static void await(Callable<Boolean> condition) throws Exception {
    new Await(POLL_INTERVAL).until(LIMIT, condition);
  }
}
