package dev.regent.node.observation.doctor.slots;

import dev.regent.node.api.Check;
import dev.regent.node.observation.doctor.Queries;
import dev.regent.protocol.status.Finding;
import dev.regent.protocol.status.ProblemCode;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.OptionalLong;
import java.util.function.Supplier;

/**
 * Says how long a member may be absent before the primary removes WAL that it needs.
 *
 * @param rate the bytes of WAL that this member writes per second, if it is the primary
 */
public record CoveredAbsence(Queries postgres, Supplier<OptionalLong> rate) implements Check {
  private static final Duration LONG_ENOUGH = Duration.ofDays(1);

  /** PostgreSQL keeps {@code wal_keep_size} even if that exceeds the limit of the slots. */
  private static final String LIMIT =
      """
      select name, setting from pg_settings where name in ('max_slot_wal_keep_size', 'wal_keep_size')
        order by setting::bigint desc, name limit 1""";

  @Override
  public List<Finding> findings() {
    long bytesPerSecond = rate.get().orElse(0);
    if (bytesPerSecond <= 0) {
      return List.of();
    }
    return postgres.rows(LIMIT).stream()
        .flatMap(row -> hint(row.get(0), Long.parseLong(row.get(1)), bytesPerSecond).stream())
        .toList();
  }

  private static List<Finding> hint(String setting, long megabytes, long bytesPerSecond) {
    Duration covered = Duration.ofSeconds((megabytes << 20) / bytesPerSecond);
    if (covered.compareTo(LONG_ENOUGH) >= 0) {
      return List.of();
    }
    long minutes = covered.toMinutes();
    return List.of(
        Finding.hint(
                ProblemCode.WAL_RETENTION_LIMITED,
                "%s = %dMB covers a member's absence of %s, at the present rate of %d MB of WAL per minute"
                    .formatted(
                        setting,
                        megabytes,
                        minutes == 0 ? "less than 1 min" : minutes + " min",
                        Math.ceilDiv(60 * bytesPerSecond, 1 << 20)),
                "a member that is absent for longer needs the WAL archive or a clone. If the disks"
                    + " have space, raise max_slot_wal_keep_size with regent config set")
            .withDetails(Map.of("minutes", Long.toString(minutes))));
  }
}
