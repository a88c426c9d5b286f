package dev.regent.node.instance.replication;

import dev.regent.node.postgres.sql.PersistentSession;
import dev.regent.node.postgres.values.WalUsage;
import dev.regent.node.postgres.values.WalUsage.Archive;
import dev.regent.node.postgres.values.WalUsage.Slot;
import dev.regent.protocol.messages.MemberStatus;
import java.io.IOException;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.BooleanSupplier;

/**
 * Queries what keeps WAL on the server's disk, and what keeps vacuum from removing rows.
 *
 * @param archivesAgain whether archiving is idempotent
 */
public record WalUsageQuery(PersistentSession session, BooleanSupplier archivesAgain) {
  /**
   * Selects the replication slots. On a standby, synchronized slots that were invalidated are
   * omitted, because the primary reports its own slots of the same names.
   */
  private static final String SLOTS =
      """
      select slot_name, active, greatest(0, case when pg_is_in_recovery()
          then greatest(pg_last_wal_receive_lsn(), pg_last_wal_replay_lsn())
          else pg_current_wal_lsn() end - restart_lsn)::bigint as retained,
          case when slot_type = 'physical' then ''
            when wal_status = 'lost' then 'LOST'
            when to_jsonb(slot)->>'failover' is null then 'UNSUPPORTED'
            when not pg_is_in_recovery() and to_jsonb(slot)->>'failover' = 'true' then 'FAILOVER'
            when not pg_is_in_recovery() then 'LOCAL'
            when to_jsonb(slot)->>'synced' = 'true' then 'COPY' else 'FORMER' end as state,
          coalesce((select concat_ws(' at ', nullif(application_name, ''), host(client_addr))
            from pg_stat_activity where pid = active_pid), '') as reader
        from pg_replication_slots slot where not temporary
          and (pg_is_in_recovery() and wal_status = 'lost' and to_jsonb(slot)->>'synced' = 'true') is not true
        order by slot_name""";

  /**
   * A promotion queues all local segments again, with markers that are not empty. The archive
   * usually has those segments, so they count as waiting only after some minutes. A failure lasts
   * while its file waits, because the times of the last failure and success may be from a wrong
   * clock.
   */
  private static final String ARCHIVE =
      """
      select coalesce(extract(epoch from last_archived_time), 0)::float8 as last, archived_count, failed_count,
          (pg_stat_file('pg_wal/archive_status/' || last_failed_wal || '.ready', true)).size is not null as failing,
          (select count(*) from pg_ls_archive_statusdir() where name ~ '^[0-9A-F]{24}[.]ready$'
            and (size = 0 or modification not between now() - interval '5 minutes' and now() + interval '1 min')) as waiting,
          coalesce(%s, 0) as backup
        from pg_stat_archiver where current_setting('archive_mode') = 'always'
          or current_setting('archive_mode') = 'on' and not pg_is_in_recovery()"""
          .formatted(LastBackup.KNOWN);

  /**
   * Selects the oldest holders of the xmin horizon. Sessions are grouped by role, so that the
   * metrics do not get one time series per session. Vacuum processes are left out, because vacuum
   * ignores the xmin of other vacuum processes.
   */
  private static final String HOLDERS =
      """
      select kind, name, max(age) from (
          select 'session', coalesce(usename, backend_type), greatest(age(backend_xmin), age(backend_xid))
            from pg_stat_activity where pid <> pg_backend_pid() and backend_type <> 'autovacuum worker'
              and pid not in (select pid from pg_stat_progress_vacuum)
          union all select 'prepared_transaction', coalesce(owner, ''), age(transaction) from pg_prepared_xacts
          union all select 'slot', slot_name, greatest(age(xmin), age(catalog_xmin)) from pg_replication_slots
        ) holders (kind, name, age) where age is not null group by 1, 2 order by 3 desc, 1, 2 limit 20""";

  private static final String OLDEST_DATABASES =
      """
      select datname, age(datfrozenxid), mxid_age(datminmxid) from pg_database
        order by greatest(age(datfrozenxid), mxid_age(datminmxid)) desc, 1 limit 20""";

  public WalUsage ask() throws SQLException, IOException, InterruptedException {
    return new WalUsage(
        session.ask(SLOTS, WalUsageQuery::slots),
        session.ask(ARCHIVE, this::archive),
        session.rows(HOLDERS).stream()
            .map(row -> new WalUsage.Holder(row.get(0), row.get(1), Long.parseLong(row.get(2))))
            .toList(),
        session.rows(OLDEST_DATABASES).stream()
            .map(
                row ->
                    new WalUsage.DatabaseAge(
                        row.get(0), Long.parseLong(row.get(1)), Long.parseLong(row.get(2))))
            .toList());
  }

  List<MemberStatus.Slot> logicalSlots() throws SQLException, IOException, InterruptedException {
    return session.poll(SLOTS, WalUsageQuery::slots).stream()
        .flatMap(slot -> slot.logical().stream())
        .toList();
  }

  private static List<Slot> slots(ResultSet rows) throws SQLException {
    List<Slot> slots = new ArrayList<>();
    while (rows.next()) {
      String name = rows.getString("slot_name");
      long retained = rows.getLong("retained");
      String state = rows.getString("state");
      Optional<MemberStatus.Slot> logical =
          state.isEmpty()
              ? Optional.empty()
              : Optional.of(
                  new MemberStatus.Slot(
                      name,
                      rows.getString("reader"),
                      retained,
                      MemberStatus.SlotState.valueOf(state)));
      slots.add(new Slot(name, rows.getBoolean("active"), retained, logical));
    }
    return slots;
  }

  private Optional<Archive> archive(ResultSet rows) throws SQLException {
    return rows.next()
        ? Optional.of(
            new Archive(
                rows.getDouble("last"),
                rows.getLong("archived_count"),
                rows.getLong("failed_count"),
                rows.getBoolean("failing"),
                rows.getLong("waiting"),
                rows.getLong("backup"),
                archivesAgain.getAsBoolean()))
        : Optional.empty();
  }
}
