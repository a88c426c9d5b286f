package dev.regent.core.lease;

import dev.regent.core.decision.state.Rules;
import dev.regent.protocol.status.LongerLease;
import java.time.Duration;
import java.util.Optional;

/**
 * Chooses the lease that each heartbeat asks for. A second delay within a minute lengthens it to
 * three times that delay, and a minute without one restores the configured lease. Any choice is
 * safe, because each heartbeat carries its own duration (S10). Times are nanoseconds of the
 * monotonic clock. Not thread-safe.
 */
public final class AdaptiveLease {
  private static final long SECOND = Duration.ofSeconds(1).toNanos();
  private static final long LONGEST = Rules.LONGEST_ADAPTED_LEASE.toNanos();

  /** After a delay, the lease covers this many times that delay. */
  private static final int DELAY_FACTOR = 3;

  private static final long CALM_PERIOD = 60 * SECOND;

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
  private long sentAt;
  private long renewedFrom;
  private long granted;
  private int unanswered;
  private long delayedAt;
  private boolean isRepeated;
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
    sentAt = now;
    renewedFrom = now;
    granted = configured;
    unanswered = 0;
    delayedAt = now - CALM_PERIOD;
    raise = Optional.empty();
  }

  /** Returns the lease for a heartbeat that is sent now. */
  public Duration next(long now) {
    delayed(now - sentAt, "its node was paused", now);
    sentAt = now;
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

  /** Notes a delay that ends now. Whole seconds keep the witnesses' writes few. */
  private void delayed(long delay, String reason, long now) {
    if (delay <= configured / 3 * 2) {
      return;
    }
    // One stall delays several heartbeats and answers, so delays that overlap count as one.
    if (now - delay - delayedAt >= 0) {
      isRepeated = now - delayedAt <= CALM_PERIOD;
      delayedAt = now;
    }
    long wanted = Math.min(LONGEST, Math.ceilDiv(DELAY_FACTOR * delay, SECOND) * SECOND);
    long nanos = abandoned.isPresent() ? Math.min(wanted, granted) : wanted;
    if (adapts && isRepeated && nanos >= at(now).toNanos()) {
      raise = Optional.of(new Raise(nanos, reason, now));
    }
  }
}
