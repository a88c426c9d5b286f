package dev.regent.node.addon.upgrade.cli;

import dev.regent.node.addon.upgrade.report.RollbackReport;
import dev.regent.node.cli.command.MemberAddresses;
import dev.regent.node.cli.command.MemberHttp;
import dev.regent.node.settings.NodeSettings;
import dev.regent.protocol.MemberClient;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;

/**
 * Checks before a rollback that the members still have their data from before the upgrade. The
 * cluster state only says which members should have that data, so each of them is asked. A rollback
 * without the data would leave the cluster without a primary.
 */
final class RollbackCheck {
  private static final Duration TIMEOUT = Duration.ofSeconds(10);

  private RollbackCheck() {}

  /** Returns why the rollback must not start; empty if it may. */
  static Optional<String> objection(
      NodeSettings settings, List<String> members, boolean acceptDataLoss) {
    MemberClient<RollbackReport> client =
        MemberHttp.of(settings).client("rollback", TIMEOUT, RollbackReport.class);
    Map<String, String> addresses = MemberAddresses.known(settings);
    List<String> obstacles = new ArrayList<>();
    Set<String> slots = new TreeSet<>();
    for (String member : members) {
      if (!addresses.containsKey(member)) {
        obstacles.add(member + " has the old data, but is no longer a member");
        continue;
      }
      switch (client.ask(addresses.get(member)).join()) {
        case MemberClient.Answer.Received<RollbackReport>(String text, RollbackReport report) -> {
          report.obstacle().ifPresent(reason -> obstacles.add(member + ": " + reason));
          slots.addAll(report.logicalSlots());
        }
        case MemberClient.Answer.Missing<RollbackReport>(String why) ->
            obstacles.add(
                "%s does not confirm that it has the old data (%s): start it, and update it if it"
                        .formatted(member, why)
                    + " runs Regent 0.3.0");
      }
    }
    if (!obstacles.isEmpty()) {
      return Optional.of(
          "cannot roll back, and nothing was changed: " + String.join("; ", obstacles));
    }
    if (!slots.isEmpty() && !acceptDataLoss) {
      return Optional.of(
          "a rollback drops the logical replication slots %s, and their consumers must then be"
                  .formatted(String.join(", ", slots))
              + " resynchronized from scratch. To roll back anyway, add --accept-data-loss");
    }
    return Optional.empty();
  }
}
