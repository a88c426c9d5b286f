package dev.regent.node.observation.doctor.check;

import dev.regent.node.api.Check;
import dev.regent.protocol.status.Finding;
import dev.regent.protocol.status.ProblemCode;
import java.io.IOException;
import java.util.List;
import java.util.Optional;
import java.util.function.Supplier;
import java.util.regex.Pattern;

/**
 * Reports a firewall that does not filter the primary-only port, because it accepts every
 * redirected connection. A standby reports it too, because it may become the primary.
 *
 * @param port the value of {@code fence.primary-port}
 * @param clients the value of {@code postgres.clients}
 */
public record PrimaryPortExposure(int port, Firewall firewall, Supplier<String> clients)
    implements Check {
  private static final Pattern EVERY_ADDRESS = Pattern.compile("/0\\b|\\ball\\b");

  /** The machine's own firewall. */
  public interface Firewall {
    Optional<String> tableAcceptingRedirects() throws IOException, InterruptedException;
  }

  @Override
  public List<Finding> findings() throws IOException, InterruptedException {
    return port == 0
        ? List.of()
        : firewall.tableAcceptingRedirects().map(this::finding).stream().toList();
  }

  private Finding finding(String table) {
    String problem =
        ("the firewall (table %s) accepts every redirected connection, so any address can reach"
                + " the primary on port %d")
            .formatted(table, port);
    return EVERY_ADDRESS.matcher(clients.get()).find()
        ? Finding.warning(
            ProblemCode.PRIMARY_PORT_UNFILTERED,
            problem,
            "remove regent.fence.primary-port, or list only your clients' networks in"
                + " regent.postgres.clients")
        : Finding.hint(
            ProblemCode.PRIMARY_PORT_UNFILTERED,
            problem + ", where only pg_hba.conf rejects it",
            "remove regent.fence.primary-port if the firewall must reject these addresses");
  }
}
