package dev.regent.node.network.gossip;

import dev.regent.node.network.pekko.ReachabilityTable.Missing;
import dev.regent.protocol.values.MemberId;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Collectors;
import org.apache.pekko.cluster.MemberStatus;
import org.apache.pekko.cluster.UniqueAddress;

/**
 * The state of the gossip ring as this node sees it. An incarnation is one run of a member's {@link
 * RingSystem}, the actor system for gossip. A member gets a new incarnation each time that actor
 * system restarts.
 *
 * @param self this node's incarnation
 * @param statuses the status of every incarnation in the ring
 * @param missing which incarnations each failure detector considers unreachable
 */
record GossipView(
    UniqueAddress self, Map<UniqueAddress, MemberStatus> statuses, Set<Missing> missing) {

  GossipView {
    statuses = Map.copyOf(statuses);
    missing = Set.copyOf(missing);
  }

  static GossipView empty(UniqueAddress self) {
    return new GossipView(self, Map.of(), Set.of());
  }

  GossipView with(UniqueAddress incarnation, MemberStatus status) {
    Map<UniqueAddress, MemberStatus> next = new HashMap<>(statuses);
    if (status.equals(MemberStatus.removed())) {
      next.remove(incarnation);
    } else {
      next.put(incarnation, status);
    }
    return new GossipView(self, next, missing);
  }

  GossipView with(Set<Missing> observations) {
    return new GossipView(self, statuses, observations);
  }

  /** Whether a ring has accepted this node, even if it is not up yet. */
  boolean hasJoined() {
    return statuses.containsKey(self);
  }

  boolean isUp() {
    return isUp(self);
  }

  private boolean isUp(UniqueAddress incarnation) {
    return Optional.ofNullable(statuses.get(incarnation))
        .filter(s -> s.equals(MemberStatus.up()) || s.equals(MemberStatus.weaklyUp()))
        .isPresent();
  }

  /**
   * Whether an incarnation is marked as down but is still in the ring. Pekko does this to the old
   * incarnation of a restarted member, and admits the new one only after it has removed the old.
   */
  boolean isRemovalPending() {
    return statuses.containsValue(MemberStatus.down());
  }

  boolean isMissing(UniqueAddress observer, UniqueAddress subject) {
    return missing.contains(new Missing(observer, subject));
  }

  /** Returns the incarnations that are up and that this node can reach, including its own. */
  Set<UniqueAddress> heard() {
    return statuses.keySet().stream()
        .filter(incarnation -> isUp(incarnation) && !isMissing(self, incarnation))
        .collect(Collectors.toUnmodifiableSet());
  }

  /** Returns the members that have a reachable incarnation. */
  Set<MemberId> reached(RingMembers ringMembers) {
    return heard().stream()
        .flatMap(incarnation -> ringMembers.at(incarnation.address()).stream())
        .collect(Collectors.toUnmodifiableSet());
  }

  /**
   * Returns the members that this node's failure detector has lost contact with. A member stays in
   * this set until one of its incarnations is up and reachable again. It stays even if gossip marks
   * it as down or removes it in the meantime. A member that leaves the ring gracefully is never
   * added to the set.
   *
   * @param before the previous result of this method
   */
  Set<MemberId> lost(Set<MemberId> before, RingMembers ringMembers) {
    Set<MemberId> lost = new TreeSet<>(before);
    missing.stream()
        .filter(one -> one.observer().equals(self) && statuses.containsKey(one.subject()))
        .flatMap(one -> ringMembers.at(one.subject().address()).stream())
        .forEach(lost::add);
    lost.removeAll(reached(ringMembers));
    lost.retainAll(ringMembers.members());
    lost.remove(ringMembers.me());
    return Set.copyOf(lost);
  }

  /**
   * Returns the incarnations that neither this node nor any of its reachable peers can reach. A
   * single failed network link therefore does not put an incarnation in this set.
   */
  Set<UniqueAddress> unheard() {
    Set<UniqueAddress> observers = heard();
    Set<UniqueAddress> unheard = new HashSet<>(statuses.keySet());
    unheard.removeIf(
        subject ->
            MemberStatus.down().equals(statuses.get(subject))
                || !observers.stream().allMatch(observer -> isMissing(observer, subject)));
    return observers.isEmpty() ? Set.of() : unheard;
  }
}
