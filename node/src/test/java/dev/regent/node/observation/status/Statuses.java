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
import java.util.Set;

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
    return new MemberStatus(
        P,
        "primary",
        "leading",
        new Epoch(2),
        Optional.of(CLUSTER_STATE),
        ready,
        2,
        Lsn.parse("0/3000148"),
        COPY_OF_P,
        840,
        new Fence("nftables", ready, 2000, "clients of this host", false),
        List.of(new Standby(S + "_" + COPY_OF_S, S, "streaming", Lsn.parse("0/3000100"), 72, 1400)),
        Set.of(),
        Map.of(),
        "17.9",
        "remote_apply",
        1,
        "2026-12-20T15:04:05Z",
        List.of(),
        "",
        "",
        0,
        "",
        PhaseCode.ACCEPTING_CLIENTS,
        List.of(),
        Optional.empty(),
        Optional.empty(),
        Optional.empty(),
        Optional.empty(),
        false,
        Optional.empty(),
        Optional.empty(),
        List.of());
  }

  public static MemberStatus standby(String copy) {
    return new MemberStatus(
        S,
        "standby",
        "following p",
        new Epoch(2),
        Optional.of(CLUSTER_STATE),
        true,
        2,
        Lsn.parse("0/3000100"),
        copy,
        0,
        new Fence("nftables", false, 5000, "clients of this host", false),
        List.of(),
        Set.of(),
        Map.of(),
        "17.9",
        "remote_apply",
        1,
        "",
        List.of(),
        "",
        "",
        0,
        "",
        PhaseCode.FOLLOWING,
        List.of(),
        Optional.empty(),
        Optional.empty(),
        Optional.empty(),
        Optional.empty(),
        false,
        Optional.empty(),
        Optional.empty(),
        List.of());
  }

  /** Returns an arbiter that knows an older cluster state than the other members. */
  public static MemberStatus arbiter() {
    return new MemberStatus(
        A,
        "arbiter",
        "voting",
        new Epoch(2),
        Optional.of(ClusterState.founding(S, CLUSTER_STATE.voters())),
        true,
        0,
        Lsn.ZERO,
        "",
        0,
        new Fence("none", false, 0, "", false),
        List.of(),
        Set.of(),
        Map.of(),
        "",
        "",
        0,
        "",
        List.of(),
        "",
        "",
        0,
        "",
        PhaseCode.VOTING,
        List.of(),
        Optional.empty(),
        Optional.empty(),
        Optional.empty(),
        Optional.empty(),
        false,
        Optional.empty(),
        Optional.empty(),
        List.of());
  }
}
