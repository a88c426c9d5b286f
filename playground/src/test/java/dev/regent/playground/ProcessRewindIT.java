package dev.regent.playground;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import dev.regent.playground.cluster.Member;
import dev.regent.playground.cluster.Members;
import dev.regent.playground.cluster.Status;
import dev.regent.testing.Area;
import dev.regent.testing.cluster.RunningWriter;
import java.nio.file.Files;
import java.sql.SQLException;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Test;

/** With asynchronous commits, an old primary returns with rows that no other member has. */
@OnPlayground(shared = true, patient = true)
@Order(0)
@Area("failover")
final class ProcessRewindIT {
  private static final String SUMS =
      "select (select count(*) from regent_writes) || ' ' || (select count(*) from only_there)";

  @Test
  void aDivergedPrimaryIsRewoundAndEqualsTheNewPrimary(ProcessCluster cluster) throws Exception {
    assumeTrue(
        Files.isExecutable(cluster.processes().plan().postgres().folder().resolve("pg_rewind")),
        "SKIPPED: no pg_rewind among the binaries");
    Status before = cluster.awaitRedundant();
    Member old = cluster.primary();
    try (RunningWriter writer = cluster.write()) {
      try (SqlSession client = client(cluster, old)) {
        client.run("create table only_there (n int)");
        client.run("insert into only_there values (0)");
        cluster.await(
            "the standby has it", now -> onlyThere(cluster, standby(before, cluster)) == 1);
        client.run("set synchronous_commit = local");
        client.run("begin");
        client.run("insert into only_there select generate_series(1, 1000)");
        Members.holdBackWal(old);
        client.run("commit");
      }
      old.kill();
      Status served = cluster.await("another serves", now -> now.servedAfter(before));
      Member successor = cluster.member(served.primary().orElseThrow());
      assertThat(onlyThere(cluster, successor)).isEqualTo(1);
      writer.awaitWrites();
      old.start();
      Status after = cluster.awaitRedundant();

      assertThat(after.row(old.name()).orElseThrow().inSync()).isTrue();
      assertThat(Files.readString(old.log()))
          .contains("after timeline", "rewinding to " + successor.name())
          .doesNotContain("rewind failed");
      writer.finish().assertNothingLost();
      try (SqlSession one = client(cluster, old);
          SqlSession two = client(cluster, successor)) {
        String expected = two.text(SUMS);
        cluster.await("equal rows on both", now -> text(one).equals(expected));
        assertThat(expected).endsWith(" 1");
      }
    }
  }

  private static Member standby(Status status, ProcessCluster cluster) {
    return cluster.member(status.inSync().iterator().next());
  }

  private static long onlyThere(ProcessCluster cluster, Member member) {
    try (SqlSession client = client(cluster, member)) {
      return Long.parseLong(client.text("select count(*) from only_there"));
    } catch (SQLException e) {
      return -1; // It does not exist yet.
    }
  }

  private static String text(SqlSession client) {
    try {
      return client.text(SUMS);
    } catch (SQLException e) {
      throw new IllegalStateException(e);
    }
  }

  private static SqlSession client(ProcessCluster cluster, Member member) throws SQLException {
    return SqlSession.of(member, cluster.processes().passwordFile());
  }
}
