package dev.regent.docker.operations;

import static dev.regent.docker.Member.ARBITER;
import static dev.regent.docker.operations.Deployment.eventually;
import static org.assertj.core.api.Assertions.assertThat;

import dev.regent.docker.ConfigurationFile;
import dev.regent.docker.Member;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/** Upgrades of Regent and of PostgreSQL, and the two ways to end an upgrade or a restore. */
final class Upgrades {
  private Upgrades() {}

  /** Replaces each container with one of this version, the primary last. */
  static void updateRegent(Operator operator) {
    Deployment deployment = operator.deployment;
    Member primary = deployment.primary();
    operator.cluster.useImage(operator.cluster.image());
    for (Member member :
        Stream.concat(Stream.of(deployment.membersExcept(primary)), Stream.of(primary)).toList()) {
      operator.cluster.compose("up", "--wait", "--no-deps", "--force-recreate", member.toString());
      new Outcomes(operator).awaitReplication();
    }
    if (deployment.runsFormerRelease) {
      deployment.runsFormerRelease = false;
      operator.cluster.compose("up", "--detach", "--no-deps", "pooler-passwords", "pooler");
      ConfigurationFile.add(Repositories.SETTINGS);
      operator.regent(ARBITER, "reload");
      operator.regent(ARBITER, "restart --pending");
      Backups.awaitFirstBackup(operator);
      Repositories.awaitSecond(operator);
    }
  }

  static void upgradePostgres(Operator operator) {
    Deployment deployment = operator.deployment;
    if (deployment.sql(deployment.primary(), "show server_version").startsWith("18")) {
      operator.rejected(ARBITER, "upgrade --to 17");
      return;
    }
    finishPending(operator);
    long former = deployment.system;
    if (operator.isFaultDue()) {
      allowKeptData(operator);
    }
    operator.task(
        operator.anyMember(),
        "upgrade --to 18",
        Duration.ofSeconds(25),
        () -> deployment.application.awaitWrite().system() != former);
    assertThat(deployment.sql(deployment.primary(), "show server_version")).startsWith("18");
    deployment.system = deployment.application.awaitWrite().system();
    deployment.ledger.upgraded(former, deployment.system);
    deployment.rollback = Optional.of(new Deployment.Rollback("upgrade", former));
    if (!deployment.runsFormerRelease) {
      Backups.awaitFirstBackup(operator);
    }
  }

  static void rollBack(Operator operator) {
    Deployment deployment = operator.deployment;
    String undo = "restore --undo --yes";
    String back = "upgrade --back --accept-data-loss";
    if (deployment.rollback.isEmpty()) {
      operator.rejected(operator.anyDataMember(), operator.anyOf(List.of(undo, back)));
      return;
    }
    long former = deployment.rollback.get().system();
    deployment.discardUnarchivedWal();
    allowKeptData(operator);
    operator.task(
        operator.anyDataMember(),
        isPending(deployment, "restore") ? undo : back,
        Duration.ofSeconds(5),
        () -> deployment.application.awaitWrite().system() == former);
    deployment.system = former;
    deployment.rollback = Optional.empty();
    deployment.subscriber.resynchronizeAfterRollback(operator);
    Backups.awaitFirstBackup(operator);
  }

  /** After a forced promotion, members may set an abandoned upgrade or restore aside. */
  static void allowKeptData(Operator operator) {
    if (operator.deployment.hasHadForcedPromotion) {
      operator.allow(Remedy.DATA_SET_ASIDE);
    }
  }

  static void finishPending(Operator operator) {
    Deployment deployment = operator.deployment;
    if (deployment.rollback.isPresent()) {
      operator.regent(operator.anyDataMember(), deployment.rollback.get().command() + " --finish");
      deployment.rollback = Optional.empty();
      for (Member member : deployment.dataMembers()) {
        eventually(
            () ->
                assertThat(deployment.onDisk(member, "find . -maxdepth 2 -name '*.former*'"))
                    .isEmpty());
      }
    }
  }

  static boolean isPending(Deployment deployment, String command) {
    return deployment.rollback.filter(it -> it.command().equals(command)).isPresent();
  }
}
