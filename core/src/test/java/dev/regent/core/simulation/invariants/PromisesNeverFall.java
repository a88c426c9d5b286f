package dev.regent.core.simulation.invariants;

import dev.regent.core.simulation.member.Member;
import dev.regent.core.voter.SimulatedWitness;
import dev.regent.protocol.values.ClusterState;
import dev.regent.protocol.values.Epoch;
import dev.regent.protocol.values.MemberId;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;

/** S2: a witness's promise and its stored revision never decrease. */
public final class PromisesNeverFall implements Invariant {
  private final Map<MemberId, SimulatedWitness.OnDisk> last = new HashMap<>();

  @Override
  public void recorded(Member member, Overview all) {
    SimulatedWitness.OnDisk record = member.record().orElseThrow();
    SimulatedWitness.OnDisk before = last.put(member.me(), record);
    if (before == null) {
      return;
    }
    Epoch promise = record.promise();
    if (before.promise().isAfter(promise)) {
      throw violated("%s promised %s, now %s", member.me(), before.promise(), promise);
    }
    Optional<ClusterState> clusterState = record.clusterState();
    boolean older =
        before
            .clusterState()
            .filter(m -> clusterState.isEmpty() || m.isNewerThan(clusterState.get()))
            .isPresent();
    if (older) {
      throw violated("%s had %s, now %s", member.me(), before.clusterState(), clusterState);
    }
  }

  /** The member's disk is lost, and its record with it. */
  public void forget(MemberId member) {
    last.remove(member);
  }
}
