package dev.regent.playground;

import static org.assertj.core.api.Assertions.assertThat;

import dev.regent.playground.Operator.Outcome;
import dev.regent.playground.cluster.Member;
import dev.regent.playground.cluster.Status;
import dev.regent.testing.Area;
import dev.regent.testing.cluster.RunningWriter;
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
  void awaitStandby(ProcessCluster cluster) {
    cluster.awaitRedundant();
  }

  @Test
  void restartLowersMaxConnectionsOnEveryMember(ProcessCluster cluster) throws Exception {
    try (RunningWriter writer = cluster.write()) {
      configure(cluster, "regent.postgres.settings.max_connections = 60");

      Outcome restarted = operator(cluster).exec("restart", "--pending");

      assertThat(restarted.status()).as("%s", restarted).isZero();
      cluster.awaitRedundant();
      for (Member member : cluster.processes().dataMembers()) {
        try (SqlSession client = superuser(cluster, member)) {
          assertThat(client.text("show max_connections")).as(member.name()).isEqualTo("60");
        }
      }
      assertThat(operator(cluster).exec("restart", "--pending").out())
          .isEqualTo("no setting requires a restart\n");
      writer.finish().assertNothingLost();
    }
  }

  @Test
  void restartDoesNotStopAServerThatCouldNotStartAgain(ProcessCluster cluster) throws Exception {
    Member standby = cluster.standby();
    Path key =
        cluster.processes().folder().resolve("certificates/" + standby.name() + "/member.key");
    byte[] intact = Files.readAllBytes(key);
    try (SqlSession client = superuser(cluster, standby)) {
      Files.write(key, new byte[0]);
      Files.write(
          cluster
              .processes()
              .folder()
              .resolve(standby.name() + "/witness/spare-certificates/member.key"),
          new byte[0]);

      Outcome refused = operator(cluster).exec("restart");

      assertThat(refused.status()).as("%s", refused).isEqualTo(1);
      assertThat(refused.err()).contains(standby.name() + " was not restarted", "member.key");
      assertThat(client.text("select 'still connected'")).isEqualTo("still connected");
    } finally {
      Files.write(key, intact);
    }
  }

  @Test
  void aLongReportOnTheStandbyIsNamedAndStopsNeitherCommitsNorTheFailover(ProcessCluster cluster)
      throws Exception {
    configure(cluster, "regent.replication.max-standby-delay = 1h");
    Member primary = cluster.primary();
    Member standby = cluster.standby();
    try (SqlSession admin = superuser(cluster, primary)) {
      admin.run("set synchronous_commit = remote_apply; create table sale as select 1 as amount");
    }
    assertThat(operator(cluster).exec("reload").out())
        .contains("max-standby-delay = 1h is in force");

    try (RunningWriter writer = cluster.write();
        SqlSession report = superuser(cluster, standby)) {
      report.run("begin");
      report.run("select count(*) from sale");
      try (SqlSession admin = superuser(cluster, primary)) {
        admin.run("alter table sale add note text");
      }
      cluster.await(
          "the status names the report",
          now ->
              now.row(standby.name()).stream()
                  .flatMap(row -> row.findings().stream())
                  .anyMatch(finding -> finding.problem().contains("select count(*) from sale")));
      writer.awaitWrites();
      assertThat(report.text("select 'not cancelled'")).isEqualTo("not cancelled");
      Status before = cluster.status();
      assertThat(before.inSync()).containsExactly(standby.name());

      primary.kill();

      cluster.await("the standby serves", now -> now.servedAfter(before));
      writer.finish().assertNothingLost();
      primary.start();
      cluster.awaitRedundant();
    }
  }

  private static void configure(ProcessCluster cluster, String line) throws IOException {
    Files.writeString(cluster.processes().configuration(), line + "\n", StandardOpenOption.APPEND);
  }

  private static Operator operator(ProcessCluster cluster) {
    return new Operator(cluster.processes(), "arbiter");
  }

  private static SqlSession superuser(ProcessCluster cluster, Member member) throws SQLException {
    return SqlSession.superuser(member, "app", cluster.processes().passwordFile());
  }
}
