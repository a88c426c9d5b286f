package dev.regent.node.fencing;

import dev.regent.node.fencing.GuardLine.Command;
import java.time.Duration;
import java.util.Optional;

/**
 * The guard's view of the lease, which determines its next action. This is an immutable value, and
 * its methods take the current time as an argument.
 *
 * @param end when the lease ends or, if PostgreSQL is already suspended, when PostgreSQL will be
 *     killed. Empty while client access is blocked, because the guard has nothing to do then
 * @param suspended whether the lease has ended, and PostgreSQL is suspended until the lease is
 *     renewed
 */
record LeaseWatch(Optional<Long> end, boolean suspended) {
  static final LeaseWatch RELEASED = new LeaseWatch(Optional.empty(), false);

  /**
   * How long PostgreSQL stays suspended before it is killed. If the whole machine was only paused
   * for a moment, the node renews the lease within this time.
   */
  static final Duration KILL_DELAY = Duration.ofMillis(500);

  /** The state after a request, with the reply to send. */
  record Heard(LeaseWatch next, GuardLine answer) {}

  static LeaseWatch until(long end) {
    return new LeaseWatch(Optional.of(end), false);
  }

  /**
   * Whether it is time to act: to suspend PostgreSQL or, if PostgreSQL is already suspended, to
   * kill it. Call this method before handling a request.
   */
  boolean isDue(long now) {
    return end.filter(moment -> now - moment >= 0).isPresent();
  }

  /** The state after PostgreSQL was suspended. */
  LeaseWatch suspend(long now) {
    return new LeaseWatch(Optional.of(now + KILL_DELAY.toNanos()), true);
  }

  /** How long the guard may wait for a request before it has to act. */
  long nanosLeft(long now) {
    return end.map(moment -> Math.max(0, moment - now)).orElse(Long.MAX_VALUE);
  }

  /**
   * Handles a request from the node. A new lease may be shorter than the current lease. A request
   * for a lease that has already expired changes nothing.
   */
  Heard handle(GuardLine order, long now) {
    return switch (order.command()) {
      case LEASE ->
          order.value() - now > 0
              ? new Heard(until(order.value()), order)
              : new Heard(this, answer(order, Command.OVER, order.value()));
      case RELEASE -> new Heard(RELEASED, order);
      case LOOK, SINCE, SUSPENDED, OVER, KILLED ->
          new Heard(this, answer(order, suspended ? Command.SUSPENDED : Command.LOOK, now));
    };
  }

  private static GuardLine answer(GuardLine order, Command word, long value) {
    return new GuardLine(word, order.number(), value);
  }
}
