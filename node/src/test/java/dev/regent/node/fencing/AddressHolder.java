package dev.regent.node.fencing;

import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStreamReader;
import java.nio.charset.StandardCharsets;
import java.time.Duration;

/** Holds a virtual IP in a network namespace, as a primary's node does. */
final class AddressHolder {
  private AddressHolder() {}

  /**
   * The arguments are the virtual IP and an address of this machine. Each line of the input is a
   * lease in seconds, or 0 when clients are blocked.
   */
  public static void main(String[] arguments) throws IOException {
    VirtualAddress address = new VirtualAddress(arguments[0], arguments[1]);
    address.removeLeftover();
    BufferedReader input =
        new BufferedReader(new InputStreamReader(System.in, StandardCharsets.UTF_8));
    for (String line = input.readLine(); line != null; line = input.readLine()) {
      Duration lease = Duration.ofSeconds(Long.parseLong(line));
      address.leaseEndsAt(System.nanoTime() + lease.toNanos());
      address.follow(!lease.isZero());
    }
  }
}
