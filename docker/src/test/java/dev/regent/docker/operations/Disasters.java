package dev.regent.docker.operations;

import static dev.regent.docker.Member.ARBITER;
import static dev.regent.docker.Member.PG_SLAVE_NEW;
import static dev.regent.docker.operations.Deployment.eventually;
import static org.assertj.core.api.Assertions.assertThat;

import dev.regent.docker.Member;
import dev.regent.protocol.status.MemberRow;
import java.util.BitSet;
import java.util.List;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** Crashes, reverted snapshots, and the loss of several members. */
final class Disasters {
  private Disasters() {}

  static void crashPostgres(Operator operator) {
    Member victim = operator.anyDataMember();
    operator.note("killing the postmaster of " + victim);
    operator.cluster.signalPostmaster(victim, "KILL");
    operator.deployment.application.awaitWrites(10);
  }

  static void cutPower(Operator operator) {
    operator.allow(Remedy.WAL_KEPT);
    Member[] all = operator.deployment.members().toArray(Member[]::new);
    operator.cluster.kill(all);
    operator.cluster.start(all);
  }

  static void revertSnapshot(Operator operator) {
    operator.allow(Remedy.WAL_KEPT, Remedy.DATA_SET_ASIDE, Remedy.SLOT_LOST);
    Deployment deployment = operator.deployment;
    Member member = operator.anyMember();
    Fault.FREEZE.during(operator, member, () -> deployment.onDisk(member, "cp -a . /tmp/snapshot"));
    deployment.application.awaitWrites(20);
    new Outcomes(operator).awaitReplication();
    // In a paused cluster, no standby takes over before a reverted primary is back.
    String command = operator.anyOf(List.of("pause", "switchover", "status"));
    operator.regent(ARBITER, command);
    new Outcomes(operator).awaitReplication();
    Fault.KILL.during(
        operator,
        member,
        () ->
            deployment.onDisk(
                member,
                "find . -mindepth 1 -delete; cp -a /tmp/snapshot/. .; rm -r /tmp/snapshot"));
    if (command.equals("pause")) {
      new Doctor(operator).awaitMembers();
      operator.regent(ARBITER, "resume");
    }
  }

  static void loseQuorum(Operator operator) {
    Membership.removeThird(operator);
    Member survivor = operator.anyStandby();
    forcePromotion(operator, survivor, survivor.toString());
  }

  static void loseSite(Operator operator) {
    Membership.ensureRemoteSite(operator);
    Member former = forcePromotion(operator, PG_SLAVE_NEW, "--site b");
    operator.regent(ARBITER, "switchover --to " + former);
  }

  /** Promotes a member that lacks commits, and returns the former primary, which must keep them. */
  private static Member forcePromotion(Operator operator, Member survivor, String target) {
    operator.allow(Remedy.values());
    Deployment deployment = operator.deployment;
    Application.Write safe = deployment.application.awaitWrite();
    eventually(
        () ->
            assertThat(Ledger.parse(deployment.sql(survivor, "table ledger")).get(safe.id()))
                .isTrue());
    Member[] lost = deployment.membersExcept(survivor);
    Fault.ISOLATE.during(
        operator,
        survivor,
        () -> {
          deployment.application.awaitWrites(10);
          operator.cluster.kill(lost);
        });
    BitSet endangered = deployment.ledger.acceptLossAfter(safe.id(), deployment.system);
    deployment.discardUnarchivedWal();
    deployment.hasHadForcedPromotion = true;
    String announcement =
        operator.regent(
            survivor,
            "promote --accept-data-loss --off %s %s"
                .formatted(
                    Stream.of(lost).map(Member::toString).collect(Collectors.joining(",")),
                    target));
    assertThat(announcement).contains("are lost");
    assertThat(deployment.primary()).isEqualTo(survivor);

    operator.cluster.start(lost);
    Member former = safe.member();
    operator.allow(Remedy.DATA_SET_ASIDE);
    operator.cluster.await(
        "the former primary has rejoined",
        now -> now.row(former.toString()).filter(MemberRow::ready).isPresent());
    eventually(
        () -> {
          BitSet missing =
              Ledger.without(endangered, Ledger.parse(deployment.sql(former, "table ledger")));
          assertThat(missing.isEmpty() || operator.cluster.status().keepsData(former.toString()))
              .as("the former primary has kept the acknowledged rows %s", missing)
              .isTrue();
        });
    return former;
  }
}
