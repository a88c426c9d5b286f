package dev.regent.node.addon.backup.restore;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatCode;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.catchThrowable;

import dev.regent.node.addon.backup.BackedUp;
import dev.regent.node.addon.backup.catalog.Backup;
import dev.regent.node.addon.backup.catalog.RestorePlan;
import dev.regent.node.addon.backup.repository.RepositoryWriter;
import dev.regent.node.addon.backup.restore.Restore.Destination;
import dev.regent.node.disk.Durable;
import dev.regent.protocol.values.Epoch;
import dev.regent.protocol.values.Lsn;
import dev.regent.testing.Area;
import dev.regent.testing.NeedsPostgres;
import java.io.ByteArrayOutputStream;
import java.io.File;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.FutureTask;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Restores to the moment before or after commands whose effects are not tied to their commit. */
@NeedsPostgres
@Area("backup")
class ExactRestoreIT {
  @TempDir Path folder;

  @Test
  void aRestoreHasNoEffectOfALaterDropDatabaseOrCreateTablespace() throws Exception {
    try (BackedUp one = new BackedUp("one", folder).asFirstPrimary()) {
      one.commit("create database shop");
      one.commit("shop", "create table sale as select generate_series(1, 3) id");
      Backup backup = one.backUp();
      Instant beforeDrop = one.commit("shop", "insert into sale values (4)");
      Instant afterDrop = one.commit("drop database shop");
      one.commit(
          "create tablespace fast location '%s'"
              .formatted(Files.createDirectory(folder.resolve("fast"))));
      one.archiveNow();

      assertThat(one.numbers(backup.stop(), "shop")).containsExactly("1", "2", "3");
      assertThat(one.numbers(beforeDrop, "shop")).containsExactly("1", "2", "3", "4");
      assertThatThrownBy(() -> one.numbers(afterDrop, "shop"))
          .hasMessageContaining("\"shop\" does not exist");
    }
  }

  /** Regent turns the setting on, but a repository may have WAL from before a migration. */
  @Test
  void aDumpRestoresTheOtherDatabasesIfTheirWalHasNoPageImages() throws Exception {
    try (BackedUp one = new BackedUp("one", folder).asFirstPrimary()) {
      one.commit("create database shop");
      one.commit(
          "shop",
          "create table item as select generate_series(1, 1000) as id; create index on item (id)");
      one.commit("create table sale as select 1 as id");
      one.backUp();
      Files.writeString(
          one.member.settings.dataDirectory().resolve("postgresql.auto.conf"),
          "full_page_writes = off\n",
          StandardOpenOption.APPEND);
      one.commit("select pg_reload_conf()");
      one.member.checkpoint();
      one.member.checkpoint();
      assertThat(one.member.superuserText("select full_page_writes from pg_control_checkpoint()"))
          .startsWith("f");
      one.commit("shop", "update item set id = -id");
      Instant time = one.commit("insert into sale values (2)");
      one.archiveNow();
      List<String> progress = new ArrayList<>();
      ByteArrayOutputStream dump = new ByteArrayOutputStream();

      new Dump("app", List.of())
          .write(one.repository, one.repository.catalog().plan(time), dump, progress::add);

      assertThat(dump.toString(StandardCharsets.UTF_8)).contains("\n1\n2\n");
      assertThat(progress).anyMatch(it -> it.contains("they are restored too"));
    }
  }

  @Test
  void aDumpRestoresTheOtherDatabasesOnlyIfTheNameHasPassedToOneOfThem() throws Exception {
    try (BackedUp one = new BackedUp("one", folder).asFirstPrimary()) {
      one.commit("create database shop oid 70000");
      one.commit("create database other oid 70001");
      one.commit("shop", "create table sale as select 1 as id");
      one.commit("other", "create table sale as select 2 as id");
      one.backUp();
      Instant changed = one.commit("other", "insert into sale values (3)");
      one.commit("alter database shop rename to former");
      Instant swapped = one.commit("alter database other rename to shop");
      one.archiveNow();
      RestorePlan plan = one.repository.catalog().plan(changed);

      Path data =
          new Restore(
                  one.repository, line -> {}, OneDatabase.of(one.repository, plan.backup(), "shop"))
              .run(plan, Destination.in(folder.resolve("copy")))
              .directory();
      assertThat(Files.readAllBytes(data.resolve("base/70001/1255"))).containsOnly(0);
      assertThat(Files.readAllBytes(data.resolve("base/70000/1255"))).contains(1);
      assertThat(one.numbers(changed, "shop")).containsExactly("1");
      assertThat(one.numbers(changed, "postgres")).isEmpty();
      assertThat(one.numbers(swapped, "shop")).containsExactly("2", "3");
    }
  }

  @Test
  void aDatabaseThatWasJustMovedLeavesNoDirectoryBehind() throws Exception {
    try (BackedUp one = new BackedUp("one", folder).asFirstPrimary()) {
      one.commit(
          "create tablespace fast location '%s'"
              .formatted(Files.createDirectory(folder.resolve("fast"))));
      one.commit("create database shop oid 70000");
      one.backUp();
      Instant moved = one.commit("alter database shop set tablespace fast");
      one.archiveNow();

      Restored restored =
          new Restore(one.repository, line -> {})
              .run(one.repository.catalog().plan(moved), Destination.in(folder.resolve("copy")));
      assertThat(restored.unusableDatabases()).isEmpty();
      assertThat(restored.directory().resolve("base/70000")).doesNotExist();
    }
  }

  @Test
  @Timeout(value = 10, unit = TimeUnit.MINUTES)
  void theLocksOfAPreparedTransactionBlockNeitherADumpNorATest() throws Exception {
    String lines =
        BackedUp.repositoryAnd(folder, "postgres.settings.max_prepared_transactions = 5");
    try (BackedUp one = new BackedUp("one", folder, lines).asFirstPrimary()) {
      one.commit("create table sale as select 7 as id");
      one.backUp();
      Instant prepared = one.commit("begin; truncate sale; prepare transaction 'p'");
      one.archiveNow();

      assertThat(one.repository.catalog().plan(prepared).lastRecord()).isPresent();
      assertThat(one.numbers(prepared, "app")).containsExactly("7");
      assertThat(verifier(one, line -> {}).verify(() -> {}).verification().failure()).isEmpty();
    }
  }

  @Test
  void aTransactionThatWasPreparedJustBeforeAFailoverIsRestored() throws Exception {
    String lines =
        BackedUp.repositoryAnd(folder, "postgres.settings.max_prepared_transactions = 5");
    try (BackedUp one = new BackedUp("one", folder, lines).asFirstPrimary()) {
      one.backUp();
      Instant prepared = one.commit("begin; create table sale (id int); prepare transaction 'p'");
      crash(one, 2);
      one.archiveNow();
      Instant betweenFailovers = one.commit("create table other (id int)");
      crash(one, 3);
      one.archiveNow();

      for (Instant time : List.of(prepared, betweenFailovers)) {
        Restored restored =
            new Restore(one.repository, line -> {})
                .run(
                    one.repository.catalog().plan(time),
                    Destination.in(Files.createTempDirectory(folder, "copy")));
        assertThat(Durable.contents(restored.directory().resolve("pg_twophase"))).hasSize(1);
      }
    }
  }

  private static void crash(BackedUp on, int nextEpoch) {
    on.member.ask("kill", on.member.postgres.server().kill());
    on.member.ask("start", on.member.postgres.server().start());
    on.member.promote(new Epoch(nextEpoch));
  }

  @Test
  void anOperatorsRestoreCancelsATestAndNeitherCountsAsAFailedTest() throws Exception {
    try (BackedUp one = new BackedUp("one", folder).asFirstPrimary()) {
      one.backUp();
      Instant time = one.commit("create table sale as select 7 as id");
      one.archiveNow();
      CountDownLatch isRestoring = new CountDownLatch(1);
      CountDownLatch isCanceling = new CountDownLatch(1);
      FutureTask<Verifier.Result> test =
          new FutureTask<>(
              () ->
                  verifier(
                          one,
                          line -> {
                            isRestoring.countDown();
                            await(isCanceling);
                          })
                      .verify(() -> {}));
      Thread.startVirtualThread(test);
      await(isRestoring);
      List<Throwable> ofSecondTest = new ArrayList<>();

      new Restore(
              one.repository,
              line -> {
                isCanceling.countDown();
                if (line.startsWith("Restoring backup")) {
                  ofSecondTest.add(catchThrowable(() -> verifier(one, it -> {}).verify(() -> {})));
                }
              })
          .run(one.repository.catalog().plan(time), Destination.in(folder.resolve("copy")));

      assertThatThrownBy(test::get).hasCauseInstanceOf(TestPostponedException.class);
      assertThat(ofSecondTest).singleElement().isInstanceOf(TestPostponedException.class);
      assertThat(one.repository.stanza().lastVerification()).isEmpty();
    }
  }

  @Test
  void aTestThatLosesTheRepositoryIsNotStoredAsFailed() throws Exception {
    try (BackedUp one = new BackedUp("one", folder).asFirstPrimary()) {
      one.backUp();
      File repository = folder.resolve("repository").toFile();
      File hidden = folder.resolve("unmounted").toFile();
      Verifier verifier =
          verifier(
              one, line -> assertThat(hidden.exists() || repository.renameTo(hidden)).isTrue());

      assertThatThrownBy(() -> verifier.verify(() -> {}))
          .hasMessageStartingWith("pgbackrest restore failed");
      assertThat(hidden.renameTo(repository)).isTrue();
      assertThat(one.repository.stanza().lastVerification()).isEmpty();
    }
  }

  @Test
  void aRestoreReservesSpaceForOneCheckpointCycleOfThePrimary() throws Exception {
    String lines = BackedUp.repositoryAnd(folder, "postgres.settings.max_wal_size = 20GB");
    try (BackedUp one = new BackedUp("one", folder, lines).asFirstPrimary()) {
      one.backUp();
      RestorePlan small = one.repository.catalog().planLatest();
      RestorePlan large =
          new RestorePlan(
              small.backup(),
              small.time(),
              small.timeline(),
              small.history(),
              Optional.of(new Lsn(100L << 30)),
              Optional.empty(),
              small.segmentSize());
      Restore restore = new Restore(one.repository, line -> {});

      assertThat(restore.walSpace(small)).isLessThan(100L << 20);
      assertThat(restore.walSpace(large)).isEqualTo(21L << 30);
    }
  }

  private static Verifier verifier(BackedUp on, Consumer<String> progress) {
    return new Verifier(RepositoryWriter.onPrimary(on.repository), progress);
  }

  private static void await(CountDownLatch latch) {
    assertThatCode(() -> assertThat(latch.await(5, TimeUnit.MINUTES)).isTrue())
        .doesNotThrowAnyException();
  }
}
