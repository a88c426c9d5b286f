package dev.regent.docker.operations;

import static dev.regent.docker.MachineCluster.ARBITER;
import static dev.regent.docker.MachineCluster.sql;

import dev.regent.docker.Await;
import dev.regent.docker.Machine;
import dev.regent.protocol.status.ProblemCode;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;

/** Faults of a machine, its files or its load. */
final class MachineFaults {
  /** The default of {@code timing.unresponsive-after}. */
  private static final Duration UNRESPONSIVE_AFTER = Duration.ofSeconds(10);

  /** The time for a node to start after a boot, while the others start on the same processors. */
  private static final Duration START = Duration.ofSeconds(20);

  /** The time to replay what a standby has received of the bulk write. */
  private static final Duration REPLAY = Duration.ofSeconds(20);

  private static final String BULK =
      "create table bulk as select n, repeat('x', 200) from generate_series(1, 1500000) n";

  private static final List<String> DAMAGES =
      List.of(
          "truncate --size=0 global/pg_control",
          "rm global/pg_filenode.map",
          "rm PG_VERSION",
          "rm -r pg_xact",
          "chmod -R g+rwX .");

  private MachineFaults() {}

  static void reboot(MachineOperator operator) {
    Machine victim = operator.anyMember();
    operator.explainLossOf(victim);
    victim.reboot();
  }

  static void cutPower(MachineOperator operator) {
    whilePoweredOff(operator, operator.anyMember());
  }

  /** Cuts the power of a member until writes continue and the others report its loss. */
  private static void whilePoweredOff(MachineOperator operator, Machine victim) {
    operator.explainLossOf(victim);
    victim.kill();
    operator.during(
        () -> {
          operator.writers.awaitWrite();
          operator.awaitFirstProblem(
              Servers.membersExcept(victim), List.of(victim), ProblemCode.MEMBER_UNREACHABLE);
        },
        victim::start);
  }

  static void cutPowerOfAll(MachineOperator operator) {
    operator.withoutPrimary(
        () -> {
          Servers.MEMBERS.parallelStream().forEach(Machine::kill);
          Servers.MEMBERS.forEach(Machine::start);
        });
    operator.explainOutage(START);
  }

  /**
   * The load explains nothing, and pgbench fails if it loses a session. It leaves 20 connections
   * free.
   */
  static void saturateProcessors(MachineOperator operator) {
    operator.type(
        operator.standby(),
        """
      echo 'select count(*) from generate_series(1, 300000)' >busy.sql
      PGPASSWORD=$(cat /etc/regent/secrets/app) pgbench -n -f busy.sql -c 80 -T 30 -h %s -U app app"""
            .formatted(operator.primary().address()));
  }

  static void cutPowerDuringBulkWrite(MachineOperator operator) {
    Machine primary = operator.primary();
    CompletableFuture<?> write = CompletableFuture.runAsync(() -> sql(primary, BULK));
    Await.elapse(Duration.ofMillis(500 + operator.random.nextLong(3000)));
    operator.explainOutage(REPLAY);
    whilePoweredOff(operator, primary);
    write.exceptionally(killed -> null).join();
    sql(operator.primary(), "drop table if exists bulk");
  }

  /** The server is killed too, because a running one may not read the file for a long time. */
  static void damageFile(MachineOperator operator) {
    Machine victim = operator.anyDataMember();
    String damage = DAMAGES.get(operator.random.nextInt(DAMAGES.size()));
    operator.explainLossOf(victim);
    operator.type(
        victim,
        "cd '%s'; %s; kill -KILL $(head -n 1 postmaster.pid)"
            .formatted(sql(victim, "show data_directory"), damage));
  }

  /** The option {@code RemoveIPC} of systemd does this, after which every login fails. */
  static void deleteSharedMemory(MachineOperator operator) {
    Machine victim = operator.anyDataMember();
    operator.explainLossOf(victim);
    operator.explainOutage(UNRESPONSIVE_AFTER);
    operator.type(victim, "rm /dev/shm/PostgreSQL.*");
    MachineOperator.eventually(() -> sql(victim, "select 1"));
  }

  /** The repository's disk is no longer mounted, so only its empty directory remains. */
  static void loseRepository(MachineOperator operator) {
    operator.type(ARBITER, "mkdir lost; mv %s/* lost".formatted(Servers.REPOSITORY));
    operator.during(
        () -> {
          sql(operator.primary(), "select pg_switch_wal()");
          operator.awaitFirstProblem(
              Servers.MEMBERS,
              List.of(),
              ProblemCode.BACKUP_REPOSITORY_UNAVAILABLE,
              ProblemCode.ARCHIVING_FAILED);
          MachineTasks.switchOver(operator);
        },
        () -> operator.type(ARBITER, "mv lost/* %s; rmdir lost".formatted(Servers.REPOSITORY)));
  }
}
