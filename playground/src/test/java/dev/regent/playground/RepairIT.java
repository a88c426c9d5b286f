package dev.regent.playground;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.regent.playground.cluster.Member;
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
  private static String count(TestCluster trial, Member member) throws SQLException {
    try (Client client = Client.of(member, trial.cluster().passwordFile())) {
      return client.text("select count(*) from t");
    }
  }

  private static void awaitDamage(TestCluster trial, Member member, String meaning) {
    trial.await(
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
  private static String createTable(TestCluster trial, Member primary) throws SQLException {
    try (Client client = Client.of(primary, trial.cluster().passwordFile())) {
      client.run(
          "create table t with (autovacuum_enabled = off) as select generate_series(1, 1000)");
      client.run("vacuum freeze t"); // A later reader would log the pages again, for their hints.
      return "data/" + client.text("select pg_relation_filepath('t')");
    }
  }

  @Test
  void aPrimaryWithADamagedPageSwitchesOverOnlyToAnIntactStandby(TestCluster trial)
      throws Exception {
    Member primary = trial.primary();
    Member standby = trial.standby();
    String table = createTable(trial, primary);
    // Without a restartpoint, the standby's next start would rebuild the page from the WAL.
    trial.sql(primary, "checkpoint");
    trial.sql(primary, "create table replayed ()");
    trial.sql(standby, "checkpoint");
    trial.stopStandby(standby);
    primary.stop();
    byte[] intact = Files.readAllBytes(trial.file(standby, table));
    byte[] damaged = intact.clone();
    damaged[12_000] ^= 1;
    Files.write(trial.file(primary, table), damaged);
    Files.write(trial.file(standby, table), damaged);
    trial.cluster().start();
    long epoch = trial.redundant().epoch();

    assertThatThrownBy(() -> count(trial, primary)).hasMessageContaining("invalid page");
    awaitDamage(trial, primary, standby.name() + " has the same damage; Regent changes nothing");
    awaitDamage(trial, standby, primary.name() + " has the same damage; Regent changes nothing");
    assertThat(trial.cluster().status().epoch()).isEqualTo(epoch);

    standby.stop();
    Files.write(trial.file(standby, table), intact);
    standby.start();
    trial.await(
        "the old primary is cloned",
        now ->
            now.serves(standby.name())
                && now.canTakeOver(primary.name())
                && Files.exists(trial.file(primary, "data.kept/damaged-1/data")));
    assertThat(count(trial, standby)).isEqualTo("1000");
    assertThat(count(trial, primary)).isEqualTo("1000");
  }

  @Test
  void aPrimaryThatHasLostItsCommitLogWaitsForAnIntactCopyOrACommand(TestCluster trial)
      throws Exception {
    Member primary = trial.primary();
    Member standby = trial.standby();
    for (String database : List.of("postgres", "app")) {
      try (Client client = Client.superuser(primary, database, trial.cluster().passwordFile())) {
        client.run("vacuum freeze"); // The catalogs must survive the loss.
      }
    }
    createTable(trial, primary);
    trial.sql(primary, "checkpoint");
    standby.kill();
    primary.kill();
    Files.delete(trial.file(primary, "data/pg_xact/0000"));

    primary.start();
    awaitDamage(trial, primary, "serves no clients and is not promoted");
    standby.start();
    trial.await(
        "the old primary is cloned",
        now -> now.serves(standby.name()) && now.canTakeOver(primary.name()));
    assertThat(count(trial, standby)).isEqualTo("1000");
    assertThat(count(trial, primary)).isEqualTo("1000");

    trial.stopStandby(primary);
    standby.kill();
    Files.delete(trial.file(standby, "data/pg_xact/0000"));
    standby.start();
    awaitDamage(trial, standby, "serves no clients and is not promoted");
    trial.run("promote --accept-data-loss %s --off %s".formatted(standby.name(), primary.name()));
    trial.await("what is left is served", now -> now.serves(standby.name()));
  }

  @Test
  void aPrimaryThatRejectsLoginsAfterAPowerCutIsReplaced(TestCluster trial) throws Exception {
    Member primary = trial.primary();
    Member standby = trial.standby();
    createTable(trial, primary);
    trial.cluster().members().parallelStream().forEach(Member::kill);
    Files.delete(
        trial.file(primary, "data/global/2671")); // Every login reads this index of pg_database.

    trial.cluster().start();

    trial.await(
        "the old primary is cloned",
        now -> now.serves(standby.name()) && now.canTakeOver(primary.name()));
    assertThat(count(trial, primary)).isEqualTo("1000");
  }
}
