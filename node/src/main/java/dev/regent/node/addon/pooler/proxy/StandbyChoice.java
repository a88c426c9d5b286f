package dev.regent.node.addon.pooler.proxy;

import dev.regent.node.addon.pooler.polling.Endpoint;
import java.net.InetAddress;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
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
  private final Map<InetAddress, Endpoint> chosen = new LinkedHashMap<>();

  /** Returns one of the standbys, or empty if there are none. */
  synchronized Optional<Endpoint> choose(InetAddress client, List<Endpoint> standbys) {
    if (standbys.isEmpty()) {
      return Optional.empty();
    }
    Endpoint standby = chosen.remove(client);
    if (standby == null || !standbys.contains(standby)) {
      standby = standbys.get(ThreadLocalRandom.current().nextInt(standbys.size()));
    }
    chosen.put(client, standby);
    if (chosen.size() > MAX_CLIENTS) {
      chosen.remove(chosen.keySet().iterator().next());
    }
    return Optional.of(standby);
  }
}
