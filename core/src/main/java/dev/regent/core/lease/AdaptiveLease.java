package dev.regent.core.lease;

import dev.regent.core.decision.state.Rules;
import dev.regent.core.values.Pressure;
import dev.regent.protocol.status.LongerLease;
import java.time.Duration;
import java.util.Optional;

/**
 * Chooses the lease that each heartbeat asks for: a longer one while the primary is under load, and
 * the configured one after a minute of calm. Any choice is safe, because each heartbeat carries its
 * own duration (S10). Times are nanoseconds of the monotonic clock. Not thread-safe.
 */
public final class AdaptiveLease {
  private static final long SECOND = Duration.ofSeconds(1).toNanos();
  private static final long LONGEST = Rules.LONGEST_ADAPTED_LEASE.toNanos();

  /** Pressure says that a delay is likely, but not how long it will be. */
  private static final long UNDER_PRESSURE = 3 * SECOND;

  /** After a delay, the lease covers this many times that delay. */
  private static final int DELAY_FACTOR = 3;

  private static final long CALM_PERIOD = 60 * SECOND;

  /**
   * A new primary loads classes and is cloned, and those delays do not recur. They are ignored for
   * this long, unless the lease lapses more than once.
   */
  private static final long WARM_UP = 10 * SECOND;

  /**
   * A witness acknowledges a longer lease only after it has stored it, which a full disk prevents.
   * The primary returns to the granted lease after this many heartbeats, or it would have no lease
   * at all.
   */
  private static final int MAX_UNANSWERED = 10;

  /** An overload or a network outage looks like a full disk, so the first retries come soon. */
  private static final long FIRST_RETRY = 10 * SECOND;

  private static final long LAST_RETRY = 600 * SECOND;
  private static final int RETRY_FACTOR = 4;

  private record Raise(long nanos, String reason, long at) {}

  private long configured;
  private boolean adapts;
  private long begunAt;
  private long sentAt;
  private long renewedFrom;
  private long granted;
  private int unanswered;
  private int lapses;
  private long lapsedAt;
  private long retryPeriod = FIRST_RETRY;
  private Optional<Raise> raise = Optional.empty();
  private Optional<Raise> abandoned = Optional.empty();

  /**
   * Uses another setting from the next heartbeat on.
   *
   * @param mayAdapt false if the operator has set the lease, which then stays exact
   */
  public void configure(Duration lease, boolean mayAdapt) {
    configured = lease.toNanos();
    adapts = mayAdapt;
    raise = raise.filter(it -> mayAdapt);
  }

  /** Forgets earlier delays, because this member has just become the primary. */
  public void begin(long now) {
    begunAt = now;
    sentAt = now;
    renewedFrom = now;
    granted = configured;
    unanswered = 0;
    lapses = 0;
    lapsedAt = now;
    raise = Optional.empty();
  }

  /** Returns the lease for a heartbeat that is sent now. */
  public Duration next(Optional<Pressure> pressure, long now) {
    delayed(now - sentAt, "its node was paused", now);
    sentAt = now;
    pressure.ifPresent(it -> pressed(it, now));
    if (at(now).toNanos() > granted && ++unanswered > MAX_UNANSWERED && raise.isPresent()) {
      abandoned = raise.map(it -> new Raise(it.nanos(), it.reason(), now));
      raise = raise.map(it -> new Raise(granted, it.reason(), now));
    }
    return at(now);
  }

  /** Notes that a majority has acknowledged this heartbeat. */
  public void renewed(PendingHeartbeats.PendingHeartbeat heartbeat, long now) {
    if (heartbeat.leaseNanos() > granted) {
      abandoned = abandoned.filter(it -> heartbeat.leaseNanos() < it.nanos());
      retryPeriod = abandoned.isEmpty() ? FIRST_RETRY : retryPeriod;
    }
    if (abandoned.filter(it -> now - it.at() >= retryPeriod).isPresent()) {
      abandoned = Optional.empty();
      retryPeriod = Math.min(LAST_RETRY, RETRY_FACTOR * retryPeriod);
    }
    granted = Math.max(configured, heartbeat.leaseNanos());
    unanswered = 0;
    long gap = now - renewedFrom;
    renewedFrom = heartbeat.sentAt();
    if (gap <= LONGEST) { // No lease would have covered a longer outage.
      if (gap > configured && gap <= now - lapsedAt) { // One stall delays several heartbeats.
        lapses++;
        lapsedAt = now;
      }
      delayed(gap, "its lease was renewed late", now);
    }
  }

  /**
   * Returns the lease at this time. It shrinks at half the speed of time, so that each heartbeat
   * still extends it.
   */
  public Duration at(long now) {
    long raised =
        raise.map(it -> it.nanos() - Math.max(0, now - it.at() - CALM_PERIOD) / 2).orElse(0L);
    return Duration.ofNanos(Math.max(configured, raised));
  }

  /** Describes the lease for the status; empty while it is the configured one. */
  public Optional<LongerLease> longer(long now) {
    return raise
        .filter(it -> at(now).toNanos() > configured)
        .map(it -> new LongerLease(at(now).toMillis(), it.reason()));
  }

  /**
   * Heartbeats need no disk, but a witness stores each change of the lease before it answers.
   * Saturated disks therefore only postpone the return to the configured lease.
   */
  private void pressed(Pressure pressure, long now) {
    if (pressure == Pressure.MANY_SESSIONS) {
      raiseTo(LONGEST, pressure.description(), now); // The delay would come without a warning.
    } else if (pressure == Pressure.COLD_START) {
      if (at(now).toNanos()
          < UNDER_PRESSURE) { // A start does not recur, so it needs no calm period.
        raiseTo(UNDER_PRESSURE, pressure.description(), now - CALM_PERIOD, now);
      }
    } else if (pressure != Pressure.DISK) {
      raiseTo(UNDER_PRESSURE, pressure.description(), now);
    } else if (at(now).toNanos() > configured && now - raise.orElseThrow().at() > CALM_PERIOD) {
      raiseTo(at(now).toNanos(), pressure.description(), now);
    }
  }

  /** Whole seconds keep the witnesses' writes few. */
  private void delayed(long delay, String reason, long now) {
    if (delay > configured / 3 * 2 && (lapses > 1 || now - delay - begunAt > WARM_UP)) {
      raiseTo(Math.min(LONGEST, Math.ceilDiv(DELAY_FACTOR * delay, SECOND) * SECOND), reason, now);
    }
  }

  private void raiseTo(long wanted, String reason, long now) {
    raiseTo(wanted, reason, now, now);
  }

  private void raiseTo(long wanted, String reason, long calmSince, long now) {
    long nanos = abandoned.isPresent() ? Math.min(wanted, granted) : wanted;
    if (adapts && nanos >= at(now).toNanos()) {
      raise = Optional.of(new Raise(nanos, reason, calmSince));
    }
  }
}
