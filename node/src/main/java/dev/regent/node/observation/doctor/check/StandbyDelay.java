package dev.regent.node.observation.doctor.check;

import dev.regent.node.api.Check;
import dev.regent.node.observation.doctor.Queries;
import dev.regent.protocol.status.Finding;
import dev.regent.protocol.status.ProblemCode;
import java.util.List;
import java.util.function.Supplier;

/**
 * Finds a {@code max_standby_streaming_delay} that lets a query on a standby stall commits.
 *
 * @param synchronousCommit the commit level that is in effect
 */
public record StandbyDelay(Queries postgres, Supplier<String> synchronousCommit) implements Check {
  private static final String LONG_DELAY =
      "select current_setting(name) from pg_settings where name ="
          + " 'max_standby_streaming_delay' and setting::int not between 0 and 1000";

  @Override
  public List<Finding> findings() {
    if (!synchronousCommit.get().equals("remote_apply")) {
      return List.of();
    }
    return postgres.rows(LONG_DELAY).stream()
        .map(
            row ->
                Finding.warning(
                    ProblemCode.STANDBY_QUERIES_STALL_COMMITS,
                    ("with max_standby_streaming_delay = %s and remote_apply, a query on a"
                            + " standby can stall commits until that standby leaves the in-sync set"
                            + " and can no longer take over")
                        .formatted(row.getFirst()),
                    "remove that parameter, set regent.replication.max-standby-delay"
                        + " instead, and run regent reload"))
        .toList();
  }
}
