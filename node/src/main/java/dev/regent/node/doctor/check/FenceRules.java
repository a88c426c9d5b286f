package dev.regent.node.doctor.check;

import dev.regent.node.doctor.Check;
import dev.regent.protocol.status.Finding;
import dev.regent.protocol.status.ProblemCode;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.function.Supplier;

/**
 * Another program that takes the fence's firewall rules away, and so lets clients past for a
 * moment.
 *
 * @param lastBroken how long ago that was, if ever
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
                    "something removed or changed Regent's firewall rules within the last hour: for up to a"
                        + " second clients got past the fence, and were then cut off",
                    "find what loads firewall rules on this machine (nftables.service, firewalld, nft flush"
                        + " ruleset) and have it leave the table inet regent_… alone"))
        .stream()
        .toList();
  }
}
