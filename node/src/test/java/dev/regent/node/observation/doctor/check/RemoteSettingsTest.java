package dev.regent.node.observation.doctor.check;

import static org.assertj.core.api.Assertions.assertThat;

import dev.regent.node.network.gossip.CurrentMembers;
import dev.regent.node.observation.status.Statuses;
import java.util.Map;
import org.junit.jupiter.api.Test;

class RemoteSettingsTest {
  private static final String DELAY = "replication.delay.s";
  private static final String UPSTREAM = "replication.upstream.s";

  private final CurrentMembers members = Statuses.currentMembers(Statuses.settings(7626));

  @Test
  void remoteSettingsInASingleSiteAreReportedAsIneffective() {
    assertThat(new RemoteSettings(() -> Map.of(DELAY, "1h"), members).findings())
        .extracting("problem")
        .containsExactly(DELAY + " has no effect: it is in the same site as all other members");
  }

  @Test
  void aSettingThatNamesNoDataMemberIsReported() {
    members.setMembers(
        members.memberList().with(members.memberList().member(Statuses.S).orElseThrow().in("b")));
    assertThat(
            new RemoteSettings(() -> Map.of(DELAY, "1h", UPSTREAM, "archive"), members).findings())
        .isEmpty();
    assertThat(
            new RemoteSettings(() -> Map.of("replication.delay.a", "1h", UPSTREAM, "x"), members)
                .findings())
        .extracting("problem")
        .containsExactly(
            "replication.delay.a has no effect: there is no data member named a",
            UPSTREAM + " has no effect: there is no data member named x");
  }
}
