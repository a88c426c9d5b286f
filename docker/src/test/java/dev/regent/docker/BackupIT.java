package dev.regent.docker;

import static dev.regent.docker.CommitLevel.REMOTE_APPLY;
import static dev.regent.docker.Member.ARBITER;
import static dev.regent.docker.Member.PG_SLAVE;
import static org.assertj.core.api.Assertions.assertThat;

import dev.regent.testing.Area;
import dev.regent.testing.Await;
import dev.regent.testing.cluster.TestCluster;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Test;

/**
 * Starts with a hand-written pgBackRest configuration, hands the repository over to Regent, and
 * restores a table with the manual's commands after a failover.
 */
@OnContainers
@Order(Order.DEFAULT + 2) // It starts with the shared cluster, and destroys it.
@Area("backup")
final class BackupIT {
  private static final String SERVICE = "backup";
  private static final Path FOLDER = Output.folder("restore");
  private static final TypedPage PAGE =
      TypedPage.read(Path.of("../docs/backup/point-in-time-recovery.md"));

  /** The settings from docs/backup/other-tools.md. */
  private static final String HAND_WRITTEN =
      """
      regent.postgres.settings {
        archive_mode = on
        archive_command = "pgbackrest --stanza=regent archive-push %p"
        restore_command = "pgbackrest --stanza=regent archive-get %f %p"
      }
      """;

  @Test
  void aHandWrittenRepositoryIsTakenOverAndRestoresADroppedTableAfterAFailover(
      ContainerCluster cluster) {
    cluster.redundant(REMOTE_APPLY);
    cluster.preventReuse();
    ConfigurationFile.add(HAND_WRITTEN);
    cluster.exec(ARBITER, "regent", "reload");
    cluster.exec(ARBITER, "regent", "restart", "--pending");
    for (String service : List.of("backup-pg-master", "backup-pg-slave", SERVICE)) {
      cluster.startBeside(SERVICE, service);
    }
    cluster.execBeside(SERVICE, SERVICE, "", "pgbackrest", "stanza-create").orFail();
    // The sample pgbackrest.conf prefers the standby, but must also work without one.
    Member standby = cluster.primary().partner();
    cluster.stop(standby);
    cluster.execBeside(SERVICE, SERVICE, "", "pgbackrest", "--type=full", "backup").orFail();
    cluster.start(standby);
    cluster.awaitRedundant();
    cluster.execBeside(SERVICE, SERVICE, "", "pgbackrest", "--type=diff", "backup").orFail();
    assertThat(cluster.exec(PG_SLAVE, "regent", "backup", "list").output()).contains(" full ");

    ConfigurationFile.write(REMOTE_APPLY);
    ConfigurationFile.add("regent.backup.repository = \"/var/lib/pgbackrest\"\n");
    cluster.exec(ARBITER, "regent", "reload");
    new Await()
        .until(
            "the schedule has verified the existing backup",
            TestCluster.TIMEOUT,
            () -> cluster.tryExec(ARBITER, "regent", "status").output().contains("last verified"));
    assertThat(cluster.exec(PG_SLAVE, "regent", "backup", "--type=diff").output())
        .contains("is complete");

    cluster.sql(cluster.primary(), "create table sale as select generate_series(1, 1000) as id");
    String target = cluster.sql(cluster.primary(), "select clock_timestamp()");
    Member old = cluster.primary();
    cluster.kill(old);
    cluster.start(old);
    cluster.awaitRedundant();
    Member primary = cluster.primary();
    cluster.sql(primary, "drop table sale");

    cluster.type(
        FOLDER,
        "TARGET='%s'\nPRIMARY=%s\n".formatted(target, primary.service())
            + PAGE.lines("Restore a single table"),
        "");
    assertThat(cluster.sql(primary, "select count(*) from sale")).isEqualTo("1000");
    assertThat(cluster.exec(PG_SLAVE, "regent", "restore", "--time", target, "--keep").output())
        .contains("A read-only PostgreSQL");
    assertThat(cluster.exec(PG_SLAVE, "regent", "restore", "--remove").output())
        .contains("Removed");
  }
}
