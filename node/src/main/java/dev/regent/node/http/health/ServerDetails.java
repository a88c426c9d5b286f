package dev.regent.node.http.health;

import com.fasterxml.jackson.annotation.JsonProperty;
import dev.regent.node.observation.SharedCall;
import dev.regent.node.observation.doctor.check.PendingRestart;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;

/**
 * Queries PostgreSQL for the keys of {@code /patroni} that the node does not keep in memory. The
 * route needs no authentication, so all requests share at most one query per second.
 */
final class ServerDetails {
  private static final Duration INTERVAL = Duration.ofSeconds(1);
  private static final Duration TIMEOUT = Duration.ofSeconds(1);

  private static final String QUERY =
      """
      select exists(%s),
          pg_is_in_recovery(),
          case when pg_is_in_recovery() then coalesce(pg_last_wal_receive_lsn(), pg_last_wal_replay_lsn())
            else pg_current_wal_lsn() end - '0/0',
          coalesce(pg_last_wal_replay_lsn(), '0/0') - '0/0',
          case when pg_is_in_recovery() then pg_is_wal_replay_paused() else false end"""
          .formatted(PendingRestart.NAMES);

  private final SharedCall<Optional<Values>> query;

  /** The values of Patroni's keys {@code pending_restart} and {@code xlog}. */
  record Values(boolean pendingRestart, Xlog xlog) {}

  /** A server's WAL positions, in bytes. */
  sealed interface Xlog {}

  record PrimaryXlog(long location) implements Xlog {}

  record StandbyXlog(
      @JsonProperty("received_location") long receivedLocation,
      @JsonProperty("replayed_location") long replayedLocation,
      boolean paused)
      implements Xlog {}

  ServerDetails(Function<String, CompletionStage<List<List<String>>>> postgres) {
    this.query =
        new SharedCall<>(
            INTERVAL,
            () ->
                postgres
                    .apply(QUERY)
                    .thenApply(rows -> rows.stream().findFirst().map(ServerDetails::values))
                    .exceptionally(failure -> Optional.empty()));
  }

  /** Returns the values, or empty if PostgreSQL does not answer in time. Never fails. */
  CompletionStage<Optional<Values>> get() {
    return query
        .request()
        .completeOnTimeout(Optional.empty(), TIMEOUT.toMillis(), TimeUnit.MILLISECONDS);
  }

  private static Values values(List<String> row) {
    long location = Long.parseLong(row.get(2));
    return new Values(
        row.get(0).equals("t"),
        row.get(1).equals("t")
            ? new StandbyXlog(location, Long.parseLong(row.get(3)), row.get(4).equals("t"))
            : new PrimaryXlog(location));
  }
}
