package dev.regent.core.simulation.engine;

import dev.regent.protocol.values.MemberId;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/**
 * Models TCP between members: messages are never lost, duplicated or reordered, but a lost segment
 * stalls its connection for a retransmission timeout, which doubles with each further loss. The
 * model has no fast retransmit and no tail loss probe, so it recovers more slowly than Linux does.
 */
public final class TcpStreams {
  /** Linux adds at least this time to the round-trip time to get the retransmission timeout. */
  private static final long MIN_TIMEOUT = 200 * Scheduler.MILLI;

  /**
   * One direction between two members.
   *
   * @param sentAt when its newest segment was sent without being lost
   * @param arrivesAt when its newest message is delivered
   */
  private record Stream(long sentAt, long arrivesAt) {}

  private final Scheduler scheduler;
  private final long roundTrip;
  private final double loss;
  private final Map<List<MemberId>, Stream> streams = new HashMap<>();

  /**
   * Creates a network whose latency varies by 25 % in both directions.
   *
   * @param roundTrip the mean round-trip time in nanoseconds
   * @param loss the probability that a segment is lost
   */
  public TcpStreams(Scheduler scheduler, long roundTrip, double loss) {
    this.scheduler = scheduler;
    this.roundTrip = roundTrip;
    this.loss = loss;
  }

  /** Returns the delay of a segment that is sent on an idle connection. */
  long delay() {
    return transmit(0) - scheduler.now() + latency();
  }

  /** Returns when a message that is sent now arrives, if the link is cut until the given time. */
  long arrival(MemberId from, MemberId to, long cutUntil) {
    List<MemberId> key = List.of(from, to);
    Stream before = streams.getOrDefault(key, new Stream(0, 0));
    long sentAt = before.sentAt() > scheduler.now() ? before.sentAt() : transmit(cutUntil);
    long arrivesAt = Math.max(before.arrivesAt(), sentAt + latency());
    streams.put(key, new Stream(sentAt, arrivesAt));
    return arrivesAt;
  }

  /** Returns the time of the first transmission that is not lost. */
  private long transmit(long cutUntil) {
    long at = scheduler.now();
    long timeout = MIN_TIMEOUT + roundTrip;
    while (at < cutUntil || scheduler.chance(loss)) {
      at += timeout;
      timeout *= 2;
    }
    return at;
  }

  private long latency() {
    return scheduler.between(roundTrip * 3 / 8, roundTrip * 5 / 8);
  }
}
