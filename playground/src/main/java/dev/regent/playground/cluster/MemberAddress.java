package dev.regent.playground.cluster;

import dev.regent.protocol.FreePorts;
import java.util.ArrayList;
import java.util.List;

/** A member's name and ports. */
record MemberAddress(
    String name, boolean data, int port, int ringPort, int managementPort, int postgresPort) {
  private static final int PORTS_EACH = 4;

  /** Chooses the ports of an additional data member. */
  static MemberAddress additional(String name) {
    List<Integer> own = FreePorts.choose(PORTS_EACH);
    return new MemberAddress(name, true, own.get(0), own.get(1), own.get(2), own.get(3));
  }

  /**
   * Creates data members named {@code pg-1}, {@code pg-2} and so on, followed by {@code arbiter},
   * {@code arbiter-2} and so on.
   */
  static List<MemberAddress> of(int data, int arbiters) {
    int members = data + arbiters;
    List<Integer> ports = FreePorts.choose(members * PORTS_EACH);
    List<MemberAddress> addresses = new ArrayList<>();
    for (int i = 0; i < members; i++) {
      boolean holdsData = i < data;
      List<Integer> own = ports.subList(i * PORTS_EACH, (i + 1) * PORTS_EACH);
      int number = holdsData ? i + 1 : i - data + 1;
      String name = holdsData ? "pg-" + number : number == 1 ? "arbiter" : "arbiter-" + number;
      addresses.add(
          new MemberAddress(name, holdsData, own.get(0), own.get(1), own.get(2), own.get(3)));
    }
    return List.copyOf(addresses);
  }
}
