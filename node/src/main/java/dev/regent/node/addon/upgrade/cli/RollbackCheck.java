package dev.regent.node.addon.upgrade.cli;

import dev.regent.node.addon.upgrade.report.RollbackReport;
import dev.regent.node.cli.command.MemberHttp;
import dev.regent.node.settings.NodeSettings;
import dev.regent.protocol.MemberClient;
import dev.regent.protocol.status.ClusterStatus;
import dev.regent.protocol.status.MemberRow;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;

/**
 * Checks before a rollback that the members still have their data from before the upgrade. Without
 * that data, a rollback would leave the cluster without a primary. Each member is asked, because
 * the cluster state only says which members should have the data. The check also finds the logical
 * replication slots and subscriptions that the rollback would stop.
 */
public final class RollbackCheck {
  /**
   * The timeout for asking the members. It is short, because a node must answer a command within 10
   * seconds.
   */
  private static final Duration TIMEOUT = Duration.ofSeconds(6);

  private final List<String> obstacles = new ArrayList<>();

  /** Maps each slot's name to its description. */
  private final Map<String, String> slots = new TreeMap<>();

  private final Set<String> subscriptions = new TreeSet<>();

  private RollbackCheck() {}

  /** Asks the members. Blocks for a few seconds at most. */
  public static RollbackCheck run(NodeSettings settings, ClusterStatus status) {
    RollbackCheck check = new RollbackCheck();
    List<String> holders =
        status
            .clusterState()
            .filter(state -> !state.restored())
            .map(ClusterStatus.RecordedState::formerData)
            .orElse(List.of());
    if (holders.isEmpty()) {
      return check; // The primary itself rejects a rollback if there is no upgrade to roll back.
    }
    holders.stream()
        .filter(member -> status.member(member).isEmpty())
        .forEach(
            member -> check.obstacles.add(member + " has the old data, but is no longer a member"));
    MemberClient<RollbackReport> client =
        MemberHttp.of(settings).client("rollback", TIMEOUT, RollbackReport.class);
    Map<String, CompletableFuture<MemberClient.Answer<RollbackReport>>> answers = new TreeMap<>();
    for (MemberRow row : status.members()) {
      if (row.isPrimary() || holders.contains(row.member())) {
        answers.put(row.member(), client.ask(address(row, settings)));
      }
      if (row.isPrimary()) {
        row.slots().orElse(List.of()).forEach(check::addSlot);
      }
    }
    answers.forEach((member, answer) -> check.add(member, holders.contains(member), answer.join()));
    return check;
  }

  private static String address(MemberRow row, NodeSettings settings) {
    return row.member().equals(settings.me().name().name())
        ? MemberHttp.ownAddress(settings)
        : row.managementAddress().orElse("");
  }

  private void addSlot(MemberRow.Slot slot) {
    slots.put(slot.slot(), slot.slot() + slot.reader().map(" (read by %s)"::formatted).orElse(""));
  }

  private void add(String member, boolean isHolder, MemberClient.Answer<RollbackReport> answer) {
    switch (answer) {
      case MemberClient.Answer.Received<RollbackReport>(String text, RollbackReport report) -> {
        report
            .obstacle()
            .filter(reason -> isHolder)
            .ifPresent(reason -> obstacles.add(member + ": " + reason));
        report.logicalSlots().forEach(name -> slots.putIfAbsent(name, name));
        subscriptions.addAll(report.subscriptions());
      }
      case MemberClient.Answer.Missing<RollbackReport>(String why, boolean isSlow) -> {
        if (isHolder) {
          obstacles.add(
              "%s does not confirm that it has the old data (%s): start it, and update it if it"
                      .formatted(member, why)
                  + " runs Regent 0.3.0");
        }
      }
    }
  }

  /** Returns why the rollback must not start; empty if it may. */
  public Optional<String> objection(boolean acceptDataLoss) {
    if (!obstacles.isEmpty()) {
      return Optional.of(
          "cannot roll back, and nothing was changed: " + String.join("; ", obstacles));
    }
    return consequences()
        .filter(text -> !acceptDataLoss)
        .map(
            text ->
                text
                    + ". Everything that clients have written since the upgrade is lost too."
                    + " To roll back anyway, add --accept-data-loss");
  }

  /** Describes the logical replication that the rollback stops; empty if there is none. */
  Optional<String> consequences() {
    List<String> parts = new ArrayList<>();
    if (!slots.isEmpty()) {
      parts.add("drops the logical replication slots " + String.join(", ", slots.values()));
    }
    if (!subscriptions.isEmpty()) {
      parts.add("disables the subscriptions " + String.join(", ", subscriptions));
    }
    return parts.isEmpty()
        ? Optional.empty()
        : Optional.of(
            "a rollback %s. Logical replication through them stops until you set it up again from scratch"
                .formatted(String.join(", and ", parts)));
  }
}
