package dev.regent.node.instance.copy;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.regent.node.instance.TestMember;
import dev.regent.node.postgres.programs.Processes;
import dev.regent.node.postgres.sql.Session;
import dev.regent.testing.Area;
import dev.regent.testing.Await;
import dev.regent.testing.NeedsPostgres;
import java.nio.file.Files;
import java.nio.file.Path;
import java.sql.SQLException;
import java.time.Duration;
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
