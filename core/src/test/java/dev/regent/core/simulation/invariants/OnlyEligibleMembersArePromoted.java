package dev.regent.core.simulation.invariants;

import dev.regent.core.simulation.model.Server;
import dev.regent.protocol.values.ClusterState;
import dev.regent.protocol.values.Copy;
import dev.regent.protocol.values.DatabaseSystem;
import dev.regent.protocol.values.Epoch;
import java.util.Collection;
import java.util.Optional;

/** S4: only a copy that was recorded, as the primary's or in the in-sync set, is promoted. */
public final class OnlyEligibleMembersArePromoted implements Invariant {
  @Override
  public void promoted(Server server, Epoch epoch, Overview all) {
    Optional<ClusterState> own = all.history().inForce();
    if (own.filter(m -> m.epoch().compareTo(epoch) >= 0 && m.primary().equals(server.me()))
            .isEmpty()
        && own.filter(m -> m.epoch().isAfter(epoch)).isEmpty()) {
      throw violated("%s promotes in epoch %s, in force is %s", server.me(), epoch, own);
    }
    Collection<ClusterState> bound = all.history().boundBefore(epoch);
    boolean eligible =
        bound.isEmpty()
            // A later epoch may be in force by the time that the promotion completes.
            || all.history().boundBefore(epoch.next()).stream()
                .anyMatch(m -> m.epoch().equals(epoch) && isUpgraded(server, m))
            || bound.stream()
                .anyMatch(
                    clusterState ->
                        wasPrimary(server, clusterState)
                            || isUpgraded(server, clusterState)
                            || OrderedPromotion.is(server, epoch, clusterState, all)
                            || clusterState.inSync().contains(server.directory().copy()));
    if (!eligible) {
      throw violated(
          "%s promotes in epoch %s, but none of %s names %s",
          server.me(), epoch, bound, server.directory().copy());
    }
  }

  /** The primary may switch to the upgraded copy as long as no client has used it. */
  private static boolean isUpgraded(Server server, ClusterState clusterState) {
    return clusterState
        .nextSystem()
        .flatMap(DatabaseSystem::primaryCopy)
        .filter(server.directory().copy()::equals)
        .isPresent();
  }

  /** The cluster state names no copy until the database exists. */
  private static boolean wasPrimary(Server server, ClusterState clusterState) {
    Optional<Copy> named = clusterState.primaryCopy();
    return clusterState.primary().equals(server.me())
        && named.map(server.directory().copy()::equals).orElse(clusterState.systemId().isEmpty());
  }
}
