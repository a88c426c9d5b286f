package dev.regent.node.instance.copy;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.regent.core.values.Retention;
import dev.regent.node.instance.FormerServer;
import dev.regent.node.instance.JdbcPostgres;
import dev.regent.node.instance.OddBinaries;
import dev.regent.node.instance.TestMember;
import dev.regent.node.postgres.sql.Session;
import dev.regent.node.postgres.values.DataDirectory;
import dev.regent.protocol.values.Epoch;
import dev.regent.testing.Area;
import dev.regent.testing.Await;
import dev.regent.testing.NeedsPostgres;
import java.nio.file.Files;
import java.nio.file.Path;
import java.sql.SQLException;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicBoolean;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** A standby is cloned, and its copy follows the primary. */
@NeedsPostgres
@Area("postgres")
class StandbyCloneIT {
  private static final Duration TIMEOUT = Duration.ofSeconds(30);
  private static final Duration POLL_INTERVAL = Duration.ofMillis(5);
  private static final String SUMS = "select count(*) || ' ' || coalesce(sum(n), 0) from t";

  @TempDir Path folder;

  private TestMember member(String name, boolean bare) throws Exception {
    return bare ? TestMember.bareMember(name, folder) : TestMember.member(name, folder);
  }

  private static void assertHas(TestMember member, String sql, String expected) throws Exception {
    new Await(POLL_INTERVAL)
        .until(
            "%s on %s: %s".formatted(sql, member.me, expected),
            TIMEOUT,
            () -> text(member, sql).equals(expected));
  }

  private static String text(TestMember member, String sql) {
    try {
      return FormerServer.text(member.app(), sql);
    } catch (SQLException e) {
      return String.valueOf(e.getMessage()); // The table has not been replicated yet.
    }
  }

  private static String setting(TestMember member, String name) throws Exception {
    Path file = member.settings.dataDirectory().resolve("regent.runtime.conf");
    return Files.readString(file).lines().filter(line -> line.startsWith(name)).toList().toString();
  }

  private static void roles(TestMember primary, TestMember standby, long epoch) throws Exception {
    primary.ask("stop", primary.postgres.server().stop());
    standby.ask("detach", standby.postgres.replication().detach());
    standby.promote(new Epoch(epoch));
    primary.ask("start", primary.postgres.server().start());
    primary.ask("follow", primary.postgres.replication().follow(standby.upstream()));
    standby.awaitStreaming(primary);
  }

  private static CompletableFuture<Long> writes(TestMember primary, AtomicBoolean enough) {
    return CompletableFuture.supplyAsync(
        () -> {
          try {
            for (long n = 1; ; n++) {
              primary.app("insert into t values (%d, repeat('y', 5000))".formatted(n));
              if (enough.get()) {
                return n;
              }
            }
          } catch (SQLException e) {
            throw new IllegalStateException(e);
          }
        },
        Thread::startVirtualThread);
  }

  /**
   * The source is a former primary, so it has a promotion mark, and its last restartpoint is on the
   * previous timeline.
   */
  @ParameterizedTest(name = "over SQL: {0}")
  @ValueSource(booleans = {false, true})
  void cloneOfAStandbyUnderLoadFollowsThePrimary(boolean bare) throws Exception {
    try (TestMember one = member("one", bare).asFirstPrimary();
        TestMember two = member("two", bare).asStandbyOf(one);
        TestMember three = member("three", bare)) {
      roles(one, two, 2);
      two.app("create table t (n bigint primary key, filler text)");
      two.app("insert into t select -n, repeat('x', 1000) from generate_series(1, 50000) n");
      two.checkpoint();
      two.app("insert into t values (0, 'behind the checkpoint')");
      String all = text(two, SUMS);
      assertHas(one, SUMS, all);
      AtomicBoolean enough = new AtomicBoolean();
      CompletableFuture<Long> writer = writes(two, enough);

      three.cloneFrom(one);
      assertThat(writer).isNotDone();
      assertThat(three.copy()).isNotEqualTo(one.copy());
      assertThat(three.copy().member()).isEqualTo(three.me);
      assertThat(three.settings.dataDirectory().resolve("regent.promoting")).doesNotExist();
      assertThat(setting(one, "primary_conninfo")).contains(one.copy().applicationName());
      assertThat(setting(three, "primary_conninfo")).doesNotContain(one.copy().applicationName());
      assertThat(three.ask("start", three.postgres.server().start()).timeline()).isEqualTo(3);
      three.ask("follow", three.postgres.replication().follow(two.upstream()));
      two.awaitStreaming(three);
      enough.set(true);
      writer.join();

      assertHas(three, SUMS, text(two, SUMS));
      three.ask("detach", three.postgres.replication().detach());
      three.promote(new Epoch(3));
      three.app("insert into t values (-1000000, 'last')");
    }
  }

  @ParameterizedTest(name = "over SQL: {0}")
  @ValueSource(booleans = {false, true})
  void s13StandbyThatIsPromotedMeanwhileIsNotCloned(boolean bare) throws Exception {
    try (TestMember one = member("one", bare).asFirstPrimary();
        TestMember two = member("two", bare).asStandbyOf(one);
        TestMember three = member("three", bare)) {
      one.app("create table t as select n, repeat('x', 1000) from generate_series(1, 200000) n");
      assertHas(two, SUMS, text(one, SUMS));
      CompletableFuture<?> clone = begun(three, two, bare);
      two.ask("detach", two.postgres.replication().detach());
      two.promote(new Epoch(2));

      assertThatThrownBy(clone::join).hasMessageContaining("promoted");
      assertThat(three.ask("inspect", three.postgres.directory().inspect()))
          .isInstanceOf(DataDirectory.Absent.class);
      three.asStandbyOf(two);
    }
  }

  /** Otherwise the clone's server would wait for the new timeline's WAL without an upstream. */
  @Test
  void standbyThatFollowsAPromotionMeanwhileIsNotCloned() throws Exception {
    try (TestMember one = member("one", false).asFirstPrimary();
        TestMember two = member("two", false).asStandbyOf(one);
        TestMember three = member("three", false)) {
      Path on = folder.resolve("on");
      CompletableFuture<?> clone =
          begun(three.with(OddBinaries.copyingInTwoSteps(three, on)), three, two);
      one.ask("kill", one.postgres.server().kill());
      one.ask("start", one.postgres.server().start());
      one.promote(new Epoch(2));
      two.ask("follow", two.postgres.replication().follow(one.upstream()));
      one.app("create table t as select generate_series(1, 1000) as n");
      assertHas(two, SUMS, text(one, SUMS));
      one.checkpoint();
      new Await(POLL_INTERVAL).until(TIMEOUT, () -> isOnDisk(two, 3));
      Files.createFile(on);

      assertThatThrownBy(clone::join).hasMessageContaining("two went from timeline 2 to 3");
      three.asStandbyOf(one);
    }
  }

  /** A standby's checkpoint does nothing until it has replayed a checkpoint of its primary. */
  private static boolean isOnDisk(TestMember standby, int timeline) throws Exception {
    standby.checkpoint();
    try (Session session = standby.superuser()) {
      return session
          .text("select min_recovery_end_timeline from pg_control_recovery()")
          .equals(Integer.toString(timeline));
    }
  }

  private static CompletableFuture<?> begun(TestMember clone, TestMember source, boolean bare)
      throws Exception {
    JdbcPostgres slow = bare ? clone.postgres : clone.with(OddBinaries.copyingSlowly(clone));
    return begun(slow, clone, source);
  }

  private static CompletableFuture<?> begun(JdbcPostgres slow, TestMember clone, TestMember source)
      throws Exception {
    Path grown = clone.settings.dataDirectory().resolveSibling("data.regent/clone/base");
    CompletableFuture<?> begun =
        slow.directory().cloneFrom(source.upstream(), Retention.NONE).toCompletableFuture();
    new Await(POLL_INTERVAL).until(TIMEOUT, () -> Files.exists(grown));
    assertThat(begun).isNotDone();
    return begun;
  }
}
