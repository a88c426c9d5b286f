package dev.regent.node.addon.backup.restore;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.fail;

import dev.regent.node.addon.backup.BackedUp;
import dev.regent.node.addon.backup.catalog.Catalog;
import dev.regent.node.addon.backup.catalog.RestorePlan;
import dev.regent.node.addon.backup.repository.Repository;
import dev.regent.node.addon.backup.repository.RepositoryWriter;
import dev.regent.node.addon.backup.restore.Restore.Destination;
import dev.regent.node.postgres.directory.ControlFile;
import dev.regent.node.postgres.programs.Processes;
import dev.regent.node.postgres.wal.Timelines;
import dev.regent.node.runtime.Lines;
import dev.regent.protocol.values.Epoch;
import dev.regent.testing.Area;
import dev.regent.testing.NeedsPostgres;
import java.io.ByteArrayOutputStream;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Restores with the real pgBackRest and PostgreSQL. */
@NeedsPostgres
@Area("backup")
class RestoreIT {
  @TempDir Path folder;

  @Test
  @Area(Area.VERIFY)
  void restoresExactlyTheRowsOfATimeAcrossAFailoverAndARaisedLimit() throws Exception {
    String raised =
        "backup.repository = \"%s\", postgres.settings.max_connections = 200"
            .formatted(folder.resolve("repository"));
    try (BackedUp one = new BackedUp("one", folder).asFirstPrimary();
        BackedUp two = new BackedUp("two", folder, raised)) {
      one.commit("create table sale (id int) partition by range (id)");
      one.commit("create table sale_all partition of sale default");
      two.member.asStandbyOf(one.member);
      one.backUp();
      Instant oneRow = one.commit("insert into sale values (1)");
      one.commit("insert into sale select generate_series(2, 1000)");
      one.member.ask("stop", one.member.postgres.server().stop());
      Instant outage = Instant.now();
      two.member.promote(new Epoch(2));
      Instant beforeDrop = two.commit("insert into sale values (1001)");
      two.commit("drop table sale");
      two.archiveNow();
      List<Path> before = files(folder.resolve("repository"));

      Catalog catalog = two.repository.catalog();
      assertThat(catalog.ranges()).hasSize(1);
      assertThat(rows(two.repository, catalog.plan(oneRow))).isEqualTo(1);
      assertThat(catalog.plan(outage).timeline()).isEqualTo(2);
      assertThat(rows(two.repository, catalog.plan(outage), "public.(\"sal\"?|it's)"))
          .as("a pattern includes the partitions")
          .isEqualTo(1000);
      assertThat(rows(two.repository, catalog.plan(beforeDrop))).isEqualTo(1001);
      assertThat(files(folder.resolve("repository"))).isEqualTo(before);

      // A segment that disappears after the planning makes the restore fail, not end early.
      RestorePlan plan = catalog.plan(beforeDrop);
      for (Path file : before) {
        if (file.getFileName().toString().matches("00000003\\w{16}-.*")) {
          Files.delete(file);
        }
      }
      assertThatThrownBy(() -> rows(two.repository, plan)).hasMessageContaining("recovery ended");
      assertThatThrownBy(() -> two.repository.catalog().plan(beforeDrop))
          .hasMessageContaining("the latest time that can be restored is");
      assertThat(two.repository.settings().folder()).isDirectoryNotContaining("glob:**/tmp-*");
    }
  }

  @Test
  void neverReplaysIntoALiveTablespace() throws Exception {
    try (BackedUp one = new BackedUp("one", folder).asFirstPrimary()) {
      one.backUp();
      Path space = Files.createDirectory(folder.resolve("space"));
      one.commit("create tablespace fast location '%s'".formatted(space));
      one.commit("create table sale (id int) tablespace fast");
      Instant first = one.commit("insert into sale values (1)");
      one.commit("truncate sale");
      one.commit("checkpoint");
      one.archiveNow();
      List<Path> live = files(space);

      assertThatThrownBy(() -> rows(one.repository, one.repository.catalog().plan(first)))
          .hasMessageContaining("a tablespace was created between backup");
      assertThat(files(space)).isEqualTo(live);

      assertThat(one.repository.tablespaces(one.backUp())).containsValue(space);
      Instant second = one.commit("insert into sale values (1), (2)");
      one.commit("drop table sale");
      one.archiveNow();
      assertThat(rows(one.repository, one.repository.catalog().plan(second))).isEqualTo(2);
    }
  }

  @Test
  void aKeptCopyRestartsWithoutTheRepositoryAndIsReadOnlyUntilItIsRemoved() throws Exception {
    try (BackedUp one = new BackedUp("one", folder).asFirstPrimary()) {
      one.backUp();
      Instant time = one.commit("create table sale as select 7 as id");
      one.archiveNow();
      RunningRestores copies = new RunningRestores(one.repository.settings());
      try {
        copies.keep(one.repository, time, () -> one.repository.catalog().plan(time), line -> {});
        Processes.end(Destination.in(copies.directory(time)).directory());
        RunningRestores.Connection copy =
            copies.keep(
                one.repository, time, () -> fail("a complete copy needs no plan"), line -> {});
        SideClient client =
            new SideClient(
                copy.binaries(), Destination.in(copies.directory(time)).directory(), copy.user());
        StringBuilder rows = new StringBuilder();
        client.run("psql", List.of("-XAtc", "table sale", "app"), new Lines(rows::append));

        assertThat(rows).hasToString("7");
        assertThatThrownBy(
                () -> client.run("psql", List.of("-Xc", "drop table sale", "app"), in -> {}))
            .hasMessageContaining("read-only");
        assertThat(copies.all()).containsExactly(copies.directory(time));
      } finally {
        copies.remove(copies.directory(time));
      }
      assertThat(copies.all()).isEmpty();
    }
  }

  @Test
  void verificationFindsADamagedTableAndADamagedRepository() throws Exception {
    try (BackedUp one = new BackedUp("one", folder).asFirstPrimary()) {
      // Autovacuum would dirty the damaged page, and a checkpoint would then repair it.
      one.commit(
          "create table sale with (autovacuum_enabled = off) as select generate_series(1, 1000) as id");
      one.backUp();
      Verifier verifier = new Verifier(RepositoryWriter.onPrimary(one.repository), line -> {});
      assertThat(verifier.verify(() -> {}).verification().failure()).isEmpty();
      assertThat(one.repository.stanza().lastPassedVerification()).isPresent();

      try (var session = one.member.sessions().open("app", Duration.ofHours(1))) {
        Path table = one.member.settings.dataDirectory();
        overwrite(table.resolve(session.text("select pg_relation_filepath('public.sale')")), 30);
      }
      String label = one.backUp().label();
      assertThat(verifier.verify(() -> {}).verification().failure())
          .hasValueSatisfying(failure -> assertThat(failure).contains("pg_amcheck"));

      overwrite(
          folder.resolve("repository/backup/regent").resolve(label).resolve("bundle/1"), 5000);
      var unused = verifier.verify(() -> {});
      assertThat(one.repository.stanza().lastVerification().orElseThrow().failure())
          .hasValueSatisfying(failure -> assertThat(failure).contains("pgbackrest restore failed"));
    }
  }

  @Test
  void verificationSkipsADatabaseWithInvalidCollationRulesButNotADamagedOne() throws Exception {
    try (BackedUp one =
            new BackedUp("one", folder, BackedUp.repositoryAnd(folder, ""), 17).asFirstPrimary();
        var session = one.member.sessions().open(Duration.ofMinutes(2))) {
      session.run(
          "create database rules template template0 locale_provider icu icu_locale 'und' icu_rules 'a < b'");
      session.run("create database damaged oid 50000");
      one.backUp();
      List<String> lines = new ArrayList<>();
      Verifier verifier = new Verifier(RepositoryWriter.onPrimary(one.repository), lines::add);
      assertThat(verifier.verify(() -> {}).verification().failure()).isEmpty();
      assertThat(lines).anyMatch(line -> line.matches("Skipping.* rules does not accept.*"));

      overwrite(one.member.settings.dataDirectory().resolve("base/50000/pg_filenode.map"), 30);
      one.backUp();
      assertThat(verifier.verify(() -> {}).verification().failure())
          .hasValueSatisfying(failure -> assertThat(failure).contains("pg_filenode.map"));
    }
  }

  @Test
  void theNewTimelineDescendsFromTheTargetsTimeline() throws Exception {
    try (BackedUp one = new BackedUp("one", folder).asFirstPrimary()) {
      one.backUp();
      Instant time = one.commit("create table sale (id int)");
      one.member.ask("kill", one.member.postgres.server().kill());
      one.member.ask("start", one.member.postgres.server().start());
      one.member.promote(new Epoch(2));
      one.archiveNow();
      Path copy = folder.resolve("copy");

      Restored restored =
          new Restore(one.repository, line -> {})
              .run(
                  one.repository.catalog().plan(time),
                  new Destination(copy, folder.resolve("tablespaces"), Map.of()));

      String history = Timelines.nameOf(ControlFile.of(copy).timeline());
      assertThat(restored.lastCommit().orElseThrow()).isBefore(time);
      assertThat(Files.readAllLines(copy.resolve("pg_wal").resolve(history)))
          .extracting(line -> line.split("\t", 2)[0])
          .containsExactly("1", "2");
    }
  }

  private static long rows(Repository repository, RestorePlan plan) throws Exception {
    return rows(repository, plan, "sale");
  }

  private static long rows(Repository repository, RestorePlan plan, String table) throws Exception {
    ByteArrayOutputStream dump = new ByteArrayOutputStream();
    new Dump("app", List.of(table)).write(repository, plan, dump, line -> {});
    return dump.toString(UTF_8).lines().filter(line -> line.matches("\\d+")).count();
  }

  private static void overwrite(Path file, int offset) throws Exception {
    try (FileChannel channel = FileChannel.open(file, StandardOpenOption.WRITE)) {
      channel.write(ByteBuffer.wrap("damaged ".repeat(8).getBytes(UTF_8)), offset);
    }
  }

  private static List<Path> files(Path root) throws Exception {
    try (Stream<Path> all = Files.walk(root)) {
      return all.sorted().toList();
    }
  }
}
