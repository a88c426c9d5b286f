package dev.regent.node.postgres.values;

import dev.regent.node.runtime.AddressBook;
import dev.regent.protocol.values.MemberId;
import java.util.List;

/**
 * Another member's PostgreSQL server. The local server may stream from it, or it may stream from
 * the local server.
 *
 * @param marksConnections whether the fence can tell that server's connections from those of
 *     clients on its machine
 * @param remote whether that server is in another site
 */
public record Upstream(
    MemberId member, String host, int port, boolean marksConnections, boolean remote) {
  /** Creates a server in the same site that marks its connections. */
  public Upstream(MemberId member, String host, int port) {
    this(member, host, port, true, false);
  }

  /** Returns the last known IP addresses of the host, without waiting for a name server. */
  public List<String> addresses() {
    return AddressBook.ofProcess().of(host).texts();
  }
}
