package dev.regent.node.addon.pooler.pgbouncer;

import dev.regent.node.addon.pooler.polling.Endpoint;
import dev.regent.node.runtime.Deadline;
import dev.regent.node.settings.ConnectionTimeouts;
import java.time.Duration;
import java.util.Set;
import java.util.function.LongSupplier;

/**
 * Which member PgBouncer connects to, and whether its clients wait. An immutable value.
 *
 * @param server the member to which PgBouncer connects
 * @param paused whether clients wait because no member accepts them
 * @param pauseEnd counts from the time when a member last accepted clients
 */
record Route(Endpoint server, boolean paused, Deadline pauseEnd) {
  /**
   * The longest time that clients wait, except during a major upgrade, or if the lease and the hold
   * time together are longer. After that, PgBouncer tries the last known primary and reports any
   * error to its clients. The attempt may succeed, because this machine may be able to reach
   * PostgreSQL even though it cannot reach the health checks.
   */
  static final Duration MAX_PAUSE = Duration.ofSeconds(10);

  static Route begin(Endpoint first, LongSupplier clock) {
    return new Route(first, false, Deadline.after(MAX_PAUSE, clock));
  }

  /**
   * Returns the route that follows from the latest health checks.
   *
   * @param admitting the members that accept clients
   * @param upgrading whether a major upgrade is running, during which the pause has no limit
   */
  Route next(
      Set<Endpoint> admitting, boolean upgrading, ConnectionTimeouts timeouts, LongSupplier clock) {
    if (admitting.isEmpty() && upgrading) {
      return new Route(server, true, Deadline.after(MAX_PAUSE, clock));
    }
    if (admitting.isEmpty()) {
      Duration limit =
          Duration.ofSeconds(Math.max(MAX_PAUSE.toSeconds(), timeouts.silenceSeconds()));
      return new Route(server, !pauseEnd.hasPassedWithLimit(limit), pauseEnd);
    }
    return begin(admitting.contains(server) ? server : admitting.iterator().next(), clock);
  }
}
