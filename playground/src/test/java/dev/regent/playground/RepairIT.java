package dev.regent.playground;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.regent.playground.cluster.Member;
import dev.regent.protocol.status.MemberRow;
import dev.regent.protocol.status.ProblemCode;
import dev.regent.testing.Area;
import java.nio.file.Files;
import java.sql.SQLException;
import java.util.List;
import org.junit.jupiter.api.Test;

/** S20 in a real cluster: what each member has decides whether anything is repaired. */
@OnPlayground(patient = true, fresh = true)
@Area("diagnosis")
final class RepairIT {
  private static String count(ProcessCluster cluster, Member member) throws SQLException {
    try (SqlSession client = SqlSession.of(member, cluster.processes().passwordFile())) {
      return client.text("select count(*) from t");
    }
  }

  private static void awaitDamage(ProcessCluster cluster, Member member, String meaning) {
    cluster.await(
        "%s reports that %s".formatted(member.name(), meaning),
        now ->
            now.row(member.name()).stream()
                .flatMap(row -> row.findings().stream())
                .anyMatch(
                    it ->
                        it.code() == ProblemCode.POSTGRES_DAMAGED
                            && it.meaning().contains(meaning)));
  }

  /** Creates the table, and returns the path of its file. */
  private static String createTable(ProcessCluster cluster, Member primary) throws SQLException {
    try (SqlSession client = SqlSession.of(primary, cluster.processes().passwordFile())) {
      client.run(
          "create table t with (autovacuum_enabled = off) as select generate_series(1, 1000)");
      client.run("vacuum freeze t"); // A later reader would log the pages again, for their hints.
      return "data/" + client.text("select pg_relation_filepath('t')");
    }
  }

  @Test
  void aPrimaryWithADamagedPageSwitchesOverOnlyToAnIntactStandby(ProcessCluster cluster)
      throws Exception {
    Member primary = cluster.primary();
    Member standby = cluster.standby();
    String table = createTable(cluster, primary);
    // Without a restartpoint, the standby's next start would rebuild the page from the WAL.
    cluster.sql(primary, "checkpoint");
    cluster.sql(primary, "create table replayed ()");
    cluster.sql(standby, "checkpoint");
    cluster.stopStandby(standby);
    primary.stop();
    byte[] intact = Files.readAllBytes(cluster.file(standby, table));
    byte[] damaged = intact.clone();
    damaged[12_000] ^= 1;
    Files.write(cluster.file(primary, table), damaged);
    Files.write(cluster.file(standby, table), damaged);
    cluster.processes().start();
    long epoch = cluster.awaitRedundant().epoch();

    assertThatThrownBy(() -> count(cluster, primary)).hasMessageContaining("invalid page");
    awaitDamage(cluster, primary, standby.name() + " has the same damage; Regent changes nothing");
    awaitDamage(cluster, standby, primary.name() + " has the same damage; Regent changes nothing");
    assertThat(cluster.status().epoch()).isEqualTo(epoch);

    standby.stop();
    Files.write(cluster.file(standby, table), intact);
    standby.start();
    cluster.await(
        "the old primary is cloned",
        now ->
            now.serves(standby.name())
                && now.canTakeOver(primary.name())
                && Files.exists(cluster.file(primary, "data.kept/damaged-1/data")));
    assertThat(count(cluster, standby)).isEqualTo("1000");
    assertThat(count(cluster, primary)).isEqualTo("1000");
  }

  @Test
  void aPrimaryThatHasLostItsCommitLogWaitsForAnIntactCopyOrACommand(ProcessCluster cluster)
      throws Exception {
    Member primary = cluster.primary();
    Member standby = cluster.standby();
    for (String database : List.of("postgres", "app")) {
      try (SqlSession client =
          SqlSession.superuser(primary, database, cluster.processes().passwordFile())) {
        client.run("vacuum freeze"); // The catalogs must survive the loss.
      }
    }
    createTable(cluster, primary);
    cluster.sql(primary, "checkpoint");
    standby.kill();
    primary.kill();
    Files.delete(cluster.file(primary, "data/pg_xact/0000"));

    primary.start();
    awaitDamage(cluster, primary, "serves no clients and is not promoted");
    standby.start();
    cluster.await(
        "the old primary is cloned",
        now -> now.serves(standby.name()) && now.canTakeOver(primary.name()));
    assertThat(count(cluster, standby)).isEqualTo("1000");
    assertThat(count(cluster, primary)).isEqualTo("1000");

    cluster.stopStandby(primary);
    standby.kill();
    Files.delete(cluster.file(standby, "data/pg_xact/0000"));
    standby.start();
    awaitDamage(cluster, standby, "serves no clients and is not promoted");
    cluster.run("promote --accept-data-loss %s --off %s".formatted(standby.name(), primary.name()));
    cluster.await("what is left is served", now -> now.serves(standby.name()));
  }

  @Test
  void aPrimaryThatRejectsLoginsAfterAPowerCutIsReplaced(ProcessCluster cluster) throws Exception {
    Member primary = cluster.primary();
    Member standby = cluster.standby();
    createTable(cluster, primary);
    cluster.processes().members().parallelStream().forEach(Member::kill);
    Files.delete(
        cluster.file(primary, "data/global/2671")); // Every login reads this index of pg_database.

    cluster.member("arbiter").start();
    primary.start();
    cluster.await(
        "the old primary waits for its standby, without a limit",
        now ->
            now.row(primary.name())
                .flatMap(MemberRow::waitingFor)
                .filter(
                    it -> it.text().endsWith("its own logins fail") && it.leftMillis().isEmpty())
                .isPresent());
    standby.start();

    cluster.await(
        "the old primary is cloned",
        now -> now.serves(standby.name()) && now.canTakeOver(primary.name()));
    assertThat(count(cluster, primary)).isEqualTo("1000");
  }
}
