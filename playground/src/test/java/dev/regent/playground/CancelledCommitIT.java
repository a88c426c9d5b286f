package dev.regent.playground;

import static org.assertj.core.api.Assertions.assertThat;

import dev.regent.playground.cluster.Member;
import dev.regent.playground.cluster.Members;
import dev.regent.protocol.status.MemberRow;
import dev.regent.protocol.status.SavedWalFolder;
import dev.regent.testing.Area;
import dev.regent.testing.Await;
import dev.regent.testing.cluster.TestCluster;
import java.nio.file.Path;
import java.sql.SQLException;
import java.util.List;
import org.junit.jupiter.api.Test;

/**
 * PostgreSQL reports a cancelled commit as successful, and a failover loses it. The cluster is not
 * shared, because earlier restarts or asynchronous commits make saved WAL a problem.
 */
@OnPlayground(patient = true)
@Area("failover")
final class CancelledCommitIT {

  @Test
  void theStatusAndTheHistoryNameTheSavedCommitWithoutReportingAProblem(ProcessCluster cluster)
      throws Exception {
    Member primary = cluster.primary();
    Member standby = cluster.standby();
    Path password = cluster.processes().passwordFile();
    cluster.run("config set autovacuum off"); // The commit of an analyze would be counted too.
    awaitOwnCommits(standby, password);
    try (SqlSession client = SqlSession.of(primary, password)) {
      client.run("create table paid (id int)");
      Members.holdBackWal(primary);
      assertThat(client.runUntil(2, "insert into paid values (1)").orElseThrow().getMessage())
          .startsWith("canceling wait for synchronous replication");
    }

    primary.kill();
    cluster.await("the standby serves", now -> now.serves(standby.name()));
    primary.start();
    MemberRow former = cluster.awaitRedundant().row(primary.name()).orElseThrow();

    try (SqlSession client = SqlSession.of(standby, password)) {
      assertThat(client.text("select count(*) from paid")).isEqualTo("0");
    }
    assertThat(former.savedWal()).hasSize(1);
    SavedWalFolder saved = former.savedWal().getFirst();
    assertThat(saved.folder()).contains("data.kept/unconfirmed-");
    assertThat(Path.of(saved.folder(), "README")).content().contains("contains 1 commit ");
    Operator operator = new Operator(cluster.processes(), "arbiter");
    for (String command : List.of("status", "history", "doctor")) {
      assertThat(operator.exec(command).out())
          .as(command)
          .contains("1 commit that the primary lacks in " + saved.folder())
          .doesNotContain("discarded");
    }
    assertThat(operator.exec("doctor", "--json").json().path("findings").toString())
        .doesNotContain("WAL_KEPT");
    assertThat(operator.exec("status", "--json").json().path("findings").toString())
        .doesNotContain("WAL_KEPT");
  }

  /**
   * After a few seconds, a new cluster's node records two passwords and then creates the pooler's
   * role with its views. Those commits count too.
   */
  private static void awaitOwnCommits(Member standby, Path password) throws SQLException {
    try (SqlSession session = SqlSession.superuser(standby, "regent_members", password)) {
      new Await()
          .until(
              "the passwords and the pooler's role are recorded",
              TestCluster.TIMEOUT,
              () ->
                  exists(session, "applied_passwords")
                      && session.text("select count(*) from applied_passwords").equals("2")
                      && exists(session, "regent_logins"));
    }
  }

  private static boolean exists(SqlSession session, String relation) throws SQLException {
    return session.text("select to_regclass('%s') is not null".formatted(relation)).equals("t");
  }
}
