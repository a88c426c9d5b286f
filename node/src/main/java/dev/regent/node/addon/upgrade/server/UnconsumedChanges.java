package dev.regent.node.addon.upgrade.server;

import dev.regent.node.postgres.directory.ControlFile;
import dev.regent.node.postgres.process.Polling;
import dev.regent.node.postgres.wal.WalRecord;
import dev.regent.node.postgres.wal.WalTail;
import dev.regent.protocol.status.Finding;
import dev.regent.protocol.status.ProblemCode;
import dev.regent.protocol.values.Lsn;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Optional;

/**
 * Finds logical replication slots that would make {@code pg_upgrade} fail after the shutdown.
 * {@code pg_upgrade} requires that each slot has consumed all changes of its database. The shutdown
 * disconnects writers and consumers at the same moment, so the requirement is met only if writes
 * have stopped beforehand.
 */
final class UnconsumedChanges {
  /** How long the databases of the slots must stay unchanged. */
  private static final Duration QUIET_PERIOD = Duration.ofSeconds(2);

  private static final Duration POLL_INTERVAL = Duration.ofMillis(100);

  /** Selects the slots that {@code pg_upgrade} migrates: those of a primary, from version 17 on. */
  private static final String SLOTS =
      """
      select slot_name, datoid, confirmed_flush_lsn from pg_replication_slots
        where slot_type = 'logical' and not temporary and confirmed_flush_lsn is not null
          and not pg_is_in_recovery() and current_setting('server_version_num')::int >= 170000
        order by 1""";

  private UnconsumedChanges() {}

  /**
   * Reports the slots that have unconsumed changes. If there are slots to migrate, blocks for up to
   * {@link #QUIET_PERIOD} to watch for new writes.
   */
  static List<Finding> obstacles(Path data, Query query) throws Exception {
    List<Slot> slots = query.rows(SLOTS).stream().map(Slot::new).toList();
    if (slots.isEmpty()) {
      return List.of();
    }
    WalTail wal = new WalTail(data, ControlFile.of(data));
    Polling.until(
        QUIET_PERIOD,
        POLL_INTERVAL,
        () -> {
          for (Slot slot : slots) {
            slot.scan(wal);
          }
          return slots.stream().allMatch(Slot::hasChanges);
        });
    List<String> names = slots.stream().filter(Slot::hasChanges).map(slot -> slot.name).toList();
    if (names.isEmpty()) {
      return List.of();
    }
    return List.of(
        UpgradeFindings.obstacle(
            ProblemCode.UPGRADE_LOGICAL_SLOTS,
            "pg_upgrade would fail, because these logical replication slots have unconsumed changes"
                + " or their database is being written to: "
                + String.join(", ", names),
            "before the upgrade, stop the applications that write to those databases and let the"
                + " consumers catch up, or drop the slots with pg_drop_replication_slot"));
  }

  /** One slot, and how far the WAL after its confirmed position has been scanned. */
  private static final class Slot {
    private final String name;
    private final int database;

    /**
     * The LSN up to which the WAL contains no change for this slot; empty once a change has been
     * found.
     */
    private Optional<Lsn> unchangedUntil;

    Slot(List<String> row) {
      name = row.get(0);
      database = Integer.parseUnsignedInt(row.get(1));
      unchangedUntil = Optional.of(Lsn.parse(row.get(2)));
    }

    void scan(WalTail wal) throws IOException {
      if (unchangedUntil.isPresent()) {
        unchangedUntil = wal.read(unchangedUntil.get(), record -> !isChange(record));
      }
    }

    boolean hasChanges() {
      return unchangedUntil.isEmpty();
    }

    private boolean isChange(WalRecord record) {
      return record.transaction() != 0 && record.database() == database;
    }
  }
}
