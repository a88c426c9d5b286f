package dev.regent.node.postgres.sorting;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.regent.node.instance.TestMember;
import dev.regent.node.postgres.sql.PersistentSession;
import dev.regent.node.postgres.sql.Session;
import dev.regent.testing.Area;
import dev.regent.testing.Await;
import dev.regent.testing.NeedsPostgres;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.Future;
import java.util.concurrent.FutureTask;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.BooleanSupplier;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Uses a database whose catalogs record a different collation version. */
@NeedsPostgres
@Area("postgres")
class TextIndexesIT {
  private static final Duration TIMEOUT = Duration.ofSeconds(30);

  private static final String FILES =
      "select string_agg(relname || relfilenode, ' ' order by relname) from pg_class"
          + " where relname in (%s)";

  /**
   * These indexes depend on a collation through the database, a column, an expression or a
   * predicate.
   */
  private static final String DEPENDENT = "'name', 'german', 'lower_case', 'of_a', 'excluded'";

  private static final String OTHERS = "'number', 'bytes'";

  private static final List<String> TABLE =
      List.of(
          "create table word (n int, name text, german text collate \"de-x-icu\", bytes text collate \"C\")",
          "insert into word select n, 'a' || n, 'ä' || n, n from generate_series(1, 1000) n",
          "create index name on word (name)",
          "create index german on word (german)",
          "create index lower_case on word ((lower(name) > 'b'))",
          "create index of_a on word (n) where name < 'b'",
          "create index number on word (n)",
          "create index bytes on word (bytes)",
          "alter table word add constraint excluded exclude using btree (name with =)",
          "update pg_collation set collversion = '1' where collname = 'de-x-icu'",
          "update pg_database set datcollversion = '1' where datname = current_database()");

  private static final String OLD =
      "select count(*) from (select from pg_database where datcollversion = '1'"
          + " union all select from pg_collation where collversion = '1') old";

  private static final String REQUESTED =
      "select count(*) from pg_db_role_setting where setconfig::text ~ 'regent.text_indexes='";

  /** The rebuild of this index hangs until the sequence is used, and ignores a cancellation. */
  private static final String SLOW_INDEX =
      """
      create function slow(name text) returns text immutable language plpgsql as $$ begin
        while current_setting('application_name') = 'regent_maintenance' and not (select is_called from public.fast) loop
          begin perform pg_sleep(1); exception when query_canceled then null; end;
        end loop; return name; end $$;
      create sequence fast;
      create table big as select n::text collate "de-x-icu" as name from generate_series(1, 20000) n;
      set application_name = client;
      create index slow on big (slow(name))""";

  private static final String HANGING =
      "select count(*) from pg_stat_activity where wait_event = 'PgSleep'";

  private static final String INVALID = "select count(*) from pg_index where not indisvalid";

  @TempDir Path folder;

  private static TextIndexes indexes(TestMember member) {
    return indexes(member, () -> true);
  }

  private static TextIndexes indexes(TestMember member, BooleanSupplier isEnabled) {
    return new TextIndexes(
        member.settings.dataDirectory(),
        member.sessions(),
        member.postgres.context().versions().commands(),
        new PersistentSession(member.sessions(), TIMEOUT),
        () -> true,
        isEnabled);
  }

  /** Starts an attempt, and returns when it hangs in the index named slow. */
  private static Future<?> hangingAttempt(TextIndexes indexes, Session session) throws Exception {
    session.run(SLOW_INDEX);
    session.run(TextIndexes.REQUEST);
    FutureTask<?> attempt =
        new FutureTask<>(
            () -> {
              indexes.job().plan().job().action().run();
              return null;
            });
    Thread.startVirtualThread(attempt);
    new Await().until(Duration.ofMinutes(2), () -> session.text(HANGING).equals("1"));
    return attempt;
  }

  private static void work(TextIndexes indexes, Session session) throws Exception {
    session.run(TextIndexes.REQUEST);
    indexes.keep();
    assertThat(indexes.job().plan().isNeeded().getAsBoolean()).isTrue();
    indexes.job().plan().job().action().run();
    assertThat(session.text(REQUESTED)).isEqualTo("0");
  }

  private static Session words(TestMember member) throws Exception {
    try (Session session = member.superuser()) {
      session.run("create database words template template0 locale_provider icu icu_locale 'en'");
    }
    Session words = member.sessions().open("words", TIMEOUT);
    words.run("set search_path = public, pg_catalog");
    for (String statement : TABLE) {
      words.run(statement);
    }
    return words;
  }

  @Test
  void indexesWithAChangedCollationAreRebuiltAndTheVersionsRefreshed() throws Exception {
    try (TestMember one = TestMember.primary("one", folder);
        Session session = words(one)) {
      String dependent = session.text(FILES.formatted(DEPENDENT));
      String others = session.text(FILES.formatted(OTHERS));

      work(indexes(one), session);

      assertThat(session.text(OLD)).isEqualTo("0");
      assertThat(session.text(FILES.formatted(DEPENDENT)).split(" "))
          .hasSize(5)
          .doesNotContain(dependent.split(" "));
      assertThat(session.text(FILES.formatted(OTHERS))).isEqualTo(others);
      work(indexes(one), session);
    }
  }

  /** The changed collation has let in a duplicate, and only the owner knows which row is right. */
  @Test
  void aFailedRebuildKeepsTheCollationVersionAndLeavesNoInvalidIndex() throws Exception {
    try (TestMember one = TestMember.primary("one", folder);
        Session session = words(one)) {
      session.run("create table twice as select 'a' as name from generate_series(1, 2)");
      session.run("create index twice_name on twice (name)");
      session.run(
          "update pg_index set indisunique = true where indexrelid = 'public.twice_name'::regclass");

      work(indexes(one), session);

      assertThat(session.text(OLD)).isEqualTo("2");
      assertThat(session.text(INVALID)).isEqualTo("0");
    }
  }

  @Test
  void aLockedDatabaseDelaysOnlyItsOwnIndexes() throws Exception {
    try (TestMember one = TestMember.primary("one", folder);
        Session session = words(one);
        Session client = one.superuser()) {
      client.run("create database busy");
      client.run("begin; alter database busy rename to renamed");
      session.run(TextIndexes.REQUEST);
      TextIndexes indexes = indexes(one);
      indexes.keep();

      indexes.job().plan().job().action().run();

      assertThat(session.text(OLD)).isEqualTo("0");
      assertThat(session.text(REQUESTED)).isEqualTo("1");
      assertThat(session.text("select count(*) from pg_locks where not granted")).isEqualTo("0");
    }
  }

  @Test
  void theRebuildGivesWayToASchemaChangeAndContinuesWithTheRemainingIndex() throws Exception {
    try (TestMember one = TestMember.primary("one", folder);
        Session session = words(one)) {
      TextIndexes indexes = indexes(one);
      Future<?> attempt = hangingAttempt(indexes, session);
      String finished = session.text(FILES.formatted(DEPENDENT));
      String slow = session.text(FILES.formatted("'slow'"));
      assertThat(indexes.progress()).isEqualTo("rebuilding text indexes, 1 left in this database");

      session.run("alter table big add column n int; select nextval('fast')");
      attempt.get(TIMEOUT.toSeconds(), TimeUnit.SECONDS);

      assertThat(session.text(OLD)).isEqualTo("2");
      assertThat(session.text(INVALID)).isEqualTo("0");
      assertThat(indexes.progress()).isEmpty();

      new Await()
          .until(
              Duration.ofMinutes(2),
              () -> {
                indexes.job().plan().job().action().run();
                return session.text(REQUESTED).equals("0");
              });
      assertThat(session.text(OLD)).isEqualTo("0");
      assertThat(session.text(FILES.formatted(DEPENDENT))).isEqualTo(finished);
      assertThat(session.text(FILES.formatted("'slow'"))).isNotEqualTo(slow);
    }
  }

  @ParameterizedTest
  @ValueSource(strings = {"drop database words", "create database copy template words"})
  void theRebuildGivesWayToAClientThatNeedsTheDatabase(String statement) throws Exception {
    try (TestMember one = TestMember.primary("one", folder);
        Session client = one.superuser()) {
      Future<?> attempt;
      try (Session session = words(one)) {
        session.run("alter database words refresh collation version"); // A template needs this.
        attempt = hangingAttempt(indexes(one), session);
      }

      client.run(statement);

      attempt.get(TIMEOUT.toSeconds(), TimeUnit.SECONDS);
      assertThat(client.text(HANGING)).isEqualTo("0");
    }
  }

  /** Widening a column keeps the file of its index, but not the OID. */
  @Test
  void anIndexThatGetsANewOidBeforeItsTurnKeepsTheCollationVersion() throws Exception {
    try (TestMember one = TestMember.primary("one", folder);
        Session session = words(one)) {
      session.run(
          "create table late as select n::varchar(9) as name from generate_series(1, 90000) n;"
              + " create index on late (name)");
      Future<?> attempt = hangingAttempt(indexes(one), session);

      session.run("alter table late alter name type varchar(20); select nextval('fast')");

      attempt.get(TIMEOUT.toSeconds(), TimeUnit.SECONDS);
      assertThat(session.text(OLD)).isEqualTo("2");
      assertThat(session.text(REQUESTED)).isEqualTo("1");
    }
  }

  @Test
  void theRebuildDoesNotGiveWayToTheAnalysis() throws Exception {
    try (TestMember one = TestMember.primary("one", folder);
        Session session = words(one)) {
      Future<?> attempt = hangingAttempt(indexes(one), session);
      session.run("set application_name = regent_analyze; set lock_timeout = '2s'");

      assertThatThrownBy(() -> session.run("analyze big")).hasMessageContaining("lock timeout");

      session.run("select nextval('fast')");
      attempt.get(TIMEOUT.toSeconds(), TimeUnit.SECONDS);
      assertThat(session.text(OLD)).isEqualTo("0");
    }
  }

  @Test
  void theSettingStopsTheRebuildAndKeepsTheCollationVersion() throws Exception {
    try (TestMember one = TestMember.primary("one", folder);
        Session session = words(one)) {
      AtomicBoolean isEnabled = new AtomicBoolean(true);
      Future<?> attempt = hangingAttempt(indexes(one, isEnabled::get), session);

      isEnabled.set(false);

      attempt.get(TIMEOUT.toSeconds(), TimeUnit.SECONDS);
      new Await().until(Duration.ofMinutes(2), () -> session.text(HANGING).equals("0"));
      work(indexes(one, isEnabled::get), session);
      assertThat(session.text(OLD)).isEqualTo("2");
    }
  }

  /** Each new object stands for the node of another primary. */
  @Test
  void theAttemptsOfAllPrimariesShareOneLimit() throws Exception {
    try (TestMember one = TestMember.primary("one", folder);
        Session session = one.superuser();
        Session client = one.superuser()) {
      client.run("create database busy");
      client.run("begin; alter database busy rename to renamed");
      session.run(TextIndexes.REQUEST);
      for (int attempt = 0; attempt < TextIndexes.MAX_ATTEMPTS; attempt++) {
        indexes(one).job().plan().job().action().run();
      }
      assertThat(session.text(REQUESTED)).isEqualTo("1");

      indexes(one).job().plan().job().action().run();

      assertThat(session.text(REQUESTED)).isEqualTo("0");
    }
  }

  /** Copies of the catalog rows are much faster than real indexes. */
  @Test
  void theListOfIndexesMayExceedTheLimitOfOneReply() throws Exception {
    try (TestMember one = TestMember.primary("one", folder);
        Session session = words(one)) {
      session.timeout(Duration.ofMinutes(2));
      session.run(
          """
          begin;
          insert into pg_class select copy.* from pg_class, generate_series(1000001, 1100000) n,
              jsonb_populate_record(pg_class, jsonb_build_object('oid', n, 'relname', rpad(n::text, 60, 'x'))) copy
            where pg_class.relname = 'german';
          insert into pg_index select copy.* from pg_index, generate_series(1000001, 1100000) n,
              jsonb_populate_record(pg_index, jsonb_build_object('indexrelid', n)) copy
            where pg_index.indexrelid = 'german'::regclass""");

      ChangedCollations changed = ChangedCollations.in(session).withoutDefault();

      assertThat(changed.indexes().length).isEqualTo(100_001);
      assertThat(changed.rebuilds(1)).containsExactly("REINDEX INDEX CONCURRENTLY german");
    }
  }
}
