package dev.regent.docker;

import static dev.regent.docker.CommitLevel.REMOTE_APPLY;
import static dev.regent.docker.Member.ARBITER;
import static org.assertj.core.api.Assertions.assertThat;

import dev.regent.testing.Slow;
import java.nio.file.Path;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Test;

/** Runs the manual's point-in-time recovery procedures on a cluster that has failed over. */
@OnContainers
@Order(Order.DEFAULT + 2) // It starts with the shared cluster, and destroys it.
@Slow
final class BackupIT {
  private static final String SERVICE = "backup";
  private static final int FAILOVERS = 3;
  private static final Path FOLDER = Output.folder("restore");
  private static final TypedPage PAGE =
      TypedPage.read(Path.of("../docs/backup/point-in-time-recovery.md"));

  /** Captures the timeline of the newest archived WAL segment. */
  private static final Pattern ARCHIVED =
      Pattern.compile("wal archive min/max \\(\\d+\\): \\w{24}/(\\w{8})");

  /** The settings from docs/backup/backups.md. */
  private static final String SETTINGS =
      """
      regent.postgres.settings {
        archive_mode = on
        archive_command = "pgbackrest --stanza=regent archive-push %p"
        restore_command = "pgbackrest --stanza=regent archive-get %f %p"
      }
      """;

  @Test
  void droppedTableIsBackAsOfTheSecondBeforeThreeFailoversLaterAndTheClusterGoesOn(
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
    String tooEarly = now(cluster, primary);
    cluster.ask(primary, "create table sale as select generate_series(1, 1000) as id");
    String target = now(cluster, primary);
    cluster.ask(primary, "drop table regent_writes, sale");
    pgbackrest(cluster, "check");
    String timeline = archivedTimeline(cluster);

    cluster.type(
        FOLDER,
        variables(target, timeline)
            + "PRIMARY=%s\n".formatted(primary.service())
            + PAGE.lines("Restore a single table"),
        "");
    assertThat(cluster.ask(primary, "select count(*) from sale")).isEqualTo("1000");

    restoreCluster(cluster, tooEarly, timeline);
    assertThat(cluster.ask(cluster.primary(), "select to_regclass('sale') is null")).isEqualTo("t");
    // The archive now has a newer timeline, which the second attempt must not follow.
    pgbackrest(cluster, "check");
    restoreCluster(cluster, target, timeline);
    assertThat(cluster.ask(cluster.primary(), "select count(*) from sale")).isEqualTo("1000");
    run.verify().assertNothingLost();

    RunningWriter next = cluster.write().start();
    pgbackrest(cluster, "--type=full", "--no-expire-auto", "backup");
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

  /** Returns a time that is later than all earlier commits and earlier than all later ones. */
  private static String now(Cluster cluster, Member primary) {
    return cluster.ask(primary, "select clock_timestamp()");
  }

  /** Finds the timeline in the way that the manual describes. */
  private static String archivedTimeline(Cluster cluster) {
    Matcher range = ARCHIVED.matcher(pgbackrest(cluster, "info"));
    assertThat(range.find()).as("pgbackrest info shows the range of archived WAL").isTrue();
    return "0x" + range.group(1);
  }

  private static String variables(String target, String timeline) {
    return "TARGET='%s'\nTIMELINE=%s\n".formatted(target, timeline);
  }

  private static void restoreCluster(Cluster cluster, String target, String timeline) {
    cluster.begin(FOLDER, variables(target, timeline) + PAGE.lines("Restore the whole cluster"));
    cluster.spoil();
  }

  private static String pgbackrest(Cluster cluster, String... words) {
    String[] command =
        Stream.concat(Stream.of("pgbackrest"), Stream.of(words)).toArray(String[]::new);
    return cluster.execBeside(SERVICE, SERVICE, "", command).orFail().output();
  }
}
