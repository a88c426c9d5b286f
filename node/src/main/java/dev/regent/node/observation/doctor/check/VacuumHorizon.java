package dev.regent.node.observation.doctor.check;

import dev.regent.node.api.Check;
import dev.regent.node.observation.doctor.Queries;
import dev.regent.node.postgres.sql.PsqlLine;
import dev.regent.protocol.status.Finding;
import dev.regent.protocol.status.ProblemCode;
import dev.regent.protocol.text.PlainText;
import java.util.ArrayList;
import java.util.List;

/**
 * Finds the sessions, prepared transactions and slots that keep vacuum from removing dead rows, and
 * databases that approach transaction ID wraparound.
 */
public record VacuumHorizon(Queries postgres) implements Check {
  /**
   * Selects the sessions, prepared transactions and slots that hold an old xmin. An xmin counts as
   * old if its age exceeds a million transactions. If the holder is more than an hour old, an age
   * of over a thousand transactions is enough. A time in the future is from a wrong clock, and
   * counts as old.
   *
   * <p>The query leaves out:
   *
   * <ul>
   *   <li>everything on a standby without {@code hot_standby_feedback}, because such a standby does
   *       not hold back vacuum on the primary;
   *   <li>synchronized slots, because the primary reports the originals;
   *   <li>vacuum processes, because vacuum ignores their xmin;
   *   <li>transactions younger than a minute, because they only inherit their xmin from an older
   *       transaction.
   * </ul>
   */
  private static final String HOLDERS =
      """
      select holder, remedy from (
          select format('session %s of role %s', pid, usename),
              format('if it is not needed, run on this member: SELECT pg_catalog.pg_terminate_backend(%s);', pid), xact_start,
              greatest(age(backend_xmin), age(backend_xid))
            from pg_stat_activity where leader_pid is null and backend_type <> 'autovacuum worker'
              and pid not in (select pid from pg_stat_progress_vacuum)
              and coalesce(xact_start, backend_start)
                not between now() - interval '1 minute' and clock_timestamp()
          union all
          select format('prepared transaction %L', gid),
              format('find out from the application how it should end, then run COMMIT PREPARED %L'
                ' or ROLLBACK PREPARED %1$L in the database %I on this member', gid, database),
              prepared, age(transaction)
            from pg_prepared_xacts where not pg_is_in_recovery()
          union all
          select format('replication slot %s%s', slot_name,
                case when pg_is_in_recovery() then ' (it holds back the primary through hot_standby_feedback)' end),
              case when starts_with(slot_name, 'regent_')
                then 'start the member that the slot is named after, or end its oldest session'
                else format('start its consumer; or, if it has none, run on this member:'
                  ' SELECT pg_catalog.pg_drop_replication_slot(%L);', slot_name) end,
              (to_jsonb(slot)->>'inactive_since')::timestamptz, greatest(age(xmin), age(catalog_xmin))
            from pg_replication_slots slot where to_jsonb(slot)->>'synced' is distinct from 'true'
        ) holders (holder, remedy, since, transactions)
        where (transactions > 1000000 or transactions > 1000
            and since not between now() - interval '1 hour' and clock_timestamp())
          and (not pg_is_in_recovery() or current_setting('hot_standby_feedback')::bool)
        order by transactions desc, holder""";

  /**
   * Selects the databases whose age exceeds 1.2 billion transactions. PostgreSQL stops accepting
   * writes at about two billion, and some installations begin to freeze only at one billion.
   */
  private static final String OLD_DATABASES =
      """
      select datname, datallowconn from pg_database
        where not pg_is_in_recovery()
          and greatest(age(datfrozenxid), mxid_age(datminmxid)) > 1200000000
        order by datname""";

  @Override
  public List<Finding> findings() {
    List<Finding> findings = new ArrayList<>();
    findings.addAll(
        postgres.warnIfAny(
            HOLDERS,
            ProblemCode.VACUUM_HELD_BACK,
            "vacuum cannot remove dead rows, so tables grow. The xmin horizon is held back by: ",
            rows ->
                "%s is the oldest: %s"
                    .formatted(
                        PlainText.of(rows.getFirst().getFirst()), rows.getFirst().getLast())));
    findings.addAll(
        postgres.warnIfAny(
            OLD_DATABASES,
            ProblemCode.WRAPAROUND_APPROACHING,
            "these databases are over halfway to transaction ID wraparound, at which PostgreSQL"
                + " stops accepting writes: ",
            rows ->
                "fix VACUUM_HELD_BACK if it is reported, then run in psql on the primary: "
                    + PsqlLine.of(
                        rows.stream()
                            .filter(
                                row -> row.getLast().equals("t")) // Autovacuum freezes the others.
                            .map(row -> new PsqlLine.Statement(row.getFirst(), "VACUUM"))
                            .toList())));
    return findings;
  }
}
