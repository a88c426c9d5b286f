package dev.regent.node.instance.replication;

import static org.assertj.core.api.Assertions.assertThat;

import dev.regent.core.values.ReplicationView;
import dev.regent.node.instance.TestMember;
import dev.regent.node.instance.api.Replication;
import dev.regent.node.postgres.programs.Processes;
import dev.regent.node.postgres.sql.Session;
import dev.regent.protocol.values.Copy;
import dev.regent.protocol.values.Epoch;
import dev.regent.protocol.values.InSyncSet;
import dev.regent.protocol.values.Lsn;
import dev.regent.protocol.values.MemberId;
import dev.regent.protocol.values.Position;
import dev.regent.testing.Area;
import dev.regent.testing.Await;
import dev.regent.testing.NeedsPostgres;
import java.nio.file.Files;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.SQLException;
import java.sql.Statement;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;
import org.postgresql.PGConnection;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** A primary that subscribes to another server. */
@NeedsPostgres
@Area("postgres")
class SubscriptionsIT {
  private static final Logger LOG = LoggerFactory.getLogger(SubscriptionsIT.class);
  private static final Duration TIMEOUT = Duration.ofSeconds(60);
  private static final Duration POLL_INTERVAL = Duration.ofMillis(50);
  private static final String LEVEL =
      "select subsynccommit from pg_subscription where subname = 's'";

  private static final InSyncSet ABSENT_STANDBY =
      InSyncSet.of(List.of(new Copy(new MemberId("two"), "2".repeat(16))), 1);

  @TempDir Path folder;

  /**
   * PostgreSQL creates it with {@code synchronous_commit = off}, which users should not have to
   * know.
   */
  @Test
  void aNewSubscriptionCommitsAsClientsDo() throws Exception {
    try (Pair pair = Pair.start(folder)) {
      TestMember one = pair.one;
      pair.subscribe("copy_data = true, synchronous_commit = off");
      await(
          "it is raised as soon as it runs",
          () -> {
            one.ask("replication", one.postgres.replication().poll());
            return pair.target.text(LEVEL).equals("on");
          });

      pair.source.run("insert into public.t values (1)");
      await("it goes on", () -> pair.has(1));
      pair.target.run("alter subscription s set (synchronous_commit = local)");
      one.ask("slots", one.postgres.runMaintenance());
      assertThat(pair.target.text(LEVEL)).isEqualTo("on");
      pair.target.run("alter subscription s set (synchronous_commit = remote_apply)");
      one.ask("slots", one.postgres.runMaintenance());
      assertThat(pair.target.text(LEVEL)).as("a stronger one stays").isEqualTo("remote_apply");
    }
  }

  /** S4: the first poll after a start decides whether a re-elected primary keeps its standbys. */
  @Test
  void aRestartedServerKnowsAtOnceWhetherASubscriptionWouldStart() throws Exception {
    try (Pair pair = Pair.start(folder)) {
      pair.subscribe("enabled = false");
      assertThat(mayStartWorkersAfterACrash(pair.one)).isFalse();

      pair.one.ask("promote", pair.one.postgres.server().promote(new Epoch(2), 3));
      try (Session session = pair.one.superuser()) {
        session.run("alter subscription s enable");
      }
      assertThat(mayStartWorkersAfterACrash(pair.one)).isTrue();
    }
  }

  /** Any library may have a worker. The one that is used here has none, but is not listed. */
  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      value = {"pg_stat_statements, \"auto_explain\" | false", "auto_explain,dblink | true"})
  void anUnknownPreloadedLibraryCountsAsASubscription(String libraries, boolean mayStart)
      throws Exception {
    Map<String, String> settings = Map.of("shared_preload_libraries", libraries);
    try (TestMember one = TestMember.member("one", folder, settings).asFirstPrimary()) {
      assertThat(mayStartWorkersAfterACrash(one)).isEqualTo(mayStart);
    }
  }

  /** S4: a new primary with a subscription keeps its standbys only if this is true. */
  @Test
  void aStandbyKnowsThatCommitsWouldWaitOnlyOnceItsCheckpointerHasReadTheList() throws Exception {
    try (TestMember one = TestMember.primary("one", folder)) {
      one.ask("stop", one.postgres.server().stop());
      one.ask("start", one.postgres.server().start());
      Replication replication = one.postgres.replication();
      String checkpointer =
          one.superuserText("select pid from pg_stat_activity where backend_type = 'checkpointer'");
      Processes.signal("STOP", Long.parseLong(checkpointer));
      awaitSuspended(checkpointer);
      one.ask("list", replication.setSyncStandbys(ABSENT_STANDBY));
      assertThat(replication.commitsWait()).isFalse();

      Processes.signal("CONT", Long.parseLong(checkpointer));
      await("the checkpointer reads the list", replication::commitsWait);

      CompletionStage<Lsn> emptied = replication.setSyncStandbys(InSyncSet.EMPTY);
      assertThat(replication.commitsWait()).isFalse();
      one.ask("no list", emptied);
    }
  }

  /** S4: a worker that outlives the postmaster stops waiting for the standby, and confirms. */
  @Test
  void killingASuspendedServerConfirmsNoWaitingCommit() throws Exception {
    try (Pair pair = Pair.start(folder)) {
      pair.subscribe("copy_data = false, synchronous_commit = on");
      pair.one.ask("list", pair.one.postgres.replication().setSyncStandbys(ABSENT_STANDBY));
      pair.source.run("insert into public.t values (1)");
      Lsn commit = pair.source.lsn("select pg_current_wal_lsn()");
      String waits = "select count(*) > 0 from pg_stat_activity where wait_event = 'SyncRep'";
      await("the worker waits", () -> pair.target.isTrue(waits));
      long postmaster = Processes.postmaster(pair.one.settings.dataDirectory());
      Processes.signal("STOP", postmaster);
      awaitSuspended(Long.toString(postmaster));

      pair.one.ask("kill", pair.one.postgres.server().kill());

      await(
          "the slot is free",
          () -> pair.source.isTrue("select not active from pg_replication_slots"));
      assertThat(pair.source.lsn("select confirmed_flush_lsn from pg_replication_slots"))
          .isLessThan(commit);
    }
  }

  private static boolean mayStartWorkersAfterACrash(TestMember member) throws Exception {
    member.ask("kill", member.postgres.server().kill());
    Position end = member.ask("start", member.postgres.server().start());
    ReplicationView view = member.ask("poll", member.postgres.replication().poll());
    assertThat(view.replayed()).isEqualTo(end.lsn());
    return !view.withoutWorkers();
  }

  /** The same setting is a standby's reconnect delay, which has to be short. */
  @Test
  void failingSubscriptionIsRetriedAtPostgresqlsOwnPace() throws Exception {
    String pause = "show wal_retrieve_retry_interval";
    try (TestMember one = TestMember.primary("one", folder)) {
      one.ask("maintenance", one.postgres.runMaintenance());
      try (Session primary = one.superuser()) {
        assertThat(primary.text(pause)).isEqualTo("5s");
      }

      one.ask("stop", one.postgres.server().stop());
      one.ask("start", one.postgres.server().start());
      one.ask("maintenance", one.postgres.runMaintenance());
      try (Session standby = one.superuser()) {
        assertThat(standby.text(pause)).isEqualTo("100ms");
      }
    }
  }

  /** S10: no firewall can block a subscription's worker. */
  @Test
  void aPrimaryWithoutALeaseAppliesNoSubscribedChanges() throws Exception {
    try (Pair pair = Pair.start(folder)) {
      TestMember one = pair.one;
      pair.subscribe("copy_data = true");
      pair.source.run("insert into public.t values (1)");
      await("the first row", () -> pair.has(1));

      one.postgres.server().admitInside(false);
      String worker =
          pair.target.text(
              "select pid from pg_stat_subscription where subname = 's' and relid is null");
      awaitSuspended(worker);
      pair.source.run("insert into public.t values (2)");
      assertThat(pair.has(1)).isTrue();

      one.postgres.server().admitInside(true);
      await("the second row", () -> pair.has(2));
      one.postgres.server().admitInside(false);
      awaitSuspended(worker);
      pair.endSessions();
      assertThat(one.ask("stop", one.postgres.server().stop()))
          .as("the end of its WAL")
          .isPresent();
    }
  }

  /** The same must hold for a procedure that keeps querying another server. */
  @ParameterizedTest
  @ValueSource(
      strings = {
        "insert into public.t select n from dblink('%s', 'delete from public.t returning n') t (n int)",
        "with taken as (delete from there returning n) insert into public.t select n from taken",
      })
  void aPrimaryWithoutALeaseFetchesNothing(String statement) throws Exception {
    try (Pair pair = Pair.start(folder);
        Connection client = pair.one.session("postgres", "fetcher", "fetcher")) {
      pair.target.run("create extension dblink schema public");
      pair.target.run("create extension postgres_fdw schema public");
      pair.target.run(
          "create server other foreign data wrapper postgres_fdw options (host '%s', port '%d', dbname 'postgres')"
              .formatted(pair.host(), pair.publisher.settings.port()));
      pair.target.run(
          "create user mapping for fetcher server other options (user 'postgres', password_required 'false')");
      pair.target.run(
          "create foreign table public.there (n int) server other options (table_name 't')");
      String worker = String.valueOf(client.unwrap(PGConnection.class).getBackendPID());
      CompletableFuture<Void> loop =
          CompletableFuture.runAsync(
              () -> {
                try (Statement fetch = client.createStatement()) {
                  fetch.execute(
                      "do $$ begin loop %s; commit; perform pg_sleep(0.01); end loop; end $$"
                          .formatted(statement.formatted(pair.connection())));
                } catch (SQLException e) {
                  LOG.debug("it was ended", e);
                }
              },
              Thread::startVirtualThread);
      pair.source.run("insert into public.t values (1)");
      await("the first row", () -> pair.has(1));

      pair.one.postgres.server().admitInside(false);
      awaitSuspended(worker);
      pair.source.run("insert into public.t values (2)");
      Thread.sleep(200); // This is twenty times the usual replication delay.
      assertThat(pair.has(1)).isTrue();
      assertThat(pair.source.isTrue("select count(*) = 1 from public.t")).isTrue();

      pair.one.postgres.server().admitInside(true);
      await("the second row", () -> pair.has(2));
      pair.target.run("select pg_terminate_backend(%s)".formatted(worker));
      loop.join();
    }
  }

  /** Members time out after 4 s, but a busy subscriber may send feedback less often. */
  @Test
  void aSlowSubscriberGetsALargeTransaction() throws Exception {
    try (Pair pair = Pair.start(folder)) {
      pair.target.run(
          "create function public.slow() returns trigger language plpgsql as"
              + " $$ begin perform pg_sleep(0.001); return new; end $$");
      pair.target.run(
          "create trigger slow before insert on public.t for each row execute function public.slow()");
      pair.target.run("alter table public.t enable always trigger slow");
      pair.subscribe("copy_data = false");
      String worker =
          "select pid from pg_stat_subscription where subname = 's' and pid is not null";
      await("it runs", () -> !pair.target.text(worker).isEmpty());
      String first = pair.target.text(worker);

      pair.source.run(
          "insert into public.t select i, repeat('x', 2000) from generate_series(1, 8000) i");
      await("all rows", () -> pair.has(8000));
      assertThat(pair.target.text(worker)).as("it was never cut off").isEqualTo(first);
    }
  }

  private static void awaitSuspended(String process) throws Exception {
    await(
        "it stands still",
        () -> Files.readString(Path.of("/proc", process, "stat")).contains(") T "));
  }

  private static void await(String what, Callable<Boolean> condition) throws Exception {
    new Await(POLL_INTERVAL).until(what, TIMEOUT, condition);
  }

  /** A publisher and a primary, each with a table {@code t}. */
  private record Pair(TestMember publisher, TestMember one, Session source, Session target)
      implements AutoCloseable {
    static Pair start(Path folder) throws Exception {
      TestMember publisher =
          TestMember.member("publisher", folder, Map.of("wal_level", "logical")).asFirstPrimary();
      TestMember one = TestMember.primary("one", folder);
      Pair pair = new Pair(publisher, one, publisher.superuser(), one.superuser());
      for (Session each : List.of(pair.source, pair.target)) {
        each.run("create table public.t (n int primary key, note text)");
      }
      pair.source.run("create publication p for table public.t");
      pair.source.run("select pg_create_logical_replication_slot('s', 'pgoutput')");
      pair.target.run("create role fetcher superuser login password 'fetcher'");
      return pair;
    }

    String host() {
      return publisher.settings.dataDirectory() + ".socket";
    }

    String connection() {
      return "host=%s port=%d dbname=postgres user=postgres"
          .formatted(host(), publisher.settings.port());
    }

    void subscribe(String options) throws SQLException {
      target.run(
          "create subscription s connection '%s' publication p with (create_slot = false, %s)"
              .formatted(connection(), options));
    }

    boolean has(int rows) throws SQLException {
      return target.isTrue("select count(*) = %d from public.t".formatted(rows));
    }

    void endSessions() {
      source.close();
      target.close();
    }

    @Override
    public void close() {
      endSessions();
      one.close();
      publisher.close();
    }
  }
}
