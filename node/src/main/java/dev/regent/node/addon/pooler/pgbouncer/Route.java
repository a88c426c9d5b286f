package dev.regent.node.addon.pooler.pgbouncer;

import dev.regent.node.addon.pooler.polling.Endpoint;
import dev.regent.node.settings.ConnectionTimeouts;
import java.time.Duration;
import java.util.Set;

/**
 * Which member PgBouncer connects to, and whether its clients wait. An immutable value.
 *
 * @param server the member to which PgBouncer connects
 * @param paused whether clients wait because no member accepts them
 * @param admittedAt when a member last accepted clients, in monotonic nanoseconds
 */
record Route(Endpoint server, boolean paused, long admittedAt) {
  /**
   * The longest time that clients wait, except during a major upgrade, or if the lease and the hold
   * time together are longer. After that, PgBouncer tries the last known primary and reports any
   * error to its clients. The attempt may succeed, because this machine may be able to reach
   * PostgreSQL even though it cannot reach the health checks.
   */
  static final Duration MAX_PAUSE = Duration.ofSeconds(10);

  static Route begin(Endpoint first, long now) {
    return new Route(first, false, now);
  }

  /**
   * Returns the route that follows from the latest health checks.
   *
   * @param admitting the members that accept clients
   * @param upgrading whether a major upgrade is running, during which the pause has no limit
   */
  Route next(Set<Endpoint> admitting, boolean upgrading, ConnectionTimeouts timeouts, long now) {
    if (admitting.isEmpty() && upgrading) {
      return new Route(server, true, now);
    }
    if (admitting.isEmpty()) {
      Duration limit =
          Duration.ofSeconds(Math.max(MAX_PAUSE.toSeconds(), timeouts.silenceSeconds()));
      return new Route(server, now - admittedAt <= limit.toNanos(), admittedAt);
    }
    return new Route(admitting.contains(server) ? server : admitting.iterator().next(), false, now);
  }
}
