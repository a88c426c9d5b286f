package dev.regent.node.observation.status;

import com.fasterxml.jackson.databind.node.ObjectNode;
import com.typesafe.config.Config;
import com.typesafe.config.ConfigFactory;
import dev.regent.node.network.gossip.CurrentMembers;
import dev.regent.node.settings.NodeSettings;
import dev.regent.node.settings.SettingsReader;
import dev.regent.protocol.messages.MemberStatus;
import dev.regent.protocol.messages.MemberStatus.Fence;
import dev.regent.protocol.messages.MemberStatus.Standby;
import dev.regent.protocol.status.ClusterStatus;
import dev.regent.protocol.status.PhaseCode;
import dev.regent.protocol.values.ClusterState;
import dev.regent.protocol.values.Copy;
import dev.regent.protocol.values.Epoch;
import dev.regent.protocol.values.InSyncSet;
import dev.regent.protocol.values.Lsn;
import dev.regent.protocol.values.MemberId;
import dev.regent.protocol.values.PromotionRecord;
import dev.regent.protocol.values.Voters;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/** A healthy cluster: primary P, its standby S in sync, arbiter A. */
public final class Statuses {
  public static final MemberId P = new MemberId("p");
  public static final MemberId S = new MemberId("s");
  public static final MemberId A = new MemberId("a");
  public static final String COPY_OF_P = "00000000000000aa";
  public static final String COPY_OF_S = "00000000000000bb";
  public static final ClusterState CLUSTER_STATE =
      new ClusterState(
          new Epoch(2),
          3,
          P,
          Optional.of(new Copy(P, COPY_OF_P)),
          InSyncSet.of(List.of(new Copy(S, COPY_OF_S)), 1),
          Optional.of("7000000000000000001"),
          List.of(new PromotionRecord(new Epoch(2), P, 2, Lsn.parse("0/3000000"))),
          false,
          Voters.of(List.of(P, S, A)),
          Optional.empty(),
          Optional.empty());

  private Statuses() {}

  public static NodeSettings settings(int managementPort) {
    return SettingsReader.read(config(managementPort));
  }

  public static Config config(int managementPort) {
    return ConfigFactory.parseString(
            """
            regent.member = p
            regent.management.host = 127.0.0.1
            regent.members = [
              {name = p, role = data, host = 127.0.0.1, management-port = %d, published = "localhost:5432"}
              {name = s, role = data, host = 127.0.0.2, published = "localhost:15432"}
              {name = a, role = arbiter, host = 127.0.0.3}
            ]
            """
                .formatted(managementPort))
        .withFallback(ConfigFactory.defaultReferenceUnresolved())
        .resolve();
  }

  /** Returns answers that do not say how long the other members have been unreachable. */
  public static Answers answers(List<MemberStatus> answers) {
    return new Answers(answers, Map.of(), Map.of());
  }

  /** Combines the members' answers into a cluster status. */
  public static ClusterStatus status(MemberStatus... answers) {
    return StatusDocument.of(
        settings(7626), currentMembers(settings(7626)), answers(List.of(answers)));
  }

  /** Returns the JSON that {@code /regent/status} would serve. */
  public static ObjectNode document(MemberStatus... answers) {
    return StatusDocument.json(status(answers));
  }

  /** Returns the configured members. */
  public static CurrentMembers currentMembers(NodeSettings settings) {
    return new CurrentMembers(settings.me(), settings.memberList());
  }

  public static MemberStatus primary(boolean ready) {
    return MemberStatus.builder(P, "primary", PhaseCode.ACCEPTING_CLIENTS, "leading")
        .promise(new Epoch(2))
        .clusterState(Optional.of(CLUSTER_STATE))
        .ready(ready)
        .timeline(2)
        .lsn(Lsn.parse("0/3000148"))
        .copy(COPY_OF_P)
        .leaseLeftMillis(840)
        .fence(new Fence("nftables", ready, 2000, "clients of this host", false))
        .standbys(
            List.of(
                new Standby(S + "_" + COPY_OF_S, S, "streaming", Lsn.parse("0/3000100"), 72, 1400)))
        .postgres("17.9")
        .synchronousCommit("remote_apply")
        .starts(1)
        .lastBackup("2026-12-20T15:04:05Z")
        .build();
  }

  public static MemberStatus standby(String copy) {
    return MemberStatus.builder(S, "standby", PhaseCode.FOLLOWING, "following p")
        .promise(new Epoch(2))
        .clusterState(Optional.of(CLUSTER_STATE))
        .ready(true)
        .timeline(2)
        .lsn(Lsn.parse("0/3000100"))
        .copy(copy)
        .fence(new Fence("nftables", false, 5000, "clients of this host", false))
        .postgres("17.9")
        .synchronousCommit("remote_apply")
        .starts(1)
        .build();
  }

  /** Returns an arbiter that knows an older cluster state than the other members. */
  public static MemberStatus arbiter() {
    return MemberStatus.builder(A, "arbiter", PhaseCode.VOTING, "voting")
        .promise(new Epoch(2))
        .clusterState(Optional.of(ClusterState.founding(S, CLUSTER_STATE.voters())))
        .ready(true)
        .fence(new Fence("none", false, 0, "", false))
        .build();
  }
}
