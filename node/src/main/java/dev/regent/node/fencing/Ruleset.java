package dev.regent.node.fencing;

import java.util.List;
import java.util.Optional;
import java.util.regex.Pattern;

/**
 * The fence's nftables table, and the batches that change it, as text for {@code nft}.
 *
 * <p>The rules ignore the state of a connection, so that established sessions are blocked too. They
 * also apply to the loopback interface, because a connection pooler may connect from there. Each
 * cluster on a machine has its own table.
 *
 * <p>Applications may run on the members' machines too. So members are recognized by reserved
 * source ports, which ordinary applications cannot use: PostgreSQL connects to {@link #entrance},
 * and the local kernel translates that to the server's port and to a reserved source port.
 */
final class Ruleset {
  private static final String OWNED =
      """
      destroy table inet regent_PORT
      table inet regent_PORT {
        flags owner, persist
      """;

  private static final String WITHOUT_OWNER =
      """
      table inet regent_PORT
      delete table inet regent_PORT
      table inet regent_PORT {
      """;

  private static final Pattern CHANGING_SET =
      Pattern.compile(
          "(set (?:lease|may_open|readers|detached4|detached6) \\{[^}]*?)elements = \\{[^}]*\\}\\s*");

  private static final String RESERVED_PORTS =
      """
        chain to_members {
          type nat hook output priority -100; policy accept;
          ip daddr @peers4 tcp dport ENTRANCE dnat to :PORT
          ip6 daddr @peers6 tcp dport ENTRANCE dnat to :PORT
        }
        chain from_reserved_port {
          type nat hook postrouting priority 100; policy accept;
          tcp dport PORT ct original proto-dst ENTRANCE snat to :512-1023
        }
      """;

  /**
   * The rules for the additional port that reaches PostgreSQL only while there is a lease. They
   * match local addresses only, because this machine may also route traffic to other hosts.
   */
  private static final String PRIMARY_PORT =
      """
        chain to_primary {
          type nat hook prerouting priority -100; policy accept;
          fib daddr type local tcp dport OPEN_ON_PRIMARY tcp dport @lease redirect to :PORT
        }
        chain to_primary_here {
          type nat hook output priority -100; policy accept;
          fib daddr type local tcp dport OPEN_ON_PRIMARY tcp dport @lease redirect to :PORT
        }
      """;

  private final int port;
  private final int primaryPort;

  /**
   * Creates the rules for one server.
   *
   * @param primaryPort an additional port that is open on the primary only; 0 for none
   */
  Ruleset(int port, int primaryPort) {
    this.port = port;
    this.primaryPort = primaryPort;
  }

  /**
   * Makes the calling process the owner of a table whose previous owner has exited, so that no
   * other process can change the table. Needs Linux 6.9 or later.
   */
  String adopt() {
    return "add table inet regent_%d { flags owner, persist; }".formatted(port);
  }

  String list() {
    return "list table inet regent_%d".formatted(port);
  }

  /**
   * The port to which PostgreSQL connects to reach another member's server from a reserved port.
   */
  int entrance() {
    return port ^ 0x8000;
  }

  /**
   * The addresses of the other data members, IPv4 and IPv6.
   *
   * @param older members that do not connect from reserved ports
   */
  record Peers(List<String> all, List<String> older) {}

  /**
   * Replaces the whole table. Clients are blocked afterwards.
   *
   * @param owned see {@link #adopt}
   * @param reserving whether {@link #entrance} is supported
   */
  String table(Peers peers, Optional<String> detached, boolean owned, boolean reserving) {
    List<String> upstream = detached.stream().toList();
    String rules =
        """
          set lease { type inet_service; flags timeout; }
          set may_open { type inet_service; flags timeout; }
          set readers { type inet_service; }
          set peers4 { type ipv4_addr; %s}
          set peers6 { type ipv6_addr; %s}
          set older4 { type ipv4_addr; %s}
          set older6 { type ipv6_addr; %s}
          set detached4 { type ipv4_addr; %s}
          set detached6 { type ipv6_addr; %s}
          chain clients_in {
            type filter hook input priority -10; policy accept;
            ip saddr @peers4 tcp dport PORT tcp sport 512-1023 accept
            ip6 saddr @peers6 tcp dport PORT tcp sport 512-1023 accept
            ip saddr @older4 tcp dport PORT accept
            ip6 saddr @older6 tcp dport PORT accept
            tcp dport PORT tcp dport != @lease tcp dport != @readers reject with tcp reset
          }
          chain clients_out {
            type filter hook output priority -10; policy accept;
            tcp flags & rst == rst accept
            ip daddr @detached4 tcp dport PORT reject with tcp reset
            ip6 daddr @detached6 tcp dport PORT reject with tcp reset
            ip daddr @peers4 tcp sport PORT tcp dport 512-1023 accept
            ip6 daddr @peers6 tcp sport PORT tcp dport 512-1023 accept
            ip daddr @older4 tcp sport PORT accept
            ip6 daddr @older6 tcp sport PORT accept
            tcp sport PORT tcp sport != @lease tcp sport != @readers tcp flags set rst
          }
        """
            .formatted(
                elements(peers.all(), false),
                elements(peers.all(), true),
                elements(peers.older(), false),
                elements(peers.older(), true),
                elements(upstream, false),
                elements(upstream, true));
    return ((owned ? OWNED : WITHOUT_OWNER)
            + rules
            + (reserving ? RESERVED_PORTS : "")
            + (primaryPort > 0 ? PRIMARY_PORT : "")
            + "}\n")
        .replace("OPEN_ON_PRIMARY", Integer.toString(primaryPort))
        .replace("PORT", Integer.toString(port))
        .replace("ENTRANCE", Integer.toString(entrance()));
  }

  /**
   * Adds an element to a set that no rule uses. It limits how long {@link #open} can open access.
   */
  String prepare(long millis) {
    return """
        flush set inet regent_%1$d may_open
        add element inet regent_%1$d may_open { %1$d timeout %2$dms }
        """
        .formatted(port, millis);
  }

  /**
   * Opens access. If the element that {@link #prepare} added has expired, its deletion fails and
   * with it the whole batch. So a batch that was delayed, for example because the machine was
   * suspended, opens nothing.
   */
  String open(long millis) {
    return "delete element inet regent_%1$d may_open { %1$d }\n".formatted(port) + lease(millis);
  }

  private String lease(long millis) {
    return "add element inet regent_%d lease { %s }\n"
        .formatted(port, ports(" timeout %dms".formatted(millis)));
  }

  private String ports(String suffix) {
    return port + suffix + (primaryPort > 0 ? ", " + primaryPort + suffix : "");
  }

  /**
   * Extends the lease while access is open. If the lease has expired, the deletion fails and with
   * it the whole batch. So a delayed batch opens nothing.
   */
  String extend(long millis) {
    return "delete element inet regent_%d lease { %s }\n".formatted(port, ports(""))
        + lease(millis);
  }

  String close() {
    return flush("may_open") + flush("lease");
  }

  String readers(boolean admitted) {
    return flush("readers") + (admitted ? add("readers", List.of(Integer.toString(port))) : "");
  }

  /** Blocks outgoing connections to this address; empty to block none. */
  String detach(Optional<String> address) {
    return replace("detached", address.stream().toList());
  }

  String peers(Peers peers) {
    return replace("peers", peers.all()) + replace("older", peers.older());
  }

  private String replace(String sets, List<String> addresses) {
    return flush(sets + 4)
        + flush(sets + 6)
        + add(sets + 4, ofFamily(addresses, false))
        + add(sets + 6, ofFamily(addresses, true));
  }

  private String flush(String set) {
    return "flush set inet regent_%d %s\n".formatted(port, set);
  }

  private String add(String set, List<String> elements) {
    return elements.isEmpty()
        ? ""
        : "add element inet regent_%d %s { %s }\n"
            .formatted(port, set, String.join(", ", elements));
  }

  /**
   * Removes set elements, which change regularly, and the owner's name from a listing, so that
   * equal texts mean equal rules.
   */
  static String withoutElements(String listing) {
    return CHANGING_SET
        .matcher(listing.replaceAll("#.*", ""))
        .replaceAll("$1")
        .replaceAll("\\s+", " ");
  }

  private static String elements(List<String> addresses, boolean v6) {
    List<String> matching = ofFamily(addresses, v6);
    return matching.isEmpty() ? "" : "elements = { " + String.join(", ", matching) + " } ";
  }

  private static List<String> ofFamily(List<String> addresses, boolean v6) {
    return addresses.stream().filter(address -> address.contains(":") == v6).distinct().toList();
  }
}
