package dev.regent.node.instance.process;

import static org.assertj.core.api.Assertions.assertThat;

import dev.regent.node.instance.process.ProcessTitles.Kind;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** The titles that PostgreSQL 15 to 19 set decide which processes are suspended (S10). */
class ProcessTitlesTest {
  private static final List<String> CLUSTER_NAMES =
      List.of("", "pg-1: ", "shop prod: ", "startup db: ", "a: b(1) [local] : ");

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      textBlock =
          """
          WORKER            | logical replication apply worker for subscription 16401
          WORKER            | logical replication tablesync worker for subscription 16401 sync 16390
          WORKER            | pg_cron launcher
          WORKER            | parallel worker for PID 42
          CLIENT            | app app 10.0.0.7(40312) CALL
          CLIENT            | logger app 10.0.0.7(40312) INSERT
          CLIENT            | autovacuum worker ::1(40312) INSERT
          CLIENT            | walsender app 10.0.0.7(40312) INSERT
          CLIENT            | regent x app [local] y 10.0.0.7(40312) INSERT
          CLIENT            | app x: rewind postgres 10.0.0.7(40312) INSERT
          CLIENT            | rewind postgres a(1) app 10.0.0.7(40312) INSERT
          CLIENT_WAL_SENDER | walsender barman 10.0.0.9(40312) streaming 0/3000060
          CLIENT_WAL_SENDER | walsender cdc app 10.0.0.9(40312) START_REPLICATION
          LOCAL_SESSION     | postgres postgres [local] idle
          NODE              | regent postgres [local] idle
          MEMBER            | walsender replicator 10.0.0.2(600) streaming 0/3000060
          MEMBER            | replicator regent_members 10.0.0.2(601) SELECT
          MEMBER            | rewind regent_members 10.0.0.2(601) idle
          MEMBER            | rewind postgres 10.0.0.2(601) idle
          BUILT_IN          | checkpointer
          BUILT_IN          | background writer
          BUILT_IN          | walwriter
          BUILT_IN          | io worker 0
          BUILT_IN          | archiver last was 000000020000000000000003
          BUILT_IN          | autovacuum worker app
          BUILT_IN          | logical replication launcher
          """)
  void theProcessKindDoesNotDependOnTheClusterName(Kind kind, String process) {
    for (String name : CLUSTER_NAMES) {
      String title = "postgres: " + name + process;
      ProcessTitles titles =
          new ProcessTitles(List.of(title, "postgres: " + name + "background writer"));
      assertThat(titles.kindOf(title)).as(title).isEqualTo(kind);
    }
  }

  @Test
  void worksBeforeTheBackgroundWriterHasStarted() {
    ProcessTitles titles = new ProcessTitles(List.of());
    assertThat(titles.kindOf("postgres: shop prod: checkpointer")).isEqualTo(Kind.BUILT_IN);
    assertThat(titles.kindOf("postgres: scheduler")).isEqualTo(Kind.WORKER);
    assertThat(titles.kindOf("postgres -D /var/lib/regent/data")).isEqualTo(Kind.UNTITLED);
    assertThat(titles.kindOf("")).isEqualTo(Kind.UNTITLED);
  }
}
