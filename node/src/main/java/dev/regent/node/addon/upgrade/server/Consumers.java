package dev.regent.node.addon.upgrade.server;

import dev.regent.node.postgres.config.LogicalSlots;
import dev.regent.node.postgres.directory.ControlFile;
import dev.regent.node.postgres.sql.Session;
import dev.regent.node.postgres.values.PostgresException;
import dev.regent.node.postgres.wal.WalTail;
import dev.regent.node.runtime.Deadline;
import dev.regent.protocol.status.Finding;
import dev.regent.protocol.status.ProblemCode;
import dev.regent.protocol.values.Lsn;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Collectors;

/**
 * Checks that the consumers of logical replication slots have confirmed all changes. The new
 * version cannot decode the old version's WAL, so an unconfirmed change would be skipped.
 */
record Consumers(Path data) {
  /**
   * How long to wait for the consumers. This is longer than the 10 seconds between the
   * confirmations that {@code pg_recvlogical} sends by default.
   */
  static final Duration TIMEOUT = Duration.ofSeconds(15);

  private static final Duration POLL_INTERVAL = Duration.ofMillis(50);

  /**
   * Waits for connected consumers to confirm the changes that exist now, and reports the slots that
   * would prevent an upgrade.
   */
  List<Finding> obstacles(Session session, Duration timeout) throws Exception {
    List<LogicalSlot> slots = LogicalSlot.all(session);
    if (slots.isEmpty()) {
      return List.of();
    }
    List<LogicalSlot> invalid = slots.stream().filter(LogicalSlot::invalid).toList();
    if (!invalid.isEmpty()) {
      return obstacle(
          "these logical replication slots are invalid and cannot be migrated: " + names(invalid),
          "drop them with pg_drop_replication_slot");
    }
    Lsn end = Lsn.parse(session.text("select pg_current_wal_flush_lsn()"));
    Deadline.after(timeout)
        .await(
            POLL_INTERVAL,
            () -> behind(LogicalSlot.all(session), end).stream().noneMatch(LogicalSlot::active));
    List<LogicalSlot> behind = behind(LogicalSlot.all(session), end);
    if (behind.isEmpty()) {
      return List.of();
    }
    return behind.stream().anyMatch(LogicalSlot::active)
        ? obstacle(
            "the consumers of these logical replication slots did not confirm all changes within %d s: %s"
                .formatted(timeout.toSeconds(), names(behind)),
            "let them catch up and make them confirm every few seconds, or drop the slots with"
                + " pg_drop_replication_slot")
        : obstacle(
            "these logical replication slots have unconfirmed changes and no connected consumer: "
                + names(behind),
            "start their consumers, or drop the slots with pg_drop_replication_slot");
  }

  /**
   * Fails unless the stopped server's WAL has no unconfirmed change.
   *
   * @param slots the slots as they were last seen before the shutdown
   */
  void requireConfirmed(List<LogicalSlot> slots) throws IOException, InterruptedException {
    List<String> known = slots.stream().map(LogicalSlot::name).sorted().toList();
    if (!LogicalSlots.in(data).equals(known)) {
      throw new PostgresException(
          "a logical replication slot was created or dropped during the shutdown");
    }
    List<LogicalSlot> behind = behind(slots, ControlFile.of(data).checkpoint().lsn());
    if (!behind.isEmpty()) {
      throw new PostgresException(
          "these logical replication slots have unconfirmed changes: " + names(behind));
    }
  }

  private List<LogicalSlot> behind(List<LogicalSlot> slots, Lsn end)
      throws IOException, InterruptedException {
    WalTail wal = new WalTail(data, ControlFile.of(data));
    List<LogicalSlot> behind = new ArrayList<>();
    for (LogicalSlot slot : slots) {
      if (!slot.hasConfirmed(end, wal)) {
        behind.add(slot);
      }
    }
    return behind;
  }

  private static String names(List<LogicalSlot> slots) {
    return slots.stream().map(LogicalSlot::name).collect(Collectors.joining(", "));
  }

  private static List<Finding> obstacle(String problem, String remedy) {
    return List.of(UpgradeFindings.obstacle(ProblemCode.UPGRADE_LOGICAL_SLOTS, problem, remedy));
  }
}
