package dev.regent.node.addon.backup.member;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.regent.node.addon.backup.BackedUp;
import dev.regent.node.addon.backup.catalog.Backup;
import dev.regent.node.addon.backup.member.BackupProblems.Activity;
import dev.regent.node.addon.backup.repository.BackupSection;
import dev.regent.node.addon.backup.repository.LiveCluster;
import dev.regent.node.disk.Folders;
import dev.regent.node.network.tls.TestCertificates;
import dev.regent.node.runtime.Threads;
import dev.regent.protocol.FreePorts;
import dev.regent.protocol.status.Finding;
import dev.regent.protocol.status.ProblemCode;
import dev.regent.protocol.values.Epoch;
import dev.regent.protocol.values.MemberId;
import dev.regent.testing.Area;
import dev.regent.testing.Await;
import dev.regent.testing.NeedsPostgres;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.FutureTask;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Fills a second repository while it, the first one or both are unavailable. */
@NeedsPostgres
@Area("repositories")
class WalRelayIT {
  @TempDir Path folder;

  @Test
  void theSecondRepositoryCatchesUpFromTheFirstAfterPostgresHasRecycledItsWal() throws Exception {
    try (BackedUp one = start()) {
      Relayed second = new Relayed(one);
      second.backUp();
      Path hidden = Files.move(folder.resolve("second"), folder.resolve("unmounted"));
      one.commit("insert into sale values (1)");
      recycleCurrentSegment(one);
      second.runOnce();

      assertThat(second.problems.get(Activity.RELAY).map(Finding::problem).orElseThrow())
          .contains("WAL cannot be sent");
      assertThat(second.relay.lag()).isPositive();
      assertThat(second.read().findings())
          .first()
          .satisfies(
              it -> {
                assertThat(it.code()).isEqualTo(ProblemCode.SECOND_REPOSITORY_UNAVAILABLE);
                assertThat(it.remedy()).contains("regent backup init --repository second");
              });

      Files.move(hidden, folder.resolve("second"));
      Instant time = one.commit("insert into sale values (2)");
      second.catchUp();

      assertThat(second.relay.lag()).isZero();
      assertThat(second.read().findings()).isEmpty();
      assertThat(second.repository.catalog().ranges()).hasSize(1);
      assertThat(second.rows(time)).containsExactly("1", "2");
    }
  }

  @Test
  void newWalIsSentWhileOlderWalWaitsInAnUnavailableFirstRepository() throws Exception {
    try (BackedUp one = start()) {
      new Relayed(one).backUp();
      Instant time = one.commit("insert into sale values (1)");
      recycleCurrentSegment(one);
      Relayed second = new Relayed(one);
      second.isFirstAvailable = false;
      second.catchUp();

      assertThat(second.repository.catalog().canRestore(time)).isFalse();
      assertThat(second.read().findings())
          .singleElement()
          .satisfies(
              it -> {
                assertThat(it.code()).isEqualTo(ProblemCode.SECOND_REPOSITORY_UNRELIABLE);
                assertThat(it.command()).contains("regent backup --repository second");
              });

      second.isFirstAvailable = true;
      second.runUntil(() -> second.repository.catalog().reachesEnd());
      assertThat(second.rows(time)).containsExactly("1");
    }
  }

  @Test
  void theFirstBackupSurvivesAnOutageOfTheRelayAndWaitsForTheBacklog() throws Exception {
    try (BackedUp one = start()) {
      Relayed second = new Relayed(one);
      second.catchUp();
      LiveCluster impatient = LiveCluster.onPrimary(BackedUp.impatient(second.repository));
      FutureTask<Backup> backup = new FutureTask<>(() -> impatient.backUp("full", line -> {}));
      Threads.platform("backup", backup);
      // The manifest appears after the backup has found the segment before its start.
      second.runUntil(
          () ->
              Folders.list(folder.resolve("second/backup/regent")).stream()
                  .anyMatch(it -> Files.exists(it.resolve("backup.manifest.copy"))));

      Watched watched = new Watched(one);
      for (int i = 0; i < 3; i++) {
        watched.fillSegments(1);
        second.relay.run(second.repository, Optional.empty());
      }
      assertThatThrownBy(() -> backup.get(20, TimeUnit.SECONDS))
          .isInstanceOf(TimeoutException.class);
      second.runUntil(backup::isDone);
      assertThat(backup.get().isFull()).isTrue();
    }
  }

  @Test
  void aSegmentThatNoSourceHasIsListedAsAGap() throws Exception {
    try (BackedUp one = start()) {
      Relayed second = new Relayed(one);
      second.backUp();
      one.commit("insert into sale values (1)");
      Files.delete(archived("repository", recycleCurrentSegment(one)).orElseThrow());
      second.catchUp();
      assertThat(second.read().findings())
          .extracting(Finding::problem)
          .singleElement()
          .asString()
          .contains("second repository: ", "discarded or lost");

      Backup next = second.backUp();
      assertThat(second.read().findings()).isEmpty();
      assertThat(second.repository.catalog().ranges()).hasSize(2);
      assertThat(second.rows(next.stop())).containsExactly("1");
    }
  }

  @Test
  void aDamagedSegmentInTheFirstRepositoryDoesNotHoldBackTheLaterOnes() throws Exception {
    try (BackedUp one = start()) {
      Relayed second = new Relayed(one);
      second.backUp();
      Path damaged = archived("repository", recycleCurrentSegment(one)).orElseThrow();
      Files.writeString(damaged, "damaged");
      String later = recycleCurrentSegment(one);

      second.runUntil(() -> archived("second", later).isPresent());
    }
  }

  @Test
  void aPromotionLeavesNoGapAndAnEmptyHistoryFileReplacesNoRealOne() throws Exception {
    try (BackedUp one = start()) {
      new Relayed(one).backUp();
      Path archive;
      try (Stream<Path> files = Files.list(folder.resolve("second/archive/regent"))) {
        archive = files.filter(Files::isDirectory).findFirst().orElseThrow();
      }
      Path real = Files.writeString(archive.resolve("00000005.history"), "2\t0/1000000\tx\n");
      one.commit("insert into sale values (1)");
      one.member.ask("stop", one.member.postgres.server().stop());
      one.member.ask("start", one.member.postgres.server().start());
      one.member.promote(new Epoch(6));
      Instant time = one.commit("insert into sale values (2)");
      Relayed second = new Relayed(one);
      second.catchUp();

      assertThat(archive.resolve("00000004.history")).isEmptyFile();
      assertThat(real).isNotEmptyFile();
      assertThat(second.repository.catalog().ranges()).hasSize(1);
      assertThat(second.rows(time)).containsExactly("1", "2");
    }
  }

  @Test
  void anArbiterCanHoldTheSecondRepository() throws Exception {
    new TestCertificates(folder.resolve("certificates"))
        .issue(new MemberId("arbiter"), "127.0.0.3", Instant.now());
    String lines =
        BackedUp.repositoryAnd(
            folder,
"""
backup { second.repository = "arbiter:%s/second", port = %d }
tls.folder = "%1$s/certificates/"${regent.member}
management.host = 127.0.0.3
"""
                .formatted(folder, FreePorts.choose()));
    try (BackedUp one = new BackedUp("one", folder, lines).asFirstPrimary();
        PgBackRestServer server = new PgBackRestServer(new BackupProblems())) {
      server.update(
          BackupSection.read(
              BackedUp.configuration("third", folder, 5432, lines + "member = arbiter")),
          List.of("one"));
      Stores.awaitPort("127.0.0.3", server.port());
      Relayed second = new Relayed(one);
      second.backUp();
      Instant time = one.commit("create table sale as select 1 as id");
      second.catchUp();

      assertThat(second.rows(time)).containsExactly("1");
    }
  }

  private Optional<Path> archived(String repository, String segment) throws IOException {
    try (Stream<Path> files = Files.walk(folder.resolve(repository).resolve("archive"))) {
      return files.filter(it -> it.toFile().getName().startsWith(segment + "-")).findFirst();
    }
  }

  private BackedUp start() throws Exception {
    String lines =
        "backup.second.repository = \"%s\"\npostgres.settings.wal_keep_size = 0"
            .formatted(folder.resolve("second"));
    BackedUp one =
        new BackedUp("one", folder, BackedUp.repositoryAnd(folder, lines)).asFirstPrimary();
    one.commit("create table sale (id int)");
    return one;
  }

  /** Has PostgreSQL archive and remove the current segment, and returns its name. */
  private static String recycleCurrentSegment(BackedUp one) throws Exception {
    String name = one.member.superuserText("select pg_walfile_name(pg_current_wal_insert_lsn())");
    new Await()
        .until(
            Duration.ofMinutes(2),
            () -> {
              one.archiveNow();
              one.commit(
                  "select pg_replication_slot_advance(slot_name, pg_current_wal_lsn()) from pg_replication_slots where restart_lsn is not null");
              one.commit("checkpoint");
              return !Files.exists(
                  one.member.settings.dataDirectory().resolve("pg_wal").resolve(name));
            });
    return name;
  }
}
