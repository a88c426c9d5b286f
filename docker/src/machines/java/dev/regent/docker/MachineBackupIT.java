package dev.regent.docker;

import static dev.regent.docker.MachineCluster.ARBITER;
import static dev.regent.docker.MachineCluster.FIRST;
import static dev.regent.docker.MachineCluster.SECOND;
import static org.assertj.core.api.Assertions.assertThat;

import dev.regent.testing.Area;
import java.io.IOException;
import java.util.Map;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.Test;

/** Backs up to the arbiter's machine and restores, on machines with systemd. */
@Area("systemd")
final class MachineBackupIT {
  private static final String SALES = "select count(*) from sale";
  private static final Map<String, Machine> MACHINES =
      Map.of("pg-1", FIRST, "pg-2", SECOND, "arbiter", ARBITER);

  @AfterAll
  static void end() {
    Machine.removeAll();
  }

  @Test
  void setupEnablesBackupsThatRestoreATableAndTheClusterAfterAFailover() throws IOException {
    MachineCluster cluster = new MachineCluster();
    MachineCluster.bootMembers(Debian.TRIXIE);
    ARBITER.type("apt-get install --no-install-recommends pgbackrest >/dev/null");
    MachineCluster.page("install/debian.md")
        .type(
            "Create the cluster",
            (machine, lines) ->
                MACHINES
                    .getOrDefault(machine, FIRST)
                    .type(
                        lines.replace(
                            "regent setup --data",
                            "regent setup --backup arbiter:/var/lib/pgbackrest --data")));
    cluster.awaitRedundant();
    cluster.await.until(
        "the schedule has taken and verified a backup",
        MachineCluster.TIMEOUT,
        () -> ARBITER.tryToType("regent status").output().contains("last verified"));
    Machine old = cluster.primary();
    Machine standby = old.equals(FIRST) ? SECOND : FIRST;
    assertThat(standby.type("regent backup")).contains("is complete");
    assertThat(old.type("regent backup --type diff")).contains("is complete");

    old.sql("create table sale as select generate_series(1, 1000) as id");
    String beforeFailover = old.sql("select clock_timestamp()");
    old.kill();
    Machine primary = cluster.primary();
    old.start();
    cluster.awaitRedundant();
    primary.sql("insert into sale values (1001)");
    String beforeDrop = primary.sql("select clock_timestamp()");
    primary.sql("drop table sale");

    primary.type(
        "regent restore --time '%s' --table sale --database postgres >sale.sql"
            .formatted(beforeFailover));
    assertThat(primary.type("grep -cE '^[0-9]+$' sale.sql").strip()).isEqualTo("1000");

    primary.type("regent restore --time '%s' --yes".formatted(beforeDrop));
    cluster.awaitRedundant();
    assertThat(cluster.primary().sql(SALES)).isEqualTo("1001");
    assertThat(old.type("regent backup verify")).contains("is verified");
  }
}
