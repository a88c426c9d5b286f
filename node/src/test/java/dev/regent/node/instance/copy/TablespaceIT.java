package dev.regent.node.instance.copy;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.regent.core.values.Retention;
import dev.regent.node.disk.Folders;
import dev.regent.node.instance.OddBinaries;
import dev.regent.node.instance.TestMember;
import dev.regent.node.postgres.programs.Processes;
import dev.regent.node.postgres.sql.Session;
import dev.regent.node.postgres.values.DataDirectory;
import dev.regent.testing.Area;
import dev.regent.testing.Await;
import dev.regent.testing.NeedsPostgres;
import java.nio.file.Files;
import java.nio.file.Path;
import java.sql.SQLException;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests a tablespace outside the data directory, at the same path on every member. */
@NeedsPostgres
@Area("postgres")
class TablespaceIT {
  private static final String SUM = "select count(*) || ' ' || sum(n) from far";

  private static final Duration TIMEOUT = Duration.ofSeconds(30);
  private static final Duration POLL_INTERVAL = Duration.ofMillis(50);

  @TempDir Path folder;

  @Test
  void copyIsClonedAgainThoughTheTablespaceHoldsTheOldOne() throws Exception {
    Path space = Files.createDirectory(folder.resolve("space"));
    try (TestMember one = TestMember.primary("one", folder);
        TestMember two = TestMember.member("two", folder)) {
      try (Session session = one.superuser()) {
        session.run("create tablespace far location '%s'".formatted(space));
        session.run("grant create on tablespace far to app");
      }
      one.app("create table far (n int) tablespace far");
      one.app("insert into far select generate_series(1, 1000)");

      two.asStandbyOf(one);
      two.ask("kill", two.postgres.server().kill());
      two.asStandbyOf(one);

      assertThat(sum(two)).isEqualTo("1000 500500").isEqualTo(sum(one));
    }
  }

  /**
   * The program copies the tablespaces first, so the clone has no links and no label of its own.
   */
  @Test
  void aCloneThatIsInterruptedInATablespaceContinues() throws Exception {
    Path space = Files.createDirectory(folder.resolve("space"));
    try (TestMember one = TestMember.primary("one", folder);
        TestMember two = TestMember.member("two", folder)) {
      try (Session session = one.superuser()) {
        session.run("create tablespace far location '%s'".formatted(space));
        session.run("grant create on tablespace far to app");
      }
      one.app(
          "create table far tablespace far as"
              + " select n, repeat('x', 1000) x from generate_series(1, 60000) n");
      String table = one.appText("select pg_relation_filepath('far')");
      two.postgres = two.with(OddBinaries.copyingSlowly(two));
      CompletableFuture<DataDirectory.Present> clone =
          two.postgres.directory().cloneFrom(one.upstream(), Retention.NONE).toCompletableFuture();
      new Await(POLL_INTERVAL).until(TIMEOUT, () -> !Folders.list(space, "regent.*").isEmpty());
      Path own = Folders.list(space, "regent.*").getFirst();
      Path begun = own.resolve(Path.of(table).subpath(2, 5));
      new Await(POLL_INTERVAL).until(TIMEOUT, () -> begun.toFile().length() > 4 << 20);
      two.ask("stop", two.postgres.server().stop());
      assertThatThrownBy(clone::join).hasMessageContaining("cloning one");
      two.postgres = two.reborn();
      one.app("update far set n = 0 where n in (1, 60000)");

      two.asStandbyOf(one);

      assertThat(two.settings.dataDirectory().resolve(table).toRealPath()).isEqualTo(begun);
      assertThat(Folders.list(space, "regent.*")).containsExactly(own);
      assertThat(sum(two)).isEqualTo("60000 1799969999").isEqualTo(sum(one));
    }
  }

  /** The member's status shows the message of this failure. */
  @Test
  void standbyWithoutItsFolderSaysWhichOneIsMissing() throws Exception {
    Path space = Files.createDirectory(folder.resolve("space"));
    try (TestMember one = TestMember.primary("one", folder);
        TestMember two = TestMember.member("two", folder)) {
      two.asStandbyOf(one);
      two.ask("kill", two.postgres.server().kill());
      try (Session session = one.superuser()) {
        session.run("create tablespace far location '%s'".formatted(space));
        session.run("drop tablespace far");
      }
      Files.delete(space);
      two.ask("start", two.postgres.server().start());
      two.ask("follow", two.postgres.replication().follow(one.upstream()));
      Path data = two.settings.dataDirectory();
      new Await(POLL_INTERVAL).until(TIMEOUT, () -> !Processes.any(data));
      assertThatThrownBy(() -> two.ask("start", two.postgres.server().start()))
          .hasMessageContaining("directory \"%s\" does not exist".formatted(space));
    }
  }

  private static String sum(TestMember trial) throws SQLException {
    try (var connection = trial.app();
        var statement = connection.createStatement();
        var rows = statement.executeQuery(SUM)) {
      rows.next();
      return rows.getString(1);
    }
  }
}
