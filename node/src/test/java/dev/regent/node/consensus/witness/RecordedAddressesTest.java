package dev.regent.node.consensus.witness;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.regent.core.voter.Records;
import dev.regent.node.disk.LocalDisk;
import dev.regent.protocol.values.ClusterState;
import dev.regent.protocol.values.Member;
import dev.regent.protocol.values.MemberId;
import dev.regent.protocol.values.MemberList;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A cluster with a recorded member list moves to another network. */
class RecordedAddressesTest {
  @TempDir Path folder;

  private static Member member(MemberId name, String host, int priority) {
    return new Member(name, Member.Role.DATA, host, 7355, 7356, 5432, 8008, priority, true, false);
  }

  @Test
  void onlyTheAddressesChange() {
    MemberList before =
        new MemberList(
            List.of(member(Records.MASTER, "old-1", 5), member(Records.SLAVE, "old-2", 0)));
    ClusterState state = Records.full().clusterState().orElseThrow().readdressed(before);
    RecordFile file = new RecordFile(new LocalDisk(), folder);
    file.write(Records.full().withClusterState(state));
    MemberList configured = new MemberList(List.of(member(Records.MASTER, "new-1", 0)));
    Member moved = member(Records.MASTER, "new-1", 5);

    assertThatThrownBy(
            () -> RecordedAddresses.replace(folder, Records.CLUSTER, Records.SLAVE, configured))
        .hasMessageContaining("belongs to member arbiter");
    assertThat(RecordedAddresses.replace(folder, Records.CLUSTER, Records.ARBITER, configured))
        .containsExactly(moved);
    assertThat(new LocalRecord(folder).read())
        .contains(Records.full().withClusterState(state.readdressed(before.with(moved))));
    assertThat(RecordedAddresses.replace(folder, Records.CLUSTER, Records.ARBITER, configured))
        .isEmpty();
  }
}
