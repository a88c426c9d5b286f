package dev.regent.core.simulation.invariants;

import dev.regent.core.simulation.member.Member;
import dev.regent.core.simulation.model.Timeline;
import dev.regent.protocol.values.ClusterState;
import dev.regent.protocol.values.Epoch;
import dev.regent.protocol.values.InSyncSet;
import dev.regent.protocol.values.MemberId;
import dev.regent.protocol.values.Voters;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;

/** What really happened: the cluster states that a majority recorded, and the timelines. */
public final class History {
  private static final MemberId NOBODY = new MemberId("nobody");

  private record Begun(Epoch epoch, Timeline timeline) {}

  private final TreeMap<ClusterState, Set<MemberId>> recordedBy = new TreeMap<>();
  private final Map<ClusterState, Set<MemberId>> confirmedBy = new HashMap<>();
  private final Map<ClusterState, Set<MemberId>> lostBy = new HashMap<>();
  private final Set<ClusterState> lostByAuthor = new HashSet<>();
  private final List<Begun> begun = new ArrayList<>();
  private final Map<Epoch, MemberId> promoted = new HashMap<>();
  private Optional<ClusterState> inForce = Optional.empty();
  private Epoch acknowledgedUnder = Epoch.NONE;
  private long acknowledged;

  /** Identifies cluster states by epoch and revision, and keeps the first content seen for each. */
  public ClusterState recorded(ClusterState clusterState, MemberId by) {
    Set<MemberId> all = recordedBy.computeIfAbsent(clusterState, first -> new HashSet<>());
    all.add(by);
    if (clusterState.voters().hasMajority(all)
        && inForce.filter(m -> !clusterState.isNewerThan(m)).isEmpty()) {
      inForce = Optional.of(clusterState);
    }
    return recordedBy.floorKey(clusterState);
  }

  /**
   * Notes that the author has received this member's acknowledgement. It counts even if the member
   * has lost its record since.
   */
  public void confirmed(ClusterState clusterState, MemberId by) {
    confirmedBy.computeIfAbsent(clusterState, first -> new HashSet<>()).add(by);
    if (lostBy.getOrDefault(clusterState, Set.of()).contains(by)) {
      var unused = recorded(clusterState, by);
    }
  }

  /**
   * A member's record is lost. Revisions that a majority had until then stay in force, and
   * acknowledgements that their author has received still count, because the member does not reply
   * until that author has informed it again (S2). A copy of an older revision that arrives later
   * does not form a majority with the lost one.
   */
  public void forgotten(MemberId by) {
    recordedBy.forEach(
        (clusterState, all) -> {
          if (clusterState.primary().equals(by) && all.equals(Set.of(by))) {
            lostByAuthor.add(clusterState);
          }
          boolean counts = confirmedBy.getOrDefault(clusterState, Set.of()).contains(by);
          if (!counts && !clusterState.voters().hasMajority(all) && all.remove(by)) {
            lostBy.computeIfAbsent(clusterState, first -> new HashSet<>()).add(by);
          }
        });
  }

  /**
   * Whether the member has lost its record with a revision of its own that has reached another
   * member since.
   */
  public boolean hasLostOwnRevision(MemberId member) {
    return lostByAuthor.stream()
        .filter(it -> it.primary().equals(member))
        .flatMap(it -> recordedBy.getOrDefault(it, Set.of()).stream())
        .anyMatch(holder -> !holder.equals(member));
  }

  /** Records were restored from snapshots, so that only what is on the disks now counts. */
  public void reverted(List<Member> members) {
    recordedBy.clear();
    confirmedBy.clear();
    lostBy.clear();
    inForce = Optional.empty();
    for (Member member : members) {
      member.record().flatMap(it -> it.clusterState()).ifPresent(it -> recorded(it, member.me()));
    }
  }

  /** The newest cluster state that a majority has ever had on disk. */
  public Optional<ClusterState> inForce() {
    return inForce;
  }

  /** Whether no member has a newer cluster state than the one in force. */
  public boolean isSettled() {
    return inForce.filter(m -> m.equals(recordedBy.lastKey())).isPresent();
  }

  /**
   * The cluster states of earlier epochs that may have been in force at that epoch's election: the
   * newest that a majority had, and every newer one that any member had.
   */
  public Collection<ClusterState> boundBefore(Epoch epoch) {
    ClusterState first =
        ClusterState.founding(NOBODY, Voters.of(List.of(NOBODY)))
            .succeededBy(epoch, NOBODY, InSyncSet.EMPTY);
    List<ClusterState> bound = new ArrayList<>();
    for (var each : recordedBy.headMap(first, false).descendingMap().entrySet()) {
      bound.add(each.getKey());
      if (each.getKey().voters().hasMajority(each.getValue())) {
        break;
      }
    }
    return bound;
  }

  /** Returns the timelines that began in a lower epoch. A promotion may complete late. */
  public List<Timeline> timelinesBefore(Epoch epoch) {
    return begun.stream().filter(each -> epoch.isAfter(each.epoch())).map(Begun::timeline).toList();
  }

  /** The timelines that were begun under a higher epoch. */
  public List<Timeline> timelinesAfter(Epoch epoch) {
    return begun.stream().filter(each -> each.epoch().isAfter(epoch)).map(Begun::timeline).toList();
  }

  /** The member that was already promoted in that epoch, if any. */
  public Optional<MemberId> promoted(Epoch epoch, MemberId member, Timeline timeline) {
    begun.add(new Begun(epoch, timeline));
    return Optional.ofNullable(promoted.put(epoch, member));
  }

  public void acknowledged(Epoch under) {
    acknowledgedUnder = Epoch.max(acknowledgedUnder, under);
    acknowledged++;
  }

  /** The newest epoch under which a write was acknowledged. */
  public Epoch acknowledgedUnder() {
    return acknowledgedUnder;
  }

  public long acknowledged() {
    return acknowledged;
  }
}
