package dev.regent.core.simulation.invariants;

import dev.regent.core.simulation.member.Member;
import dev.regent.core.simulation.model.Server;
import dev.regent.core.voter.SimulatedWitness;
import dev.regent.protocol.values.ClusterState;
import dev.regent.protocol.values.Epoch;
import dev.regent.protocol.values.MemberId;
import java.util.Optional;

/** S1: an epoch has one primary and one promotion, and a revision has one content. */
public final class OnePrimaryPerEpoch implements Invariant {
  @Override
  public void promoted(Server server, Epoch epoch, Overview all) {
    Optional<MemberId> before =
        all.history().promoted(epoch, server.me(), server.directory().flushed().timeline());
    if (before.isPresent()) {
      throw violated("%s promotes in epoch %s after %s", server.me(), epoch, before.get());
    }
  }

  @Override
  public void recorded(Member member, Overview all) {
    Optional<ClusterState> clusterState =
        member.record().flatMap(SimulatedWitness.OnDisk::clusterState);
    if (clusterState.isPresent()) {
      ClusterState known = all.history().recorded(clusterState.get(), member.me());
      if (!known.equals(clusterState.get())) {
        throw violated("two records of one revision: %s and %s", known, clusterState.get());
      }
    }
  }
}
