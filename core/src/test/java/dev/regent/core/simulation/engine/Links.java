package dev.regent.core.simulation.engine;

import dev.regent.protocol.values.MemberId;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;

/** The network between members. Each direction of a link can be cut, and can lose messages. */
public final class Links {

  /** The probabilities of faults per message, and the typical latency. */
  public record Quality(double loss, double doubled, long typicalDelay) {}

  private record Way(MemberId from, MemberId to) {}

  private final Scheduler scheduler;
  private final Map<Way, Long> cutUntil = new HashMap<>();
  private Quality quality;
  private Optional<TcpStreams> tcp = Optional.empty();

  public Links(Scheduler scheduler, Quality quality) {
    this.scheduler = scheduler;
    this.quality = quality;
  }

  public void quality(Quality next) {
    quality = next;
  }

  /** From now on, messages are delayed as TCP delays them, and the quality does not apply. */
  public void use(TcpStreams streams) {
    tcp = Optional.of(streams);
  }

  /** Cuts the link in one direction. */
  public void cut(MemberId from, MemberId to, long until) {
    cutUntil.merge(new Way(from, to), until, Math::max);
  }

  public void heal() {
    cutUntil.clear();
  }

  /** Restores the link in one direction. Delayed messages still arrive at their scheduled time. */
  public void heal(MemberId from, MemberId to) {
    cutUntil.remove(new Way(from, to));
  }

  public boolean passes(MemberId from, MemberId to) {
    return from.equals(to) || cutUntil.getOrDefault(new Way(from, to), 0L) <= scheduler.now();
  }

  public boolean isWhole(MemberId a, MemberId b) {
    return passes(a, b) && passes(b, a);
  }

  public long delay() {
    return tcp.isPresent() ? tcp.get().delay() : scheduler.around(quality.typicalDelay());
  }

  /**
   * Sends a message, which may be late, lost or duplicated. A message on a cut link may arrive
   * after the link is restored.
   */
  public void send(MemberId from, MemberId to, Runnable arrival) {
    if (from.equals(to)) {
      scheduler.after(scheduler.between(1_000, 50_000), arrival);
      return;
    }
    if (tcp.isPresent()) {
      long restored = cutUntil.getOrDefault(new Way(from, to), 0L);
      scheduler.at(tcp.get().arrival(from, to, restored), arrival);
      return;
    }
    long hold = 0;
    if (!passes(from, to)) {
      if (scheduler.chance(0.5)) {
        return;
      }
      hold = Math.max(0, cutUntil.getOrDefault(new Way(from, to), 0L) - scheduler.now());
    }
    if (scheduler.chance(quality.loss())) {
      return;
    }
    scheduler.after(hold + delay(), arrival);
    if (scheduler.chance(quality.doubled())) {
      scheduler.after(hold + delay() * scheduler.between(1, 200), arrival);
    }
  }
}
