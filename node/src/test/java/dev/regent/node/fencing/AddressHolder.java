package dev.regent.node.fencing;

import java.util.List;

/** Holds a virtual IP in a network namespace, as a primary's node does. */
final class AddressHolder {
  private AddressHolder() {}

  /**
   * Renews an address until the process exits. The arguments are that address, an address of this
   * machine, and a neighbor's address.
   */
  public static void main(String[] arguments) throws InterruptedException {
    VirtualAddress address = new VirtualAddress(arguments[0], arguments[1], List.of(arguments[2]));
    while (true) {
      address.follow(true);
      Thread.sleep(250);
    }
  }
}
