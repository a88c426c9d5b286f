package dev.regent.node.fencing;

import java.io.IOException;
import java.net.InetSocketAddress;
import java.net.StandardSocketOptions;
import java.nio.channels.SocketChannel;
import java.util.Optional;

/**
 * Generates the rules that tell a member's connections to PostgreSQL from those of clients on the
 * same machine (S10).
 *
 * <p>A member connects to a substitute port, the {@link #entrance}. Its own kernel sends the
 * connection to the real port, and writes a mark into the window field of its SYN segment. The
 * receiving kernel remembers each connection that began with that mark. Addresses and ports are
 * those of any other connection, so firewalls and NAT between the members see no difference.
 *
 * <p>A SYN segment with another mark is a <em>notice</em> that its sender no longer follows the
 * receiver. It ends the provisional hold of a primary without a lease, even if that node hangs.
 */
record MemberMarks(int port) {
  /**
   * Linux never announces a window below 1152 bytes in a SYN segment, so no client sends this value
   * by accident. The third segment of the handshake announces the real window.
   */
  private static final String MARK = "509";

  private static final String NOTICE = "510";

  /** A socket requests a notice with this DSCP value, which is reserved for local use. */
  private static final int NOTICE_DSCP = 59;

  /**
   * The sets and chains that accept the members' packets, as part of the table's definition. An
   * unmarked SYN segment removes what is left of a member's earlier connection from the same port.
   * Keepalives renew the elements of idle connections.
   */
  static final String RECEIVING =
      """
        set members4 { type ipv4_addr . ipv4_addr . inet_service; size 65535; flags dynamic, timeout; timeout 5m; }
        set members6 { type ipv6_addr . ipv6_addr . inet_service; size 65535; flags dynamic, timeout; timeout 5m; }
        chain handshake {
          tcp window != MARK delete @members4 { ip saddr . ip daddr . tcp sport }
          tcp window != MARK delete @members6 { ip6 saddr . ip6 daddr . tcp sport }
          tcp window MARK ip saddr @peers4 update @members4 { ip saddr . ip daddr . tcp sport }
          tcp window MARK ip6 saddr @peers6 update @members6 { ip6 saddr . ip6 daddr . tcp sport }
          tcp window NOTICE ip saddr @peers4 tcp dport != @lease delete @provisional { tcp dport }
          tcp window NOTICE ip6 saddr @peers6 tcp dport != @lease delete @provisional { tcp dport }
        }
        chain members_in {
          tcp flags & syn == syn jump handshake
          ip saddr @peers4 ip saddr . ip daddr . tcp sport @members4 update @members4 { ip saddr . ip daddr . tcp sport } accept
          ip6 saddr @peers6 ip6 saddr . ip6 daddr . tcp sport @members6 update @members6 { ip6 saddr . ip6 daddr . tcp sport } accept
          tcp sport 512-1023 ip saddr @peers4 accept
          tcp sport 512-1023 ip6 saddr @peers6 accept
          ip saddr @unmarked4 accept
          ip6 saddr @unmarked6 accept
        }
        chain members_out {
          ip daddr @peers4 ip daddr . ip saddr . tcp dport @members4 accept
          ip6 daddr @peers6 ip6 daddr . ip6 saddr . tcp dport @members6 accept
          tcp dport 512-1023 ip daddr @peers4 accept
          tcp dport 512-1023 ip6 daddr @peers6 accept
          ip daddr @unmarked4 accept
          ip6 daddr @unmarked6 accept
        }
      """
          .replace("MARK", MARK)
          .replace("NOTICE", NOTICE);

  /**
   * Gives a member's replies their socket's port while Linux looks up that socket. The kernel does
   * so after the prerouting hook, but translates the port only at the end of the input hook. It
   * would otherwise deliver the replies to a client on this machine that has the same source port.
   * The second rule restores the real port for other firewalls.
   */
  private static final String SOCKET_LOOKUP =
      """
      add chain TABLE before_lookup { type filter hook prerouting priority 1000; }
      add rule TABLE before_lookup tcp sport PORT ct original proto-dst ENTRANCE tcp sport set ENTRANCE
      add chain TABLE after_lookup { type filter hook input priority -1000; }
      add rule TABLE after_lookup tcp sport ENTRANCE ct original proto-dst ENTRANCE ct reply proto-src PORT tcp sport set PORT
      """;

  /**
   * Connection tracking does not translate a segment that it considers invalid, such as a much
   * delayed one before Linux 6.1. The segment then matches no socket, and the kernel's reset would
   * end the member's healthy connection. These rules drop that reset, and never any data.
   */
  private static final String STRAY_RESETS =
      """
      add rule TABLE marks tcp dport PORT ip daddr @peers4 tcp flags & rst == rst ct state invalid drop
      add rule TABLE marks tcp dport PORT ip6 daddr @peers6 tcp flags & rst == rst ct state invalid drop
      """;

  /**
   * Treats every connection that was redirected from another port as a client's. It can have the
   * same source port as a member's connection, and would then share or remove that one's mark.
   */
  private static final String REDIRECTED =
      """
      insert rule TABLE members_in ct status dnat meta l4proto tcp ct original proto-dst != { PORT, ENTRANCE } return
      insert rule TABLE members_out ct status dnat meta l4proto tcp ct original proto-dst != { PORT, ENTRANCE } return
      """;

  /** Returns the destination port that PostgreSQL uses for another member's server. */
  int entrance() {
    return port ^ 0x8000;
  }

  /** Sends a notice to this IP address, without waiting for an answer. */
  void sendNotice(String address) throws IOException {
    try (SocketChannel socket = SocketChannel.open()) {
      socket.setOption(StandardSocketOptions.IP_TOS, NOTICE_DSCP << 2).configureBlocking(false);
      socket.connect(new InetSocketAddress(address, entrance()));
    }
  }

  /**
   * Returns the commands that need a kernel that can translate addresses. Most of them mark this
   * member's connections. A member of Regent 0.4.0 gets the mark that it knows, a reserved source
   * port. The translation names the unchanged address, because kernels without a fix of June 2022
   * accept one without an address, but never apply it.
   *
   * @param source the address from which the connections must come. The other members admit only
   *     the configured address, and libpq cannot choose one
   */
  String translation(Optional<String> source) {
    return filled(
        """
        add chain TABLE marks { type filter hook output priority -110; }
        add rule TABLE marks tcp dport ENTRANCE ip daddr @peers4 tcp flags & syn == syn tcp window set MARK
        add rule TABLE marks tcp dport ENTRANCE ip6 daddr @peers6 tcp flags & syn == syn tcp window set MARK
        add rule TABLE marks tcp dport ENTRANCE ip daddr @peers4 ip dscp DSCP tcp flags & syn == syn tcp window set NOTICE
        add rule TABLE marks tcp dport ENTRANCE ip6 daddr @peers6 ip6 dscp DSCP tcp flags & syn == syn tcp window set NOTICE
        add chain TABLE to_members { type nat hook output priority -100; }
        add rule TABLE to_members ip daddr @peers4 tcp dport ENTRANCE dnat ip to ip daddr : PORT
        add rule TABLE to_members ip6 daddr @peers6 tcp dport ENTRANCE dnat ip6 to ip6 daddr : PORT
        add chain TABLE source
        add chain TABLE from_member { type nat hook postrouting priority 100; }
        add rule TABLE from_member tcp dport PORT ct original proto-dst ENTRANCE goto source
        """
            + SOCKET_LOOKUP
            + STRAY_RESETS
            + REDIRECTED
            + source.map(MemberMarks::from).orElse("")
            + """
            add rule TABLE source ip daddr @reserved4 tcp dport PORT snat to :512-1023
            add rule TABLE source ip6 daddr @reserved6 tcp dport PORT snat to :512-1023
            """);
  }

  private static String from(String address) {
    return (address.contains(":")
            ? """
            add rule TABLE source ip6 daddr @reserved6 tcp dport PORT snat ip6 to [%1$s]:512-1023
            add rule TABLE source meta nfproto ipv6 snat ip6 to %1$s
            """
            : """
            add rule TABLE source ip daddr @reserved4 tcp dport PORT snat ip to %1$s:512-1023
            add rule TABLE source meta nfproto ipv4 snat ip to %1$s
            """)
        .formatted(address);
  }

  /**
   * Returns the commands that keep connection tracking on for this machine's connections to other
   * members' PostgreSQL, because {@link #translation} depends on it. The kernel ignores {@code
   * notrack} for a packet that already has a conntrack zone, and zone 0 is the default one.
   */
  String tracking() {
    return filled(
        """
        add chain TABLE track_out { type filter hook output priority -1000; }
        add rule TABLE track_out tcp dport { PORT, ENTRANCE } ip daddr @peers4 ct zone set 0
        add rule TABLE track_out tcp dport { PORT, ENTRANCE } ip6 daddr @peers6 ct zone set 0
        add chain TABLE track_in { type filter hook prerouting priority -1000; }
        add rule TABLE track_in tcp sport PORT ip saddr @peers4 ct zone set 0
        add rule TABLE track_in tcp sport PORT ip6 saddr @peers6 ct zone set 0
        """);
  }

  private String filled(String commands) {
    return commands
        .replace("TABLE", "inet regent_PORT")
        .replace("PORT", Integer.toString(port))
        .replace("ENTRANCE", Integer.toString(entrance()))
        .replace("DSCP", Integer.toString(NOTICE_DSCP))
        .replace("NOTICE", NOTICE)
        .replace("MARK", MARK);
  }
}
