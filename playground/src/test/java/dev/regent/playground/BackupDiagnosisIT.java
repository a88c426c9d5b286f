package dev.regent.playground;

import static dev.regent.protocol.status.ProblemCode.ARCHIVING_FAILED;
import static dev.regent.protocol.status.ProblemCode.BACKUP_REPOSITORY_UNAVAILABLE;
import static dev.regent.protocol.status.ProblemCode.BACKUP_VERIFICATION_FAILED;
import static dev.regent.protocol.status.ProblemCode.CONFIG_INVALID;
import static dev.regent.protocol.status.ProblemCode.RESTORE_NOT_FINISHED;
import static org.assertj.core.api.Assertions.assertThat;

import dev.regent.playground.cluster.Member;
import dev.regent.testing.Area;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.sql.SQLException;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInfo;

/** Like {@link DiagnosisIT}, for the faults of a backup repository. */
@OnPlayground(started = false)
@Area("diagnosis")
final class BackupDiagnosisIT {
  private ProcessCluster cluster;
  private Drill drill;
  private Path repository;
  private Member primary;
  private Member standby;

  @BeforeEach
  void begin(ProcessCluster lent, TestInfo test) throws Exception {
    cluster = lent;
    if (cluster.processes().members().stream().noneMatch(Member::runs)) {
      cluster.configure("regent.replication.drop-after = 10s");
      ArchivedCluster.start(cluster);
    }
    repository = cluster.processes().folder().resolve("repository");
    primary = cluster.primary();
    standby = cluster.standby();
    drill = new Drill(cluster, test);
  }

  @AfterEach
  void end() {
    drill.close();
  }

  @Test
  void theRepositoryIsNotMounted() throws Exception {
    Path unmounted = Files.move(repository, repository.resolveSibling("unmounted"));
    cluster.processes().plan().account().makeFolder(repository);
    switchWal();
    drill.expectFromDoctor(BACKUP_REPOSITORY_UNAVAILABLE, "mount or reconnect", primary, standby);
    Files.delete(repository);
    Files.move(unmounted, repository);
    drill.expectHealthy();
  }

  @Test
  void theRepositoryIsNotAccessible() throws Exception {
    Files.setPosixFilePermissions(repository, PosixFilePermissions.fromString("---------"));
    switchWal();
    drill.expectFromDoctor(BACKUP_REPOSITORY_UNAVAILABLE, "Permission denied", primary, standby);
    Files.setPosixFilePermissions(repository, PosixFilePermissions.fromString("rwx------"));
    drill.expectHealthy();
  }

  @Test
  void theStatusFollowsTheDoctorWhenArchivingFailsAndRecovers() throws Exception {
    Path archive = repository.resolve("archive");
    Files.setPosixFilePermissions(archive, PosixFilePermissions.fromString("---------"));
    switchWal();
    drill.expectStatusToFollowDoctor(ARCHIVING_FAILED, true);
    Files.setPosixFilePermissions(archive, PosixFilePermissions.fromString("rwx------"));
    switchWal();
    drill.expectStatusToFollowDoctor(ARCHIVING_FAILED, false);
    drill.expectHealthy();
  }

  @Test
  void aBackupIsDamaged() throws Exception {
    Operator operator = new Operator(cluster.processes(), standby.name());
    try (Stream<Path> files = Files.walk(repository.resolve("backup"))) {
      for (Path bundle : files.filter(it -> it.toString().matches(".*/bundle/\\d+")).toList()) {
        Files.write(bundle, new byte[1000]);
      }
    }
    assertThat(operator.exec("backup", "verify").status()).isOne();
    drill.expect(BACKUP_VERIFICATION_FAILED, "take and test a new backup", primary);
    drill.runPrintedCommands("regent backup", "regent backup verify");
    drill.expectHealthy();
  }

  @Test
  void theRepositoryIsLost() throws Exception {
    Files.move(repository, repository.resolveSibling("lost"));
    cluster.processes().plan().account().makeFolder(repository);
    switchWal();
    drill.expectFromDoctor(BACKUP_REPOSITORY_UNAVAILABLE, "permanently lost", primary, standby);
    new Operator(cluster.processes(), standby.name())
        .runs(List.of(drill.printed("regent backup init")));
    new ArchivedCluster(cluster).awaitBackups(1);
    drill.expectHealthy();
  }

  @Test
  void anOptionOfPgBackRestIsMisspelled() throws Exception {
    Operator operator = new Operator(cluster.processes(), standby.name());
    String configuration = Files.readString(cluster.processes().configuration());
    cluster.configure("regent.backup.options.proces-max = 4");
    assertThat(operator.exec("reload").status()).isZero();
    drill.expectFromDoctor(CONFIG_INVALID, "proces-max", primary, standby);
    Files.writeString(cluster.processes().configuration(), configuration);
    assertThat(operator.exec("reload").status()).isZero();
    drill.expectHealthy();
  }

  @Test
  void aRestoreIsNotFinished(TestInfo test) throws Exception {
    drill.expectHealthy(); // The restore would discard the rows that are written meanwhile.
    Operator.Outcome restore =
        new Operator(cluster.processes(), standby.name()).exec("restore", "--latest", "--yes");
    assertThat(restore.status()).as("%s", restore).isZero();
    drill = new Drill(cluster, test);
    drill.expect(RESTORE_NOT_FINISHED, "", primary, standby);
    drill.runPrintedCommands("regent restore --finish");
    drill.expectHealthy();
  }

  private void switchWal() throws SQLException {
    try (SqlSession client =
        SqlSession.superuser(primary, "app", cluster.processes().passwordFile())) {
      client.run("select pg_switch_wal()");
    }
  }
}
