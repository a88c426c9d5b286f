package dev.regent.playground;

import static org.assertj.core.api.Assertions.assertThat;

import dev.regent.playground.Operator.Outcome;
import dev.regent.playground.cluster.Member;
import dev.regent.playground.cluster.Members;
import dev.regent.protocol.status.ProblemCode;
import dev.regent.testing.Area;
import dev.regent.testing.Await;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.concurrent.Callable;
import java.util.concurrent.FutureTask;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;

/** Restores a cluster whose members fail, lose their data, or have changed since the backup. */
@OnPlayground(started = false, fresh = true)
@Area("backup")
final class RestoreFaultsIT {
  private static final String ROWS = "select string_agg(id::text, ',' order by id) from sale";
  private static final Duration POLL_INTERVAL = Duration.ofMillis(5);

  /** Writes one row before the returned time, and one after it. */
  private static Instant writeRows(ArchivedCluster archived) throws Exception {
    archived.sql("create table sale (id int); insert into sale values (1)");
    Instant time = ArchivedCluster.now();
    archived.sql("insert into sale values (2)");
    return time;
  }

  @Test
  void theSameCommandContinuesAfterTheMachineDiesAtAnyStep(ProcessCluster cluster)
      throws Exception {
    ArchivedCluster archived = ArchivedCluster.start(cluster);
    Instant time = writeRows(archived);
    Member member = cluster.primary();
    long logged = Files.readString(member.log()).length();
    List<Callable<Boolean>> steps =
        List.of(
            () -> Files.exists(archived.file(member, "data.restore/work/recovery.signal")),
            () ->
                Files.readString(member.log())
                        .indexOf("PostgreSQL has stopped: switching", (int) logged)
                    >= 0,
            () -> Files.exists(archived.file(member, "data/regent.restored")),
            () -> isRestoredAndServing(archived, member));
    for (Callable<Boolean> step : steps) {
      if (archived.query(ROWS).equals("1,2")) {
        killAt(archived, member, time, step);
        assertThat(archived.query(ROWS)).isIn("1", "1,2");
      }
    }

    archived.sql("insert into sale values (3)");
    assertThat(archived.restore(member, time).err()).contains("has switched the cluster already");
    assertThat(archived.query(ROWS)).as("the cluster is not switched twice").isEqualTo("1,3");

    // The undo needs only one of the two copies of the old data.
    Member other =
        cluster.processes().dataMembers().stream()
            .filter(it -> it != member)
            .findFirst()
            .orElseThrow();
    member.stop();
    cluster.await("the other member serves", now -> now.serves(other.name()));
    archived.succeed(other, "restore", "--undo", "--yes");
    member.start();
    assertThat(archived.query(ROWS)).isEqualTo("1,2");
    cluster.await(
        "its old data is deleted", now -> !Files.exists(archived.file(member, "data.former")));
  }

  @Test
  void aRestoreIsUndoneWithoutItsPrimaryBeforeTheStandbyHasClonedIt(ProcessCluster cluster)
      throws Exception {
    ArchivedCluster archived = ArchivedCluster.start(cluster);
    Instant time = writeRows(archived);
    Member primary = cluster.primary();
    Member standby = cluster.standby();
    FutureTask<Outcome> command = startRestore(archived, primary, time);
    awaitStep(command, () -> Files.exists(archived.file(primary, "data/regent.restored")));
    standby.freeze();
    awaitStep(command, () -> isRestoredAndServing(archived, primary));
    kill(command, primary, time);
    standby.thaw();
    assertThat(archived.file(standby, "data/regent.restored")).doesNotExist();

    undoWithout(archived, primary, standby);
  }

  @Test
  void aRestoreIsUndoneWithoutItsPrimaryByAStandbyThatIsNotInSync(ProcessCluster cluster)
      throws Exception {
    ArchivedCluster archived = ArchivedCluster.start(cluster);
    archived.restore(cluster.primary(), writeRows(archived));
    Member primary = cluster.primary();
    Member standby = cluster.standby();
    standby.stop();
    cluster.await("the primary is alone", now -> now.inSync().isEmpty());
    primary.kill();
    standby.start();

    undoWithout(archived, primary, standby);
  }

  private static void undoWithout(ArchivedCluster archived, Member primary, Member standby)
      throws Exception {
    archived.cluster.await(
        "the standby misses the primary",
        now -> now.row(standby.name()).filter(row -> row.loss().isPresent()).isPresent());
    archived.cluster.awaitFirstProblem(ProblemCode.MEMBER_UNREACHABLE, primary);
    assertThat(archived.run(standby, "restore", "--undo", "--yes").err())
        .as("only the operator knows that the primary is off")
        .contains("nothing was changed", "regent restore --undo --off " + primary.name());

    archived.succeed(standby, "restore", "--undo", "--yes", "--off", primary.name());

    try (SqlSession client = SqlSession.of(standby, archived.processes.passwordFile())) {
      assertThat(client.text(ROWS)).isEqualTo("1,2");
      client.run("insert into sale values (3)");
    }
    primary.start();
    assertThat(archived.query(ROWS)).as("the cluster is redundant again").isEqualTo("1,2,3");
  }

  private static boolean isRestoredAndServing(ArchivedCluster archived, Member member) {
    return Files.exists(archived.file(member, "data/regent.restored"))
        && archived.processes.status().serves(member.name());
  }

  /** Runs the restore, and kills the command and its member when the step begins. */
  private static void killAt(
      ArchivedCluster archived, Member member, Instant time, Callable<Boolean> step)
      throws Exception {
    FutureTask<Outcome> command = startRestore(archived, member, time);
    awaitStep(command, step);
    kill(command, member, time);
    member.start();
    archived.cluster.awaitRedundant();
  }

  private static FutureTask<Outcome> startRestore(
      ArchivedCluster archived, Member member, Instant time) {
    FutureTask<Outcome> command =
        new FutureTask<>(() -> archived.run(member, "restore", "--time", time.toString(), "--yes"));
    Thread.ofVirtual().start(command);
    return command;
  }

  private static void awaitStep(FutureTask<Outcome> command, Callable<Boolean> step)
      throws Exception {
    while (!step.call()) {
      assertThat(command.isDone()).as("the command has ended before the step").isFalse();
      Await.elapse(POLL_INTERVAL);
    }
  }

  private static void kill(FutureTask<Outcome> command, Member member, Instant time)
      throws Exception {
    ProcessHandle.current()
        .children()
        .filter(
            child ->
                List.of(child.info().arguments().orElse(new String[0])).contains(time.toString()))
        .forEach(ProcessHandle::destroyForcibly);
    member.kill();
    assertThat(command.get().status()).isNotZero();
  }

  @Test
  void newMachinesRestoreTheBackupAndNeverCreateAnEmptyCluster(ProcessCluster cluster)
      throws Exception {
    ArchivedCluster archived = ArchivedCluster.start(cluster);
    Instant time = writeRows(archived);
    cluster.standby().stop();
    for (Member member : cluster.processes().members()) {
      if (member.runs()) {
        member.stop(); // The primary archives its last WAL when it stops.
      }
      Path home = archived.file(member, "");
      Files.move(home, home.resolveSibling(member.name() + ".lost"));
      cluster.processes().plan().account().makeFolder(home);
    }
    Path secrets = cluster.processes().passwordFile();
    Files.writeString(secrets, "another-password-of-app");
    Files.writeString(secrets.resolveSibling("replicator"), "another-password-of-replicator");
    Member founder = cluster.processes().dataMembers().getFirst();

    Outcome noZone = archived.run(founder, "restore", "--time", "2001-01-01 00:00", "--yes");
    assertThat(noZone.err()).contains("has no time zone");
    cluster.processes().members().forEach(Member::start);
    Members.processes(founder).findFirst().orElseThrow().onExit().get(3, TimeUnit.MINUTES);
    assertThat(Files.readString(founder.log())).contains("does not create an empty cluster");
    Outcome tooEarly = archived.run(founder, "restore", "--time", "2001-01-01 00:00Z", "--yes");
    assertThat(tooEarly.err()).contains("the earliest time that can be restored");

    archived.restore(founder, time);
    cluster.processes().start();
    assertThat(archived.query(ROWS)).isEqualTo("1");
    archived.awaitBackups(2);
  }
}
