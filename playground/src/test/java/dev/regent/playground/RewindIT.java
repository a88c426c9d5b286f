package dev.regent.playground;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import dev.regent.playground.cluster.Member;
import dev.regent.playground.cluster.Members;
import dev.regent.playground.cluster.Status;
import dev.regent.playground.load.Load;
import dev.regent.testing.Area;
import java.nio.file.Files;
import java.sql.SQLException;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Test;

/** With asynchronous commits, an old primary returns with rows that no other member has. */
@OnPlayground(shared = true, patient = true)
@Order(0)
@Area("failover")
final class RewindIT {
  private static final String SUMS =
      "select (select count(*) from regent_writes) || ' ' || (select count(*) from only_there)";

  @Test
  void aDivergedPrimaryIsRewoundAndEqualsTheNewPrimary(TestCluster trial) throws Exception {
    assumeTrue(
        Files.isExecutable(trial.cluster().plan().postgres().folder().resolve("pg_rewind")),
        "SKIPPED: no pg_rewind among the binaries");
    Status before = trial.redundant();
    Member old = trial.primary();
    try (Load load = trial.write()) {
      try (Client client = client(trial, old)) {
        client.run("create table only_there (n int)");
        client.run("insert into only_there values (0)");
        trial.await("the standby has it", now -> onlyThere(trial, standby(before, trial)) == 1);
        client.run("set synchronous_commit = local");
        client.run("begin");
        client.run("insert into only_there select generate_series(1, 1000)");
        Members.holdBackWal(old);
        client.run("commit");
      }
      old.kill();
      Status served = trial.await("another serves", now -> now.servedAfter(before));
      Member successor = trial.cluster().member(served.primary().orElseThrow());
      assertThat(onlyThere(trial, successor)).isEqualTo(1);
      trial.goesOn(load);
      old.start();
      Status after = trial.redundant();

      assertThat(after.row(old.name()).orElseThrow().inSync()).isTrue();
      assertThat(Files.readString(old.log()))
          .contains("after timeline", "rewinding to " + successor.name())
          .doesNotContain("rewind failed");
      trial.nothingLost(load);
      try (Client one = client(trial, old);
          Client two = client(trial, successor)) {
        String expected = two.text(SUMS);
        trial.await("equal rows on both", now -> text(one).equals(expected));
        assertThat(expected).endsWith(" 1");
      }
    }
  }

  private static Member standby(Status status, TestCluster trial) {
    return trial.cluster().member(status.inSync().iterator().next());
  }

  private static long onlyThere(TestCluster trial, Member member) {
    try (Client client = client(trial, member)) {
      return Long.parseLong(client.text("select count(*) from only_there"));
    } catch (SQLException e) {
      return -1; // It does not exist yet.
    }
  }

  private static String text(Client client) {
    try {
      return client.text(SUMS);
    } catch (SQLException e) {
      throw new IllegalStateException(e);
    }
  }

  private static Client client(TestCluster trial, Member member) throws SQLException {
    return Client.of(member, trial.cluster().passwordFile());
  }
}
