package dev.regent.playground;

import static org.assertj.core.api.Assertions.assertThat;

import dev.regent.playground.Operator.Outcome;
import dev.regent.playground.cluster.Member;
import dev.regent.playground.cluster.Status;
import dev.regent.protocol.status.ProblemCode;
import dev.regent.testing.Area;
import dev.regent.testing.Await;
import java.io.IOException;
import java.io.InputStream;
import java.io.RandomAccessFile;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import org.junit.jupiter.api.Test;

/** Follows a cluster with two repositories through outages, a failover, restores and an upgrade. */
@OnPlayground(started = false, fresh = true, older = true)
@Area("repositories")
final class SecondRepositoryIT {
  private static final String SECOND = "--repository=second";
  private static final String ROWS = "select string_agg(id::text, ',' order by id) from sale";

  @Test
  void eachRepositoryWorksWhileTheOtherIsDownAndAfterAFailover(ProcessCluster cluster)
      throws Exception {
    ArchivedCluster archived = ArchivedCluster.start(cluster);
    Member primary = cluster.primary();
    Member standby = cluster.standby();
    assertThat(get(primary, "metrics")).doesNotContain("regent_backup_second");
    assertThat(get(primary, "regent/status"))
        .contains("restorableFrom")
        .doesNotContain("\"second\"");
    assertThat(archived.run(standby, "backup", "list", SECOND).err())
        .contains("no second repository is configured");
    Path second = addSecond(archived, "7d");
    awaitSecond(archived, "last verified");
    assertThat(Files.readString(standby.log())).contains("the restore test passed");
    assertThat(
            archived
                .succeed(standby, "backup", SECOND, "list", "--json")
                .json()
                .path("repository")
                .asText())
        .isEqualTo(second.toString());

    // Every pgBackRest process that opens the pipe hangs, as on a dead mount.
    Path info =
        second
            .resolve("archive")
            .resolve(second.resolve("archive").toFile().list()[0])
            .resolve("archive.info");
    Path pipe = second.resolve("pipe");
    assertThat(new ProcessBuilder("mkfifo", "-m666", pipe.toString()).start().waitFor()).isZero();
    Path kept = Files.move(info, second.resolve("kept"));
    Files.createLink(info, pipe);
    archived.sql("create table sale as select 1 as id");
    archived.succeed(standby, "backup", "--type=diff");
    assertThat(rows(archived, standby, "--repository=first")).containsExactly("1");
    assertThat(get(primary, "metrics"))
        .containsPattern("regent_backup_second_lag_seconds\\S* [1-9]")
        .contains("regent_backup_second_newest_commit_age_seconds");

    Status before = cluster.status();
    primary.kill();
    Files.move(kept, info, StandardCopyOption.ATOMIC_MOVE);
    new RandomAccessFile(pipe.toFile(), "rw").close();
    cluster.await("the standby serves", now -> now.servedAfter(before));
    primary.start();
    archived.sql("insert into sale values (2)");
    assertThat(rows(archived, primary, SECOND)).containsExactly("1", "2");
    assertThat(archived.succeed(primary, "backup", "list", SECOND).out()).doesNotContain("Gap");

    Path first = archived.processes.folder().resolve("repository");
    Files.move(first, first.resolveSibling("unmounted"));
    archived.sql("insert into sale values (3)");
    assertThat(archived.succeed(primary, "backup", "--type=diff", SECOND).out())
        .contains("is complete");
    assertThat(rows(archived, primary, SECOND)).containsExactly("1", "2", "3");
    Outcome rejected = archived.run(primary, "restore", "--latest", "--database=app");
    assertThat(rejected.status()).as("the second repository is not used instead").isEqualTo(1);
    assertThat(rejected.err()).contains("--repository second");

    Files.move(first.resolveSibling("unmounted"), first);
    Files.move(second, second.resolveSibling("unmounted"));
    cluster.await(
        "the outage is reported",
        now ->
            now.members().values().stream()
                .flatMap(row -> row.findings().stream())
                .anyMatch(it -> it.code() == ProblemCode.SECOND_REPOSITORY_UNAVAILABLE));
    archived.processes.plan().account().makeFolder(second);
    archived.succeed(primary, "backup", "init", SECOND);
    awaitBackups(archived, 1);
  }

  @Test
  void newMachinesRestoreEveryRowOfTheSecondRepository(ProcessCluster cluster) throws Exception {
    ArchivedCluster lost = ArchivedCluster.start(cluster);
    Path second = addSecond(lost, "off");
    awaitSecond(lost, "restorable back to");
    lost.sql("create table sale as select 1 as id");
    lost.succeed(cluster.standby(), "backup", "--type=diff", SECOND);
    lost.sql("insert into sale values (2)");
    assertThat(rows(lost, cluster.standby(), SECOND)).containsExactly("1", "2");
    lost.processes.members().forEach(Member::kill);
    Path first = lost.processes.folder().resolve("repository");
    Files.move(first, first.resolveSibling("lost"));
    lost.processes.plan().account().makeFolder(first);

    try (ProcessCluster replacement =
        ProcessCluster.open(getClass().getAnnotation(OnPlayground.class))) {
      ArchivedCluster restored = new ArchivedCluster(replacement);
      restored.configure(
          "regent.backup { repository = \"%s\", second.repository = \"%s\", stanza = \"%s\", port = 0 }"
              .formatted(first, second, second.resolve("backup").toFile().list()[0]));
      restored.configure("regent.backup { verify-interval = off, second.verify-interval = off }");
      Member member = restored.processes.dataMembers().getFirst();
      restored.succeed(member, "restore", SECOND, "--latest", "--yes");
      restored.processes.start();
      assertThat(restored.query(ROWS)).isEqualTo("1,2");

      restored.succeed(member, "backup", "init");
      awaitBackups(restored, 3);
      restored.succeed(member, "backup");
      restored.sql("insert into sale values (3)");
      assertThat(rows(restored, member, SECOND)).containsExactly("1", "2", "3");
      assertThat(rows(restored, member, "--repository=first")).containsExactly("1", "2", "3");
    }
  }

  @Test
  void bothRepositoriesFollowARestoreItsUndoAndAMajorUpgrade(ProcessCluster cluster)
      throws Exception {
    ArchivedCluster archived = ArchivedCluster.start(cluster);
    addSecond(archived, "off");
    awaitSecond(archived, "restorable back to");
    archived.sql("create table sale as select 1 as id");
    Instant time = ArchivedCluster.now();
    archived.sql("insert into sale values (2)");
    Member member = cluster.primary();

    archived.succeed(member, "restore", SECOND, "--time=" + time, "--yes");
    assertThat(archived.query(ROWS)).isEqualTo("1");
    archived.awaitBackups(2);
    archived.succeed(member, "restore", "--undo", "--yes");
    archived.awaitBackups(3);
    awaitBackups(archived, 3);
    assertThat(rows(archived, member, SECOND)).containsExactly("1", "2");

    int major = Integer.parseInt(archived.query("show server_version_num")) / 10_000;
    archived.succeed(member, "upgrade", "--to", Integer.toString(major + 1));
    archived.awaitBackups(4);
    awaitBackups(archived, 4);
    archived.sql("insert into sale values (3)");
    for (String repository : List.of("--repository=first", SECOND)) {
      assertThat(rows(archived, member, repository)).containsExactly("1", "2", "3");
      assertThat(archived.succeed(member, "backup", "list", repository).out()).contains("Gap");
      assertThat(
              archived
                  .succeed(member, "restore", repository, "--time=" + time, "--database=app")
                  .out()
                  .lines())
          .contains("1")
          .doesNotContain("2");
    }
  }

  private static Path addSecond(ArchivedCluster archived, String verifyInterval) throws Exception {
    Path second = archived.processes.folder().resolve("second");
    archived.processes.plan().account().makeFolder(second);
    archived.configure(
        "regent.backup.second { repository = \"%s\", verify-interval = %s }"
            .formatted(second, verifyInterval));
    archived.succeed(archived.cluster.primary(), "reload");
    return second;
  }

  private static void awaitSecond(ArchivedCluster archived, String words) {
    Member primary = archived.cluster.primary();
    new Await(Duration.ofSeconds(2))
        .until(
            Duration.ofMinutes(3),
            () ->
                archived
                    .run(primary, "status")
                    .out()
                    .lines()
                    .anyMatch(
                        it ->
                            it.contains("second repository: has the commits up to")
                                && it.contains(words)));
  }

  private static void awaitBackups(ArchivedCluster archived, int count) {
    Member primary = archived.cluster.primary();
    new Await(Duration.ofSeconds(2))
        .until(
            Duration.ofMinutes(3),
            () ->
                archived
                        .succeed(primary, "backup", "list", SECOND, "--json")
                        .json()
                        .path("backups")
                        .size()
                    >= count);
  }

  private static List<String> rows(ArchivedCluster archived, Member member, String repository)
      throws Exception {
    return archived
        .succeed(member, "restore", repository, "--latest", "--database=app", "--table=sale")
        .out()
        .lines()
        .filter(line -> line.matches("\\d+"))
        .toList();
  }

  private static String get(Member member, String path) throws IOException {
    URI uri = URI.create("http://%s/%s".formatted(member.managementAddress(), path));
    try (InputStream in = uri.toURL().openStream()) {
      return new String(in.readAllBytes(), StandardCharsets.UTF_8);
    }
  }
}
