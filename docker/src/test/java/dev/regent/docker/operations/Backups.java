package dev.regent.docker.operations;

import static dev.regent.docker.Member.ARBITER;
import static dev.regent.docker.operations.Deployment.eventually;
import static org.assertj.core.api.Assertions.assertThat;

import dev.regent.docker.Program;
import java.time.Duration;
import java.util.BitSet;
import java.util.List;
import java.util.Optional;

/** Backups, and restores to moments whose rows the ledger has verified. */
final class Backups {
  private Backups() {}

  static void backUp(Operator operator) {
    operator.task(
        operator.anyDataMember(),
        "backup --type " + operator.anyOf(List.of("full", "diff", "incr")),
        Duration.ofSeconds(4));
  }

  static void verify(Operator operator) {
    operator.task(operator.anyDataMember(), "backup verify", Duration.ofSeconds(4));
  }

  /** Waits until the current database system has a backup, which restores depend on. */
  static void awaitFirstBackup(Operator operator) {
    eventually(
        () ->
            assertThat(operator.deployment.exec(ARBITER, "regent", "status").output())
                .containsPattern("Last backup.*\\d{4}-"));
  }

  static void restoreTable(Operator operator) {
    Deployment.Moment moment = operator.anyOf(operator.deployment.moments);
    Program.Result dump =
        operator.attempt(
            operator.anyDataMember(),
            "restore --time %s --table ledger --database app".formatted(moment.time()));
    boolean isInGap =
        operator.deployment.possibleGaps.contains(moment) && dump.errors().contains("nearest");
    if (dump.succeeded() || !isInGap) {
      BitSet difference = Ledger.parse(dump.orFail().output());
      difference.xor(moment.rows());
      assertThat(difference).as("rows that differ as of %s", moment.time()).isEqualTo(new BitSet());
    }
  }

  static void restoreCluster(Operator operator) {
    Deployment deployment = operator.deployment;
    if (!Upgrades.isPending(deployment, "restore")) {
      Upgrades.finishPending(operator);
    }
    Deployment.Moment moment =
        operator.anyOf(
            deployment.moments.stream()
                .filter(each -> !deployment.possibleGaps.contains(each))
                .toList());
    long former = deployment.system;
    if (operator.isFaultDue()) {
      Upgrades.allowKeptData(operator);
    }
    operator.task(
        operator.anyDataMember(),
        "restore --time %s --yes".formatted(moment.time()),
        Duration.ofSeconds(12));
    deployment.system = deployment.application.awaitWrite().system();
    assertThat(deployment.system).as("the restored database system").isNotEqualTo(former);
    deployment.ledger.restored(moment.rows(), deployment.system);
    deployment.rollback =
        deployment.rollback.or(() -> Optional.of(new Deployment.Rollback("restore", former)));
    deployment.subscriber.resynchronizeAfterRollback(operator);
    awaitFirstBackup(operator);
  }
}
