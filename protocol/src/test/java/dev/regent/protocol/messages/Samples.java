package dev.regent.protocol.messages;

import dev.regent.protocol.status.CacheStatus;
import dev.regent.protocol.status.Finding;
import dev.regent.protocol.status.LongerLease;
import dev.regent.protocol.status.NearMisses;
import dev.regent.protocol.status.PhaseCode;
import dev.regent.protocol.status.ProblemCode;
import dev.regent.protocol.status.ReplayStatus;
import dev.regent.protocol.status.SavedWalFolder;
import dev.regent.protocol.status.Wait;
import dev.regent.protocol.status.WaitReason;
import dev.regent.protocol.values.ClusterHash;
import dev.regent.protocol.values.ClusterState;
import dev.regent.protocol.values.Copy;
import dev.regent.protocol.values.Epoch;
import dev.regent.protocol.values.InSyncSet;
import dev.regent.protocol.values.Lsn;
import dev.regent.protocol.values.Member;
import dev.regent.protocol.values.MemberId;
import dev.regent.protocol.values.MemberList;
import dev.regent.protocol.values.Position;
import dev.regent.protocol.values.PromotionRecord;
import dev.regent.protocol.values.Resignation;
import dev.regent.protocol.values.Suspect;
import dev.regent.protocol.values.Voters;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;

/** Samples of every message between members: full, empty, and with extreme values. */
final class Samples {
  static final MemberId MASTER = new MemberId("pg-master");
  static final MemberId SLAVE = new MemberId("pg-slave");
  static final ClusterHash CLUSTER = ClusterHash.of("regent");

  private static final Epoch EPOCH = new Epoch(Long.MAX_VALUE);
  private static final Copy COPY = new Copy(SLAVE, "00000000000000bb");

  static final ClusterState CLUSTER_STATE =
      new ClusterState(
          EPOCH,
          Long.MAX_VALUE,
          MASTER,
          Optional.of(new Copy(MASTER, "ffffffffffffffff")),
          new InSyncSet(List.of(COPY, new Copy(MASTER, "ffffffffffffffff")), 2),
          Optional.of("18446744073709551615"),
          List.of(
              new PromotionRecord(new Epoch(1), MASTER, 2, new Lsn(0x2000000)),
              new PromotionRecord(EPOCH, SLAVE, Integer.MAX_VALUE, new Lsn(-1))),
          true,
          Voters.of(List.of(MASTER, SLAVE)),
          Optional.of(new MemberList(List.of(member(), member().asLeaving()))),
          Optional.empty());

  private static final Resignation RESIGNATION =
      new Resignation(EPOCH, MASTER, Optional.of(new Position(2, new Lsn(-1))), Optional.of(SLAVE));

  private static final Resignation CRASH =
      new Resignation(EPOCH, MASTER, Optional.empty(), Optional.empty());

  private Samples() {}

  private static Member member() {
    return new Member(SLAVE, Member.Role.DATA, "fd00::1", 1, 2, 3, 65_535, 1000, true, false);
  }

  static Stream<Request> requests() {
    return Stream.of(
        new Request.Heartbeat(EPOCH, 3, Long.MAX_VALUE, 1_500_000_000L),
        new Request.PreVote(EPOCH),
        new Request.RequestVote(EPOCH),
        new Request.RecordClusterState(CLUSTER_STATE),
        new Request.RecordClusterState(ClusterState.founding(MASTER, CLUSTER_STATE.voters())),
        new Request.Detach(EPOCH),
        new Request.Resign(RESIGNATION),
        new Request.Resign(CRASH),
        new Request.BecomeCandidate(EPOCH),
        new Request.Leave(),
        new Request.ConfirmFromMemory(),
        new Request.Inquire(),
        new Request.ClaimRing(Long.MAX_VALUE),
        new Request.ExecuteCommand(
            new OperatorCommand.SwitchOver(Optional.of(SLAVE), Optional.empty())),
        new Request.ExecuteCommand(
            new OperatorCommand.SwitchOver(Optional.empty(), Optional.empty())),
        new Request.ExecuteCommand(new OperatorCommand.Pause()),
        new Request.ExecuteCommand(new OperatorCommand.Resume(false)),
        new Request.ExecuteCommand(new OperatorCommand.Failover(Optional.of(new Epoch(3)))),
        new Request.ExecuteCommand(new OperatorCommand.Reload()),
        new Request.ExecuteCommand(new OperatorCommand.Restart(SLAVE)),
        new Request.ExecuteCommand(
            new OperatorCommand.ForcePromotion(SLAVE, Set.of(MASTER), 468_000)),
        new Request.ExecuteCommand(new OperatorCommand.Add(member())),
        new Request.ExecuteCommand(new OperatorCommand.Remove(SLAVE)),
        new Request.ExecuteCommand(new OperatorCommand.Move(SLAVE, "10.0.0.9")),
        new Request.ExecuteCommand(new OperatorCommand.Reinitialize(SLAVE, true)),
        new Request.ExecuteCommand(new OperatorCommand.CancelClone(SLAVE)),
        new Request.ExecuteCommand(new OperatorCommand.CatchUp(SLAVE)),
        new Request.ExecuteCommand(new OperatorCommand.CheckUpgrade(SLAVE, 19, true)),
        new Request.ExecuteCommand(new OperatorCommand.Upgrade(19, 600_000)),
        new Request.ExecuteCommand(new OperatorCommand.UndoUpgrade(true)),
        new Request.ExecuteCommand(new OperatorCommand.FinishUpgrade()),
        new Request.ExecuteCommand(new OperatorCommand.Restore("7412345678901234567")),
        new Request.ExecuteCommand(new OperatorCommand.UndoRestore()),
        new Request.ExecuteCommand(new OperatorCommand.FinishRestore()),
        new Request.ShareSettings(clusterSettings()),
        new Request.CheckSetting("timing.lease", Optional.of("2s")),
        new Request.CheckSetting("timing.lease", Optional.empty()),
        new Request.DescribeSettings(""),
        new Request.ReportStatus(),
        new Request.ReportStatus(Optional.of(Suspect.ofFile("base/5/16384", 7))));
  }

  private static List<ClusterSetting> clusterSettings() {
    return List.of(
        new ClusterSetting("timing.lease", Optional.of("2s"), 1_900_000_000_000L, 0, SLAVE),
        new ClusterSetting("postgres.hba", Optional.empty(), 2, 1, MASTER));
  }

  static Stream<Answer> answers() {
    Stream<Answer> some =
        Stream.of(
            new Answer.HeartbeatAcked(EPOCH, Long.MAX_VALUE, 0),
            new Answer.VoteGranted(EPOCH, Optional.of(CLUSTER_STATE), Optional.of(RESIGNATION)),
            new Answer.VoteGranted(Epoch.NONE, Optional.empty(), Optional.empty()),
            new Answer.ClusterStateRecorded(EPOCH, 4),
            new Answer.Detached(EPOCH, COPY, new Position(2, new Lsn(-1))),
            new Answer.Detached(EPOCH, COPY, Position.NONE),
            new Answer.ConfirmsFromMemory(),
            new Answer.Noted(),
            new Answer.ResignationRecorded(EPOCH),
            new Answer.Known(
                true,
                true,
                EPOCH,
                Optional.of(CLUSTER_STATE),
                Optional.of(CRASH),
                1,
                Long.MAX_VALUE),
            new Answer.Known(false, false, Epoch.NONE, Optional.empty(), Optional.empty(), 0, 0),
            new Answer.Known(false, false, Epoch.NONE, Optional.empty(), Optional.empty(), 0, 0)
                .withToAdopt(Optional.of("7412345678901234567"))
                .withConfigured(List.of(MASTER, SLAVE))
                .withLeaseNanos(1_500_000_000L),
            new Answer.RingGranted(7),
            new Answer.Accepted("pg-master hands over"),
            new Answer.Declined("Umlaut ü and \"quotes\"", true),
            new Answer.SettingsRead(
                List.of(
                    new SettingChange(
                        SLAVE, "timing.lease", "2s", SettingChange.Result.NEEDS_NODE_RESTART, "")),
                Map.of("postgres.settings.work_mem", "8MB")),
            new Answer.SettingsRead(List.of(), Map.of()),
            new Answer.SettingsStored(clusterSettings()),
            new Answer.SettingsDescribed(List.of(SettingValue.notSet("pg-1", "timing.lease"))),
            new Answer.StatusReported(status()),
            new Answer.StatusReported(
                status(), Optional.of(new Suspect.Examined(Suspect.ofDatabase("app", 0), true))),
            new Answer.StatusReported(arbiter()));
    Stream<Answer> refusals =
        Arrays.stream(Refusal.values())
            .map(
                reason ->
                    new Answer.Refused(
                        EPOCH, Optional.of(CLUSTER_STATE), Optional.of(RESIGNATION), reason));
    return Stream.concat(some, refusals);
  }

  static MemberStatus status() {
    return new MemberStatus(
        MASTER,
        "primary",
        "accepts clients",
        EPOCH,
        Optional.of(CLUSTER_STATE),
        true,
        2,
        new Lsn(-1),
        COPY.id(),
        900,
        new MemberStatus.Fence("nftables", true, 1500, "", false),
        List.of(
            new MemberStatus.Standby(
                COPY.applicationName(), SLAVE, "streaming", new Lsn(1), Long.MAX_VALUE, 1200)),
        Set.of(SLAVE),
        Map.of(),
        "17.9",
        "remote_apply",
        Long.MAX_VALUE,
        "2026-12-20T15:04:05Z",
        List.of(
            new MemberStatus.Slot(
                "capture", "debezium at 10.0.0.5", 4096, MemberStatus.SlotState.FAILOVER)),
        "the disk is full",
        "",
        3_600_000,
        "pg-slave",
        PhaseCode.ACCEPTING_CLIENTS,
        List.of(Finding.warning(ProblemCode.DISK_ALMOST_FULL, "the disk is full", "enlarge it")),
        Optional.empty(),
        Optional.of(new NearMisses(3, 1, 2100, 0, 400, 300)),
        Optional.of(new CacheStatus(CacheStatus.WARMING, 7, 8192, 4096, 1024)),
        Optional.of(new LongerLease(4000, "many processes wait for a CPU")),
        false,
        Optional.of(
            new Wait(WaitReason.REPLAY, "pg-slave", "pg-slave waits", 3000, Optional.of(9000L))),
        Optional.of(new ReplayStatus(1L << 30, Optional.empty())),
        List.of(
            new SavedWalFolder("/data.kept/unconfirmed-2-0-3000100", Optional.of(4L)),
            new SavedWalFolder("/data.kept/timeline-3-0-4000100", Optional.empty())));
  }

  private static MemberStatus arbiter() {
    return MemberStatus.builder(new MemberId("arbiter"), "arbiter", PhaseCode.VOTING, "voting")
        .fence(new MemberStatus.Fence("", false, 0, "Umlaut ü and \"quotes\"", false))
        .build();
  }
}
