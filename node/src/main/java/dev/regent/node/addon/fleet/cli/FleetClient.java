package dev.regent.node.addon.fleet.cli;

import dev.regent.node.cli.command.NodeClient;
import dev.regent.protocol.MemberClient;
import dev.regent.protocol.status.FleetStatus;
import java.net.InetSocketAddress;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** The address of a shared arbiter's web UI, and a client for its status. */
public final class FleetClient {
  /**
   * The default listen address. It is on the loopback interface, because the web UI lists every
   * cluster without authentication.
   */
  public static final String DEFAULT = "127.0.0.1:7625";

  private static final Pattern ADDRESS = Pattern.compile("\\[?([^\\]/]+?)]?:(\\d{1,5})");
  private static final int HIGHEST_PORT = 65_535;

  private FleetClient() {}

  /** Returns a client that fetches the status of all clusters from a shared arbiter. */
  public static MemberClient<FleetStatus> client() {
    return MemberClient.plain("clusters", NodeClient.DEADLINE.multipliedBy(2), FleetStatus.class);
  }

  /** Returns the error message for an arbiter that does not answer. */
  public static String noAnswer(String address, String why) {
    return "no shared arbiter answers at %s: %s".formatted(address, why);
  }

  /** Parses {@code host:port}. Returns empty if the text is invalid. */
  public static Optional<InetSocketAddress> address(String text) {
    Matcher matcher = ADDRESS.matcher(text);
    return matcher.matches() && Integer.parseInt(matcher.group(2)) <= HIGHEST_PORT
        ? Optional.of(new InetSocketAddress(matcher.group(1), Integer.parseInt(matcher.group(2))))
        : Optional.empty();
  }
}
