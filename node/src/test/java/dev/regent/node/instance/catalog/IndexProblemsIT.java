package dev.regent.node.instance.catalog;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.regent.node.instance.TestMember;
import dev.regent.node.postgres.sql.Session;
import dev.regent.protocol.status.ClusterStatus.Tone;
import dev.regent.protocol.status.Finding;
import dev.regent.protocol.status.ProblemCode;
import dev.regent.testing.Area;
import dev.regent.testing.Await;
import dev.regent.testing.NeedsPostgres;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.SQLException;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.FutureTask;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** An update of {@code collversion} stands for a new release of ICU. */
@NeedsPostgres
@Area("postgres")
class IndexProblemsIT {
  private static final Duration TIMEOUT = Duration.ofMinutes(2);
  private static final String UPGRADE_ICU =
      "update pg_collation set collversion = '1' where collprovider = 'i'";

  @TempDir Path folder;
  private TestMember one;

  @BeforeEach
  void start() throws Exception {
    one = TestMember.primary("one", folder);
  }

  @AfterEach
  void stop() {
    one.close();
  }

  @Test
  void everyChangedCollationThatIsInUseIsReportedAndFixed() throws Exception {
    one.app(
        """
        create table customer (name text collate "en-x-icu" unique, city text, unused text collate "fi-x-icu");
        create index on customer (city collate "de-x-icu");
        create index on customer ((city > 'm' collate "fr-x-icu"));
        create index on customer ((1)) where city > 'm' collate "es-x-icu";
        create table word (word text collate "sv-x-icu") partition by range (word)""");
    assertThat(findings()).isEmpty();
    sql("app", UPGRADE_ICU);
    sql("app", "update pg_collation set collversion = null where collname = 'es-x-icu'");

    Finding finding = findings().getFirst();

    assertThat(finding.code()).isEqualTo(ProblemCode.COLLATION_MISMATCH);
    assertThat(finding.problem())
        .endsWith(
            "database app may miss rows: \"de-x-icu\", \"en-x-icu\", \"es-x-icu\", \"fr-x-icu\", \"sv-x-icu\"");
    assertThat(finding.remedy()).contains("move the rows of public.word");
    assertThat(finding.remedy().split("REINDEX INDEX CONCURRENTLY", -1)).hasSize(5);
    try (TestMember two = TestMember.member("two", folder).asStandbyOf(one)) {
      assertThat(new DatabaseScan(two.sessions(), TIMEOUT).findings()).containsExactly(finding);
    }
    for (String step : finding.remedy().split(" Only if that succeeds", -1)) {
      one.pasteIntoPsql(step);
    }
    assertThat(findings()).isEmpty();
  }

  @Test
  void theAdviceCoversIndexesThatItCannotName() throws Exception {
    one.app(
        "create table t (name text collate \"en-x-icu\"); create index \"line\nbreak\" on t (name)");
    sql("app", UPGRADE_ICU);

    assertThat(findings().getFirst().remedy()).contains("REINDEX DATABASE").doesNotContain("\n");
  }

  @Test
  void theAdviceCallsNoOperatorOfAClient() throws Exception {
    one.app(
        """
        create collation plain (locale = 'C', version = '1');
        create table t (name text collate plain unique);
        create sequence calls;
        create function same(oid, int) returns bool language sql
          as 'select nextval(''public.calls'') < 0';
        create operator = (leftarg = oid, rightarg = int, function = same)""");

    for (String step : findings().getFirst().remedy().split(" Only if that succeeds", -1)) {
      one.pasteIntoPsql(step);
    }

    assertThat(one.appText("select is_called from calls")).isEqualTo("f");
    assertThat(findings()).isEmpty();
  }

  /** The manual gives this statement. */
  @Test
  void anUpdateMovesRowsThatAChangedOrderHasLeftInTheWrongPartition() throws Exception {
    one.app(
        """
        create table word (word text collate "C") partition by range (word);
        create table early partition of word for values from (minvalue) to ('m');
        create table late partition of word for values from ('m') to (maxvalue);
        insert into word values ('Z')""");
    sql(
        "app",
        "update pg_partitioned_table set partcollation = '\"en-x-icu\"'::regcollation::oid::text::oidvector");

    one.app("update word set word = word");

    assertThat(one.appText("select tableoid::regclass from word")).isEqualTo("late");
  }

  @Test
  void anIndexIsReportedOnceItsBuildHasBeenInterrupted() throws Exception {
    one.app("create table customer (email text); insert into customer values ('a')");
    FutureTask<Boolean> build =
        new FutureTask<>(
            () -> {
              one.app("create unique index concurrently customer_email on customer (email)");
              return true;
            });
    String building = " from pg_stat_progress_create_index where phase like 'waiting%'";
    try (Connection writer = one.app();
        Session session = one.superuser()) {
      writer.createStatement().execute("begin; update customer set email = email");
      Thread.startVirtualThread(build);
      new Await(Duration.ofMillis(20))
          .until(TIMEOUT, () -> session.isTrue("select count(*) = 1" + building));
      assertThat(findings()).isEmpty();

      session.run("select pg_terminate_backend(pid, 60000)" + building);
      assertThatThrownBy(build::get).hasCauseInstanceOf(SQLException.class);
    }

    Finding finding = findings().getFirst();
    assertThat(finding.code()).isEqualTo(ProblemCode.INDEX_INVALID);
    assertThat(finding.problem()).endsWith(": public.customer_email");
    one.pasteIntoPsql(finding.remedy());
    assertThat(findings()).isEmpty();
  }

  @Test
  void aBrokenOrLockedDatabaseHidesNoOtherAndNoClientCodeRuns() throws Exception {
    String odd = "z'; \\! \"x";
    sql("postgres", "create database \"%s\"".formatted(odd.replace("\"", "\"\"")));
    sql("postgres", "create database broken");
    sql("postgres", "create database locked");
    sql("postgres", "update pg_database set datcollate = 'xx_XX' where datname = 'broken'");
    sql(
        odd,
        """
        create function public.f(int) returns int immutable language sql as 'select $1';
        create table public.t (n int); create index "i;_ccnew" on public.t (public.f(n));
        update pg_index set indisvalid = false where indrelid = 'public.t'::regclass;
        create or replace function public.f(int) returns int immutable language plpgsql
          as 'begin raise ''ran''; end'""");

    List<Finding> findings;
    try (Session holder = one.sessions().open("locked", TIMEOUT)) {
      holder.run("begin; lock pg_partitioned_table");
      findings = findings();
    }

    assertThat(findings)
        .extracting(Finding::tone)
        .containsExactly(Tone.GOOD, Tone.GOOD, Tone.WARNING);
    assertThat(findings.get(0).problem())
        .startsWith("cannot check the indexes of the database broken");
    assertThat(findings.get(1).problem())
        .startsWith("cannot check the indexes of the database locked");
    one.pasteIntoPsql(findings.getLast().remedy());
    assertThat(findings()).containsExactly(findings.getFirst());
  }

  @Test
  void aScanContinuesWhereTheLastOneRanOutOfTime() throws Exception {
    DatabaseScan scan = new DatabaseScan(one.sessions(), Duration.ZERO);

    assertThat(scan.findings().getFirst().problem())
        .endsWith(": postgres, regent_members, template1");
    assertThat(scan.findings().getFirst().problem()).endsWith(": regent_members, template1, app");
  }

  private List<Finding> findings() throws SQLException {
    return new DatabaseScan(one.sessions(), TIMEOUT).findings();
  }

  private void sql(String database, String statements) throws SQLException {
    try (Session session = one.sessions().open(database, TIMEOUT)) {
      session.run(statements);
    }
  }
}
