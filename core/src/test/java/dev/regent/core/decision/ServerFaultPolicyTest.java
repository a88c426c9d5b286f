package dev.regent.core.decision;

import static dev.regent.core.decision.Fixtures.MASTER;
import static dev.regent.core.decision.Fixtures.NOBODY;
import static dev.regent.core.decision.Fixtures.SLAVE;
import static dev.regent.core.decision.Fixtures.SLAVES;
import static dev.regent.core.decision.Fixtures.at;
import static dev.regent.core.decision.Fixtures.clusterState;
import static dev.regent.core.decision.Fixtures.epoch;
import static dev.regent.core.decision.Fixtures.lsn;
import static dev.regent.core.decision.PrimaryFixtures.REDUNDANT;
import static org.assertj.core.api.Assertions.assertThat;

import dev.regent.core.decision.state.Effect;
import dev.regent.core.decision.state.Event;
import dev.regent.core.decision.state.Phase;
import dev.regent.core.decision.state.ServerFault;
import dev.regent.core.decision.state.ServerFault.Step;
import dev.regent.core.report.StatusBuilder;
import dev.regent.core.values.Health;
import dev.regent.core.values.Health.Extent;
import dev.regent.core.values.ReplicationView;
import dev.regent.protocol.messages.Answer;
import dev.regent.protocol.messages.MemberStatus;
import dev.regent.protocol.messages.OperatorCommand;
import dev.regent.protocol.messages.Request;
import dev.regent.protocol.status.Finding;
import dev.regent.protocol.status.ProblemCode;
import dev.regent.protocol.values.ClusterState;
import dev.regent.protocol.values.Epoch;
import dev.regent.protocol.values.Lsn;
import dev.regent.protocol.values.Suspect;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** A fault of one machine leads to a restart, a switchover or a clone; a shared fault does not. */
class ServerFaultPolicyTest {
  private static final ClusterState ALONE = clusterState(1, 9, MASTER, NOBODY);
  private static final Duration TIMEOUT = Fixtures.pair(MASTER).timing().unresponsive();
  private static final Duration HALF = TIMEOUT.dividedBy(2).plusMillis(300);
  private static final Event NO_LOGINS = fault(Extent.SERVER);
  private static final Event HEARTBEAT = Fixtures.heartbeat(MASTER, epoch(1));
  private static final Event STREAM = Fixtures.standbySees(at(2, "0/6000000"), true);
  private static final Event KEEPS_UP =
      Fixtures.primarySees("0/6000000", Fixtures.streaming(SLAVES, "0/6000000"));

  private static Event fault(Extent extent) {
    return new Event.Probed(new Health.Faulty("could not open a file", extent, true));
  }

  private static MemberStatus status(TestNode node) {
    return StatusBuilder.of(node.rules(), node.state(), node.now());
  }

  /** The answer of a member that has found the place of the fault intact, unless it has a fault. */
  private static Answer reported(TestNode node) {
    boolean intact = node.state().facts().health().fault().found().isEmpty();
    return new Answer.StatusReported(
        status(node), Optional.of(new Suspect.Examined(Suspect.SERVER, intact)));
  }

  private static Step step(TestNode node) {
    return node.state().facts().health().fault().step();
  }

  private static Finding finding(TestNode node) {
    return status(node).findings().getLast();
  }

  private static TestNode primary(ClusterState state) {
    TestNode node = TestNode.primary(Fixtures.pair(MASTER), state);
    return node.on(new Event.LeaseExtended(epoch(1), node.now().plus(Duration.ofHours(1))));
  }

  private static TestNode standby() {
    return TestNode.standby(Fixtures.pair(SLAVE), REDUNDANT);
  }

  @Test
  void aPrimaryThatRejectsLoginsIsNotReadyAndHandsOverWithoutACheckpoint() {
    TestNode node = primary(REDUNDANT).on(NO_LOGINS);
    assertThat(status(node).ready()).isFalse();
    assertThat(status(node).phase()).endsWith("new sessions fail: could not open a file");

    node.passes(HALF, KEEPS_UP, NO_LOGINS).answered(SLAVE, reported(standby()));
    assertThat(node.effects(Effect.Checkpoint.class)).hasSize(1);
    node.on(new Event.Checkpointed(Optional.of("no login")));
    assertThat(node.effects()).contains(new Effect.Demote(SLAVES));
  }

  @Test
  void aBriefFaultHasNoConsequence() {
    TestNode node = primary(REDUNDANT).passes(HALF.minusSeconds(1), KEEPS_UP, NO_LOGINS);
    node.on(new Event.Probed(new Health.Busy("too many clients")));
    assertThat(node.passes(HALF.minusSeconds(1), KEEPS_UP, NO_LOGINS).asked()).isEmpty();
    assertThat(status(node.on(new Event.Probed(new Health.Well()))).findings()).isEmpty();
  }

  @Test
  void aFaultThatTheStandbySharesCausesNoFailover() {
    TestNode node = primary(REDUNDANT).passes(HALF, KEEPS_UP, NO_LOGINS);
    node.answered(SLAVE, reported(standby().on(NO_LOGINS)));
    node.passes(TIMEOUT.multipliedBy(3), KEEPS_UP, NO_LOGINS);
    assertThat(node.phase()).isInstanceOf(Phase.Primary.class);
  }

  @Test
  void aStandbyThatCannotLogInStaysInSyncAndIsElected() {
    TestNode node = primary(REDUNDANT).on(NO_LOGINS);
    node.passes(HALF, Fixtures.primarySees("0/6000000"), NO_LOGINS);
    node.answered(SLAVE, reported(standby().on(Fixtures.standbySees(at(2, "0/6000000"), false))));
    assertThat(node.phase(Phase.Primary.class).update()).isEmpty();
    node.passes(HALF, NO_LOGINS)
        .answered(SLAVE, reported(standby().on(Fixtures.standbySees(at(2, "0/6000000"), false))));
    assertThat(node.effects()).contains(new Effect.Kill());
    assertThat(node.phase(Phase.Demoting.class).alone()).isFalse();
  }

  @Test
  void s20ARestartedPrimaryThatRejectsLoginsWaitsForItsStandby() {
    TestNode node =
        TestNode.restarted(Fixtures.pair(MASTER), REDUNDANT)
            .knows(NO_LOGINS, new Event.Started(at(2, "0/6000000")));
    assertThat(node.on(NO_LOGINS).later(Duration.ofDays(1)).on(NO_LOGINS).phase())
        .isInstanceOf(Phase.Standby.class);
    assertThat(status(node).waitingFor().orElseThrow().text())
        .isEqualTo("pg-master waits for pg-slave to take over, because its own logins fail");
    assertThat(finding(node).remedy()).startsWith("start the other data members");
    assertThat(node.on(new Event.Probed(new Health.Well())).phase())
        .isInstanceOf(Phase.Candidate.class);

    TestNode alone = TestNode.restarted(Fixtures.pair(MASTER), ALONE).on(NO_LOGINS);
    assertThat(alone.phase()).isInstanceOf(Phase.Candidate.class);
  }

  @Test
  void s20APrimaryThatRejectsLoginsKeepsAnAbsentStandbyInSyncAndRestartsOnce() {
    Event withoutStandby = Fixtures.primarySees("0/6000000");
    TestNode node = primary(REDUNDANT).on(NO_LOGINS).passes(TIMEOUT, withoutStandby, NO_LOGINS);
    assertThat(node.passes(Fixtures.TICK, NO_LOGINS).phase(Phase.Demoting.class).alone()).isFalse();

    TestNode paused = primary(REDUNDANT.withPaused(true)).on(NO_LOGINS);
    paused.passes(TIMEOUT.multipliedBy(5), withoutStandby, NO_LOGINS);
    assertThat(paused.phase(Phase.Primary.class).update()).isEmpty();
  }

  /** Clients may still be able to use other databases, and no intact member needs protection. */
  @Test
  void s20AFaultOfTheLoginsOnAllMembersPreventsNoElection() {
    TestNode node =
        TestNode.restarted(Fixtures.pair(MASTER), REDUNDANT).later(TIMEOUT).on(NO_LOGINS);
    assertThat(node.asked())
        .contains(TestNode.asked(new Request.ReportStatus(Optional.of(Suspect.SERVER)), SLAVE));
    assertThat(node.answered(SLAVE, reported(standby())).phase()).isInstanceOf(Phase.Standby.class);
    assertThat(node.answered(SLAVE, reported(standby().on(NO_LOGINS))).phase())
        .isInstanceOf(Phase.Candidate.class);
  }

  @Test
  void s20AStandbyThatRejectsLoginsRestartsInsteadOfRequestingVotes() {
    TestNode node = standby().on(NO_LOGINS, new Event.GossipObserved(Set.of(MASTER)));
    node.later(HALF.plusSeconds(1)).on(NO_LOGINS);
    assertThat(node.effects()).contains(new Effect.Stop());
    assertThat(node.phase()).isInstanceOf(Phase.Standby.class);
  }

  @Test
  void theStatusAdvisesNoSwitchoverToAStandbyThatIsNotInSync() {
    TestNode node = primary(ALONE).on(NO_LOGINS).answered(SLAVE, reported(standby()));
    assertThat(finding(node).meaning()).startsWith("pg-slave has an intact copy");
    assertThat(finding(node).remedy())
        .doesNotContain("switchover")
        .endsWith(
            "stop Regent on pg-master, and then run regent promote --accept-data-loss pg-slave");

    node = primary(ALONE).on(fault(Extent.FILE)).answered(SLAVE, reported(standby()));
    assertThat(finding(node).remedy()).endsWith("as soon as pg-slave is in sync");
  }

  @Test
  void aLonePrimaryIsRestartedOnceAndNotForADamagedTable() {
    assertThat(primary(ALONE).passes(HALF.multipliedBy(2), NO_LOGINS).effects())
        .contains(new Effect.Kill());

    TestNode restarted =
        primary(ALONE).on(fault(Extent.DATABASE)).knows(new Event.Stopped(Optional.empty()));
    restarted.passes(TIMEOUT.multipliedBy(3), fault(Extent.DATABASE));
    assertThat(status(restarted).ready()).as("its other databases work").isTrue();

    TestNode table = primary(ALONE).passes(TIMEOUT.multipliedBy(3), fault(Extent.FILE));
    assertThat(status(table).ready()).isTrue();
    assertThat(status(table).findings())
        .extracting(Finding::code)
        .containsExactly(ProblemCode.POSTGRES_DAMAGED);
  }

  @ParameterizedTest
  @EnumSource(names = {"DATABASE", "FILE"})
  void aFaultInOneDatabaseCausesNoActionAndNoFailedHealthCheckWithoutAnIntactCopy(Extent extent) {
    Event fault = fault(extent);
    for (TestNode node : List.of(primary(ALONE), primary(REDUNDANT), standby())) {
      boolean isPrimary = node.phase() instanceof Phase.Primary;
      Event[] round =
          isPrimary ? new Event[] {KEEPS_UP, fault} : new Event[] {HEARTBEAT, STREAM, fault};
      assertThat(status(node.on(round)).ready()).isTrue();
      assertThat(step(node.passes(TIMEOUT.multipliedBy(3), round))).isEqualTo(Step.COMPARING);
      assertThat(status(node).ready()).isTrue();
    }
  }

  @Test
  void aFaultThatEveryMemberHasRestartsOnlyAServerWithoutSharedMemory() {
    TestNode follower = standby().passes(HALF.plusSeconds(1), HEARTBEAT, STREAM, NO_LOGINS);
    follower.answered(MASTER, reported(primary(REDUNDANT).on(NO_LOGINS)));
    follower.passes(TIMEOUT.multipliedBy(3), HEARTBEAT, STREAM, NO_LOGINS);
    assertThat(step(follower)).isEqualTo(Step.BOTH_DAMAGED);

    TestNode alone = primary(ALONE).passes(HALF, NO_LOGINS);
    alone.answered(SLAVE, reported(standby().on(NO_LOGINS)));
    assertThat(alone.passes(TIMEOUT.multipliedBy(3), NO_LOGINS).phase())
        .isInstanceOf(Phase.Primary.class);

    Event lost =
        new Event.Probed(
            new Health.Faulty("could not open shared memory segment", Extent.SERVER, true));
    assertThat(step(follower.on(lost))).isEqualTo(Step.RESTARTING);
  }

  @Test
  void aPausedPrimaryOnlyReportsItsFault() {
    TestNode node = primary(ALONE.withPaused(true)).passes(TIMEOUT.multipliedBy(3), NO_LOGINS);
    assertThat(node.phase()).isInstanceOf(Phase.Primary.class);
  }

  private static TestNode stillFaultyAfterRestart() {
    TestNode node = standby().on(NO_LOGINS);
    assertThat(status(node).ready()).isFalse();
    node.passes(HALF.plusSeconds(1), HEARTBEAT, STREAM, NO_LOGINS);
    node.answered(MASTER, reported(primary(REDUNDANT)));
    node.passes(Duration.ofMillis(1200), HEARTBEAT, STREAM, NO_LOGINS);
    assertThat(node.effects()).contains(new Effect.Stop());
    node.on(new Event.Stopped(Optional.empty())).passes(Duration.ofMillis(1200), HEARTBEAT);
    node.on(new Event.Started(at(2, "0/6000000")), new Event.Followed(MASTER));
    return node.passes(HALF, HEARTBEAT, STREAM, NO_LOGINS);
  }

  @Test
  void s4AStandbyIsRestartedAndThenClonedOnceItHasLeftTheInSyncSet() {
    TestNode node = stillFaultyAfterRestart().answered(MASTER, reported(primary(REDUNDANT)));
    assertThat(node.asked()).containsExactly(TestNode.asked(new Request.Leave(), MASTER));

    node.on(TestNode.witnessed(ALONE), NO_LOGINS).answered(MASTER, reported(primary(ALONE)));
    assertThat(node.phase()).isInstanceOf(Phase.Rejoining.class);
    assertThat(step(node)).isEqualTo(Step.CLONING);
  }

  @Test
  void aStandbyIsNotClonedFromAPrimaryWithAFault() {
    TestNode node = stillFaultyAfterRestart().on(TestNode.witnessed(ALONE), NO_LOGINS);
    node.answered(MASTER, reported(primary(ALONE).on(NO_LOGINS)));
    assertThat(node.phase()).isInstanceOf(Phase.Standby.class);
  }

  @Test
  void s16ADelayedStandbyIsNotClonedWhileItHasDelayedWal() {
    Event delayed =
        new Event.ReplicationSeen(
            new ReplicationView(
                    true, 2, lsn("0/6000000"), List.of(), true, Lsn.ZERO, lsn("0/3000000"))
                .withRemote(new ReplicationView.Remote(Duration.ofHours(1), "", true)));
    TestNode node = stillFaultyAfterRestart().on(delayed, TestNode.witnessed(ALONE), NO_LOGINS);
    node.answered(MASTER, reported(primary(ALONE)));
    assertThat(node.phase()).isInstanceOf(Phase.Standby.class);
  }

  private static TestNode primaryWithADamagedFile(Event... before) {
    return primary(REDUNDANT).on(before).passes(HALF, KEEPS_UP, fault(Extent.FILE));
  }

  @Test
  void s20APrimaryChangesNothingUntilTheStandbyHasExaminedTheSameFile() {
    TestNode node = primaryWithADamagedFile();
    assertThat(node.asked())
        .containsOnly(TestNode.asked(new Request.ReportStatus(Optional.of(Suspect.SERVER)), SLAVE));
    Suspect.Examined another = new Suspect.Examined(Suspect.ofFile("base/5/1259", 0), true);
    for (Optional<Suspect.Examined> examined :
        List.of(Optional.<Suspect.Examined>empty(), Optional.of(another))) {
      node.passes(TIMEOUT, KEEPS_UP, fault(Extent.FILE));
      node.answered(SLAVE, new Answer.StatusReported(status(standby()), examined));
      assertThat(step(node)).isEqualTo(Step.COMPARING);
    }
    assertThat(finding(node).meaning()).startsWith("pg-slave has not examined its copy");
    assertThat(finding(node).remedy())
        .startsWith("check the disk of pg-master,")
        .doesNotContain("restore");

    assertThat(node.answered(SLAVE, reported(standby())).phase())
        .isInstanceOf(Phase.HandingOver.class);
  }

  @Test
  void s20ARestoreIsAdvisedOnlyIfEveryMemberHasTheSameDamage() {
    TestNode damaged = standby().on(fault(Extent.FILE));
    TestNode node =
        primaryWithADamagedFile().answered(SLAVE, new Answer.StatusReported(status(damaged)));
    assertThat(step(node)).isEqualTo(Step.BOTH_DAMAGED);
    assertThat(finding(node).remedy()).doesNotContain("restore");

    node.answered(SLAVE, reported(damaged));
    assertThat(node.phase()).isInstanceOf(Phase.Primary.class);
    assertThat(finding(node).meaning()).startsWith("pg-slave has the same damage");
    assertThat(finding(node).remedy()).contains("disk of pg-master and pg-slave", "regent restore");
  }

  @Test
  void s20TheAdviceNeverClonesADamagedPrimary() {
    TestNode node =
        TestNode.standby(
                Fixtures.trio(SLAVE, 1),
                REDUNDANT.withInSync(Fixtures.set(1, SLAVES, Fixtures.THIRDS)))
            .passes(HALF, HEARTBEAT, STREAM, fault(Extent.FILE));
    node.answered(MASTER, reported(primary(REDUNDANT).on(fault(Extent.FILE))));
    node.answered(Fixtures.THIRD, reported(standby()));

    assertThat(finding(node).remedy())
        .endsWith("regent switchover --to pg-third, and then regent reinit pg-slave");
  }

  @Test
  void theLimitOfSwitchoversAppliesAfterARestartOfTheNode() {
    TestNode recent =
        primaryWithADamagedFile(new Event.DamageSwitchoverFound(Duration.ofMinutes(50)));
    TestNode old = primaryWithADamagedFile(new Event.DamageSwitchoverFound(Duration.ofMinutes(61)));

    assertThat(step(recent.answered(SLAVE, reported(standby())))).isEqualTo(Step.RATE_LIMITED);
    assertThat(step(old.answered(SLAVE, reported(standby())))).isEqualTo(Step.SWITCHING_OVER);
  }

  @Test
  void aJumpOfTheClockDoesNotEndTheLimitOfSwitchovers() {
    TestNode node =
        primaryWithADamagedFile(
            new Event.DamageSwitchoverFound(Duration.ofMinutes(5)),
            new Event.DamageSwitchoverFound(Duration.ofDays(30)));

    assertThat(step(node.answered(SLAVE, reported(standby())))).isEqualTo(Step.RATE_LIMITED);
  }

  @Test
  void damageCausesAtMostOneSwitchoverPerHour() {
    TestNode successor = standby().on(new Event.ExaminationRequested(MASTER));
    assertThat(successor.effects()).contains(new Effect.RecordDamageSwitchover());
    ServerFault noted = successor.state().facts().health().fault();
    assertThat(noted.switchedOverAt()).contains(successor.now());

    TestNode node =
        primaryWithADamagedFile(
            new Event.ExaminationRequested(MASTER), new Event.Probed(new Health.Well()));
    node.answered(SLAVE, reported(standby()));
    assertThat(step(node)).isEqualTo(Step.RATE_LIMITED);
    assertThat(finding(node).remedy()).endsWith("regent switchover");

    node.later(Duration.ofHours(1))
        .knows(new Event.LeaseExtended(epoch(1), node.now().plus(TIMEOUT)));
    node.on(KEEPS_UP, fault(Extent.FILE)).answered(SLAVE, reported(standby()));
    assertThat(step(node)).isEqualTo(Step.SWITCHING_OVER);
  }

  @Test
  void theSettingReportPreventsEveryRepair() {
    Event report = new Event.RepairModeSet(true);
    TestNode node = primaryWithADamagedFile(report).answered(SLAVE, reported(standby()));
    assertThat(step(node)).isEqualTo(Step.DISABLED);
    assertThat(finding(node).meaning()).startsWith("pg-slave has an intact copy");

    TestNode follower =
        standby().on(report).passes(TIMEOUT.multipliedBy(2), HEARTBEAT, STREAM, NO_LOGINS);
    assertThat(step(follower.answered(MASTER, reported(primary(REDUNDANT)))))
        .isEqualTo(Step.DISABLED);

    TestNode unreadable = startedWithDamage(ALONE.systemId().orElseThrow()).on(report, HEARTBEAT);
    assertThat(unreadable.effects(Effect.Clone.class)).isEmpty();
    unreadable.on(new Event.CommandReceived(new OperatorCommand.Reinitialize(SLAVE, false), 1));
    assertThat(unreadable.effects(Effect.Clone.class)).hasSize(1);
  }

  private static TestNode cloned(TestNode node) {
    node.passes(HALF.plusSeconds(1), HEARTBEAT, STREAM, fault(Extent.FILE));
    return node.answered(MASTER, reported(primary(ALONE))).on(new Event.Stopped(Optional.empty()));
  }

  private static TestNode running(TestNode node) {
    return node.on(
        new Event.Started(at(2, "0/6000000")), HEARTBEAT, new Event.Followed(MASTER), STREAM);
  }

  @Test
  void aFailedCloneIsRepeatedWithAGrowingDelay() {
    TestNode node = TestNode.standby(Fixtures.pair(SLAVE), ALONE);
    for (int seconds : List.of(1, 2, 4)) {
      assertThat(cloned(node).effects(Effect.Clone.class)).hasSize(1);
      node.on(new Event.Failed(Event.Operation.CLONE, "the connection was lost"));
      assertThat(node.state().facts().data().rejoinAttempts().retryAt())
          .contains(node.now().plus(Duration.ofSeconds(seconds)));
      running(node.passes(Duration.ofMillis(1200), HEARTBEAT));
      assertThat(status(node).ready()).isFalse();
      assertThat(status(node).findings())
          .extracting(Finding::code)
          .containsExactly(ProblemCode.CLONE_FAILED, ProblemCode.POSTGRES_DAMAGED);
      assertThat(finding(node).remedy()).endsWith("regent reinit pg-slave");
    }
  }

  @Test
  void aCloneThatDoesNotRemoveTheFaultIsNotRepeated() {
    TestNode node = cloned(TestNode.standby(Fixtures.pair(SLAVE), ALONE));
    running(node.on(new Event.DirectoryMade(Fixtures.directory(SLAVES))));
    node.passes(TIMEOUT, HEARTBEAT, STREAM, fault(Extent.FILE))
        .answered(MASTER, reported(primary(ALONE)));
    assertThat(step(node)).isEqualTo(Step.EXHAUSTED);
  }

  @Test
  void aMissingLocaleRestartsNoStandby() {
    Event locale = new Event.Probed(new Health.Faulty("no such locale", Extent.DATABASE, false));
    TestNode node = standby().passes(TIMEOUT, HEARTBEAT, STREAM, locale);
    assertThat(step(node.answered(MASTER, reported(primary(REDUNDANT))))).isEqualTo(Step.EXHAUSTED);
  }

  @Test
  void s20AMemberThatHasLostRowsServesNoClientAndIsNoCandidate() {
    Event lost = fault(Extent.ROWS);
    assertThat(primary(ALONE.withPaused(true)).on(new Event.RepairModeSet(true), lost).effects())
        .contains(new Effect.BlockClientAccess(), new Effect.Kill());

    TestNode reader = standby().on(new Event.ReaderAccessChanged(true), lost);
    assertThat(reader.effects()).contains(new Effect.AdmitReaders(false));
    reader.on(new Event.ReaderAccessChanged(false), STREAM);
    assertThat(reader.effects()).doesNotContain(new Effect.AdmitReaders(true));
    assertThat(reader.passes(TIMEOUT, lost).phase()).isInstanceOf(Phase.Standby.class);

    TestNode former = TestNode.restarted(Fixtures.pair(MASTER), ALONE).knows(lost);
    assertThat(former.passes(TIMEOUT, lost).phase()).isInstanceOf(Phase.Standby.class);
    assertThat(finding(former).remedy()).endsWith("regent promote --accept-data-loss pg-master");
    former.on(
        new Event.CommandReceived(new OperatorCommand.ForcePromotion(MASTER, Set.of(SLAVE), 1), 1),
        lost);
    assertThat(former.effects()).contains(new Effect.AcceptLoss());
    assertThat(former.phase()).isInstanceOf(Phase.Promoting.class);
  }

  private static TestNode startedWithDamage(String systemId) {
    Event.Directory damaged =
        Event.Directory.ABSENT
            .withSystemId(Optional.of(systemId))
            .withDamage(Optional.of("PG_VERSION is missing"));
    return TestNode.started(Fixtures.pair(SLAVE))
        .on(new Event.DirectoryFound(damaged), TestNode.witnessed(ALONE));
  }

  @Test
  void aNodeWithAnUnreadableDirectoryKeepsRunningAndClones() {
    TestNode node = startedWithDamage(ALONE.systemId().orElseThrow());
    assertThat(status(node).findings())
        .extracting(Finding::problem)
        .containsExactly("PG_VERSION is missing");
    assertThat(node.on(HEARTBEAT).effects(Effect.Clone.class)).hasSize(1);
  }

  @Test
  void s18ADamagedDirectoryIsNotReportedAsHavingNoWal() {
    TestNode node = startedWithDamage(ALONE.systemId().orElseThrow());
    Answer.Known known =
        new Answer.Known(true, true, Epoch.NONE, Optional.empty(), Optional.empty(), 0, 0);
    assertThat(SnapshotPolicy.describe(known, node.state()).walEnd()).isEmpty();
  }

  @Test
  void s13ADamagedDirectoryOfAnotherClusterIsNotTouched() {
    TestNode node = startedWithDamage("1").on(HEARTBEAT);
    assertThat(node.effects(Effect.Clone.class)).isEmpty();
    assertThat(status(node).trouble()).contains("does not belong to a cluster");
  }
}
