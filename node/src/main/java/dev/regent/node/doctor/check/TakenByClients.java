package dev.regent.node.doctor.check;

import dev.regent.node.doctor.Check;
import dev.regent.protocol.status.Finding;
import dev.regent.protocol.status.ProblemCode;
import java.util.List;
import java.util.concurrent.CompletionStage;
import java.util.function.Function;

/**
 * Replication slots and senders of a primary, before clients have taken the last one: PostgreSQL
 * can reserve none for the members.
 */
public record TakenByClients(Function<String, CompletionStage<List<List<String>>>> postgres)
    implements Check {
  /** A member needs a slot to be rewound beside its own, and three senders to be cloned. */
  private static final String SCARCE =
      """
      select setting, taken, whole from (values
          ('max_replication_slots', (select count(*) from pg_replication_slots), 1),
          ('max_wal_senders', (select count(*) from pg_stat_replication), 3)) used(setting, taken, needed),
        cast(current_setting(setting) as int) whole
        where not pg_is_in_recovery() and taken + needed > whole\
      """;

  @Override
  public List<Finding> findings() {
    return postgres.apply(SCARCE).toCompletableFuture().join().stream()
        .map(row -> finding(row.get(0), row.get(1), row.get(2)))
        .toList();
  }

  private static Finding finding(String setting, String taken, String whole) {
    return Finding.warning(
        ProblemCode.REPLICATION_LIMIT_REACHED,
        "%s of %s = %s are taken: a standby may find none when it comes back"
            .formatted(taken, setting, whole),
        "end readers of WAL that nobody needs, or raise postgres.settings.%s in application.conf"
            .formatted(setting));
  }
}
