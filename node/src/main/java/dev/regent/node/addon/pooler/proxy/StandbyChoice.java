package dev.regent.node.addon.pooler.proxy;

import dev.regent.node.addon.pooler.polling.Endpoint;
import dev.regent.node.runtime.BoundedMap;
import java.net.InetAddress;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.ThreadLocalRandom;

/**
 * Chooses the standby for a connection to the proxy's read port. A client address keeps its standby
 * while that standby accepts clients, because a client cancels a query over a second connection,
 * which must reach the same server.
 */
final class StandbyChoice {
  private static final int MAX_CLIENTS = 10_000;

  /** The standby of each client address, with the least recently used address first. */
  private final BoundedMap<InetAddress, Endpoint> chosen = new BoundedMap<>(MAX_CLIENTS);

  /** Returns one of the standbys, or empty if there are none. */
  synchronized Optional<Endpoint> choose(InetAddress client, List<Endpoint> standbys) {
    if (standbys.isEmpty()) {
      return Optional.empty();
    }
    Endpoint standby = chosen.get(client);
    if (standby == null || !standbys.contains(standby)) {
      standby = standbys.get(ThreadLocalRandom.current().nextInt(standbys.size()));
    }
    chosen.putLast(client, standby);
    return Optional.of(standby);
  }
}
