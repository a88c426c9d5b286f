package dev.regent.node.observation.doctor.slots;

import dev.regent.node.api.Check;
import dev.regent.node.observation.doctor.Queries;
import dev.regent.protocol.status.Finding;
import dev.regent.protocol.status.ProblemCode;
import java.util.List;

/**
 * Finds a primary's logical replication slots that have been inactive for an hour. Slots that
 * retain more than 100 MB of WAL are left out, because {@link IdleSlots} reports them.
 */
public record UnreadSlots(Queries postgres) implements Check {
  /**
   * Selects the inactive slots. PostgreSQL 16 and earlier have no {@code inactive_since}. On those
   * versions, an inactive slot is reported once its consumer is more than one WAL segment behind.
   */
  private static final String UNREAD =
      """
      select slot_name from pg_replication_slots slot,
          (select case when not pg_is_in_recovery() then pg_current_wal_lsn() end as lsn) written
        where slot_type = 'logical' and not active and not temporary and lsn - restart_lsn <= 100 << 20
          and coalesce((to_jsonb(slot)->>'inactive_since')::timestamptz
              not between now() - interval '1 hour' and clock_timestamp(),
            lsn - confirmed_flush_lsn > 16 << 20)
        order by slot_name""";

  @Override
  public List<Finding> findings() {
    return postgres.warnIfAny(
        UNREAD,
        ProblemCode.SLOT_INACTIVE,
        "these logical replication slots have no consumer, and retain WAL and dead"
            + " rows in the system catalogs: ",
        rows ->
            "start their consumers. "
                + IdleSlots.dropping(rows.stream().map(List::getFirst).toList()));
  }
}
