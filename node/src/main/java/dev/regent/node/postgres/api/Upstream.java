package dev.regent.node.postgres.api;

import dev.regent.protocol.values.MemberId;

/**
 * Another member's PostgreSQL server. The local server may stream from it, or it may stream from
 * the local server.
 *
 * @param reservedPorts whether that server connects from reserved source ports (below 1024). If so,
 *     a connection from any other port of its machine counts as a client connection
 * @param remote whether that server is in another site
 */
public record Upstream(
    MemberId member, String host, int port, boolean reservedPorts, boolean remote) {
  /** Creates a server in the same site that connects from reserved ports. */
  public Upstream(MemberId member, String host, int port) {
    this(member, host, port, true, false);
  }
}
