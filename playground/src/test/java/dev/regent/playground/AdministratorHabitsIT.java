package dev.regent.playground;

import static dev.regent.protocol.status.ProblemCode.FILE_NOT_READABLE;
import static dev.regent.protocol.status.ProblemCode.POSTGRESQL_CONF_EDITED;
import static dev.regent.protocol.status.ProblemCode.PRIMARY_READ_ONLY;
import static org.assertj.core.api.Assertions.assertThat;

import dev.regent.playground.cluster.Cluster;
import dev.regent.playground.cluster.Member;
import dev.regent.protocol.status.ProblemCode;
import dev.regent.testing.Area;
import dev.regent.testing.NeedsRoot;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.List;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** Habits of administrators that are harmless on a single server, or seem to be. */
@OnPlayground(patient = true)
@Area("outside-edits")
final class AdministratorHabitsIT {
  private ProcessCluster cluster;
  private Cluster processes;
  private Operator operator;
  private Member primary;
  private Member standby;

  @BeforeEach
  void begin(ProcessCluster lent) {
    cluster = lent;
    processes = cluster.processes();
    operator = new Operator(processes, "arbiter");
    primary = cluster.primary();
    standby = cluster.standby();
  }

  @Test
  void theClusterSurvivesAPowerCutAfterOldWalWasDeleted() throws Exception {
    cluster.sql(primary, "checkpoint");
    for (int i = 0; i < 3; i++) {
      cluster.sql(primary, "create table wal%d (); select pg_switch_wal()".formatted(i));
    }
    cluster.sql(primary, "create table after_wal ()");
    String end = text(primary, "select pg_current_wal_lsn()");
    String old =
        text(
            primary,
            "select pg_walfile_name(redo_lsn + bytes_per_wal_segment) from pg_control_checkpoint(), pg_control_init()");
    for (Member member : List.of(primary, standby)) {
      Files.delete(cluster.file(member, "data/pg_wal/" + old));
    }

    for (Member member : List.of(primary, standby)) {
      cluster.awaitResult(
          member, "select redo_lsn >= '%s' from pg_control_checkpoint()".formatted(end), "t");
    }
    assertThat(output("history")).contains("pg_wal lacks the segment");
    List.of(primary, standby).parallelStream().forEach(Member::kill);
    processes.start();

    assertThat(text(cluster.primary(), "select count(*) from after_wal")).isEqualTo("0");
  }

  @Test
  void thePrintedCommandRestoresServiceAfterTwoMembersWereReinstalled() throws Exception {
    cluster.sql(primary, "create table sale as select 1 id");
    List<Member> lost = List.of(primary, processes.member("arbiter"));
    lost.parallelStream().forEach(Member::kill);
    for (Member member : lost) {
      processes
          .plan()
          .account()
          .check(List.of("find", cluster.file(member, "").toString(), "-mindepth", "1", "-delete"));
    }
    processes.start();
    cluster.await(
        "both report it",
        now ->
            lost.stream()
                .allMatch(it -> now.row(it.name()).filter(row -> row.lacksRecord()).isPresent()));

    String status = output("status");
    String command = "promote --accept-data-loss %s --off".formatted(standby.name());
    assertThat(status).contains("have lost their witness records", command + " ''");
    assertThat(operator.exec((command + "=").split(" ")).status()).isZero();

    assertThat(cluster.primary()).isEqualTo(standby);
    assertThat(text(cluster.standby(), "select id from sale")).isEqualTo("1");
  }

  @Test
  void anEditedFileIsReportedAndKeptWhenItIsReplaced() throws Exception {
    String rule = "host all intern all reject\n";
    for (Member member : List.of(primary, standby)) {
      Path hba = cluster.file(member, "data/pg_hba.conf");
      Files.writeString(hba, rule + Files.readString(hba));
    }
    assertThat(doctor(POSTGRESQL_CONF_EDITED)).contains("pg_hba.conf", "regent.postgres.hba");

    standby.stop();
    standby.start();
    cluster.awaitRedundant();
    output("config", "set", "work_mem", "8MB");

    for (Member member : List.of(primary, standby)) {
      assertThat(cluster.file(member, "data.kept/files/pg_hba.conf.1")).content().startsWith(rule);
      assertThat(cluster.file(member, "data.kept/files/pg_hba.conf.2")).doesNotExist();
    }
    assertThat(output("history")).contains("pg_hba.conf was edited");
    assertThat(output("doctor")).doesNotContain(POSTGRESQL_CONF_EDITED.name());
  }

  @Test
  @NeedsRoot
  void aFileOfRootIsReportedAndDoesNotPreventAClone() throws Exception {
    Path stray = cluster.file(primary, "data/postgresql.conf.bak");
    Files.createFile(
        stray, PosixFilePermissions.asFileAttribute(PosixFilePermissions.fromString("rw-------")));
    assertThat(doctor(FILE_NOT_READABLE)).contains(stray.toString());

    assertThat(operator.exec("reinit", standby.name(), "--force", "--yes").status()).isZero();

    cluster.awaitRedundant();
    assertThat(cluster.file(primary, "data.kept/files/postgresql.conf.bak.1")).exists();
  }

  @Test
  void aReadOnlyPrimaryIsNamedInTheDoctorsFirstLine() throws Exception {
    assertThat(operator.exec("config", "set", "default_transaction_read_only", "on").err())
        .contains("target_session_attrs=primary");
    assertThat(doctor(PRIMARY_READ_ONLY))
        .contains("is the primary, but default_transaction_read_only is on");

    output("config", "set", "default_transaction_read_only", "off");
    cluster.sql(primary, "alter database app set default_transaction_read_only = on");
    assertThat(doctor(PRIMARY_READ_ONLY)).contains("ALTER DATABASE app RESET");
    try (SqlSession client = SqlSession.superuser(primary, "postgres", processes.passwordFile())) {
      client.run("alter database app reset default_transaction_read_only");
    }
  }

  @Test
  void autovacuumKnowsTheDeadRowsAfterASwitchover() throws Exception {
    // The dead rows stay just below the threshold, so that no vacuum removes them meanwhile.
    cluster.sql(
        primary,
        """
        create table visit with (autovacuum_vacuum_threshold = 10000, autovacuum_vacuum_insert_threshold = -1)
          as select generate_series(1, 10000) id""");
    cluster.sql(primary, "delete from visit where id > 1000");

    output("switchover", "--warm-up=0");

    cluster.awaitResult(standby, "select pg_stat_get_dead_tuples('visit'::regclass)", "9000");
  }

  @Test
  void aSwitchoverWaitsForATransactionOrSaysThatItHasEndedIt() throws Exception {
    try (SqlSession job = SqlSession.of(primary, processes.passwordFile())) {
      job.run("begin; create table job (); select pg_sleep(1)");
      String process = "process " + job.text("select pg_backend_pid()");

      Operator.Outcome waited =
          operator.exec("switchover", "--warm-up=0", "--wait-for-transactions=2");
      assertThat(waited.status()).isEqualTo(1);
      assertThat(waited.err()).contains("1 transaction did not end within 2 s", process);
      assertThat(job.text("select count(*) from job")).isEqualTo("0");

      assertThat(output("switchover", "--warm-up=0"))
          .contains("the switchover ended 1 transaction: " + process);
    }
  }

  private String doctor(ProblemCode expected) throws IOException, InterruptedException {
    String output = operator.exec("doctor").out();
    assertThat(output).contains(expected.name());
    return output;
  }

  private String output(String... command) throws IOException, InterruptedException {
    return operator.exec(command).out();
  }

  private String text(Member server, String query) throws Exception {
    try (SqlSession client = SqlSession.superuser(server, "app", processes.passwordFile())) {
      return client.text(query);
    }
  }
}
