package dev.regent.node.addon.backup.find;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.regent.node.addon.backup.BackedUp;
import dev.regent.node.addon.backup.catalog.RestorePlan;
import dev.regent.node.addon.backup.catalog.WalRange;
import dev.regent.node.addon.backup.repository.Scratch;
import dev.regent.node.addon.backup.restore.Dump;
import dev.regent.node.postgres.sql.Session;
import dev.regent.protocol.KnownVersions;
import dev.regent.protocol.values.Lsn;
import dev.regent.testing.Area;
import dev.regent.testing.NeedsPostgres;
import java.io.OutputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Searches WAL that a client has filled with unusual records, and looks up targets in it. */
@NeedsPostgres
@Area("backup")
class FindIT {
  private static final String FORGED =
      "\nrmgr: XLOG len (rec/tot): 1/ 1, tx: 0, lsn: FF/00000000, prev 0/0, desc: NOOP \n";

  @TempDir Path folder;

  private BackedUp start(int major, String settings) throws Exception {
    String lines =
        "backup.options.compress-type = lz4\npostgres.settings { max_prepared_transactions = 5\n%s }"
            .formatted(settings);
    return new BackedUp("one", folder, BackedUp.repositoryAnd(folder, lines), major)
        .asFirstPrimary();
  }

  @Test
  void aClientsTextNeitherForgesNorHidesAnEvent() throws Exception {
    try (BackedUp one = start(0, "")) {
      one.commit("create schema shop; create table shop.\"a\n\u001b[2J\" (id int, body text)");
      one.backUp();
      one.commit("select pg_logical_emit_message(true, '%s', '')".formatted(FORGED));
      one.commit("select pg_create_restore_point('x\nrmgr: broken')");
      one.commit(
          "insert into shop.\"a\n\u001b[2J\" select 1, string_agg(md5(n::text), '') from generate_series(1, 999) n");
      one.commit(
          "begin; delete from shop.\"a\n\u001b[2J\"; prepare transaction '%s'".formatted(FORGED));
      one.commit("commit prepared '%s'".formatted(FORGED));
      one.commit(
          "create table sale (id int primary key, body text); insert into sale values (1), (2)");
      one.commit("reindex table sale");
      one.commit("vacuum full pg_class");
      one.commit("vacuum full pg_authid");
      one.commit("vacuum full pg_authid");
      one.commit("create role clerk; drop role clerk");
      one.commit("vacuum full sale");
      one.commit("update sale set body = 'x'");
      one.commit("alter table sale rename to old; drop table old");
      one.archiveNow();
      Searched searched = new Searched(one.repository);

      assertThat(searched.events())
          .map(Event::describe)
          .containsExactly(
              "restore point x | rmgr: broken",
              "deleted 1 row of shop.a | \uFFFD[2J",
              "truncated or rewrote old",
              "updated 2 rows of old",
              "dropped old");
      assertThat(searched.events("public.sale")).hasSize(4);
      assertThat(searched.events(new EventFilter(Optional.of("postgres"), Optional.empty(), 9)))
          .map(Event::kind)
          .containsExactly(Event.Kind.RESTORE_POINT);
    }
  }

  @ParameterizedTest
  @ValueSource(ints = {15, 18})
  void everyRowIsCountedOnceAcrossBatchesAndLongRecords(int major) throws Exception {
    try (BackedUp one = start(major, "")) {
      one.commit("create table sale as select generate_series(1, 100000) as id");
      one.backUp();
      try (Session session = one.member.sessions().open("app", Duration.ofMinutes(5))) {
        session.run("begin");
        for (int part = 0; part < 10; part++) {
          // The deletes begin shortly before the end of a segment, and continue in the next one.
          session.run(
              "select pg_logical_emit_message(false, 'p', repeat('x', greatest(0, 16400000 - (pg_current_wal_insert_lsn() - '0/0') % 16777216)::int))");
          session.run("delete from public.sale where id %% 10 = %d".formatted(part));
        }
        session.run("select pg_logical_emit_message(false, 'p', repeat('x', 40000000))");
        session.run("commit");
      }
      one.archiveNow();

      assertThat(new Searched(one.repository).events())
          .map(Event::describe)
          .containsExactly("deleted 100,000 rows of sale");
      assertThat(Scratch.find(one.repository.settings().folder(), "")).isEmpty();
    }
  }

  @Test
  void aLoopOfSubtransactionsIsCountedAndHidesNoOtherDelete() throws Exception {
    try (BackedUp one = start(0, "")) {
      one.commit("create table sale as select 1 as id");
      one.commit(
          "create table item as select generate_series(0, 99999) as id; create index on item (id); analyze item");
      one.backUp();
      try (Session session = one.member.sessions().open("app", Duration.ofMinutes(5))) {
        session.run("begin; delete from public.sale");
        one.commit(
            """
            do $$ begin for n in 0..99999 loop
              begin delete from item where id = n; assert n % 10 > 0;
              exception when assert_failure then null; end;
            end loop; end $$""");
        session.run("commit");
      }
      one.archiveNow();

      assertThat(new Searched(one.repository).events())
          .map(Event::describe)
          .containsExactly("deleted 90,000 rows of item", "deleted 1 row of sale");
    }
  }

  @Test
  void aBatchDoesNotEndWithinALongRecord() throws Exception {
    try (BackedUp one = start(0, "")) {
      one.backUp();
      for (int segment = 0; segment < 6; segment++) {
        one.commit("select pg_logical_emit_message(false, 'p', ''), pg_switch_wal()");
      }
      one.commit("select pg_logical_emit_message(false, 'long', repeat('x', 70000000))");
      one.archiveNow();
      List<Lsn> found = new ArrayList<>();

      // This record stands for a commit of that length, which would take minutes to produce.
      new WalDump(one.repository, line -> {})
          .read(
              new Searched(one.repository).history().ranges().getFirst(),
              List.of("LogicalMessage"),
              (line, files) -> {
                if (line.text().contains("prefix \"long\"")) {
                  found.add(line.position());
                }
              });

      assertThat(found).hasSize(1);
    }
  }

  @Test
  void aDamagedOrMissingSegmentAffectsOnlyTheWorkThatNeedsIt() throws Exception {
    try (BackedUp one = start(0, "")) {
      one.commit("create table sale as select generate_series(1, 3) as id");
      one.backUp();
      one.commit("delete from sale where id = 1; select pg_switch_wal()");
      Instant first = one.commit("select pg_switch_wal()");
      one.commit("delete from sale where id = 2");
      for (int segment = 0; segment < 3; segment++) {
        one.commit("select pg_create_restore_point('p'), pg_switch_wal()");
      }
      one.commit("delete from sale");
      String name = one.member.superuserText("select pg_walfile_name(pg_switch_wal() - 1)");
      for (int segment = 0; segment < 3; segment++) {
        one.commit("insert into sale values (4)");
        one.archiveNow();
      }
      Path archived;
      try (Stream<Path> files = Files.walk(folder.resolve("repository/archive"))) {
        archived = files.filter(it -> it.toString().contains(name + "-")).findFirst().orElseThrow();
      }
      Searched searched = new Searched(one.repository);
      RestorePlan latest = one.repository.catalog().planLatest();

      Files.writeString(archived, "damaged");
      assertThatThrownBy(searched::events).hasMessageContaining(name + " cannot be read");
      assertThat(Scratch.find(one.repository.settings().folder(), "")).isEmpty();
      assertThat(one.numbers(first, "app")).containsExactly("2", "3");
      assertThatThrownBy(
              () ->
                  new Dump("app", List.of())
                      .write(one.repository, latest, OutputStream.nullOutputStream(), line -> {}))
          .hasMessageContaining("could not restore file \"" + name);

      Files.delete(archived);
      searched = new Searched(one.repository);
      assertThat(searched.history().reachesEnd()).isFalse();
      assertThat(searched.events()).filteredOn(it -> it.kind() == Event.Kind.DELETE).hasSize(2);
    }
  }

  /** The newest version has no pg_waldump in the tests, but its catalogs can be read. */
  @Test
  void theNamesOfTheNewestVersionAreReadFromItsFilesAndItsServer() throws Exception {
    try (BackedUp one =
        new BackedUp("one", folder, BackedUp.repositoryAnd(folder, ""), KnownVersions.NEWEST)) {
      one.member.asFirstPrimary();
      one.commit("create table sale (id int) partition by list (id)");
      one.commit("create table part partition of sale default; create temp table x (id int)");
      one.member.checkpoint();
      int app =
          Integer.parseInt(
              one.member.superuserText("select oid from pg_database where datname = 'app'"));
      String system = one.member.superuserText("select system_identifier from pg_control_system()");
      LocalNames source = new LocalNames(one.repository.settings(), system);
      List<CatalogRow> inFiles = new ArrayList<>();
      List<CatalogRow> inServer = new ArrayList<>();

      source.read(app, new Names(source, Optional.empty()), inFiles::add, inServer::add);

      assertThat(inServer).map(CatalogRow::name).contains("sale", "part", "public");
      assertThat(inFiles).containsAll(inServer).noneMatch(it -> it.name().equals("x"));
    }
  }

  @Test
  void aNameThatOnlyLaterWalRevealsFindsTheEarlierEvents() throws Exception {
    try (BackedUp one = start(0, "")) {
      one.commit("create table draft as select 1 as id");
      one.backUp();
      one.commit("delete from draft");
      one.commit("alter table draft rename to sale");
      one.commit("alter table sale rename to old");
      one.commit("vacuum full pg_class");
      one.archiveNow();

      assertThat(new Searched(one.repository).events("sale"))
          .map(Event::describe)
          .containsExactly("deleted 1 row of old");
    }
  }

  @Test
  void theStoredNamesOutliveATableWhoseRowTheWalDoesNotShow() throws Exception {
    try (BackedUp one = start(0, "wal_compression = pglz")) {
      one.commit("create table sale (id int)");
      one.backUp();
      new NameStore(one.repository.settings()).update();
      one.commit("drop table sale");
      one.commit("vacuum full pg_class");
      one.commit("checkpoint");
      one.archiveNow();

      assertThat(new Searched(one.repository).events("sale"))
          .map(Event::describe)
          .containsExactly("dropped sale");
    }
  }

  @Test
  void ambiguousAbortedAndUnreachableTargetsAreRejected() throws Exception {
    try (BackedUp one = start(0, "")) {
      one.commit("create table sale as select 1 as id");
      long old = Long.parseLong(one.member.superuserText("select txid_current()"));
      one.backUp();
      one.commit("select pg_create_restore_point('twice'), pg_create_restore_point('twice')");
      Instant second = one.commit("insert into sale values (2)");
      one.commit("select pg_create_restore_point(repeat('long', 15))");
      one.commit("delete from sale where id = 1");
      Instant deleted = one.commit("select 1");
      one.commit("delete from sale");
      long aborted;
      try (Session session = one.member.sessions().open("app", Duration.ofMinutes(5))) {
        session.run("begin; insert into public.sale values (3)");
        aborted = Long.parseLong(session.text("select txid_current()"));
        session.run("rollback");
      }
      one.archiveNow();
      Searched searched = new Searched(one.repository);
      TargetLookup lookup = searched.lookup();

      assertThat(searched.numbers(lookup.restorePoint("long".repeat(15)), "app"))
          .containsExactly("1", "2");
      assertThatThrownBy(() -> lookup.restorePoint("twice"))
          .hasMessageMatching(".*--lsn .* or --lsn .*");
      assertThatThrownBy(() -> lookup.restorePoint("long"))
          .hasMessageContaining("no restore point");
      assertThatThrownBy(() -> lookup.beforeTransaction(aborted + (1L << 32)))
          .hasMessageContaining("was rolled back");
      assertThatThrownBy(() -> lookup.beforeTransaction(aborted + 1000))
          .hasMessageContaining("no commit");
      assertThatThrownBy(() -> lookup.beforeTransaction(old)).hasMessageContaining("no commit");

      List<WalRange> between = searched.history().between(second, Optional.of(deleted));
      assertThat(
              new WalSearch(one.repository, searched.history(), line -> {})
                  .run(between, new EventFilter(Optional.empty(), Optional.empty(), 9))
                  .events())
          .map(Event::kind)
          .containsExactly(Event.Kind.RESTORE_POINT, Event.Kind.DELETE);
    }
  }
}
