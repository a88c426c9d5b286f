package dev.regent.playground;

import static dev.regent.protocol.status.ProblemCode.ASYNCHRONOUS_COMMIT;
import static dev.regent.protocol.status.ProblemCode.CONFIG_INVALID;
import static dev.regent.protocol.status.ProblemCode.CONNECTION_LIMIT_REACHED;
import static dev.regent.protocol.status.ProblemCode.FAILOVER_PAUSED;
import static dev.regent.protocol.status.ProblemCode.MEMBER_UNREACHABLE;
import static dev.regent.protocol.status.ProblemCode.PASSWORDS_DIFFER;
import static dev.regent.protocol.status.ProblemCode.POSTGRES_START_FAILED;
import static dev.regent.protocol.status.ProblemCode.PRIMARY_DATA_MISSING;
import static dev.regent.protocol.status.ProblemCode.REPLAY_BLOCKED;
import static dev.regent.protocol.status.ProblemCode.RESTART_PENDING;
import static dev.regent.protocol.status.ProblemCode.SETTINGS_REJECTED;
import static dev.regent.protocol.status.ProblemCode.STANDBY_NOT_IN_SYNC;
import static dev.regent.protocol.status.ProblemCode.STANDBY_NOT_STREAMING;
import static dev.regent.protocol.status.ProblemCode.SYNCHRONOUS_COMMIT_OVERRIDDEN;
import static dev.regent.protocol.status.ProblemCode.WITNESS_WRITE_FAILED;
import static org.assertj.core.api.Assertions.assertThat;

import dev.regent.playground.cluster.Cluster;
import dev.regent.playground.cluster.Member;
import dev.regent.playground.cluster.Members;
import dev.regent.playground.cluster.Status;
import dev.regent.testing.Area;
import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.attribute.PosixFilePermissions;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInfo;

/**
 * Every member names the real cause of a fault first, and the doctor's advice fixes it. The timing
 * is patient, because a pause of a busy machine would be a second fault.
 */
@OnPlayground(patient = true, started = false)
@Area("diagnosis")
final class DiagnosisIT {
  private static final String STOPPED = "so its node is stopped";

  private ProcessCluster cluster;
  private Cluster processes;
  private Drill drill;
  private Member primary;
  private Member standby;
  private Member arbiter;

  @BeforeEach
  void begin(ProcessCluster lent, TestInfo test) throws IOException {
    cluster = lent;
    processes = cluster.processes();
    if (processes.members().stream().noneMatch(Member::runs)) {
      giveEachMemberItsOwnSecrets();
      cluster.configure("regent.hooks.failover = \"cat >%s\"".formatted(lastFailover()));
      ClassArchive.start(processes, cluster::awaitRedundant);
    }
    drill = new Drill(cluster, test);
    primary = cluster.primary();
    standby = cluster.standby();
    arbiter = processes.member("arbiter");
  }

  @AfterEach
  void end() {
    drill.close();
  }

  @Test
  void aNodeHangs() throws Exception {
    arbiter.freeze();
    drill.expect(MEMBER_UNREACHABLE, "its node is running but hangs", arbiter);
    arbiter.thaw();
    drill.expectHealthy();
  }

  @Test
  void theStandbyIsStoppedAndAnotherProcessTakesItsPort() throws Exception {
    standby.stop();
    assertThat(drill.expect(MEMBER_UNREACHABLE, STOPPED, standby))
        .containsPattern("Consequence: no standby is in sync.*\\[NO_SYNC_STANDBY]");

    int port = URI.create("//" + standby.postgresAddress()).getPort();
    try (ServerSocket other = new ServerSocket(port, 1, InetAddress.getLoopbackAddress())) {
      assertThat(other.isBound()).isTrue();
      standby.start();
      drill.expect(POSTGRES_START_FAILED, "another process uses PostgreSQL's port", standby);
    }
    drill.expectHealthy();
  }

  @Test
  void thePrimaryAndTheArbiterAreKilled() throws Exception {
    arbiter.kill();
    primary.kill();
    assertThat(drill.expect(MEMBER_UNREACHABLE, STOPPED, primary)).contains("[NO_QUORUM]");
    processes.start();
    drill.expectHealthy();
  }

  @Test
  void theOnlyMemberWithEveryCommitIsKilledAndReturnsWithoutItsData() throws Exception {
    cluster.stopStandby(standby);
    primary.kill();
    standby.start();
    cluster.await("the standby answers", now -> now.row(standby.name()).isPresent());
    assertThat(drill.expect(MEMBER_UNREACHABLE, STOPPED, primary))
        .contains("[NO_ELIGIBLE_CANDIDATE]");

    Path data = cluster.file(primary, "data");
    Path unmounted = Files.move(data, cluster.file(primary, "unmounted"));
    primary.start();
    drill.expect(PRIMARY_DATA_MISSING, "data disk is mounted", primary);
    primary.stop();
    Files.deleteIfExists(data);
    Files.move(unmounted, data);
    primary.start();
    drill.expectHealthy();
  }

  @Test
  void thePrimaryReturnsWithAForeignDirectoryAndItsVoteElectsTheStandby() throws Exception {
    arbiter.kill();
    primary.kill();
    Path data = cluster.file(primary, "data");
    Path own = Files.move(data, cluster.file(primary, "own"));
    Files.setOwner(Files.createDirectory(data), Files.getOwner(own));
    Path foreign = Files.writeString(data.resolve("notes"), "not a database");
    primary.start();
    cluster.await("the standby serves", now -> now.serves(standby.name()));

    arbiter.start();
    cluster.await("the arbiter answers", now -> now.row(arbiter.name()).isPresent());
    drill.expect(POSTGRES_START_FAILED, "move the data directory away", primary);
    assertThat(data.toFile().list()).containsExactly("notes");
    primary.stop();
    Files.delete(foreign);
    Files.move(own, data, StandardCopyOption.REPLACE_EXISTING);
    primary.start();
    drill.expectHealthy();
  }

  @Test
  void allMembersLosePowerAndThePrimaryStaysOff() throws Exception {
    processes.members().parallelStream().forEach(Member::kill);
    standby.start();
    arbiter.start();
    cluster.await("the standby serves", now -> now.serves(standby.name()));
    drill.expect(MEMBER_UNREACHABLE, STOPPED, primary);
    primary.start();
    cluster.awaitRedundant();
    // After a restart of all members, Regent reports a commit that was still waiting for the
    // standby.
    DamageTrial.delete(cluster.file(primary, "data.kept"));
    drill.expectHealthy();
  }

  @Test
  void thePrimaryIsKilledDuringAPause() throws Exception {
    cluster.run("pause");
    drill.expectInStatus(FAILOVER_PAUSED, "regent resume");
    Files.deleteIfExists(lastFailover());
    primary.kill();
    assertThat(drill.expect(FAILOVER_PAUSED, "")).contains(primary.name() + ": does not answer");
    drill.runPrintedCommands("regent resume");
    cluster.await("the standby serves", now -> now.serves(standby.name()));
    drill.expect(MEMBER_UNREACHABLE, STOPPED, primary);
    primary.start();
    drill.expectHealthy();
    assertThat(lastFailover()).content().contains(standby.name() + " is primary");
  }

  @Test
  void postgresIsKilledDuringAPause() throws Exception {
    cluster.run("pause");
    primary.crashPostgres();
    cluster.await("no member serves", now -> now.primariesServing() == 0);
    assertThat(drill.expect(FAILOVER_PAUSED, "")).contains("PostgreSQL has exited on");
    drill.runPrintedCommands("regent resume");
    drill.expectHealthy();
  }

  @Test
  void thePrimaryIsKilledWhileFailoverIsManual() throws Exception {
    cluster.run("config set failover manual");
    primary.kill();
    drill.expect(MEMBER_UNREACHABLE, STOPPED, primary);
    drill.runPrintedCommands("regent failover");
    primary.start();
    cluster.awaitRedundant();
    cluster.run("config unset failover");
    drill.expectHealthy();
  }

  @Test
  void theArbiterCannotWriteItsRecord() throws Exception {
    chmod(cluster.file(arbiter, "witness"), "r-x------");
    cluster.run("pause");
    cluster.run("resume");
    drill.expect(WITNESS_WRITE_FAILED, "correct its owner and mode", arbiter);
    chmod(cluster.file(arbiter, "witness"), "rwx------");
    drill.expectHealthy();
  }

  @Test
  void theStandbyHasAnotherReplicationPassword() throws Exception {
    Path password = cluster.file(standby, "secrets/replicator");
    cluster.stopStandby(standby);
    Files.writeString(password, "a-password-of-another-cluster");
    standby.start();
    drill.expectInStatus(STANDBY_NOT_STREAMING, "another password", standby);
    drill.expectFromDoctor(PASSWORDS_DIFFER, "copy the current files", standby);
    Files.writeString(password, Files.readString(cluster.file(primary, "secrets/replicator")));
    drill.expectHealthy();
  }

  @Test
  void replayIsPaused() throws Exception {
    cluster.sql(standby, "select pg_wal_replay_pause()");
    drill.expect(STANDBY_NOT_IN_SYNC, "has not replayed", standby);
    drill.runPrintedSql(standby, "select pg_wal_replay_resume\\(\\)");
    drill.expectHealthy();
  }

  @Test
  void aQueryBlocksReplay() throws Exception {
    cluster.run("config set replication.max-standby-delay 1h");
    cluster.sql(primary, "create table sale as select 1 as amount");
    try (SqlSession report = SqlSession.superuser(standby, "app", processes.passwordFile())) {
      report.run("begin");
      report.run("select count(*) from sale");
      cluster.sql(primary, "drop table sale");
      drill.expect(REPLAY_BLOCKED, "pg_terminate_backend", standby);
      drill.runPrintedSql(standby, "select pg_terminate_backend\\(\\d+\\)");
    }
    cluster.run("config unset replication.max-standby-delay");
    drill.expectHealthy();
  }

  @Test
  void allConnectionsAreInUse() throws Exception {
    List<SqlSession> crowd = new ArrayList<>();
    try {
      while (crowd.size() < 1000) {
        crowd.add(SqlSession.of(primary, processes.passwordFile()));
      }
    } catch (SQLException e) {
      assertThat(e.getSQLState()).isEqualTo("53300");
    }
    drill.expectFromDoctor(CONNECTION_LIMIT_REACHED, "end unused sessions", primary);
    for (SqlSession each : crowd) {
      each.close();
    }
    drill.expectHealthy();
  }

  @Test
  void commitsAreAsynchronous() throws Exception {
    cluster.run("config set replication.synchronous-commit local");
    drill.expect(ASYNCHRONOUS_COMMIT, "");
    drill.runPrintedCommands("regent config set replication.synchronous-commit on");
    cluster.run("config unset replication.synchronous-commit");
    drill.expectHealthy();
  }

  @Test
  void aSettingWaitsForARestart() throws Exception {
    cluster.run("config set shared_buffers 48MB");
    drill.expectInStatus(RESTART_PENDING, "", processes.dataMembers().getFirst());
    drill.expectFromDoctor(RESTART_PENDING, "", primary, standby);
    drill.runPrintedCommands("regent restart --pending");
    assertThat(cluster.primary()).isNotEqualTo(primary);
    drill.expectHealthy();
  }

  @Test
  void aPreloadedLibraryIsMisspelled() throws Exception {
    String configuration = Files.readString(processes.configuration());
    standby.stop();
    cluster.configure("regent.postgres.settings.shared_preload_libraries = pg_stat_statments");
    standby.start();
    drill.expect(SETTINGS_REJECTED, "correct regent.postgres in application.conf", standby);
    Files.writeString(processes.configuration(), configuration);
    cluster.run("reload");
    drill.expectHealthy();
  }

  @Test
  void theConfigurationFileHasAMistake() throws Exception {
    String configuration = Files.readString(processes.configuration());
    cluster.configure("regent.timing.leese = 1s");
    drill.expectFromDoctor(CONFIG_INVALID, "correct application.conf", primary, standby, arbiter);
    Files.writeString(processes.configuration(), configuration);
    drill.expectHealthy();
  }

  @Test
  void aRoleCommitsAsynchronously() throws Exception {
    cluster.sql(primary, "create role batch; alter role batch set synchronous_commit = off");
    drill.expectFromDoctor(SYNCHRONOUS_COMMIT_OVERRIDDEN, "", primary);
    drill.runPrintedSql(primary, "ALTER ROLE .*");
    drill.expectHealthy();
  }

  @Test
  void aRemoteStandbyStaysDownAfterAPowerCut() throws Exception {
    Member remote = cluster.grow("pg-3");
    remote.start();
    cluster.run("add pg-3 --site b --wait " + String.join(" ", Members.addressOptions(remote)));
    processes.members().forEach(Member::kill);
    List.of(primary, standby, arbiter).forEach(Member::start);
    cluster.await("three members answer", now -> now.members().size() == 3);
    drill.expect(MEMBER_UNREACHABLE, STOPPED, remote);
    drill.runPrintedCommands("regent resume --ignore-other-site");
    cluster.await("a primary serves", Status::served);
    cluster.run("remove pg-3");
    processes.forget(remote);
    drill.expectHealthy();
  }

  private void giveEachMemberItsOwnSecrets() throws IOException {
    for (Member member : processes.members()) {
      String shared = processes.folder().resolve("secrets").toString();
      processes
          .plan()
          .account()
          .check(List.of("cp", "-a", shared, cluster.file(member, "").toString()));
    }
    cluster.configure(
        "regent.postgres.secrets = \"%s/\"${regent.member}\"/secrets\""
            .formatted(processes.folder()));
  }

  /** The hook writes to this file. All members may write to the writer's folder. */
  private Path lastFailover() {
    return processes.folder().resolve("writer/last-failover");
  }

  private static void chmod(Path file, String mode) throws IOException {
    Files.setPosixFilePermissions(file, PosixFilePermissions.fromString(mode));
  }
}
