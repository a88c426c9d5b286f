package dev.regent.node.consensus.witness;

import dev.regent.protocol.values.ClusterHash;
import dev.regent.protocol.values.MemberId;
import java.time.Duration;
import java.util.List;
import java.util.Optional;

/**
 * The member that a witness belongs to.
 *
 * @param configured every configured member, in order
 * @param holdsData whether the node found a data directory when it started
 * @param toAdopt the system identifier of a database that is to be adopted
 */
public record WitnessIdentity(
    ClusterHash cluster,
    MemberId me,
    List<MemberId> configured,
    boolean holdsData,
    Optional<String> toAdopt,
    Duration lease,
    DurableRecord record) {}
