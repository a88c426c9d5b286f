package dev.regent.node.instance.adopt;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.regent.core.values.Retention;
import dev.regent.node.instance.FormerServer;
import dev.regent.node.instance.JdbcPostgres;
import dev.regent.node.instance.OddBinaries;
import dev.regent.node.instance.TestMember;
import dev.regent.node.postgres.values.DataDirectory;
import dev.regent.protocol.values.Epoch;
import dev.regent.testing.Area;
import dev.regent.testing.Await;
import dev.regent.testing.NeedsPostgres;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** An existing standby becomes a member's copy, if it fits the primary's history. */
@NeedsPostgres
@Area("postgres")
class AdoptedStandbyIT {
  private static final Duration TIMEOUT = Duration.ofSeconds(10);
  private static final Duration POLL_INTERVAL = Duration.ofMillis(10);

  @TempDir Path folder;

  /** A file that a clone would not have. */
  static Path keepsake(TestMember member) {
    return member.settings.dataDirectory().resolve("keepsake");
  }

  static void mark(TestMember member, boolean founder) throws Exception {
    AdoptionRequest marking = new AdoptionRequest(member.me, member.settings, founder);
    assertThat(marking.assess().obstacles()).isEmpty();
    marking.mark();
  }

  static void found(TestMember member) throws Exception {
    mark(member, true);
    member.ask("adopt", member.postgres.directory().initialize());
    member.ask("start", member.postgres.server().start());
    member.promote(new Epoch(1));
    member.app("create table later as select 7 as n");
  }

  static void joins(TestMember standby, TestMember primary) throws Exception {
    standby.cloneFrom(primary);
    assertThat(standby.ask("start", standby.postgres.server().start()).timeline()).isEqualTo(2);
    standby.ask("follow", standby.postgres.replication().follow(primary.upstream()));
    primary.awaitStreaming(standby);
    primary.app("create table streamed (n int)");
    String streamed = "select n from later where to_regclass('streamed') is not null";
    new Await(POLL_INTERVAL)
        .until(TIMEOUT, () -> FormerServer.text(standby.app(), streamed).equals("7"));
    standby.ask("detach", standby.postgres.replication().detach());
    standby.promote(new Epoch(2));
    standby.app("drop table streamed");
  }

  /** The WAL has been fetched, and then the server that replays it dies. */
  static void isInterrupted(TestMember standby, TestMember primary) throws Exception {
    JdbcPostgres mortal = standby.with(OddBinaries.dyingAtReplay(standby));
    assertThatThrownBy(
            () ->
                standby.ask(
                    "join", mortal.directory().cloneFrom(primary.upstream(), Retention.NONE)))
        .hasMessageContaining("exited with status 137");
    assertThat(standby.ask("inspect", mortal.directory().inspect()))
        .isInstanceOf(DataDirectory.Adoptable.class);
    assertThat(new AdoptionRequest(standby.me, standby.settings, false).unmark()).isPresent();
  }

  @Test
  void standbyThatIsBehindIsAdoptedInPlace() throws Exception {
    try (TestMember one = TestMember.member("one", folder);
        TestMember two = TestMember.member("two", folder)) {
      FormerServer primary = FormerServer.make(one, "wal_keep_size = '128MB'").start();
      primary.stop();
      primary.standby(two);
      Files.createFile(keepsake(two));
      primary.start().run("postgres", "create table t as select generate_series(1, 200000) as n");
      primary.run("postgres", "select pg_switch_wal()", "insert into t values (0)");
      primary.stop();
      mark(two, false);
      found(one);
      isInterrupted(two, one);

      joins(two, one);

      assertThat(keepsake(two)).exists();
      assertThat(
              FormerServer.text(
                  two.session("postgres", FormerServer.OWNER, ""), "select count(*) from t"))
          .isEqualTo("200001");
    }
  }

  @Test
  void standbyThatWasPromotedIsReplacedByAClone() throws Exception {
    try (TestMember one = TestMember.member("one", folder);
        TestMember two = TestMember.member("two", folder)) {
      FormerServer primary = FormerServer.make(one).start();
      primary.stop();
      FormerServer standby = primary.standby(two).start();
      Files.createFile(keepsake(two));
      standby.run("postgres", "select pg_promote()", "create table own (n int)");
      standby.stop();
      Files.createFile(two.settings.dataDirectory().resolve("standby.signal"));
      standby.start().stop();
      mark(two, false);
      found(one);

      joins(two, one);

      assertThat(keepsake(two)).doesNotExist();
    }
  }

  @Test
  void s13StandbyOfAnotherDatabaseIsLeftAsItIs() throws Exception {
    try (TestMember one = TestMember.member("one", folder);
        TestMember two = TestMember.member("two", folder);
        TestMember three = TestMember.member("three", folder)) {
      FormerServer.make(one).start().stop();
      FormerServer other = FormerServer.make(three).start();
      other.stop();
      other.standby(two);
      mark(two, false);
      found(one);

      assertThatThrownBy(() -> two.cloneFrom(one))
          .hasMessageContaining("belongs to another database system");
      assertThat(two.ask("inspect", two.postgres.directory().inspect()))
          .isInstanceOf(DataDirectory.Adoptable.class);
      assertThat(new AdoptionRequest(two.me, two.settings, false).unmark()).isEmpty();
    }
  }
}
