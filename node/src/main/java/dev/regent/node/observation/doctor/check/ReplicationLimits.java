package dev.regent.node.observation.doctor.check;

import dev.regent.node.api.Check;
import dev.regent.node.observation.doctor.Queries;
import dev.regent.protocol.status.Finding;
import dev.regent.protocol.status.ProblemCode;
import java.util.List;

/**
 * Warns before clients use up a primary's replication slots or WAL senders, which PostgreSQL cannot
 * reserve for the members.
 */
public record ReplicationLimits(Queries postgres) implements Check {
  /**
   * Selects {@code max_replication_slots} or {@code max_wal_senders} if too few slots or WAL
   * senders are free for a member to rejoin. A member needs one extra slot for a rewind, and three
   * WAL senders for a clone.
   */
  private static final String NEAR_LIMIT_QUERY =
      """
      select setting, taken, whole from (values
          ('max_replication_slots', (select count(*) from pg_replication_slots), 1),
          ('max_wal_senders', (select count(*) from pg_stat_replication), 3)) used(setting, taken, needed),
        cast(current_setting(setting) as int) whole
        where not pg_is_in_recovery() and taken + needed > whole\
      """;

  @Override
  public List<Finding> findings() {
    return postgres.rows(NEAR_LIMIT_QUERY).stream()
        .map(row -> finding(row.get(0), row.get(1), row.get(2)))
        .toList();
  }

  private static Finding finding(String setting, String taken, String whole) {
    return Finding.warning(
        ProblemCode.REPLICATION_LIMIT_REACHED,
        "%s is %s, and %s are in use: a standby may be unable to rejoin"
            .formatted(setting, whole, taken),
        "remove the clients in %s that you no longer need, or raise postgres.settings.%s in application.conf"
            .formatted(
                setting.equals("max_wal_senders") ? "pg_stat_replication" : "pg_replication_slots",
                setting));
  }
}
