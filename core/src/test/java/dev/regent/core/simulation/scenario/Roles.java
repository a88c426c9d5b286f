package dev.regent.core.simulation.scenario;

import dev.regent.core.decision.state.Phase;
import dev.regent.core.simulation.member.Member;
import dev.regent.core.simulation.member.Node;
import dev.regent.protocol.values.ClusterState;
import dev.regent.protocol.values.Copy;
import dev.regent.protocol.values.MemberList;
import java.util.List;
import java.util.Optional;

/**
 * Which member has which role in a scenario.
 *
 * @param primary the primary, with client access open
 * @param standby a standby of the in-sync set that streams
 * @param witness an arbiter, or another standby where there is none
 * @param rest all others
 */
record Roles(Member primary, Member standby, Member witness, List<Member> rest) {

  /** Assigns the roles. Returns empty unless all members are up and every standby is in sync. */
  static Optional<Roles> of(ScenarioCluster cluster) {
    Optional<ClusterState> clusterState = cluster.inForce();
    if (clusterState.isEmpty() || !cluster.members().stream().allMatch(Member::isUp)) {
      return Optional.empty();
    }
    Member primary = member(cluster, clusterState.get().primary().name());
    List<Member> standbys =
        clusterState.get().inSync().copies().stream()
            // The cluster state may still name a copy that a clone has just replaced.
            .filter(copy -> member(cluster, copy.member().name()).server().runsOn(copy))
            .map(Copy::member)
            .map(id -> member(cluster, id.name()))
            .filter(each -> each.server().isReceiving())
            .toList();
    MemberList all = primary.rules().memberList();
    long local =
        primary.rules().data().stream()
            .filter(each -> all.siteOf(each).equals(all.siteOf(primary.me())))
            .count();
    boolean redundant = standbys.size() == local - 1;
    if (!redundant || standbys.isEmpty() || !serves(primary)) {
      return Optional.empty();
    }
    Member standby = standbys.get(cluster.scheduler().random().nextInt(standbys.size()));
    List<Member> others =
        cluster.members().stream().filter(each -> each != primary && each != standby).toList();
    Member witness =
        others.stream()
            .filter(each -> each.rules().isArbiter())
            .findFirst()
            .orElseGet(others::getFirst);
    return Optional.of(
        new Roles(
            primary, standby, witness, others.stream().filter(each -> each != witness).toList()));
  }

  private static Member member(ScenarioCluster cluster, String name) {
    return cluster.members().stream()
        .filter(each -> each.me().name().equals(name))
        .findFirst()
        .orElseThrow();
  }

  private static boolean serves(Member primary) {
    Node node = primary.node();
    return node != null
        && node.state().phase() instanceof Phase.Primary phase
        && phase.access().permitted()
        && phase.update().isEmpty()
        && phase.renewal().isEmpty();
  }

  long lease() {
    return primary.rules().lease().toNanos();
  }

  /** Whether the in-sync set in force names a copy of that member. */
  static boolean isInSet(ScenarioCluster cluster, Member member) {
    return cluster.inForce().flatMap(m -> m.inSync().copyOf(member.me())).isPresent();
  }
}
