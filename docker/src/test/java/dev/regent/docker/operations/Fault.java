package dev.regent.docker.operations;

import static dev.regent.docker.Member.ARBITER;
import static dev.regent.docker.Member.PG_MASTER;

import dev.regent.docker.ContainerCluster;
import dev.regent.docker.Freeze;
import dev.regent.docker.Member;

/** A fault of one member that can be repaired. */
enum Fault {
  KILL,
  STOP,
  FREEZE,
  ISOLATE,
  FULL_DISK;

  private static final String FILL =
      """
      fallocate -l $(($(df --output=avail . | tail -1) - 50000))K ballast || true
      cat /dev/zero >>ballast 2>/dev/null || true""";

  /** Injects the fault, runs the action, and repairs the fault. */
  void during(Operator operator, Member victim, Runnable action) {
    operator.note(this + " " + victim);
    Runnable repair = inject(operator, victim);
    action.run();
    operator.note("repairing " + victim);
    repair.run();
  }

  /** Injects the fault, and returns its repair. */
  private Runnable inject(Operator operator, Member victim) {
    ContainerCluster cluster = operator.cluster;
    return switch (this) {
      case KILL -> {
        cluster.kill(victim);
        yield () -> cluster.start(victim);
      }
      case STOP -> {
        cluster.stop(victim);
        yield () -> cluster.start(victim);
      }
      case FREEZE -> Freeze.of(victim)::end;
      case ISOLATE -> {
        cluster.network().cut(victim, operator.deployment.membersExcept(victim));
        yield () -> cluster.network().heal(victim);
      }
      case FULL_DISK -> {
        operator.deployment.onDisk(victim, FILL);
        yield () -> operator.deployment.onDisk(victim, "rm ballast");
      }
    };
  }

  /** Injects the fault alone. Writes must continue, and the doctor must report a problem. */
  void strike(Operator operator) {
    Member victim =
        this == ISOLATE || this == FULL_DISK ? operator.anyDataMember() : operator.anyMember();
    during(
        operator,
        victim,
        () -> {
          operator.deployment.application.awaitWrites(10);
          new Doctor(operator).awaitComplaint(victim == ARBITER ? PG_MASTER : ARBITER, victim);
          if (this == FULL_DISK) {
            operator.allow(Remedy.SLOT_LOST, Remedy.WAL_KEPT);
            // The statement may fail, because it needs more space than the preallocated WAL
            // segments.
            operator.cluster.tryExec(
                operator.deployment.primary(), Deployment.psql("app", Routine.BULK_WRITE));
            operator.deployment.application.awaitWrites(10);
          }
        });
  }
}
