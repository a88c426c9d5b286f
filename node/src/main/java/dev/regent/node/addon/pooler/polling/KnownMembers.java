package dev.regent.node.addon.pooler.polling;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;

/**
 * The members to watch: the operator's list, corrected by the member list that the primary reports.
 * This is an immutable value.
 *
 * @param named the members that the operator has listed. The operator may use a different address
 *     for a member than the member itself reports
 * @param own maps the address at which the pooler reaches a member to the address that the member
 *     reports as its own
 * @param current all data members, as last reported by the primary; empty before the first report
 * @param candidates the members that standbys have reported. They are watched until the primary has
 *     reported, because the operator's list may lack the primary
 */
record KnownMembers(
    List<Endpoint> named,
    Map<Endpoint, Endpoint> own,
    List<Endpoint> current,
    List<Endpoint> candidates) {
  KnownMembers {
    named = List.copyOf(named);
    own = Map.copyOf(own);
    current = List.copyOf(current);
    candidates = List.copyOf(candidates);
  }

  /** Starts with the operator's list, which applies until the primary reports its own. */
  static KnownMembers of(List<Endpoint> named) {
    return new KnownMembers(named, Map.of(), List.of(), List.of());
  }

  /** Records the address that a member has reported for itself. */
  KnownMembers withOwnAddress(Endpoint member, Endpoint ownAddress) {
    if (ownAddress.equals(own.get(member))) {
      return this;
    }
    Map<Endpoint, Endpoint> more = new HashMap<>(own);
    more.put(member, ownAddress);
    return new KnownMembers(named, more, current, candidates);
  }

  /** Records the member list that the primary has reported. */
  KnownMembers withReported(List<Endpoint> members) {
    return members.isEmpty() || members.equals(current)
        ? this
        : new KnownMembers(named, own, members, List.of());
  }

  /** Records a standby's member list. It may be outdated, so it only adds members. */
  KnownMembers withCandidates(List<Endpoint> members) {
    if (!current.isEmpty()) {
      return this;
    }
    List<Endpoint> all = Stream.concat(candidates.stream(), members.stream()).distinct().toList();
    return new KnownMembers(named, own, current, all);
  }

  /**
   * Returns the members to poll, each of them once. A member that both the operator and the primary
   * list is polled at the address from the operator's list.
   */
  List<Endpoint> watched() {
    List<Endpoint> watched = new ArrayList<>(named);
    if (!current.isEmpty()) {
      watched.removeIf(member -> own.containsKey(member) && !current.contains(own.get(member)));
    }
    List<Endpoint> reached =
        watched.stream().map(member -> own.getOrDefault(member, member)).toList();
    Stream.concat(current.stream(), candidates.stream())
        .filter(member -> !reached.contains(member))
        .forEach(watched::add);
    return List.copyOf(watched);
  }
}
