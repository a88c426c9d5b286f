package dev.regent.node.fencing;

import dev.regent.core.values.Marking;
import java.util.List;
import java.util.Set;
import java.util.function.Predicate;

/**
 * Generates the {@code nft} commands that create and change the fence's nftables table.
 *
 * <p>The rules ignore the state of a connection, so that established sessions are blocked too: they
 * are held while the set {@code hold} or {@code provisional} has the port, and reset otherwise. The
 * rules also apply to the loopback interface, because a connection pooler may connect from there.
 * Each cluster on a machine has its own table.
 *
 * <p>Applications may run on the members' machines too, so the source address does not identify a
 * member. {@link MemberMarks} has the rules that do.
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

  /**
   * Turns an outgoing TCP segment into a reset (S10). The first rule sets the RST flag, but some
   * kernels silently ignore that rule. The second rule therefore writes the flags byte directly.
   * The third rule drops the segment if it is still not a reset.
   */
  private static final String TO_RESET =
      """
        chain to_reset {
          tcp flags set rst
          tcp flags & rst != rst @th,104,8 set 4
          tcp flags & rst != rst drop
        }
      """;

  /**
   * Decides what happens to PostgreSQL's outgoing segments while there is no lease (S10).
   *
   * <p>During a hold, segments with data are dropped, and TCP sends them again later. Segments
   * without data pass, so that the client's requests and keepalive probes are acknowledged. They
   * still pass when the hold has expired: the client then answers the server's keepalive probe, and
   * that answer is rejected with a reset. A client that only waits would not notice otherwise.
   *
   * <p>A segment has no data if the packet is as long as its headers. The three lengths cover a TCP
   * header without options, with timestamps, and with timestamps and one SACK block.
   */
  private static final String NO_LEASE =
      """
        chain pass_empty {
          tcp flags & (syn | fin) != 0 return
          tcp doff 5 ip length 40 accept
          tcp doff 8 ip length 52 accept
          tcp doff 11 ip length 64 accept
          tcp doff 5 ip6 length 20 accept
          tcp doff 8 ip6 length 32 accept
          tcp doff 11 ip6 length 44 accept
        }
        chain no_lease {
          tcp sport @probes jump pass_empty
          tcp sport @provisional jump pass_empty
          tcp sport @hold drop
          tcp sport @provisional drop
          goto to_reset
        }
      """;

  /**
   * Resets the connections of {@link OrphanedSockets}, even while clients are admitted. The chain
   * runs before address translation, so that it sees the same addresses as the socket.
   */
  private static final String ORPHANS =
      """
        chain orphan {
          jump pass_empty
          goto to_reset
        }
        chain orphans_out {
          type filter hook output priority -150; policy accept;
          tcp sport PORT ip saddr . ip daddr . tcp dport @orphans4 goto orphan
          tcp sport PORT ip6 saddr . ip6 daddr . tcp dport @orphans6 goto orphan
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
   * Returns the command that makes the {@code nft} process the owner of the table after the
   * previous owner has exited. No other process can change a table that has an owner. Needs Linux
   * 6.9 or later.
   */
  String adopt() {
    return "add table inet regent_%d { flags owner, persist; }".formatted(port);
  }

  String list() {
    return "list table inet regent_%d".formatted(port);
  }

  MemberMarks marks() {
    return new MemberMarks(port);
  }

  /**
   * Returns the batch that replaces the whole table. Its sets are empty, so clients are blocked.
   *
   * @param owned whether the {@code nft} process becomes the table's owner; see {@link #adopt}
   */
  String table(boolean owned) {
    String sets =
        """
          set lease { type inet_service; flags timeout; }
          set may_open { type inet_service; flags timeout; }
          set hold { type inet_service; flags timeout; }
          set provisional { type inet_service; size 65535; flags dynamic, timeout; }
          set probes { type inet_service; }
          set readers { type inet_service; }
          set orphans4 { type ipv4_addr . ipv4_addr . inet_service; }
          set orphans6 { type ipv6_addr . ipv6_addr . inet_service; }
          set peers4 { type ipv4_addr; }
          set peers6 { type ipv6_addr; }
          set unmarked4 { type ipv4_addr; }
          set unmarked6 { type ipv6_addr; }
          set reserved4 { type ipv4_addr; }
          set reserved6 { type ipv6_addr; }
          set detached4 { type ipv4_addr; }
          set detached6 { type ipv6_addr; }
        """;
    String chains =
        """
          chain clients_in {
            type filter hook input priority -10; policy accept;
            tcp dport PORT jump members_in
            tcp dport PORT tcp dport @lease accept
            tcp dport @hold tcp flags & syn != syn accept
            tcp dport @provisional tcp flags & syn != syn accept
            tcp dport PORT tcp dport != @lease tcp dport != @readers reject with tcp reset
          }
          chain clients_out {
            type filter hook output priority -10; policy accept;
            tcp sport PORT tcp sport @lease accept
            tcp flags & rst == rst accept
            ip daddr @detached4 tcp dport PORT reject with tcp reset
            ip6 daddr @detached6 tcp dport PORT reject with tcp reset
            tcp sport PORT jump members_out
            tcp sport PORT tcp sport != @lease tcp sport != @readers goto no_lease
          }
        """;
    return ((owned ? OWNED : WITHOUT_OWNER)
            + sets
            + TO_RESET
            + MemberMarks.RECEIVING
            + chains
            + NO_LEASE
            + ORPHANS
            + (primaryPort > 0 ? PRIMARY_PORT : "")
            + "}\n")
        .replace("OPEN_ON_PRIMARY", Integer.toString(primaryPort))
        .replace("PORT", Integer.toString(port));
  }

  /**
   * Returns the batch that adds an element with this timeout to the set {@code may_open}. No rule
   * uses that set. The batch from {@link #open} succeeds only until the element expires.
   */
  String prepare(long millis) {
    return """
        flush set inet regent_%1$d may_open
        add element inet regent_%1$d may_open { %1$d timeout %2$dms }
        """
        .formatted(port, millis);
  }

  /**
   * Returns the batch that opens client access. The batch first deletes the element that {@link
   * #prepare} added. If that element has expired, the deletion fails and the kernel rejects the
   * whole batch. A delayed batch, for example on a machine that was suspended, therefore cannot
   * open access.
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
   * Returns the batch that extends the lease while access is open. The batch first deletes the
   * current lease element. If that element has expired, the deletion fails and the kernel rejects
   * the whole batch. A delayed batch therefore cannot reopen access.
   */
  String extend(long millis) {
    return "delete element inet regent_%d lease { %s }\n".formatted(port, ports(""))
        + lease(millis);
  }

  String close() {
    return flush("may_open") + flush("lease");
  }

  /** Returns the batch that holds established sessions for this long whenever there is no lease. */
  String hold(long millis) {
    return endHold() + holdIn("hold", millis);
  }

  String endHold() {
    return flush("hold") + flush("probes");
  }

  /**
   * Returns the batch that holds sessions like {@link #hold}, but only until a successor has sent
   * its notice (see {@link MemberMarks}). A time of 0 ends that hold.
   */
  String holdProvisionally(long millis) {
    return flush("provisional") + (millis > 0 ? holdIn("provisional", millis) : "");
  }

  private String holdIn(String set, long millis) {
    return add(set, List.of("%d timeout %dms".formatted(port, millis)))
        + add("probes", List.of(Integer.toString(port)));
  }

  /** Returns the batch that resets exactly these connections. */
  String orphans(Set<OrphanedSockets.Connection> connections) {
    return replace(
        "orphans",
        connections.stream()
            .map(it -> "%s . %s . %d".formatted(it.local(), it.client(), it.clientPort()))
            .toList());
  }

  String readers(boolean admitted) {
    return flush("readers") + (admitted ? add("readers", List.of(Integer.toString(port))) : "");
  }

  /** Returns a command that fails unless readers are admitted. */
  String findReaders() {
    return "get element inet regent_%1$d readers { %1$d }".formatted(port);
  }

  /** Blocks outgoing connections to these addresses, and no others. */
  String detach(List<String> addresses) {
    return replace("detached", addresses);
  }

  String peers(List<Fence.Peer> peers) {
    return replace("peers", addresses(peers, any -> true))
        + replace("unmarked", addresses(peers, it -> !it.marksConnections()))
        + replace("reserved", addresses(peers, Marking::needsReservedPorts));
  }

  private static List<String> addresses(List<Fence.Peer> peers, Predicate<Marking> wanted) {
    return peers.stream()
        .filter(peer -> wanted.test(peer.marking()))
        .flatMap(peer -> peer.addresses().stream())
        .toList();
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
   * Removes the comments of a table listing, which name the owner and count elements. Two results
   * are then equal if the rules are equal and the table has not been replaced. The table's handle
   * reveals a saved copy, which has the same rules but outdated elements.
   */
  static String normalized(String listing) {
    return listing
        .replaceFirst("(table inet \\w+ \\{) # (handle \\d+)", "$1 $2")
        .replaceAll("#.*", "")
        .replaceAll("\\s+", " ");
  }

  private static List<String> ofFamily(List<String> addresses, boolean v6) {
    return addresses.stream().filter(address -> address.contains(":") == v6).distinct().toList();
  }
}
