package dev.regent.docker;

import static dev.regent.docker.CommitLevel.REMOTE_APPLY;
import static dev.regent.docker.Member.ARBITER;
import static dev.regent.docker.Member.PG_MASTER;
import static dev.regent.docker.Member.PG_SLAVE;
import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Test;

/** A backup is restored to yesterday, whatever failed since. */
@OnContainers
@Order(Order.DEFAULT + 2) // It begins with the shared cluster, and leaves none.
@Soak
final class BackupIT {
  private static final String SERVICE = "backup";
  private static final int FAILOVERS = 3;

  /** As docs/backup/backups.md has it. */
  private static final String SETTINGS =
      """
      regent.postgres.settings {
        archive_mode = on
        archive_command = "pgbackrest --stanza=regent archive-push %p"
        restore_command = "pgbackrest --stanza=regent archive-get %f %p"
      }
      """;

  @Test
  void droppedTable_isBackAsOfTheSecondBefore_threeFailoversLater_andTheClusterGoesOn(
      Cluster cluster) {
    cluster.redundant(REMOTE_APPLY);
    cluster.spoil();
    ConfigurationFile.add(SETTINGS);
    cluster.exec(ARBITER, "regent", "reload");
    cluster.exec(ARBITER, "regent", "restart", "--pending");
    for (String service : List.of("backup-pg-master", "backup-pg-slave", SERVICE)) {
      cluster.startBeside(SERVICE, service);
    }
    pgbackrest(cluster, "stanza-create");
    RunningWriter run = cluster.write().start();
    pgbackrest(cluster, "--type=full", "backup");
    cluster
        .waiting()
        .until(
            "the members know of the backup",
            Cluster.TIMEOUT,
            () -> !cluster.tryExec(ARBITER, "regent", "doctor").output().contains("no backup"));
    for (int i = 0; i < FAILOVERS; i++) {
      failOver(cluster, run);
    }
    run.finish().assertNothingLost();
    cluster
        .waiting()
        .until(
            "the new primary knows of it, too",
            Cluster.TIMEOUT,
            () -> cluster.exec(ARBITER, "regent", "status").output().contains("Last backup:  20"));

    Member primary = cluster.primary();
    String before = cluster.ask(primary, "select clock_timestamp()");
    cluster.ask(primary, "select pg_sleep(1)");
    cluster.ask(primary, "drop table regent_writes");
    String segment = cluster.ask(primary, "select pg_walfile_name(pg_switch_wal())");
    cluster
        .waiting()
        .until(
            segment + " is archived",
            Cluster.TIMEOUT,
            () ->
                cluster
                    .ask(primary, "select last_archived_wal from pg_stat_archiver")
                    .equals(segment));
    cluster.stop(PG_MASTER, PG_SLAVE, ARBITER);
    for (Member member : Profile.NONE.members()) {
      cluster.oneOff().onVolumeOf(member, "rm -r /var/lib/regent/*");
    }
    restore(cluster, before);
    cluster.begin();
    cluster.spoil();
    run.verify().assertNothingLost();

    RunningWriter next = cluster.write().start();
    pgbackrest(cluster, "--type=full", "backup");
    failOver(cluster, next);
    next.finish().assertNothingLost();
    pgbackrest(cluster, "check");
  }

  private static void failOver(Cluster cluster, RunningWriter run) {
    Member old = cluster.primary();
    cluster.kill(old);
    run.goesOn();
    cluster.start(old);
    cluster.awaitRedundant();
  }

  private static void restore(Cluster cluster, String time) {
    cluster
        .oneOff()
        .run(
            PG_MASTER.service(),
            "pgbackrest",
            "--stanza=regent",
            "--type=time",
            "--target=" + time,
            "restore")
        .orFail();
    assertThat(cluster.oneOff().run(PG_MASTER.service(), "adopt").orFail().output())
        .contains("Recovering", "Marked: ");
  }

  private static void pgbackrest(Cluster cluster, String... words) {
    String[] command =
        Stream.concat(Stream.of("pgbackrest"), Stream.of(words)).toArray(String[]::new);
    cluster.execBeside(SERVICE, SERVICE, "", command).orFail();
  }
}
