package dev.regent.node.addon.backup.rollback;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.regent.node.addon.backup.BackedUp;
import dev.regent.node.addon.backup.repository.TakeoverMark;
import dev.regent.node.addon.backup.restore.UnusableDatabase;
import dev.regent.node.instance.TestMember;
import dev.regent.node.postgres.directory.ControlFile;
import dev.regent.node.postgres.directory.RestoreFolder.Founding;
import dev.regent.node.postgres.programs.Processes;
import dev.regent.node.postgres.roles.Passwords;
import dev.regent.node.postgres.sql.Session;
import dev.regent.node.postgres.values.DataDirectory;
import dev.regent.protocol.text.PlainJson;
import dev.regent.protocol.values.Epoch;
import dev.regent.protocol.values.InSyncSet;
import dev.regent.testing.Area;
import dev.regent.testing.NeedsPostgres;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.FutureTask;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Restores a backup as a new database system, and switches a member to it and back. */
@NeedsPostgres
@Area("backup")
class StagingIT {
  private static final String ROWS =
      "select string_agg(id::text, ',' order by id) from public.sale";

  private static final Dialog SILENT =
      new Dialog() {
        @Override
        public void tell(String sentence) {}

        @Override
        public boolean confirm(String question) {
          return true;
        }
      };

  @TempDir Path folder;

  @Test
  void aMemberSwitchesToTheRestoredDatabaseAndBack() throws Exception {
    try (BackedUp one = new BackedUp("one", folder).asFirstPrimary();
        Workspace workspace = new Workspace(one.repository.settings().node())) {
      TestMember member = one.member;
      Path space = Files.createDirectory(folder.resolve("space"));
      one.commit("create tablespace fast location '%s'".formatted(space));
      one.commit("create table sale (id int) tablespace fast");
      one.commit(
          "create subscription feed connection 'host=/nonexistent' publication p with (connect = false)");
      one.commit("alter subscription feed enable; alter role app password 'outdated'");
      one.backUp();
      Instant time = one.commit("insert into sale values (1)");
      one.commit("insert into sale values (2)");
      one.archiveNow();
      String original = ControlFile.of(member.settings.dataDirectory()).systemId();

      StagedRestore staged = stage(one, workspace, time);
      assertThat(staged.subscriptions()).containsExactly("feed");
      Files.writeString(member.settings.secrets().resolve("rewind"), "rotated meanwhile");
      assertThat(stage(one, workspace, time)).as("a repeated command reuses it").isEqualTo(staged);
      assertThatThrownBy(
              () ->
                  member.ask("prepare", member.postgres.directory().prepareRestore("1", original)))
          .hasStackTraceContaining("does not have the restored database");

      member.ask(
          "prepare", member.postgres.directory().prepareRestore(staged.systemId(), original));
      member.ask("stop", member.postgres.server().stop());
      assertThat(member.ask("use", member.postgres.directory().useRestored()).systemId())
          .isEqualTo(staged.systemId())
          .isNotEqualTo(original);
      assertThat(new TakeoverMark(member.settings.dataDirectory()).text()).contains(original);
      workspace.clear();
      promote(member, 2);
      assertThat(text(member, ROWS)).isEqualTo("1");
      assertThat(text(member, "select subenabled from pg_subscription")).isEqualTo("f");
      assertThat(new Passwords(member.settings).matching()).isEqualTo(Passwords.ROLES);

      member.ask("stop", member.postgres.server().stop());
      assertThat(member.ask("undo", member.postgres.directory().useFormer()).systemId())
          .isEqualTo(original);
      promote(member, 3);
      assertThat(text(member, ROWS)).isEqualTo("1,2");
    }
  }

  @Test
  void aCopyWithAHalfDroppedDatabaseIsRejectedUnlessTheOperatorIgnoresThatDatabase()
      throws Exception {
    try (BackedUp one = new BackedUp("one", folder).asFirstPrimary();
        Workspace workspace = new Workspace(one.repository.settings().node())) {
      one.commit("create database shop");
      one.commit("create database \"a=b \\ ü\"");
      one.backUp();
      Instant during;
      // DROP DATABASE marks the database as invalid, and then waits for a checkpoint.
      long checkpointer = one.processOf("checkpointer");
      Processes.signal("STOP", checkpointer);
      FutureTask<Instant> drop = new FutureTask<>(() -> one.commit("drop database shop"));
      try {
        Thread.startVirtualThread(drop);
        one.awaitCheckpointRequest();
        during = one.commit("create table sale as select 1 as id");
      } finally {
        Processes.signal("CONT", checkpointer);
      }
      drop.get();
      one.archiveNow();

      assertThatThrownBy(() -> stage(one, workspace, during))
          .hasMessageContainingAll(
              "database shop", "DROP DATABASE had already begun", "--ignore-database");
      assertThat(stage(one, workspace, during, Set.of("shop")).unusableDatabases())
          .extracting(UnusableDatabase::name)
          .containsExactly("shop");
      assertThatThrownBy(() -> one.dump(during, "shop")).hasMessageContaining("had already begun");
    }
  }

  @Test
  void aRestoreThatVersion040HasStagedCanBeRead() throws Exception {
    String stored =
        """
        {"time":"2031-01-01T00:00:00Z","backup":"b","postgres":17,"lastCommit":null,"systemId":"1",\
        "subscriptions":[],"preparedTransactions":[]}""";

    assertThat(PlainJson.mapper().readValue(stored, StagedRestore.class).unusableDatabases())
        .isEmpty();
  }

  @Test
  void aNewMemberCreatesItsDatabaseOnlyFromAConfirmedRestore() throws Exception {
    try (BackedUp lost = new BackedUp("one", folder).asFirstPrimary();
        BackedUp fresh = new BackedUp("two", folder)) {
      lost.backUp();
      Instant time = lost.commit("create table sale as select 1 as id");
      lost.archiveNow();
      TestMember member = fresh.member;
      try (Workspace workspace = new Workspace(fresh.repository.settings().node())) {
        workspace.folder.founding(Founding.PENDING);
        var unused = stage(fresh, workspace, time);
        assertThat(member.ask("inspect", member.postgres.directory().inspect()))
            .isInstanceOf(DataDirectory.Alien.class);
        workspace.folder.founding(Founding.CONFIRMED);
      }
      member.ask("initialize", member.postgres.directory().initialize());
      promote(member, 1);
      assertThat(text(member, ROWS)).isEqualTo("1");
    }
  }

  private static StagedRestore stage(BackedUp on, Workspace workspace, Instant time)
      throws Exception {
    return stage(on, workspace, time, Set.of());
  }

  private static StagedRestore stage(
      BackedUp on, Workspace workspace, Instant time, Set<String> ignored) throws Exception {
    RestoreRequest request =
        new RestoreRequest(Optional.of(time), () -> on.repository.catalog().plan(time), ignored);
    return new Staging(on.repository, SILENT).run(workspace, request, Passwords.ROLES);
  }

  private static void promote(TestMember member, int epoch) {
    member.ask("start", member.postgres.server().start());
    member.ask("list", member.postgres.replication().setSyncStandbys(InSyncSet.EMPTY));
    member.promote(new Epoch(epoch));
  }

  private static String text(TestMember member, String query) throws Exception {
    try (Session session = member.sessions().open("app", Duration.ofMinutes(1))) {
      return session.text(query);
    }
  }
}
