package dev.regent.node.instance.replication;

import dev.regent.core.values.ReplicationView;
import dev.regent.protocol.values.Lsn;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.OptionalLong;

/** Measures how fast a primary has written WAL during the last ten minutes. */
public final class WalRate {
  private static final Duration SAMPLE_INTERVAL = Duration.ofSeconds(10);
  private static final int MAX_SAMPLES = 61;

  private record Sample(Lsn lsn, long nanos) {}

  private final Deque<Sample> samples = new ArrayDeque<>();

  /** Records a poll at this value of {@link System#nanoTime}. */
  public synchronized void seen(ReplicationView view, long now) {
    if (view.inRecovery()) {
      samples.clear();
    } else if (samples.isEmpty() || now - samples.getLast().nanos() >= SAMPLE_INTERVAL.toNanos()) {
      samples.addLast(new Sample(view.lsn(), now));
      if (samples.size() > MAX_SAMPLES) {
        samples.removeFirst();
      }
    }
  }

  /** Returns the rate; empty on a standby, and just after a promotion. */
  public synchronized OptionalLong bytesPerSecond() {
    if (samples.size() < 2) {
      return OptionalLong.empty();
    }
    Sample first = samples.getFirst();
    Sample last = samples.getLast();
    long seconds = Duration.ofNanos(last.nanos() - first.nanos()).toSeconds();
    return OptionalLong.of(last.lsn().bytesAfter(first.lsn()) / seconds);
  }
}
