package dev.regent.node.http.health;

import dev.regent.core.report.Observation;
import dev.regent.core.report.Observation.Lag;
import java.util.Map;
import java.util.Set;
import java.util.function.ToLongFunction;

/**
 * Decides which health checks a member passes. Paths, parameters and responses are the same as
 * Patroni's, so a load balancer that was configured for Patroni needs only new addresses.
 *
 * @param maximumLag the lag in bytes up to which a standby is ready, unless the request sets a
 *     limit
 */
public record HealthPolicy(long maximumLag) {
  public static final Set<String> PATHS =
      Set.of(
          "",
          "primary",
          "master",
          "read-write",
          "leader",
          "standby-leader",
          "replica",
          "read-only",
          "sync",
          "synchronous",
          "read-only-sync",
          "read-only-synchronous",
          "quorum",
          "read-only-quorum",
          "async",
          "asynchronous",
          "health",
          "liveness",
          "readiness");

  /** The paths that only the primary passes. */
  static final Set<String> PRIMARY_PATHS = Set.of("", "primary", "master", "read-write", "leader");

  /** Whether the check at this path responds with 200 rather than 503. */
  boolean passes(String path, Map<String, String> query, Observation member) {
    return switch (path) {
      case String it when PRIMARY_PATHS.contains(it) -> member.serves();
      case "replica" -> isReplica(query, member);
      case "read-only" -> member.serves() || isReplica(query, member);
      case "sync", "synchronous", "quorum" -> isSynchronous(query, member);
      case "read-only-sync", "read-only-synchronous", "read-only-quorum" ->
          member.serves() || isSynchronous(query, member);
      case "async", "asynchronous" -> !member.inSync() && isReplica(query, member);
      case "health" -> member.running();
      case "liveness" -> true;
      case "readiness" ->
          member.serves()
              || (member.servesReaders()
                  && member.receiving()
                  && isWithin(LagLimit.of(query).orElse(maximumLag), counted(query), member));
      default -> false; // standby-leader: Regent has no standby clusters.
    };
  }

  /** Readers of a synchronous standby expect every commit, which only its replay makes visible. */
  private static boolean isSynchronous(Map<String, String> query, Observation member) {
    return member.inSync() && !member.skipsReplay() && isReplica(query, member);
  }

  private static boolean isReplica(Map<String, String> query, Observation member) {
    boolean lags =
        LagLimit.of(query).stream().anyMatch(limit -> !isWithin(limit, Lag::unreplayed, member));
    String wanted = query.getOrDefault("replication_state", "");
    boolean tagged = query.keySet().stream().anyMatch(key -> key.startsWith("tag_"));
    return member.servesReaders()
        && !lags
        && (wanted.isEmpty() || (wanted.equals("streaming") && member.receiving()))
        && !tagged; // Regent has no member tags, so a check that asks for a tag always fails.
  }

  /** Returns the kind of lag that {@code /readiness} compares with the limit. */
  private static ToLongFunction<Lag> counted(Map<String, String> query) {
    return "write".equals(query.get("mode")) ? Lag::unreceived : Lag::unreplayed;
  }

  /**
   * Whether the lag is within the limit. A standby that receives no WAL does not know its lag, and
   * fails the check.
   */
  private static boolean isWithin(long limit, ToLongFunction<Lag> counted, Observation member) {
    return member.lag().filter(lag -> counted.applyAsLong(lag) <= limit).isPresent();
  }
}
