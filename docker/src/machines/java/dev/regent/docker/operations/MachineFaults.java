package dev.regent.docker.operations;

import static dev.regent.docker.MachineCluster.ARBITER;
import static org.assertj.core.api.Assertions.assertThat;

import dev.regent.docker.Machine;
import dev.regent.protocol.status.ProblemCode;
import dev.regent.testing.Await;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;

/** Faults of a machine or its files. */
final class MachineFaults {
  /** The default of {@code timing.unresponsive-after}. */
  private static final Duration UNRESPONSIVE_AFTER = Duration.ofSeconds(10);

  /** The time for a node to start after a boot, while the others start on the same processors. */
  private static final Duration START = Duration.ofSeconds(20);

  /** The time to replay what a standby has received of the bulk write. */
  private static final Duration REPLAY = Duration.ofSeconds(20);

  private static final String BULK =
      "insert into bulk select n, repeat('x', 200) from generate_series(1, 1500000) n";

  private static final List<String> DAMAGES =
      List.of(
          "truncate --size=0 global/pg_control",
          "rm global/pg_filenode.map",
          "rm PG_VERSION",
          "rm -r pg_xact",
          "chmod -R g+rwX . || true" /* PostgreSQL may rename a file meanwhile. */);

  private MachineFaults() {}

  static void reboot(MachineOperator operator) {
    Machine victim = operator.anyMember();
    operator.explainLossOf(victim);
    operator.explainOnlyProblemsOf(victim);
    victim.reboot();
  }

  static void cutPower(MachineOperator operator) {
    whilePoweredOff(operator, operator.anyMember());
  }

  /** Cuts the power of a member until writes continue and the others report its loss. */
  private static void whilePoweredOff(MachineOperator operator, Machine victim) {
    operator.explainLossOf(victim);
    operator.explainOnlyProblemsOf(victim);
    victim.kill();
    operator.during(
        () -> {
          operator.awaitWrite();
          operator.awaitFirstProblem(
              Servers.membersExcept(victim), List.of(victim), ProblemCode.MEMBER_UNREACHABLE);
        },
        victim::start);
  }

  static void cutPowerOfAll(MachineOperator operator) {
    operator.withoutPrimary(Servers::powerCycle);
    operator.explainOutage(START);
  }

  static void cutPowerDuringBulkWrite(MachineOperator operator) {
    Machine primary = operator.primary();
    // A crash would leave the files of an uncommitted table behind, in every later clone too.
    primary.sql("drop table if exists bulk; create table bulk (n int, filler text)");
    CompletableFuture<?> write = Servers.inBackground(() -> primary.sql(BULK));
    Await.elapse(Duration.ofMillis(500 + operator.random.nextLong(3000)));
    operator.explainOutage(REPLAY);
    whilePoweredOff(operator, primary);
    write.exceptionally(killed -> null).join();
    operator.primary().sql("drop table bulk");
  }

  /** The server is killed too, because a running one may not read the file for a long time. */
  static void damageFile(MachineOperator operator) {
    Machine victim = operator.anyDataMember();
    String damage = DAMAGES.get(operator.random.nextInt(DAMAGES.size()));
    operator.explainLossOf(victim);
    operator.explainOnlyProblemsOf(victim);
    operator.type(
        victim,
        "cd '%s'; %s; kill -KILL $(head -n 1 postmaster.pid)"
            .formatted(victim.sql("show data_directory"), damage));
  }

  /** The option {@code RemoveIPC} of systemd does this, after which every login fails. */
  static void deleteSharedMemory(MachineOperator operator) {
    Machine victim = operator.anyDataMember();
    operator.explainLossOf(victim);
    operator.explainOnlyProblemsOf(victim);
    if (victim.equals(operator.primary())) {
      operator.explainOutage(UNRESPONSIVE_AFTER);
    }
    operator.type(victim, "rm /dev/shm/PostgreSQL.*");
    operator.within(UNRESPONSIVE_AFTER.plus(START), () -> victim.sql("select 1"));
  }

  /** The repository's disk is no longer mounted, so only its empty directory remains. */
  static void loseRepository(MachineOperator operator) {
    operator.type(ARBITER, "mkdir lost; mv %s/* lost".formatted(Servers.REPOSITORY));
    operator.during(
        () -> {
          operator.primary().sql("select pg_switch_wal()");
          operator.awaitFirstProblem(
              Servers.MEMBERS,
              List.of(),
              ProblemCode.BACKUP_REPOSITORY_UNAVAILABLE,
              ProblemCode.ARCHIVING_FAILED);
          MachineTasks.switchOver(operator);
          operator.awaitRedundancy();
          assertThat(ARBITER.type("find %s -name archive.info".formatted(Servers.REPOSITORY)))
              .as("a new repository in place of the lost one")
              .isEmpty();
          operator.awaitFirstProblem(
              List.of(ARBITER), List.of(), ProblemCode.BACKUP_REPOSITORY_UNAVAILABLE);
        },
        () -> {
          operator.type(
              ARBITER, "rm -rf %1$s/*; mv lost/* %1$s; rmdir lost".formatted(Servers.REPOSITORY));
          // The archiver would otherwise try again only after a minute.
          operator.primary().sql("select pg_switch_wal()");
        });
  }
}
