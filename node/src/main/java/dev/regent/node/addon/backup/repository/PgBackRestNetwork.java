package dev.regent.node.addon.backup.repository;

import dev.regent.node.runtime.AddressBook;
import dev.regent.node.settings.NodeSettings;
import dev.regent.protocol.values.Member;
import java.net.Inet6Address;
import java.net.NetworkInterface;
import java.net.SocketException;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Stream;

/** How pgBackRest connects from one member to another. */
public final class PgBackRestNetwork {
  /** Ends a connection after a minute of silence, instead of the kernel's two hours. */
  static final Map<String, String> KEEPALIVE =
      new TreeMap<>(
          Map.of(
              "tcp-keep-alive-idle", "10",
              "tcp-keep-alive-interval", "5",
              "tcp-keep-alive-count", "10"));

  private PgBackRestNetwork() {}

  /** Returns the members to whose pgBackRest server a data member connects. */
  public static List<Member> servers(BackupSettings backup, List<Member> others) {
    if (!backup.takesBackups() || backup.port() == 0 || !backup.node().tls().enabled()) {
      return List.of();
    }
    return others.stream()
        .filter(
            other ->
                other.role() == Member.Role.DATA
                    ? !backup.isOnArbiter()
                    : holdsRepository(backup, other))
        .toList();
  }

  /** Whether the member is an arbiter that holds the first or the second repository. */
  public static boolean holdsRepository(BackupSettings backup, Member member) {
    return backup.all().stream()
        .anyMatch(
            it ->
                it.repository().orElse(null) instanceof BackupSettings.Location.OnMember remote
                    && remote.member().equals(member.name()));
  }

  /**
   * Returns how pgBackRest addresses a member. It verifies the certificate by that text, and not
   * every certificate lists addresses, so the last address is used only while the name fails.
   */
  public static String host(String configured) {
    AddressBook book = AddressBook.ofProcess();
    return withoutBrackets(
        book.of(configured).failing() ? book.addressOrName(configured) : configured);
  }

  /** Java takes 0.0.0.0 to include IPv6, and pgBackRest does not. */
  static String listenAddress(NodeSettings settings) {
    String configured = withoutBrackets(settings.management().host());
    return configured.equals("0.0.0.0") && hasIpv6() ? "::" : configured;
  }

  private static boolean hasIpv6() {
    try {
      return NetworkInterface.networkInterfaces()
          .flatMap(NetworkInterface::inetAddresses)
          .anyMatch(Inet6Address.class::isInstance);
    } catch (SocketException e) {
      return false;
    }
  }

  /**
   * Returns the sections that limit the wait for a reply of the repository's host. Keepalives do
   * not detect a lost connection with unacknowledged data, and the default limit is half an hour.
   */
  static String archiveSections(BackupSettings backup) {
    boolean isSet =
        Stream.of("protocol-timeout", "db-timeout").anyMatch(backup.options()::containsKey);
    return backup.isOnArbiter() && !isSet
        ? "\n[global:archive-push]\nprotocol-timeout=90\n\n[global:archive-get]\nprotocol-timeout=90\n"
        : "";
  }

  static String withoutBrackets(String host) {
    return host.replaceAll("[\\[\\]]", "");
  }
}
