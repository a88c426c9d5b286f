package dev.regent.node.instance.replication;

import dev.regent.node.instance.wal.DecodingFiles;
import dev.regent.node.postgres.sql.RemoteFiles;
import dev.regent.node.postgres.sql.Session;
import dev.regent.node.postgres.sql.Sessions;
import dev.regent.node.postgres.values.PostgresException;
import dev.regent.node.postgres.values.Upstream;
import dev.regent.node.runtime.Deadline;
import dev.regent.protocol.values.Lsn;
import java.nio.file.Path;
import java.sql.SQLException;
import java.time.Duration;
import java.util.Comparator;
import java.util.List;

/**
 * Makes PostgreSQL synchronize failover slots to this standby immediately. Otherwise PostgreSQL
 * looks for new slots only every 30 seconds, and then waits until their consumers have advanced
 * them.
 */
record SlotSynchronization(Path data, Sessions sessions) {
  private static final Duration TIMEOUT = Duration.ofSeconds(10);
  private static final Duration POLL_INTERVAL = Duration.ofMillis(50);

  /**
   * Selects the primary's slots with the given names. Also selects a recent 64-bit transaction ID,
   * which includes PostgreSQL's wraparound epoch.
   */
  private static final String ORIGINALS =
      """
      select slot_name, restart_lsn, confirmed_flush_lsn, catalog_xmin,
          pg_snapshot_xmax(pg_current_snapshot())
        from pg_replication_slots
        where slot_name = any(string_to_array(?, ',')) and failover and not pg_is_in_recovery()
          and invalidation_reason is null and confirmed_flush_lsn is not null""";

  private static final String COPIES =
      """
      select count(*) from pg_replication_slots
        where slot_name = any(string_to_array(?, ',')) and synced and not temporary
          and invalidation_reason is null""";

  /**
   * Stops the slot synchronization worker. That drops the temporary slots that the worker has
   * created. They start at a later position than the primary's slots, so they cannot become
   * persistent yet.
   */
  private static final String STOP_WORKER =
      "select pg_terminate_backend(pid, 3000) from pg_stat_activity"
          + " where backend_type = 'slotsync worker'";

  /**
   * A slot on the primary.
   *
   * @param catalogXmin the slot's {@code catalog_xmin} as a 64-bit transaction ID
   */
  private record Original(String name, Lsn restart, Lsn confirmed, long catalogXmin) {
    static Original of(List<String> row) {
      long recent = Long.parseLong(row.get(4));
      int distance = Integer.parseUnsignedInt(row.get(3)) - (int) recent;
      return new Original(
          row.get(0), Lsn.parse(row.get(1)), Lsn.parse(row.get(2)), recent + distance);
    }
  }

  /**
   * Synchronizes the slots with these comma-separated names. Slots that the primary no longer has
   * are ignored.
   *
   * @throws PostgresException if a slot is still missing or temporary on this standby afterwards
   */
  void run(Upstream primary, String names) throws Exception {
    try (Session local = sessions.open(TIMEOUT);
        Session remote = sessions.rewind(primary, Sessions.APPLICATION_NAME, TIMEOUT)) {
      List<Original> slots =
          remote.ask(ORIGINALS, Session.Reader::texts, names).stream().map(Original::of).toList();
      if (slots.isEmpty()) {
        return;
      }
      Lsn confirmed = slots.stream().map(Original::confirmed).reduce(Lsn.ZERO, Lsn::max);
      if (!Deadline.after(TIMEOUT)
          .await(POLL_INTERVAL, () -> !confirmed.isAfter(replayed(local)))) {
        throw new PostgresException("this standby has not replayed the WAL up to " + confirmed);
      }
      Lsn restart =
          slots.stream().map(Original::restart).min(Comparator.naturalOrder()).orElseThrow();
      long catalogXmin = slots.stream().mapToLong(Original::catalogXmin).min().orElseThrow();

      // The WAL is fetched first, because PostgreSQL does not check that the WAL of a newly
      // synchronized slot exists on the standby.
      DecodingFiles files = new DecodingFiles(data, new RemoteFiles(remote), local::inRecovery);
      files.fetchWal(restart, replayed(local));
      SlotHorizon horizon = SlotHorizon.hold(sessions, local, restart, catalogXmin);
      try (horizon) {
        for (Original slot : slots) {
          files.fetchSnapshot(slot.restart());
        }
        synchronize(local, slots.stream().map(Original::name).toList());
      }
    }
  }

  private static Lsn replayed(Session local) throws SQLException {
    return local.lsn("select pg_last_wal_replay_lsn()");
  }

  /**
   * Stops the slot synchronization worker, and synchronizes the slots with {@code
   * pg_sync_replication_slots()}. Waiting for a new worker would be slower, because PostgreSQL
   * restarts the worker at most every 10 seconds. If a new worker starts first, the function call
   * fails. That is harmless, because the new worker then synchronizes the slots.
   */
  private static void synchronize(Session local, List<String> names) throws Exception {
    String reason = "PostgreSQL's log says why";
    local.run(STOP_WORKER);
    try {
      // A promotion waits for this statement, so the statement must not wait long for the primary.
      local.run("set statement_timeout = '2s'");
      local.run("select pg_sync_replication_slots()");
    } catch (SQLException e) {
      reason = Session.reason(e);
    }
    String all = Integer.toString(names.size());
    String list = String.join(",", names);
    if (!Deadline.after(TIMEOUT)
        .await(POLL_INTERVAL, () -> local.ask(COPIES, Session.Reader::text, list).equals(all))) {
      throw new PostgresException(reason);
    }
  }
}
