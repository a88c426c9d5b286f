package dev.regent.node.http.port;

import java.net.InetAddress;
import java.util.HashMap;
import java.util.Map;

/**
 * Limits open connections per address and in total. Loopback connections do not count towards the
 * total, so that remote clients cannot lock out an operator on this machine.
 */
final class OpenConnections {
  static final int MAX_PER_ADDRESS = 64;
  static final int MOST = 256;

  private final Map<InetAddress, Integer> open = new HashMap<>();
  private int remote;

  /** Admits a connection if the limits allow it. It counts until {@link #closed} is called. */
  synchronized boolean admit(InetAddress from) {
    boolean local = from.isLoopbackAddress();
    InetAddress network = Connection.network(from);
    if (open.getOrDefault(network, 0) >= MAX_PER_ADDRESS || (!local && remote >= MOST)) {
      return false;
    }
    open.merge(network, 1, Integer::sum);
    remote += local ? 0 : 1;
    return true;
  }

  synchronized void closed(InetAddress from) {
    open.computeIfPresent(Connection.network(from), (address, some) -> some == 1 ? null : some - 1);
    remote -= from.isLoopbackAddress() ? 0 : 1;
  }
}
