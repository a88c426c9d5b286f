package dev.regent.node.fencing;

import dev.regent.node.runtime.Lines;
import dev.regent.node.runtime.Program;
import java.io.IOException;
import java.time.Duration;
import java.util.Optional;
import java.util.regex.Pattern;

/** Reads the machine's other nftables tables, in a process that cannot delay the lease. */
public final class HostFirewall {
  private static final Duration TIMEOUT = Duration.ofSeconds(5);
  private static final Pattern ACCEPTS_REDIRECTS =
      Pattern.compile("ct status dnat( counter packets \\d+ bytes \\d+)? accept( comment .*)?");

  private String table = "";
  private boolean isInputChain;
  private volatile Optional<String> found = Optional.empty();

  private HostFirewall() {}

  /**
   * Returns a table, such as {@code inet firewalld}, that accepts every incoming connection whose
   * destination was translated. Blocks.
   */
  public static Optional<String> tableAcceptingRedirects(String nft)
      throws IOException, InterruptedException {
    HostFirewall firewall = new HostFirewall();
    if (Program.of(nft, "-t", "list", "ruleset")
            .output(new Lines(line -> firewall.read(line.strip())))
            .run(TIMEOUT)
            .orElse(-1)
        != 0) {
      throw new IOException(nft + " list ruleset has failed");
    }
    return firewall.found;
  }

  private void read(String line) {
    if (line.startsWith("table ")) {
      table = line.replaceAll("^table | \\{.*", "");
    } else if (line.startsWith("chain ") || line.startsWith("type ")) {
      isInputChain = line.startsWith("type filter hook input ");
    } else if (isInputChain && ACCEPTS_REDIRECTS.matcher(line).matches()) {
      found = Optional.of(table);
    }
  }
}
