package dev.regent.node.consensus.witness;

import dev.regent.core.voter.WitnessRecord;
import dev.regent.node.disk.LocalDisk;
import dev.regent.protocol.values.ClusterHash;
import dev.regent.protocol.values.ClusterState;
import dev.regent.protocol.values.Member;
import dev.regent.protocol.values.MemberId;
import dev.regent.protocol.values.MemberList;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;

/**
 * Replaces the members' addresses in the witness record of a stopped member. Normally the primary
 * changes the member list. If all members have moved to new addresses, however, they cannot reach
 * each other to elect a primary.
 */
public final class RecordedAddresses {
  private RecordedAddresses() {}

  /**
   * Whether the folder has this member's witness record, with a cluster state.
   *
   * @throws IllegalStateException if the record cannot be used or belongs to another member
   */
  public static boolean exist(Path folder, ClusterHash cluster, MemberId me) {
    return find(folder, cluster, me).flatMap(WitnessRecord::clusterState).isPresent();
  }

  private static Optional<WitnessRecord> find(Path folder, ClusterHash cluster, MemberId me) {
    return new RecordStore(new LocalRecord(folder), cluster, me, error -> {}).find();
  }

  /**
   * Gives each member in the record's member list the address that it has in the configuration.
   * Votes, epochs and the members' other properties stay as they are. The node must not be running.
   *
   * @return the members whose addresses have changed
   * @throws IllegalStateException if the record cannot be used or belongs to another member
   */
  public static List<Member> replace(
      Path folder, ClusterHash cluster, MemberId me, MemberList configured) {
    Optional<WitnessRecord> record = find(folder, cluster, me);
    Optional<ClusterState> state = record.flatMap(WitnessRecord::clusterState);
    List<Member> recorded =
        state.flatMap(ClusterState::memberList).map(MemberList::members).orElse(List.of());
    List<Member> moved =
        recorded.stream()
            .map(old -> configured.member(old.name()).map(old::withAddressOf).orElse(old))
            .toList();
    if (!moved.equals(recorded)) {
      ClusterState next = state.orElseThrow().readdressed(new MemberList(moved));
      new RecordFile(new LocalDisk(), folder).write(record.orElseThrow().withClusterState(next));
    }
    return moved.stream().filter(member -> !recorded.contains(member)).toList();
  }
}
