package dev.regent.core.voter;

import dev.regent.protocol.values.ClusterHash;
import dev.regent.protocol.values.ClusterState;
import dev.regent.protocol.values.Epoch;
import dev.regent.protocol.values.MemberId;
import dev.regent.protocol.values.Resignation;
import io.soabase.recordbuilder.core.RecordBuilder;
import java.util.Optional;

/**
 * The state that a witness keeps on disk.
 *
 * @param promise the promised epoch; requests with lower epochs are refused
 * @param votedFor the candidate that received the vote for the promised epoch
 * @param acknowledged the highest epoch whose heartbeats may have been acknowledged
 * @param leaseNanos the longest lease that the primary may hold; 0 if there was no heartbeat
 * @param detached the highest epoch for which this member has detached (S5)
 * @param ring the highest known number of a gossip ring
 * @param ringFounder the member that this witness allowed to create the gossip ring with that
 *     number
 */
@RecordBuilder
public record WitnessRecord(
    ClusterHash cluster,
    MemberId member,
    Epoch promise,
    Optional<MemberId> votedFor,
    Epoch acknowledged,
    long leaseNanos,
    Optional<ClusterState> clusterState,
    Optional<Resignation> resignation,
    Epoch detached,
    long ring,
    Optional<MemberId> ringFounder) {

  public static WitnessRecord empty(ClusterHash cluster, MemberId member) {
    return new WitnessRecord(
        cluster,
        member,
        Epoch.NONE,
        Optional.empty(),
        Epoch.NONE,
        0,
        Optional.empty(),
        Optional.empty(),
        Epoch.NONE,
        0,
        Optional.empty());
  }

  public WitnessRecord promising(Epoch epoch, Optional<MemberId> candidate) {
    return WitnessRecordBuilder.from(this).promise(epoch).votedFor(candidate).build();
  }

  /**
   * Notes that a heartbeat is acknowledged. Normally only the first heartbeat of an epoch changes
   * the record. From then on the witness refuses heartbeats of earlier epochs, so their leases
   * cannot be renewed (S10).
   */
  public WitnessRecord acknowledging(Epoch epoch, MemberId primary, long lease) {
    boolean raises = epoch.isAfter(promise);
    return WitnessRecordBuilder.from(this)
        .promise(Epoch.max(promise, epoch))
        .votedFor(raises ? Optional.of(primary) : votedFor)
        .acknowledged(Epoch.max(acknowledged, epoch))
        .leaseNanos(lease)
        .build();
  }

  /**
   * Records a cluster state. It also marks the epoch as acknowledged, so that the first heartbeat
   * needs no further disk write while clients are waiting.
   */
  public WitnessRecord recording(ClusterState next) {
    boolean raises = next.epoch().isAfter(promise);
    return WitnessRecordBuilder.from(this)
        .promise(Epoch.max(promise, next.epoch()))
        .votedFor(raises ? Optional.of(next.primary()) : votedFor)
        .acknowledged(Epoch.max(acknowledged, next.epoch()))
        .clusterState(Optional.of(next))
        .build();
  }

  public WitnessRecord withClusterState(ClusterState next) {
    return WitnessRecordBuilder.from(this).clusterState(Optional.of(next)).build();
  }

  public WitnessRecord resigned(Resignation next) {
    return WitnessRecordBuilder.from(this).resignation(Optional.of(next)).build();
  }

  public WitnessRecord detached(Epoch epoch) {
    return WitnessRecordBuilder.from(this).detached(Epoch.max(detached, epoch)).build();
  }

  public WitnessRecord ring(long number, Optional<MemberId> founder) {
    return WitnessRecordBuilder.from(this).ring(number).ringFounder(founder).build();
  }

  /** Whether the primary of that epoch, or of a later one, has resigned. */
  public boolean hasResigned(Epoch epoch) {
    return resignation.filter(r -> !epoch.isAfter(r.epoch())).isPresent();
  }
}
