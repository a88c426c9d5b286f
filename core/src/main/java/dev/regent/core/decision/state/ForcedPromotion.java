package dev.regent.core.decision.state;

import dev.regent.protocol.values.ClusterState;
import dev.regent.protocol.values.Epoch;
import dev.regent.protocol.values.MemberId;
import io.soabase.recordbuilder.core.RecordBuilder;
import java.util.Optional;
import java.util.Set;

/**
 * A forced promotion that this node has begun.
 *
 * @param last the cluster state that the promotion replaces
 * @param witnesses what was known about the old primary when the promotion began
 * @param off the members that the operator has confirmed to be powered off
 * @param loss which commits may be lost; empty until the fetched WAL has been replayed
 */
@RecordBuilder
public record ForcedPromotion(
    Epoch epoch,
    ClusterState last,
    WitnessKnowledge witnesses,
    Set<MemberId> off,
    Optional<String> loss)
    implements ForcedPromotionBuilder.With {}
