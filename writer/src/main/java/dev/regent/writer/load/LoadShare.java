package dev.regent.writer.load;

import java.time.Duration;

/**
 * One writer's or reader's part of the load: the ids {@code first}, {@code first + step}, … up to
 * {@code last}, one per interval.
 */
record LoadShare(long first, long step, long last, Duration interval) {
  /**
   * How far a writer or reader may fall behind its schedule and still catch up. The limit avoids a
   * burst of rows after an outage.
   */
  private static final Duration BACKLOG = Duration.ofMillis(100);

  /** The next id of a writer, and the earliest time to send it (as System.nanoTime). */
  record Turn(long id, long dueNanos) {}

  Turn begin(long nowNanos) {
    return new Turn(first, nowNanos);
  }

  Turn after(Turn turn, long nowNanos) {
    long due = turn.dueNanos() + interval.toNanos();
    long earliest = nowNanos - BACKLOG.toNanos();
    return new Turn(turn.id() + step, due - earliest < 0 ? earliest : due);
  }

  boolean isDone(Turn turn) {
    return turn.id() > last;
  }
}
