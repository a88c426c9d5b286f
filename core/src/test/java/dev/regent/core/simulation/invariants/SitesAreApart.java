package dev.regent.core.simulation.invariants;

import dev.regent.core.simulation.member.Member;
import dev.regent.core.simulation.model.Server;
import dev.regent.protocol.values.ClusterState;
import dev.regent.protocol.values.Copy;
import dev.regent.protocol.values.Epoch;
import dev.regent.protocol.values.InSyncSet;
import dev.regent.protocol.values.MemberId;
import dev.regent.protocol.values.MemberList;
import java.util.Collection;
import java.util.HashSet;
import java.util.Optional;
import java.util.Set;

/**
 * A member outside the primary's site is never in sync, is promoted only by an operator's command,
 * and votes only after a member of its site has been primary.
 */
public final class SitesAreApart implements Invariant {
  private final Set<String> promoted = new HashSet<>();

  /** An operator's rollback makes these sets current again, in whichever site they are. */
  private final Set<InSyncSet> kept = new HashSet<>();

  @Override
  public void recorded(Member member, Overview all) {
    Optional<ClusterState> recorded = member.record().flatMap(it -> it.clusterState());
    if (recorded.isEmpty()) {
      return;
    }
    ClusterState clusterState = recorded.get();
    MemberList members = member.rules().memberList();
    String site = members.siteOf(clusterState.primary());
    promoted.add(site);
    clusterState.formerSystem().ifPresent(former -> kept.add(former.inSync()));
    for (Copy copy : clusterState.inSync().copies()) {
      if (!members.siteOf(copy.member()).equals(site) && !kept.contains(clusterState.inSync())) {
        throw violated("%s is in sync with a primary in another site: %s", copy, clusterState);
      }
    }
    for (MemberId voter : clusterState.voters().members()) {
      if (!promoted.contains(members.siteOf(voter))) {
        throw violated("%s votes, and its site never had a primary: %s", voter, clusterState);
      }
    }
  }

  @Override
  public void promoted(Server server, Epoch epoch, Overview all) {
    MemberList members = all.members().getFirst().rules().memberList();
    Collection<ClusterState> bound = all.history().boundBefore(epoch);
    boolean stays =
        bound.isEmpty()
            || bound.stream()
                .anyMatch(
                    before ->
                        members.siteOf(server.me()).equals(members.siteOf(before.primary()))
                            || (!before.inSync().isEmpty() && kept.contains(before.inSync()))
                            || OrderedPromotion.is(server, epoch, before, all));
    if (!stays) {
      throw violated("%s is promoted in epoch %s after %s", server.me(), epoch, bound);
    }
  }
}
