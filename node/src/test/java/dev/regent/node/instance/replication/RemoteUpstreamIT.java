package dev.regent.node.instance.replication;

import static org.assertj.core.api.Assertions.assertThat;

import dev.regent.core.values.ReplicationView;
import dev.regent.node.instance.TestMember;
import dev.regent.node.postgres.sql.Session;
import dev.regent.node.postgres.values.Upstream;
import dev.regent.node.settings.PostgresSettings;
import dev.regent.node.settings.PostgresSettingsBuilder;
import dev.regent.protocol.values.Epoch;
import dev.regent.protocol.values.Lsn;
import dev.regent.testing.Area;
import dev.regent.testing.Await;
import dev.regent.testing.NeedsPostgres;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.Statement;
import java.time.Duration;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.Callable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests a standby whose primary is in another site, and that gets its WAL from another standby. */
@NeedsPostgres
@Area("postgres")
class RemoteUpstreamIT {
  private static final Duration LIMIT = Duration.ofMinutes(1);
  private static final Duration POLL_INTERVAL = Duration.ofMillis(50);

  @TempDir Path folder;

  @Test
  void streamsFromAStandbyAndFromThePrimaryWhileThatIsAwayOrWhenItIsToTakeOver() throws Exception {
    try (TestMember one = TestMember.primary("one", folder);
        TestMember two = TestMember.member("two", folder).asStandbyOf(one);
        TestMember three = TestMember.member("three", folder).asStandbyOf(one)) {
      one.app("create table t (n int)");
      three
          .postgres
          .replication()
          .locate(name -> name.equals("two") ? Optional.of(two.upstream()) : Optional.empty());
      three.ask("follow", three.postgres.replication().follow(there(one)));
      await(() -> isSentBy(one, three));

      configure(three, "two");
      await(() -> isSentBy(two, three) && look(three).receiving());
      assertThat(look(three).remote().upstream()).isEqualTo("two");
      one.app("insert into t values (1)");
      await(() -> rows(three).equals("1"));

      three.postgres.replication().catchUp(true);
      await(() -> isSentBy(one, three) && look(three).receiving());
      assertThat(look(three).remote().upstream()).isEmpty();

      three.postgres.replication().catchUp(false);
      await(() -> isSentBy(two, three));
    }
  }

  private Map<String, String> archiving() {
    return Map.of(
        "max_standby_archive_delay",
        "1h",
        "archive_mode",
        "on",
        "archive_command",
        "cp %%p %s/%%f".formatted(folder),
        "restore_command",
        "cp %s/%%f %%p".formatted(folder));
  }

  /** With the former timeline, the standby would seem to have diverged, and would be rewound. */
  @Test
  void reportsTheTimelineThatItReplaysFromTheArchive() throws Exception {
    try (TestMember one = TestMember.member("one", folder, archiving()).asFirstPrimary();
        TestMember two = TestMember.member("two", folder, archiving()).asStandbyOf(one);
        TestMember three = TestMember.member("three", folder, archiving()).asStandbyOf(one)) {
      one.app("create table t (n int)");
      await(() -> look(two).lsn().equals(look(one).lsn()));
      three.ask("follow", three.postgres.replication().follow(there(one)));
      configure(three, PostgresSettings.Remote.ARCHIVE);
      await(() -> !isSentBy(one, three));
      one.ask("stop", one.postgres.server().stop());
      two.promote(new Epoch(2));
      three.ask("follow", three.postgres.replication().follow(there(two)));

      two.app("insert into t values (1)");
      Lsn inserted = look(two).lsn();
      two.superuserText("select pg_switch_wal()");
      await(() -> look(three).lsn().isAfter(inserted));
      assertThat(look(three).timeline()).isEqualTo(look(two).timeline());
    }
  }

  @Test
  void readsTheArchiveAlone() throws Exception {
    Map<String, String> own = archiving();
    try (TestMember one = TestMember.member("one", folder, own).asFirstPrimary();
        TestMember two = TestMember.member("two", folder, own).asStandbyOf(one)) {
      one.app("create table t (n int)");
      two.ask("follow", two.postgres.replication().follow(there(one)));
      configure(two, PostgresSettings.Remote.ARCHIVE);
      await(() -> !isSentBy(one, two));
      assertThat(look(two).receiving()).isTrue();
      one.app("insert into t values (1)");
      try (Session session = one.superuser()) {
        session.text("select pg_switch_wal()");
      }
      await(() -> rows(two).equals("1"));

      // A query that blocks replay is reported, and is terminated when the standby must stream.
      try (Connection report = two.app();
          Statement query = report.createStatement();
          Session session = one.superuser()) {
        query.execute("begin; lock table t in access share mode");
        one.app("alter table t add note text");
        session.text("select pg_switch_wal()");
        await(
            () -> look(two).receiving() && !two.postgres.diagnostics().standbyProblems().isEmpty());

        configure(two, "");
        await(() -> look(two).receiving() && isSentBy(one, two));
      }
      one.app("insert into t values (2)");
      await(() -> rows(two).equals("2"));
    }
  }

  private static Upstream there(TestMember primary) {
    return new Upstream(primary.me, "127.0.0.1", primary.settings.port(), true, true);
  }

  private static void configure(TestMember standby, String upstream) throws Exception {
    PostgresSettings next =
        PostgresSettingsBuilder.from(standby.settings)
            .remote(new PostgresSettings.Remote(Duration.ZERO, upstream))
            .build();
    standby.ask("configure", standby.postgres.settings().configure(next));
  }

  private static boolean isSentBy(TestMember sender, TestMember standby) throws Exception {
    try (Session session = sender.superuser()) {
      return session.isTrue(
          "select exists(select from pg_stat_replication where application_name = '%s')"
              .formatted(standby.copy().applicationName()));
    }
  }

  private static ReplicationView look(TestMember standby) throws Exception {
    return standby.ask("look", standby.postgres.replication().poll());
  }

  private static String rows(TestMember member) throws Exception {
    try (Connection app = member.app();
        Statement statement = app.createStatement()) {
      return Session.Reader.text(statement.executeQuery("select count(*) from t"));
    }
  }

  private static void await(Callable<Boolean> condition) throws Exception {
    new Await(POLL_INTERVAL).until(LIMIT, condition);
  }
}
