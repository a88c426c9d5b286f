package dev.regent.node.observation.doctor.slots;

import dev.regent.node.api.Check;
import dev.regent.node.observation.doctor.Queries;
import dev.regent.protocol.status.Finding;
import dev.regent.protocol.status.ProblemCode;
import java.util.ArrayList;
import java.util.List;

/**
 * Finds logical replication slots that were lost, were invalidated or may have diverged, and
 * failover slots that are not synchronized to this standby. The queries read the slot names from
 * settings that the primary stores for the role {@code regent}.
 */
public record MissingSlots(Queries postgres) implements Check {
  private static final String RECORDED =
      """
      select name from pg_db_role_setting, unnest(setconfig) each,
          unnest(string_to_array(split_part(each, '=', 2), ',')) name
        where setrole = to_regrole('regent') and starts_with(each, 'regent.%s=') and %s
        order by name""";

  private static final String LOST = RECORDED.formatted("lost_slots", "not pg_is_in_recovery()");

  private static final String DIVERGED =
      RECORDED.formatted("diverged_slots", "not pg_is_in_recovery()");

  /**
   * Selects the failover slots that are not synchronized to this standby. Selects nothing on a
   * standby that is not meant to synchronize slots, such as a delayed standby.
   */
  private static final String NOT_SYNCHRONIZED =
      RECORDED.formatted(
          "failover_slots",
          """
          pg_is_in_recovery() and current_setting('primary_conninfo') <> ''
            and current_setting('recovery_min_apply_delay') = '0'
            and (current_setting('sync_replication_slots', true)::bool
              or not current_setting('hot_standby_feedback')::bool)
            and not exists(select from pg_replication_slots slot where slot_name = name
              and to_jsonb(slot)->>'synced' = 'true' and not temporary and wal_status <> 'lost')""");

  @Override
  public List<Finding> findings() {
    List<Finding> findings = new ArrayList<>();
    findings.addAll(
        postgres.warnIfAny(
            LOST,
            ProblemCode.SLOT_LOST,
            "these logical replication slots were lost or invalidated, so their"
                + " consumers have missed changes: ",
            "resynchronize the consumers, then acknowledge the loss on the primary: alter role"
                + " regent reset regent.lost_slots"));
    findings.addAll(
        postgres.warnIfAny(
            DIVERGED,
            ProblemCode.SLOT_DIVERGED,
            "the consumers of these logical replication slots may have commits that a forced"
                + " promotion has lost, and may have skipped later ones: ",
            "resynchronize the consumers unless no commit was lost, then run on the primary:"
                + " alter role regent reset regent.diverged_slots"));
    findings.addAll(
        postgres.warnIfAny(
            NOT_SYNCHRONIZED,
            ProblemCode.SLOT_NOT_SYNCHRONIZED,
            "this standby has no copy of these failover slots, so a failover to it would lose"
                + " them: ",
            "if this lasts for more than a minute, look for the reason in this member's log,"
                + " and make sure that hot_standby_feedback is not set to off"));
    return findings;
  }
}
