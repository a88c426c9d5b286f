package dev.regent.playground;

import static org.assertj.core.api.Assertions.assertThat;

import dev.regent.playground.cluster.Member;
import dev.regent.playground.cluster.Members;
import dev.regent.playground.cluster.Status;
import dev.regent.testing.Area;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.List;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** Situations that users of other cluster managers have reported. Each test names its report. */
@OnPlayground(patient = true)
@Area("outside-edits")
final class PublicReportsIT {
  private ProcessCluster cluster;
  private Member primary;
  private Member standby;

  @BeforeEach
  void begin(ProcessCluster running) {
    cluster = running;
    primary = cluster.primary();
    standby = cluster.standby();
  }

  /** https://github.com/hapostgres/pg_auto_failover/issues/773 */
  @Test
  void aMembersOwnFilesSurviveARewindAndAClone() throws Exception {
    write(primary, "server.crt", "before the rewind");
    write(standby, "server.crt", "of the other member");
    failOverAndRewind();
    assertThat(cluster.file(primary, "data.kept/files/server.crt.1"))
        .hasContent("before the rewind");

    write(primary, "server.crt", "before the clone");
    cluster.run("reinit %s --force --yes".formatted(primary.name()));
    cluster.awaitRedundant();
    assertThat(cluster.file(primary, "data.kept/files/server.crt.2"))
        .hasContent("before the clone");
    assertThat(cluster.file(primary, "data.kept/files").toFile().list())
        .allMatch(name -> name.startsWith("server.crt."));
    assertThat(operator().exec("history").out()).contains("has deleted or replaced");
  }

  /** https://github.com/sorintlab/stolon/issues/468 */
  @Test
  void aLinkInsteadOfTheAutoFilePreventsNoRewind() throws Exception {
    Files.delete(inData(primary, "postgresql.auto.conf"));
    Files.createSymbolicLink(inData(primary, "postgresql.auto.conf"), Path.of("/dev/null"));

    failOverAndRewind();
  }

  /** https://github.com/patroni/patroni/issues/2254 */
  @Test
  void aBackupLabelThatAScriptHasLeftDoesNotKeepAKilledPrimaryOut() throws Exception {
    try (SqlSession script =
        SqlSession.superuser(primary, "app", cluster.processes().passwordFile())) {
      script.run("select pg_backup_start('snapshot', true)");
      write(primary, "backup_label", script.text("select labelfile from pg_backup_stop(false)"));
    }
    for (int i = 0; i < 3; i++) {
      cluster.sql(
          primary, "create table if not exists labeled (n int); insert into labeled values (1)");
      cluster.sql(primary, "select pg_switch_wal()");
      cluster.sql(primary, "checkpoint");
    }

    failOver();

    cluster.awaitResult(primary, "select count(*) from labeled", "3");
  }

  /** https://github.com/EnterpriseDB/repmgr/issues/540 */
  @Test
  void aStandbyWithPausedReplayTakesOverWithAllItsWal() {
    cluster.sql(primary, "create table paused (n int)");
    cluster.sql(standby, "select pg_wal_replay_pause()");
    cluster.sql(primary, "set synchronous_commit = on; insert into paused values (1)");

    failOver();

    assertThat(cluster.sql(standby, "select count(*) from paused")).isEqualTo("1");
  }

  /** https://github.com/patroni/patroni/pull/681 */
  @Test
  void aStaleLockFileWithTheIdOfAnotherProcessPreventsNoStart() throws Exception {
    List<String> lock = Files.readAllLines(inData(standby, "postmaster.pid"));
    String other = Files.readAllLines(inData(primary, "postmaster.pid")).getFirst();
    standby.kill();
    write(
        standby,
        "postmaster.pid",
        other + "\n" + String.join("\n", lock.subList(1, lock.size())) + "\n");

    standby.start();

    cluster.awaitResult(standby, "select pg_is_in_recovery()", "t");
    assertThat(cluster.primary()).isEqualTo(primary);
    assertThat(Files.readAllLines(inData(primary, "postmaster.pid")).getFirst()).isEqualTo(other);
  }

  /** https://github.com/patroni/patroni/issues/2270 */
  @Test
  void aLeftoverCacheFilePreventsNoClone() throws Exception {
    write(primary, "global/pg_internal.init.55603", "x".repeat(8192));
    write(primary, "base/1/pg_internal.init.0", "x".repeat(100));

    reinit();
  }

  /** https://github.com/patroni/patroni/issues/964 */
  @Test
  void anotherSpellingOfAValueNeedsNoRestart() throws Exception {
    String buffers =
        cluster.sql(primary, "select setting from pg_settings where name = 'shared_buffers'");
    cluster.configure(
        "regent.postgres.settings { track_commit_timestamp = false, huge_pages = TRY, random_page_cost = 2.0, shared_buffers = %dkB }"
            .formatted(8 * Long.parseLong(buffers)));

    assertThat(operator().exec("reload").out()).contains("is in force").doesNotContain("restart");
    assertThat(operator().exec("doctor").out()).doesNotContain("RESTART_PENDING");
  }

  /**
   * https://github.com/patroni/patroni/issues/2445, https://github.com/patroni/patroni/issues/2897
   */
  @Test
  void aSlowHookIsNotKilledByTheNextAndLeavesNoZombie() throws Exception {
    Path release = cluster.file(standby, "release");
    Path done = cluster.file(standby, "done");
    cluster.configure(
        "regent.hooks { deadline = 3min, access = \"cat\", switchover = \"until [ -e %s ]; do sleep 0.1; done; echo $$ >>%s\" }"
            .formatted(release, done));
    cluster.run("reload");
    cluster.run("switchover");
    cluster.awaitRedundant();
    cluster.configure("regent.hooks { access = \"\", switchover = \"\" }");
    cluster.run("reload");

    Files.createFile(release);

    cluster.await("the hook has ended", now -> done.toFile().length() > 0);
    Path process = Path.of("/proc", Files.readString(done).strip());
    cluster.await("its process is gone", now -> Files.notExists(process));
  }

  /** https://github.com/patroni/patroni/issues/1776 */
  @Test
  void aCrashOfPostgresqlRunsTheFailoverHookOnce() throws Exception {
    Path events = cluster.file(standby, "failovers");
    cluster.configure("regent.hooks.failover = \"cat >>%s\"".formatted(events));
    cluster.run("reload");
    Status before = cluster.awaitRedundant();

    primary.crashPostgres();

    cluster.await("another serves", now -> now.servedAfter(before));
    cluster.await("the hook has run", now -> events.toFile().length() > 0);
    cluster.awaitRedundant();
    assertThat(Files.readAllLines(events)).hasSize(1);
  }

  /** https://github.com/patroni/patroni/pull/1818 */
  @Test
  void aCloneKeepsTheWalOnItsOwnVolume() throws Exception {
    Path volume = cluster.file(standby, "wal-volume");
    cluster.stopStandby(standby);
    Files.move(inData(standby, "pg_wal"), volume);
    Files.createSymbolicLink(inData(standby, "pg_wal"), volume);
    standby.start();
    cluster.awaitRedundant();

    reinit();

    assertThat(inData(standby, "pg_wal").toRealPath()).startsWith(volume.toRealPath());
  }

  /** https://github.com/patroni/patroni/issues/2572 */
  @Test
  void aTablespaceInsideTheDataDirectoryIsReportedBeforeACloneNeedsIt() throws Exception {
    cluster.stopStandby(standby); // On one machine, the standby would use the same directory.
    Path inside = Files.createDirectory(inData(primary, "inside"));
    Files.setOwner(inside, Files.getOwner(cluster.file(primary, "data")));
    cluster.sql(primary, "create tablespace inside location '%s'".formatted(inside));

    assertThat(operator().exec("doctor").out()).contains("DATA_DIRECTORY_NOT_REPLACEABLE");

    cluster.sql(primary, "drop tablespace inside");
    standby.start();
    cluster.awaitRedundant();
    assertThat(operator().exec("doctor").out()).doesNotContain("DATA_DIRECTORY_NOT_REPLACEABLE");
  }

  private void reinit() {
    cluster.run("reinit %s --force --yes".formatted(standby.name()));
    assertThat(cluster.primary()).isEqualTo(primary);
  }

  private void failOver() {
    Status before = cluster.awaitRedundant();
    primary.kill();
    cluster.await("another serves", now -> now.servedAfter(before));
    primary.start();
    assertThat(cluster.primary()).isEqualTo(standby);
  }

  private void failOverAndRewind() throws Exception {
    Status before = cluster.awaitRedundant();
    int logged = Files.readString(primary.log()).length();
    try (SqlSession client = SqlSession.of(primary, cluster.processes().passwordFile())) {
      client.run("set synchronous_commit = local");
      Members.holdBackWal(primary);
      client.run("create table lost as select generate_series(1, 1000)");
    }
    primary.kill();
    cluster.await("another serves", now -> now.servedAfter(before));
    primary.start();
    assertThat(cluster.primary()).isEqualTo(standby);
    assertThat(Files.readString(primary.log()).substring(logged))
        .contains("rewinding to")
        .doesNotContain("rewind failed");
  }

  private Operator operator() {
    return new Operator(cluster.processes(), "arbiter");
  }

  private Path inData(Member member, String name) {
    return cluster.file(member, "data").resolve(name);
  }

  private void write(Member member, String name, String text) throws IOException {
    Path file = Files.writeString(inData(member, name), text);
    Files.setPosixFilePermissions(file, PosixFilePermissions.fromString("rw-------"));
    Files.setOwner(file, Files.getOwner(cluster.file(member, "data")));
  }
}
