package dev.regent.core.decision.state;

import dev.regent.protocol.messages.Answer;
import dev.regent.protocol.values.ClusterState;
import dev.regent.protocol.values.Epoch;
import dev.regent.protocol.values.PromotionRecord;
import dev.regent.protocol.values.Resignation;
import io.soabase.recordbuilder.core.RecordBuilder;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * The newest information that this member has received from the records of all witnesses. Older
 * information never replaces newer information.
 *
 * @param clusterState the newest cluster state that any witness reported
 * @param promise the highest epoch that any witness reported to have promised
 * @param detached the highest epoch for which this member has detached
 * @param witnessed whether this member's own witness has a record
 * @param heardAt when this member's witness last acknowledged a heartbeat of the primary named in
 *     the cluster state
 * @param heardUnder the epoch of that heartbeat
 * @param lease the lease that this heartbeat asked for
 * @param grantedUntil when all leases of that epoch end, including longer ones from before a reload
 * @param skipsReplay whether that heartbeat said that {@code remote_apply} is suspended
 * @param resignedAt when this member learned of the newest resignation
 * @param contested the highest epoch for which two witnesses have named different primaries (S19)
 */
@RecordBuilder
public record WitnessKnowledge(
    Optional<ClusterState> clusterState,
    Epoch promise,
    Optional<Resignation> resignation,
    Epoch detached,
    boolean witnessed,
    Moment heardAt,
    Epoch heardUnder,
    Duration lease,
    Moment grantedUntil,
    boolean skipsReplay,
    Moment resignedAt,
    Epoch contested) {

  public static WitnessKnowledge none(Moment now) {
    return new WitnessKnowledge(
        Optional.empty(),
        Epoch.NONE,
        Optional.empty(),
        Epoch.NONE,
        false,
        now,
        Epoch.NONE,
        Duration.ZERO,
        now,
        false,
        now,
        Epoch.NONE);
  }

  public WitnessKnowledge merge(
      Epoch toldPromise,
      Optional<ClusterState> toldClusterState,
      Optional<Resignation> told,
      Moment now) {
    if (isForeign(toldClusterState)) {
      return this;
    }
    Optional<ClusterState> newest = ClusterState.newest(clusterState, toldClusterState);
    Optional<Resignation> last =
        Stream.concat(resignation.stream(), told.stream()).reduce(Resignation::newer);
    boolean newEpoch =
        !newest.map(ClusterState::epoch).equals(clusterState.map(ClusterState::epoch));
    return WitnessKnowledgeBuilder.from(this)
        .clusterState(newest)
        .promise(Epoch.max(promise, toldPromise))
        .resignation(last)
        .heardAt(newEpoch ? now : heardAt) // A new primary has one lease for its first heartbeat.
        .resignedAt(last.equals(resignation) ? resignedAt : now)
        .contested(
            toldClusterState.filter(this::isRival).map(ClusterState::epoch).orElse(contested))
        .build();
  }

  /**
   * Whether the reported state names another elected primary for the epoch of the known state. Only
   * restored witness records allow that (S1). The states must share a promotion of their
   * generation, because the first epoch of a cluster or of a generation begins without an election.
   */
  private boolean isRival(ClusterState told) {
    ClusterState known = clusterState.orElse(told);
    if (!known.epoch().equals(told.epoch()) || known.primary().equals(told.primary())) {
      return false;
    }
    // Regent 0.3.0 drops the flag "unverified".
    List<PromotionRecord> theirs =
        told.history().stream().map(PromotionRecord::asUnverified).toList();
    return known.history().stream()
        .filter(it -> it.epoch().generation() == told.epoch().generation())
        .anyMatch(it -> theirs.contains(it.asUnverified()));
  }

  /**
   * Whether the reported cluster state comes from another cluster that has the same name but a
   * different system identifier (S13). Such a cluster state is ignored.
   */
  public boolean isForeign(Optional<ClusterState> told) {
    return clusterState.isPresent() && told.filter(clusterState.get()::isForeignTo).isPresent();
  }

  /** The highest epoch that has had a primary, according to this vote. */
  static Epoch lastUsedEpoch(Answer.VoteGranted vote) {
    return Epoch.max(
        vote.clusterState().map(ClusterState::epoch).orElse(Epoch.NONE),
        vote.resignation().map(Resignation::epoch).orElse(Epoch.NONE));
  }

  public WitnessKnowledge witnessed(Epoch detachedUnder) {
    return WitnessKnowledgeBuilder.from(this)
        .detached(Epoch.max(detached, detachedUnder))
        .witnessed(true)
        .build();
  }

  public WitnessKnowledge heard(Event.HeartbeatHeard heartbeat, Moment now) {
    Epoch epoch = heartbeat.epoch();
    Moment until = now.plus(heartbeat.lease());
    return WitnessKnowledgeBuilder.from(this)
        .heardAt(now)
        .heardUnder(epoch)
        .lease(heartbeat.lease())
        .skipsReplay(heartbeat.skipsReplay())
        .grantedUntil(epoch.equals(heardUnder) ? Moment.later(grantedUntil, until) : until)
        .build();
  }

  /**
   * Whether this member's witness has acknowledged a heartbeat of this cluster state's primary
   * within the last lease period.
   */
  public boolean hears(ClusterState of, Moment now) {
    return heardUnder.equals(of.epoch()) && heardAt.isNewerThan(lease, now);
  }

  /**
   * Whether this member's witness has acknowledged a heartbeat of this cluster state's primary
   * within the last half of a lease period. If the last heartbeat is older, this member may soon
   * suspect that the primary has failed.
   */
  public boolean hearsInTime(ClusterState of, Moment now) {
    return hears(of, now.plus(Durations.fraction(lease, 1, 2)));
  }

  /**
   * The time at which the current primary's lease expires, as far as this member knows.
   *
   * @param own this member's configured lease, which is assumed until the first heartbeat of the
   *     current epoch arrives
   */
  public Moment leaseEnd(Duration own) {
    boolean isHeard = clusterState.filter(m -> m.epoch().equals(heardUnder)).isPresent();
    return heardAt.plus(isHeard ? lease : own);
  }
}
