package dev.regent.node.instance.copy;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.regent.core.values.Retention;
import dev.regent.node.instance.OddBinaries;
import dev.regent.node.instance.TestMember;
import dev.regent.node.postgres.sql.Session;
import dev.regent.protocol.values.Epoch;
import dev.regent.testing.Area;
import dev.regent.testing.Await;
import dev.regent.testing.NeedsPostgres;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Clients copy or move a database's folder while a member is cloned, or before it is rewound. */
@NeedsPostgres
@Area("postgres")
class DatabaseCopiesIT {
  private static final Duration TIMEOUT = Duration.ofMinutes(1);
  private static final Await AWAIT = new Await(Duration.ofMillis(20));
  private static final String REJECTED = "so this member needs a new clone";
  private static final String COPY = "create database b template a strategy file_copy";

  @TempDir Path folder;

  private TestMember primary() throws Exception {
    TestMember one = TestMember.primary("one", folder);
    run(one, "postgres", "create database a");
    run(one, "a", "create table public.t as select generate_series(1, 100) n");
    return one;
  }

  private static void run(TestMember member, String database, String... statements)
      throws Exception {
    try (Session session = member.sessions().open(database, TIMEOUT)) {
      for (String statement : statements) {
        session.run(statement);
      }
    }
  }

  private static void assertHasAllRows(TestMember standby, String database) throws Exception {
    try (Session session = standby.sessions().open(database, TIMEOUT)) {
      assertThat(session.text("select sum(n) from public.t")).isEqualTo("5050");
    }
  }

  /** Returns a member whose clone was interrupted before it had the database. */
  private TestMember interruptedCloneOf(TestMember source) throws Exception {
    TestMember two = TestMember.member("two", folder);
    two.postgres = two.with(OddBinaries.copyingSlowly(two));
    CompletableFuture<?> clone =
        two.postgres.directory().cloneFrom(source.upstream(), Retention.NONE).toCompletableFuture();
    AWAIT.until(TIMEOUT, () -> Files.exists(folder.resolve("two/data.regent/clone/backup_label")));
    AWAIT.until(TIMEOUT, () -> Files.exists(folder.resolve("two/data.regent/clone/base/1")));
    two.ask("stop", two.postgres.server().stop());
    assertThatThrownBy(clone::join).hasMessageContaining("cloning one");
    two.postgres = two.reborn();
    return two;
  }

  @ParameterizedTest
  @ValueSource(strings = {"drop database a", "drop table public.t", "delete from public.t"})
  void aCloneBeginsAgainIfATemplateChangesAfterItsFilesWereCopied(String change) throws Exception {
    try (TestMember one = primary();
        TestMember two = interruptedCloneOf(one)) {
      run(one, "postgres", COPY);
      run(one, change.contains("database") ? "postgres" : "a", change, "checkpoint");

      assertThatThrownBy(() -> two.cloneFrom(one)).hasMessageContaining(REJECTED);

      assertHasAllRows(two.asStandbyOf(one), "b");
    }
  }

  @Test
  void aCloneContinuesIfTheTemplateIsOnlyRead() throws Exception {
    try (TestMember one = primary();
        TestMember two = interruptedCloneOf(one)) {
      run(one, "postgres", COPY, "create database c template a strategy wal_log");
      run(one, "b", "create table public.other (n int)");
      run(one, "a", "select sum(n) from public.t");

      two.asStandbyOf(one);

      for (String database : List.of("a", "b", "c")) {
        assertHasAllRows(two, database);
      }
    }
  }

  @Test
  void aCloneContinuesIfTheCopyOfAChangedTemplateIsDroppedAgain() throws Exception {
    try (TestMember one = primary();
        TestMember two = interruptedCloneOf(one)) {
      run(one, "postgres", COPY);
      run(one, "a", "insert into public.t values (0)");
      run(one, "postgres", "drop database b");

      assertHasAllRows(two.asStandbyOf(one), "a");
    }
  }

  @Test
  void aCloneBeginsAgainIfOnlyACopyOfTheDamagedCopyRemains() throws Exception {
    try (TestMember one = primary();
        TestMember two = interruptedCloneOf(one)) {
      run(one, "postgres", COPY, "drop database a");
      run(one, "postgres", "create database c template b strategy file_copy", "drop database b");

      assertThatThrownBy(() -> two.cloneFrom(one)).hasMessageContaining(REJECTED);
    }
  }

  @Test
  void aCloneBeginsAgainIfADatabaseIsMoved() throws Exception {
    Path space = Files.createDirectory(folder.resolve("space"));
    try (TestMember one = primary()) {
      run(one, "postgres", "create tablespace far location '%s'".formatted(space));
      try (TestMember two = interruptedCloneOf(one)) {
        run(one, "postgres", "alter database a set tablespace far");

        assertThatThrownBy(() -> two.cloneFrom(one)).hasMessageContaining(REJECTED);

        assertHasAllRows(two.asStandbyOf(one), "a");
      }
    }
  }

  @Test
  void aCloneFollowsARewindIfTheNewPrimaryHasCopiedAndDroppedATemplate() throws Exception {
    try (TestMember one = primary();
        TestMember two = TestMember.member("two", folder).asStandbyOf(one)) {
      two.ask("detach", two.postgres.replication().detach());
      one.app("create table lost (n int)");
      one.ask("kill", one.postgres.server().kill());
      two.promote(new Epoch(2));
      run(two, "postgres", COPY, "drop database a");

      assertThatThrownBy(() -> one.rewindTo(two)).hasMessageContaining(REJECTED);

      assertHasAllRows(one.asStandbyOf(two), "b");
    }
  }
}
