package dev.regent.protocol.messages;

import dev.regent.protocol.values.ClusterHash;
import dev.regent.protocol.values.MemberId;

/**
 * An answer as it is sent, with the nonce of the request.
 *
 * @param reservedPorts whether the sender's PostgreSQL connects from reserved source ports (512 to
 *     1023); false if the sender runs a version of Regent without this feature
 */
public record Reply(
    ClusterHash cluster, MemberId from, long nonce, Answer answer, boolean reservedPorts)
    implements Wire {}
