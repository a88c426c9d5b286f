package dev.regent.protocol.messages;

import dev.regent.protocol.values.ClusterHash;
import dev.regent.protocol.values.MemberId;

/**
 * An answer as it is sent, with the nonce of the request.
 *
 * @param reservedPorts whether the sender marks its connections to other members' PostgreSQL, so
 *     that their fences can tell it from clients on its machine. The name is from Regent 0.4.0,
 *     whose mark is a source port from 512 to 1023
 * @param anyPort whether the sender's fence recognizes members without such a source port, as it
 *     does from 0.5.0 on
 */
public record Reply(
    ClusterHash cluster,
    MemberId from,
    long nonce,
    Answer answer,
    boolean reservedPorts,
    boolean anyPort)
    implements Wire {}
