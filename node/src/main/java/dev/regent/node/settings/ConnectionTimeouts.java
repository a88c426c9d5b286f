package dev.regent.node.settings;

import java.time.Duration;

/**
 * The network timeouts that follow from {@code timing.lease} and {@code timing.hold}. No timeout
 * may end a connection during an interruption that the primary itself survives.
 */
public record ConnectionTimeouts(Duration lease, Duration hold) {
  /** The timeouts of the default settings. A pooler uses them until the primary reports its own. */
  public static final ConnectionTimeouts DEFAULT =
      new ConnectionTimeouts(Duration.ofMillis(900), Duration.ofSeconds(10));

  /**
   * The session option that makes a server end a member's clone or rewind when the member is gone.
   * It also applies while the member does not read, so it must outlast a slow disk.
   */
  public static final String OF_MEMBERS_SESSIONS = "-c tcp_user_timeout=2min";

  private static final int IDLE_SECONDS = 2;
  private static final int MIN_PROBES = 3;

  /** The highest number of keepalive probes that Linux accepts. */
  private static final int MAX_PROBES = 127;

  /** Longer times are treated as one day, so that every result is within the kernel's limits. */
  private static final Duration LONGEST = Duration.ofDays(1);

  /** TCP keepalive settings. The times are in seconds. */
  public record Keepalive(int idle, int interval, int count) {
    /**
     * Returns settings that survive an interruption of this many seconds. The interruption may
     * begin just before the first probe, so the idle time does not count, and the last probe must
     * be sent after the interruption has ended.
     */
    private static Keepalive surviving(int seconds) {
      int interval = Math.max(1, Math.ceilDiv(seconds, MAX_PROBES - 1));
      return new Keepalive(
          IDLE_SECONDS, interval, Math.max(MIN_PROBES, Math.ceilDiv(seconds, interval) + 1));
    }

    /** Returns the settings as libpq's parameters, joined by the separator. */
    public String libpq(String separator) {
      return String.join(
          separator,
          "keepalives_idle=" + idle,
          "keepalives_interval=" + interval,
          "keepalives_count=" + count);
    }
  }

  /** Returns for how many seconds a client session can be silent and still continue. */
  public int silenceSeconds() {
    return seconds(lease.plus(hold));
  }

  /** Returns the keepalives for both ends of a client session. */
  public Keepalive sessions() {
    return Keepalive.surviving(silenceSeconds());
  }

  /**
   * Returns the keepalives for connections between members. The hold time does not count, because
   * the fence never holds these connections.
   */
  public Keepalive replication() {
    return Keepalive.surviving(seconds(lease));
  }

  /**
   * Returns {@code wal_sender_timeout} and {@code wal_receiver_timeout} between members. PostgreSQL
   * asks for a reply only after half of that time, so the other half must cover a stall for which
   * the standbys wait. A kernel answers keepalives, but only a running process sends this reply.
   */
  public int walTimeoutSeconds() {
    return 2 * (seconds(lease.plus(hold.dividedBy(2))) + 1);
  }

  /**
   * Returns {@code tcp_user_timeout} between members. It covers twice the lease, because TCP
   * doubles the interval between retransmissions.
   */
  public int replicationUserTimeoutSeconds() {
    return 2 * seconds(lease) + 1;
  }

  private static int seconds(Duration time) {
    Duration limited = time.compareTo(LONGEST) < 0 ? time : LONGEST;
    return (int) Math.ceilDiv(limited.toMillis(), 1000);
  }
}
