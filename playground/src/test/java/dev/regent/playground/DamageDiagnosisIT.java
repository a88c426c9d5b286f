package dev.regent.playground;

import static dev.regent.protocol.status.ProblemCode.CERTIFICATE_INVALID;
import static dev.regent.protocol.status.ProblemCode.DATA_SET_ASIDE;
import static dev.regent.protocol.status.ProblemCode.POSTGRES_DAMAGED;
import static dev.regent.protocol.status.ProblemCode.PRIMARY_DATA_MISSING;
import static dev.regent.protocol.status.ProblemCode.STANDBY_NOT_STREAMING;
import static dev.regent.protocol.status.ProblemCode.WAL_KEPT;

import dev.regent.playground.cluster.Cluster;
import dev.regent.playground.cluster.Member;
import dev.regent.playground.cluster.Members;
import dev.regent.testing.Area;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInfo;

/** Like {@link DiagnosisIT}, for a member's damaged, lost or foreign files. */
@OnPlayground(patient = true, shared = true)
@Area("diagnosis")
final class DamageDiagnosisIT {
  private ProcessCluster cluster;
  private Cluster processes;
  private Drill drill;
  private Member primary;
  private Member standby;

  @BeforeEach
  void begin(ProcessCluster lent, TestInfo test) {
    cluster = lent;
    processes = cluster.processes();
    drill = new Drill(cluster, test);
    primary = cluster.primary();
    standby = cluster.standby();
  }

  @AfterEach
  void end() {
    drill.close();
  }

  @Test
  void thePrimaryLosesItsSharedMemory() throws Exception {
    deleteSharedMemory(primary);
    drill.expectInStatus(POSTGRES_DAMAGED, "RemoveIPC", primary);
    drill.expectHealthy();
  }

  @Test
  void theStandbyLosesItsSharedMemory() throws Exception {
    deleteSharedMemory(standby);
    drill.expectInStatus(POSTGRES_DAMAGED, "RemoveIPC", standby);
    drill.expectHealthy();
  }

  @Test
  void theStandbyHasADamagedControlFile() throws Exception {
    standby.kill();
    Files.write(cluster.file(standby, "data/global/pg_control"), new byte[8192]);
    standby.start();
    deleteTheDataThatIsSetAside();
  }

  @Test
  void aPowerCutDestroysTheWalOfTheStandby() throws Exception {
    List.of(processes.member("arbiter"), primary, standby).forEach(Member::kill);
    try (Stream<Path> files = Files.list(cluster.file(standby, "data/pg_wal"))) {
      for (Path segment : files.filter(it -> it.toString().matches(".*/[0-9A-F]{24}")).toList()) {
        Files.delete(segment);
      }
    }
    processes.start();
    deleteTheDataThatIsSetAside();
  }

  @Test
  void thePrimaryRemovesWalThatTheStandbyNeeds() throws Exception {
    cluster.run("config set max_slot_wal_keep_size 1MB");
    cluster.run("config set wal_keep_size 0");
    // Otherwise the clone could begin before every member has reported the problem.
    cluster.run("config set replication.patience 1h");
    cluster.stopStandby(standby);
    for (int i = 0; i < 4; i++) {
      cluster.sql(primary, "select pg_create_restore_point('filler'), pg_switch_wal(); checkpoint");
    }
    standby.start();
    drill.expectInStatus(STANDBY_NOT_STREAMING, "no longer has the WAL", standby);
    cluster.run("config unset max_slot_wal_keep_size");
    cluster.run("config unset wal_keep_size");
    cluster.run("config unset replication.patience");
    standby.stop();
    standby.start();
    drill.expectHealthy();
  }

  @Test
  void thePrimaryIsKilledWithAnAsynchronousCommit(TestInfo test) throws Exception {
    drill.expectHealthy(); // The client's rows would be lost with this commit level.
    cluster.run("config set replication.synchronous-commit local");
    Members.holdBackWal(primary);
    cluster.sql(primary, "set synchronous_commit = local; create table only_there ()");
    primary.kill();
    cluster.await("the standby serves", now -> now.serves(standby.name()));
    cluster.run("config unset replication.synchronous-commit");
    primary.start();
    drill = new Drill(cluster, test);
    drill.expect(WAL_KEPT, "rm -r", primary);
    deletePrintedFolder();
    drill.expectHealthy();
  }

  @Test
  void thePrimaryReturnsWithTheDataOfTheStoppedStandby() throws Exception {
    UnmanagedServer directory = new UnmanagedServer(processes, primary);
    cluster.stopStandby(standby);
    primary.stop();
    directory.putAside();
    directory.copyFrom(new UnmanagedServer(processes, standby));
    primary.start();
    drill.expect(PRIMARY_DATA_MISSING, "data disk is mounted", primary);
    primary.stop();
    directory.putBack();
    processes.start();
    drill.expectHealthy();
  }

  @Test
  void theKeyOfTheStandbyIsEmpty() throws Exception {
    Path key = processes.folder().resolve("certificates/%s/member.key".formatted(standby.name()));
    Files.write(key, new byte[0]);
    drill.expectFromDoctor(CERTIFICATE_INVALID, "with regent certificates", standby);
    certify(standby, processes.folder().resolve("certificates"));
    drill.expectHealthy();
  }

  @Test
  void theArbiterHasACertificateOfAnotherAuthority() throws Exception {
    Member arbiter = processes.member("arbiter");
    Path own = processes.folder().resolve("certificates");
    Path foreign = cluster.file(arbiter, "foreign");
    certify(arbiter, foreign);
    arbiter.kill();
    run("cp", "-a", foreign.resolve("arbiter").toString(), own.toString());
    arbiter.start();
    cluster.await("the arbiter runs", now -> now.row("arbiter").isPresent());
    drill.expectFromDoctor(CERTIFICATE_INVALID, "another certificate authority", arbiter);
    certify(arbiter, own);
    drill.expectHealthy();
  }

  private void deleteSharedMemory(Member member) throws IOException {
    for (Path segment : new DamageTargets(processes, member, "").sharedMemory()) {
      Files.delete(segment);
    }
  }

  private void deleteTheDataThatIsSetAside() throws Exception {
    drill.expect(DATA_SET_ASIDE, "rm -r", standby);
    drill.runPrintedCommands("regent explain DATA_SET_ASIDE");
    deletePrintedFolder();
    drill.expectHealthy();
  }

  private void deletePrintedFolder() {
    run("rm", "-r", drill.printed(Pattern.quote(processes.folder().toString()) + "/[^;\\s]+"));
  }

  /** Only the operator knows the folder that has the authority's key. */
  private void certify(Member member, Path authority) throws Exception {
    cluster.run(
        "certificates --folder=%s --member=%s=127.0.0.1".formatted(authority, member.name()));
  }

  private void run(String... command) {
    processes.plan().account().check(List.of(command));
  }
}
