package dev.regent.node.observation.doctor.check;

import dev.regent.node.api.Check;
import dev.regent.protocol.status.Finding;
import dev.regent.protocol.status.ProblemCode;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.function.Supplier;

/**
 * Reports that another program has removed the fence's firewall rules, which briefly lets clients
 * bypass the fence.
 *
 * @param lastBroken how long ago the rules were last removed or changed; empty if they never were
 */
public record FenceRules(Supplier<Optional<Duration>> lastBroken) implements Check {
  private static final Duration RECENT = Duration.ofHours(1);

  @Override
  public List<Finding> findings() {
    return lastBroken
        .get()
        .filter(ago -> ago.compareTo(RECENT) < 0)
        .map(
            ago ->
                Finding.warning(
                    ProblemCode.FENCE_RULES_CHANGED,
                    "another program removed or changed Regent's firewall rules within the"
                        + " last hour: clients could bypass the fence for up to a second, and were"
                        + " then disconnected",
                    "find what loads firewall rules on this machine (nftables.service, firewalld, nft flush"
                        + " ruleset) and configure it to leave the table inet regent_… alone"))
        .stream()
        .toList();
  }
}
