package dev.regent.playground;

import static org.assertj.core.api.Assertions.assertThat;

import dev.regent.playground.Operator.Outcome;
import dev.regent.playground.cluster.Member;
import dev.regent.playground.cluster.Status;
import dev.regent.playground.load.Load;
import dev.regent.testing.Area;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.sql.SQLException;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** Tasks that a DBA knows from a plain PostgreSQL server, on a cluster under load. */
@OnPlayground
@Area("postgres")
final class PlainPostgresIT {
  @BeforeEach
  void awaitStandby(TestCluster trial) {
    trial.redundant();
  }

  @Test
  void restartLowersMaxConnectionsOnEveryMember(TestCluster trial) throws Exception {
    try (Load load = trial.write()) {
      configure(trial, "regent.postgres.settings.max_connections = 60");

      Outcome restarted = operator(trial).types("restart", "--pending");

      assertThat(restarted.status()).as("%s", restarted).isZero();
      trial.redundant();
      for (Member member : trial.cluster().dataMembers()) {
        try (Client client = superuser(trial, member)) {
          assertThat(client.text("show max_connections")).as(member.name()).isEqualTo("60");
        }
      }
      assertThat(operator(trial).types("restart", "--pending").out())
          .isEqualTo("no setting requires a restart\n");
      trial.nothingLost(load);
    }
  }

  @Test
  void restartDoesNotStopAServerThatCouldNotStartAgain(TestCluster trial) throws Exception {
    Member standby = trial.standby();
    Path key = trial.cluster().folder().resolve("certificates/" + standby.name() + "/member.key");
    byte[] intact = Files.readAllBytes(key);
    try (Client client = superuser(trial, standby)) {
      Files.write(key, new byte[0]);
      Files.write(
          trial
              .cluster()
              .folder()
              .resolve(standby.name() + "/witness/spare-certificates/member.key"),
          new byte[0]);

      Outcome refused = operator(trial).types("restart");

      assertThat(refused.status()).as("%s", refused).isEqualTo(1);
      assertThat(refused.err()).contains(standby.name() + " was not restarted", "member.key");
      assertThat(client.text("select 'still connected'")).isEqualTo("still connected");
    } finally {
      Files.write(key, intact);
    }
  }

  @Test
  void aLongReportOnTheStandbyIsNamedAndStopsNeitherCommitsNorTheFailover(TestCluster trial)
      throws Exception {
    configure(trial, "regent.replication.max-standby-delay = 1h");
    Member primary = trial.primary();
    Member standby = trial.standby();
    try (Client admin = superuser(trial, primary)) {
      admin.run("set synchronous_commit = remote_apply; create table sale as select 1 as amount");
    }
    assertThat(operator(trial).types("reload").out())
        .contains("max-standby-delay = 1h is in force");

    try (Load load = trial.write();
        Client report = superuser(trial, standby)) {
      report.run("begin");
      report.run("select count(*) from sale");
      try (Client admin = superuser(trial, primary)) {
        admin.run("alter table sale add note text");
      }
      trial.await(
          "the status names the report",
          now ->
              now.row(standby.name()).stream()
                  .flatMap(row -> row.findings().stream())
                  .anyMatch(finding -> finding.problem().contains("select count(*) from sale")));
      trial.goesOn(load);
      assertThat(report.text("select 'not cancelled'")).isEqualTo("not cancelled");
      Status before = trial.cluster().status();
      assertThat(before.inSync()).containsExactly(standby.name());

      primary.kill();

      trial.await("the standby serves", now -> now.servedAfter(before));
      trial.nothingLost(load);
      primary.start();
      trial.redundant();
    }
  }

  private static void configure(TestCluster trial, String line) throws IOException {
    Files.writeString(trial.cluster().configuration(), line + "\n", StandardOpenOption.APPEND);
  }

  private static Operator operator(TestCluster trial) {
    return new Operator(trial.cluster(), "arbiter");
  }

  private static Client superuser(TestCluster trial, Member member) throws SQLException {
    return Client.superuser(member, "app", trial.cluster().passwordFile());
  }
}
