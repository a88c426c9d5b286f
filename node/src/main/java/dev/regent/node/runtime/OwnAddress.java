package dev.regent.node.runtime;

import java.io.IOException;
import java.net.DatagramSocket;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.NetworkInterface;
import java.util.Optional;

/** Compares this member's configured address with the addresses of its machine. */
public final class OwnAddress {
  /** Any port will do, because it does not affect the route. */
  private static final int DISCARD_PORT = 9;

  private OwnAddress() {}

  /**
   * Returns the host if it is an IP address of one of this machine's network interfaces. A host
   * name is never returned, because it may resolve to another address on the other members.
   */
  public static Optional<InetAddress> of(String host) {
    if (!AddressBook.isAddress(host)) {
      return Optional.empty();
    }
    try {
      InetAddress address = InetAddress.getByName(host);
      return address.isLoopbackAddress()
              || address.isLinkLocalAddress()
              || NetworkInterface.getByInetAddress(address) == null
          ? Optional.empty()
          : Optional.of(address);
    } catch (IOException e) {
      return Optional.empty();
    }
  }

  /**
   * Returns the source address that the kernel chooses for a connection to the host; empty if there
   * is no route. No packet is sent to the host.
   */
  public static Optional<InetAddress> towards(String host) {
    try (DatagramSocket socket = new DatagramSocket()) {
      socket.connect(new InetSocketAddress(InetAddress.getByName(host), DISCARD_PORT));
      return Optional.of(socket.getLocalAddress()).filter(it -> !it.isAnyLocalAddress());
    } catch (IOException e) {
      return Optional.empty();
    }
  }
}
