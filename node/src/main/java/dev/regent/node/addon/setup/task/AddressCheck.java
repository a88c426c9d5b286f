package dev.regent.node.addon.setup.task;

import dev.regent.node.addon.setup.host.Host;
import dev.regent.node.addon.setup.host.Network;
import dev.regent.node.addon.setup.host.SetupException;
import dev.regent.node.runtime.AddressBook;
import java.io.IOException;
import java.util.Collections;
import java.util.List;

/**
 * Checks that the other members can reach this machine at a member's configured host. Behind NAT
 * only they can prove it, which {@link PeerChecks} asks them to do.
 */
record AddressCheck(Host host) {
  /**
   * Throws if the host certainly belongs to another machine.
   *
   * @param all the hosts of all members
   * @param port a port of the member's node
   * @return the host at which this machine reaches itself
   */
  String run(String configured, List<String> all, int port) throws IOException {
    Network network = host.network();
    List<String> resolved = network.resolve(configured);
    if (resolved.isEmpty()) {
      throw new SetupException(
          "the host name %s cannot be resolved: add it to DNS, or to /etc/hosts on every member",
          configured);
    }
    if (!Collections.disjoint(resolved, network.addresses())) {
      return configured;
    }
    if (isOwnName(configured, resolved)) {
      host.say(
          "%s resolves to %s here, as /etc/hosts says. On the other members, it must resolve to an"
              + " address of this machine.",
          configured, resolved.getFirst());
      return configured;
    }
    String title =
        AddressBook.isAddress(configured)
            ? configured
            : "%s (%s)".formatted(configured, String.join(", ", resolved));
    if (network.isNeighbor(resolved.getFirst())
        || hasAnyOf(all)
        || network.answers(configured, port)) {
      throw new SetupException(
          "%s is not an address of this machine, which has %s: check that you used this machine's"
              + " address and bundle",
          title, String.join(" ", network.addresses()));
    }
    host.say(
        "%s is not an address of this machine, so NAT must forward it to %s. The other members will"
            + " test that.",
        title, String.join(" or ", network.addresses()));
    return "localhost";
  }

  private boolean hasAnyOf(List<String> hosts) throws IOException {
    for (String each : hosts) {
      List<String> resolved = host.network().resolve(each);
      if (isOwnName(each, resolved)
          || !Collections.disjoint(resolved, host.network().addresses())) {
        return true;
      }
    }
    return false;
  }

  /** Debian's installer maps the machine's name to 127.0.1.1. */
  private static boolean isOwnName(String name, List<String> resolved) {
    return !AddressBook.isAddress(name)
        && !name.equalsIgnoreCase("localhost")
        && resolved.stream().anyMatch(Network::isLoopback);
  }
}
