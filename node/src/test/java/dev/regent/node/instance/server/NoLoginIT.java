package dev.regent.node.instance.server;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.regent.core.values.Health;
import dev.regent.core.values.ReplicationView;
import dev.regent.node.instance.TestMember;
import dev.regent.node.instance.process.Calls;
import dev.regent.node.postgres.programs.Processes;
import dev.regent.node.postgres.sql.Session;
import dev.regent.protocol.status.Finding;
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
import java.io.IOException;
import java.net.InetAddress;
import java.net.Socket;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.SQLException;
import java.sql.Statement;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Locked catalogs and closed databases do not keep a standby from becoming the primary. */
@NeedsPostgres
@Area("postgres")
class NoLoginIT {
  private static final Duration LIMIT = Duration.ofMinutes(1);
  private static final Duration POLL_INTERVAL = Duration.ofMillis(10);

  private static final String LOCK =
      "begin; lock table pg_class, pg_attribute, pg_type, pg_proc, pg_authid, pg_database"
          + " in access exclusive mode";

  private static final String CHECKPOINT = "select checkpoint_lsn from pg_control_checkpoint()";

  private static final String WAITS =
      "select exists(select from pg_stat_activity where wait_event = 'SyncRep')";

  @TempDir Path folder;

  /** The garbage collector would close an unreferenced session and release its locks. */
  private final List<Session> administrators = new ArrayList<>();

  /** The old primary dies while it rewrites its catalogs, so those locks are never released. */
  @Test
  void standbyIsPromotedThoughItsCatalogsAreLocked() throws Exception {
    try (TestMember one = TestMember.primary("one", folder);
        TestMember two = TestMember.member("two", folder).asStandbyOf(one)) {
      one.app("create table t (n int)");
      lock(one);
      await(() -> isLocked(two)); // The standby may not have replayed the lock yet.
      one.ask("power loss", one.postgres.server().kill());

      two.ask("stop", two.postgres.server().stop());
      Position start = two.ask("start", two.postgres.server().start());
      assertThatThrownBy(two::superuser).isInstanceOf(SQLException.class);
      ReplicationView view = two.ask("look", two.postgres.replication().poll());
      assertThat(view.inRecovery()).isTrue();
      assertThat(view.lsn()).isEqualTo(start.lsn());
      // Otherwise the server would be killed and restarted with the same lock.
      for (int probe = 0; probe < 3; probe++) {
        assertThat(two.ask("probe", two.postgres.diagnostics().probe()))
            .isInstanceOf(Health.Busy.class);
      }
      await(
          () -> {
            two.postgres.replication().poll().toCompletableFuture().join();
            return two.postgres.diagnostics().loginProblem().isPresent();
          });
      assertThat(two.postgres.diagnostics().loginProblem().orElseThrow().remedy())
          .contains("system catalog");
      assertThat(two.postgres.diagnostics().refusesLogins()).isTrue();

      Position told = two.ask("detach", two.postgres.replication().detach());
      assertThat(told).isEqualTo(start);
      two.ask("list", two.postgres.replication().setSyncStandbys(InSyncSet.EMPTY));
      PromotionRecord promotion = two.promote(new Epoch(5));
      assertThat(promotion).isEqualTo(new PromotionRecord(new Epoch(5), two.me, 6, told.lsn()));
      two.app("insert into t values (1)");
      two.ask("caveats", two.postgres.diagnostics().caveats());
      assertThat(two.postgres.diagnostics().loginProblem()).isEmpty();
      assertThat(two.postgres.diagnostics().refusesLogins()).isFalse();
    }
  }

  @Test
  void connectionsThatSendNothingAreNotMistakenForAWalReceiver() throws Exception {
    try (TestMember one = TestMember.primary("one", folder);
        TestMember two = TestMember.member("two", folder).asStandbyOf(one);
        Socket client = new Socket(InetAddress.getLoopbackAddress(), two.settings.port())) {
      two.ask("detach", two.postgres.replication().detach());

      byte[] sslRequest = {0, 0, 0, 8, 0x04, (byte) 0xD2, 0x16, 0x2F};
      client.getOutputStream().write(sslRequest);
      assertThat(client.getInputStream().read()).isIn((int) 'S', (int) 'N');
    }
  }

  /** During a long VACUUM FULL, a lost standby must not block commits. */
  @Test
  void primaryChangesItsSyncStandbysEvenIfItsCatalogsAreLocked() throws Exception {
    try (TestMember one = TestMember.primary("one", folder);
        TestMember two = TestMember.member("two", folder).asStandbyOf(one);
        Connection client = one.app();
        Statement statement = client.createStatement()) {
      statement.execute("create table t (n int)");
      Copy ghost = new Copy(new MemberId("three"), "0123456789abcdef");
      one.ask(
          "list",
          one.postgres.replication().setSyncStandbys(InSyncSet.of(List.of(two.copy(), ghost), 2)));
      CompletableFuture<Void> commit =
          CompletableFuture.runAsync(
              () -> unchecked(() -> statement.execute("insert into t values (1)")),
              Thread::startVirtualThread);
      await(
          () ->
              one.postgres.replication().poll().toCompletableFuture().join().standbys().size()
                  == 1);
      await(() -> waits(one)); // An INSERT that began after the lock would wait for the catalogs.
      lock(one);
      assertThat(commit).isNotDone();
      Lsn after =
          one.ask(
              "one",
              one.postgres.replication().setSyncStandbys(InSyncSet.of(List.of(two.copy()), 1)));
      assertThat(after).isGreaterThan(Lsn.ZERO);
      commit.get(1, TimeUnit.MINUTES); // The standby has returned, and confirms the commit.

      two.ask("kill", two.postgres.server().kill());
      CompletableFuture<Void> another =
          CompletableFuture.runAsync(
              () -> unchecked(() -> statement.execute("insert into t values (2)")),
              Thread::startVirtualThread);
      one.ask("none", one.postgres.replication().setSyncStandbys(InSyncSet.EMPTY));
      another.get(1, TimeUnit.MINUTES);

      one.ask(
          "first",
          one.postgres.replication().setSyncStandbys(InSyncSet.of(List.of(two.copy()), 1)));
      CompletableFuture<Void> last =
          CompletableFuture.runAsync(
              () -> unchecked(() -> statement.execute("insert into t values (3)")),
              Thread::startVirtualThread);
      await(() -> last.isDone() || waits(one));
      assertThat(last).as("waits for the first standby that joins").isNotDone();
      one.ask("none", one.postgres.replication().setSyncStandbys(InSyncSet.EMPTY));
      last.get(1, TimeUnit.MINUTES);
    }
  }

  /** This relies on the process title, because no login is possible. */
  private static boolean waits(TestMember primary) throws IOException {
    return ProcessHandle.of(Processes.postmaster(primary.settings.dataDirectory())).stream()
        .flatMap(ProcessHandle::children)
        .anyMatch(child -> Processes.title(child).orElse("").contains("INSERT waiting for "));
  }

  /** Commits wait as soon as the change is reported, even if the checkpointer is busy. */
  @Test
  void commitsWaitOnceTheListIsInForce() throws Exception {
    Copy ghost = new Copy(new MemberId("three"), "0123456789abcdef");
    try (TestMember one = TestMember.primary("one", folder);
        Connection client = one.app();
        Statement statement = client.createStatement();
        Session looks = one.superuser();
        Connection load = one.app();
        Statement loading = load.createStatement()) {
      statement.execute("create table t as select generate_series(1, 20000) n");
      // The checkpoint that follows the promotion could otherwise end at any time.
      one.checkpoint();
      String last = looks.text(CHECKPOINT);
      one.ask("list", one.postgres.replication().setSyncStandbys(InSyncSet.of(List.of(ghost), 1)));
      assertThat(looks.text(CHECKPOINT)).as("clients wait for no checkpoint").isEqualTo(last);
      one.ask("unlist", one.postgres.replication().setSyncStandbys(InSyncSet.EMPTY));
      for (int round = 0; round < 20; round++) {
        loading.execute("set synchronous_commit = off");
        loading.execute("insert into t select generate_series(1, 20000)");
        CompletableFuture<Void> checkpoint =
            CompletableFuture.runAsync(
                () -> unchecked(one::checkpoint), Thread::startVirtualThread);
        one.ask(
            "list", one.postgres.replication().setSyncStandbys(InSyncSet.of(List.of(ghost), 1)));
        CompletableFuture<Void> commit =
            CompletableFuture.runAsync(
                () -> unchecked(() -> statement.execute("insert into t values (1)")),
                Thread::startVirtualThread);
        await(() -> commit.isDone() || looks.isTrue(WAITS));
        assertThat(commit).as("round %d", round).isNotDone();
        one.ask("unlist", one.postgres.replication().setSyncStandbys(InSyncSet.EMPTY));
        commit.get(1, TimeUnit.MINUTES);
        checkpoint.get(1, TimeUnit.MINUTES);
      }
    }
  }

  private static void unchecked(Calls.Action action) {
    try {
      action.run();
    } catch (Exception e) {
      throw new IllegalStateException(e);
    }
  }

  private static boolean isLocked(TestMember standby) throws IOException {
    try {
      standby.superuser().close();
      return false;
    } catch (SQLException e) {
      return true;
    }
  }

  private void lock(TestMember primary) throws Exception {
    Session administrator = primary.superuser();
    administrators.add(administrator);
    administrator.run(LOCK);
    administrator.run("select pg_switch_wal()"); // This flushes the WAL.
  }

  @Test
  void theNodeWorksEvenIfThePostgresDatabaseRejectsConnections() throws Exception {
    try (TestMember one = TestMember.primary("one", folder);
        TestMember two = TestMember.member("two", folder).asStandbyOf(one);
        Connection session = one.session("app", "postgres", "superuser:it's \\secret");
        Statement administrator = session.createStatement()) {
      List<List<String>> told = new ArrayList<>();
      for (String act :
          List.of(
              "alter database postgres allow_connections false",
              "alter database template1 allow_connections false",
              "drop database postgres with (force)")) {
        administrator.execute(act);
        one.ask(
            "list",
            one.postgres.replication().setSyncStandbys(InSyncSet.of(List.of(two.copy()), 1)));
        one.ask("keep", one.postgres.runMaintenance());
        assertThat(one.ask("look", one.postgres.replication().poll()).standbys()).hasSize(1);
        one.ask("unlist", one.postgres.replication().setSyncStandbys(InSyncSet.EMPTY));
        told.add(
            one.ask("caveats", one.postgres.diagnostics().caveats()).stream()
                .map(Finding::problem)
                .toList());
      }
      List<String> closed = List.of("databases that refuse all clients: postgres");
      assertThat(told).containsExactly(closed, closed, List.of());
      one.ask("power loss", one.postgres.server().kill());
      two.ask("detach", two.postgres.replication().detach());
      two.promote(new Epoch(5));
      two.app("create table t (n int)");
    }
  }

  private static void await(Callable<Boolean> condition) throws Exception {
    new Await(POLL_INTERVAL).until(LIMIT, condition);
  }
}
