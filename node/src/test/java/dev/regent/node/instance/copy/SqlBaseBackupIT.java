package dev.regent.node.instance.copy;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.regent.core.values.Retention;
import dev.regent.node.disk.Durable;
import dev.regent.node.instance.JdbcPostgres;
import dev.regent.node.instance.TestMember;
import dev.regent.node.jobs.JobHealth;
import dev.regent.node.postgres.directory.ControlFile;
import dev.regent.node.postgres.sql.Session;
import dev.regent.node.postgres.values.DataDirectory;
import dev.regent.node.settings.PostgresSettings;
import dev.regent.node.settings.PostgresSettingsBuilder;
import dev.regent.protocol.values.Lsn;
import dev.regent.protocol.values.Position;
import dev.regent.testing.Area;
import dev.regent.testing.Await;
import dev.regent.testing.NeedsPostgres;
import dev.regent.testing.SpeedLimit;
import dev.regent.testing.Timed;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.sql.Connection;
import java.sql.PreparedStatement;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicBoolean;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Clones members that have only initdb, pg_ctl and postgres. */
@NeedsPostgres
@Area("postgres")
class SqlBaseBackupIT {
  private static final Duration TIMEOUT = Duration.ofSeconds(30);
  private static final Duration POLL_INTERVAL = Duration.ofMillis(20);

  @TempDir Path folder;

  @Test
  void cloneThatIsMadeUnderLoadHasEveryRow() throws Exception {
    try (TestMember one = TestMember.bareMember("one", folder).asFirstPrimary();
        TestMember two = TestMember.bareMember("two", folder)) {
      one.app("create table t (n bigint primary key, filler text)");
      one.app("create unlogged table u as select generate_series(1, 1000) as n");
      one.app("insert into t select -n, repeat('x', 1000) from generate_series(1, 200000) n");
      AtomicBoolean enough = new AtomicBoolean();
      CompletableFuture<Long> writer =
          CompletableFuture.supplyAsync(() -> write(one, enough), Thread::startVirtualThread);
      two.asStandbyOf(one);
      assertThat(writer).isNotDone();
      enough.set(true);
      assertThat(writer.join()).isPositive();

      String sums = "select count(*) || ' ' || sum(n) || ' ' || sum(length(filler)) from t";
      String expected = one.appText(sums);
      new Await(POLL_INTERVAL)
          .until(
              "%s, as %s has".formatted(expected, one.me),
              TIMEOUT,
              () -> two.appText(sums).equals(expected));
      assertThat(two.appText("select count(*) from t where n > 0"))
          .isEqualTo(Long.toString(writer.join()));
      assertThat(two.settings.dataDirectory().resolve("backup_label")).doesNotExist();
      assertThat(Files.getPosixFilePermissions(two.settings.dataDirectory())).hasSize(3);
    }
  }

  @Test
  void controlFileTellsWhatTheServersTell() throws Exception {
    try (TestMember one = TestMember.bareMember("one", folder).asFirstPrimary();
        TestMember two = TestMember.bareMember("two", folder).asStandbyOf(one)) {
      one.checkpoint();
      assertThat(told(one)).isEqualTo(read(one));
      Position end = one.ask("stop", one.postgres.server().stop()).orElseThrow();
      new Await(POLL_INTERVAL).until(TIMEOUT, () -> replayed(two).equals(end.lsn()));
      two.checkpoint();
      assertThat(told(two)).isEqualTo(read(two));
      assertThat(read(two).minimumRecoveryEnd()).isNotEqualTo(Position.NONE);
    }
  }

  @Test
  @Timed
  void stopEndsACopyThatIsUnderWay() throws Exception {
    try (TestMember one = TestMember.bareMember("one", folder).asFirstPrimary();
        TestMember two = TestMember.bareMember("two", folder)) {
      one.app("create table t as select repeat('x', 1000) from generate_series(1, 300000)");
      Path grown = two.settings.dataDirectory().resolveSibling("data.regent/clone/base");
      CompletableFuture<DataDirectory.Present> clone =
          two.postgres.directory().cloneFrom(one.upstream(), Retention.NONE).toCompletableFuture();
      new Await(Duration.ofMillis(2)).until(TIMEOUT, () -> Files.exists(grown));
      assertThat(one.appText("select slot_name || ' ' || wal_status from pg_replication_slots"))
          .as("this member's own slot, which stays")
          .isEqualTo("regent_two reserved");
      long start = System.nanoTime();
      two.ask("stop", two.postgres.server().stop());
      assertThatThrownBy(clone::join).hasMessageContaining("cloning one");
      SpeedLimit.check(
          "stopping", Duration.ofNanos(System.nanoTime() - start), Duration.ofSeconds(5));
      assertThat(two.ask("inspect", two.postgres.directory().inspect()))
          .isInstanceOf(DataDirectory.Absent.class);
      two.asStandbyOf(one);
    }
  }

  /** A clone that is cancelled immediately may not have started yet. */
  @Test
  void stopEndsACopyThatHasYetToBegin() throws Exception {
    try (TestMember one = TestMember.bareMember("one", folder).asFirstPrimary();
        TestMember two = TestMember.bareMember("two", folder)) {
      CompletableFuture<DataDirectory.Present> clone =
          two.postgres.directory().cloneFrom(one.upstream(), Retention.NONE).toCompletableFuture();
      two.ask("stop", two.postgres.server().stop());
      assertThatThrownBy(clone::join).hasMessageContaining("cloning one");
    }
  }

  /** The session that holds the slot is idle during the whole copy. */
  @Test
  void idleSessionTimeoutDoesNotApplyToTheSessionOfAClone() throws Exception {
    try (TestMember one = TestMember.bareMember("one", folder).asFirstPrimary();
        Session superuser = one.superuser()) {
      Path generated = one.settings.dataDirectory().resolve("regent.conf");
      Files.writeString(generated, "idle_session_timeout = '1min'\n", StandardOpenOption.APPEND);
      superuser.run("select pg_reload_conf()");
      // Replication connections accept this command only in upper case.
      String shown = "SHOW idle_session_timeout";
      new Await(POLL_INTERVAL).until(TIMEOUT, () -> one.appText(shown).equals("1min"));
      try (Session reservation = one.sessions().replicator(one.upstream(), TIMEOUT)) {
        assertThat(reservation.text(shown)).isEqualTo("0");
      }
    }
  }

  /** The limit protects the clients of the source. */
  @Test
  void aCloneRespectsTheRateLimit() throws Exception {
    try (TestMember one = TestMember.bareMember("one", folder).asFirstPrimary();
        TestMember two = TestMember.bareMember("two", folder)) {
      PostgresSettings limited = PostgresSettingsBuilder.from(two.settings).cloneLimit(10).build();
      two.postgres = new JdbcPostgres(two.me, limited, List.of(one.upstream()), new JobHealth());
      long start = System.nanoTime();
      two.cloneFrom(one);
      long megabytes = Durable.sizeOf(two.settings.dataDirectory().resolve("base")) >> 20;
      assertThat(megabytes).isGreaterThan(15);
      assertThat(Duration.ofNanos(System.nanoTime() - start))
          .isGreaterThan(Duration.ofMillis(megabytes * 100 - 200));
    }
  }

  @Test
  void aTablespaceIsCloned() throws Exception {
    try (TestMember one = TestMember.bareMember("one", folder).asFirstPrimary();
        TestMember three = TestMember.bareMember("three", folder)) {
      Path space = Files.createDirectories(folder.resolve("space"));
      try (Session session = one.superuser()) {
        session.run("create tablespace space location '%s'".formatted(space));
        session.run("grant create on tablespace space to app");
      }
      one.app("create table far tablespace space as select 7 n");
      three.asStandbyOf(one);
      assertThat(three.appText("select n from far")).isEqualTo("7");
      assertThat(space).isDirectoryContaining("glob:**/regent.*");
    }
  }

  /** Inserts consecutive numbers from 1, one per commit, and returns the count. */
  private static long write(TestMember primary, AtomicBoolean enough) {
    long written = 0;
    try (Connection connection = primary.app();
        PreparedStatement insert =
            connection.prepareStatement("insert into t values (?, repeat('y', 5000))")) {
      while (!enough.get()) {
        insert.setLong(1, written + 1);
        insert.executeUpdate();
        written++;
      }
      return written;
    } catch (SQLException e) {
      throw new IllegalStateException(e);
    }
  }

  private static ControlFile read(TestMember trial) throws InterruptedException {
    return ControlFile.of(trial.settings.dataDirectory());
  }

  /** Reads the control data by SQL, and takes the remaining fields from the file. */
  private static ControlFile told(TestMember trial) throws Exception {
    ControlFile file = read(trial);
    try (Session session = trial.superuser()) {
      return session.ask(
          "select * from pg_control_system(), pg_control_checkpoint(), pg_control_init(),"
              + " pg_control_recovery()",
          rows -> {
            rows.next();
            return new ControlFile(
                rows.getString("system_identifier"),
                file.state(),
                position(rows, "timeline_id", "checkpoint_lsn"),
                position(rows, "min_recovery_end_timeline", "min_recovery_end_lsn"),
                rows.getInt("wal_block_size"),
                rows.getInt("bytes_per_wal_segment"),
                file.limits());
          });
    }
  }

  private static Position position(ResultSet rows, String timeline, String lsn)
      throws SQLException {
    return new Position(rows.getInt(timeline), Lsn.parse(rows.getString(lsn)));
  }

  private static Lsn replayed(TestMember standby) throws Exception {
    try (Session session = standby.superuser()) {
      return Lsn.parse(session.text("select pg_last_wal_replay_lsn()"));
    }
  }
}
