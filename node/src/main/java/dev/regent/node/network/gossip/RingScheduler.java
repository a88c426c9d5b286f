package dev.regent.node.network.gossip;

import com.typesafe.config.Config;
import dev.regent.node.runtime.Deadline;
import dev.regent.node.runtime.LoopScheduler;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.ThreadFactory;
import java.util.function.LongSupplier;
import org.apache.pekko.actor.typed.ActorSystem;
import org.apache.pekko.actor.typed.javadsl.Adapter;
import org.apache.pekko.event.LoggingAdapter;

/**
 * Runs the gossip ring's timers. They run at their configured intervals while the ring is changing,
 * and at most every two seconds while it is stable, which saves CPU time. The exceptions are the
 * ticks of Pekko's cluster extension, which repeats them with single timers.
 */
public final class RingScheduler extends LoopScheduler {
  private static final long STABLE_INTERVAL_NANOS = Duration.ofSeconds(2).toNanos();

  /** How long gossip may need to converge after the last observed change. */
  private static final Duration CONVERGENCE = Duration.ofSeconds(10);

  private final Deadline converged;

  /** Pekko calls this constructor by reflection. */
  public RingScheduler(Config config, LoggingAdapter log, ThreadFactory threads) {
    this(config, log, threads, System::nanoTime);
  }

  RingScheduler(Config config, LoggingAdapter log, ThreadFactory threads, LongSupplier clock) {
    super(config, log, threads);
    converged = Deadline.after(CONVERGENCE, clock);
  }

  /**
   * Switches to the configured intervals for a while. Pending timers do not fire early, because
   * that would add load during a burst of changes.
   */
  static void changed(ActorSystem<?> ring) {
    of(ring).ifPresent(scheduler -> scheduler.converged.renew());
  }

  /** Runs the repeated tasks now. The check of reachability is a tick, and is not among them. */
  static void checkNow(ActorSystem<?> ring) {
    of(ring).ifPresent(LoopScheduler::runRepeated);
  }

  private static Optional<RingScheduler> of(ActorSystem<?> ring) {
    return Adapter.toClassic(ring).scheduler() instanceof RingScheduler scheduler
        ? Optional.of(scheduler)
        : Optional.empty();
  }

  @Override
  protected long pause(long configuredNanos) {
    return converged.hasPassed()
        ? Math.max(configuredNanos, STABLE_INTERVAL_NANOS)
        : configuredNanos;
  }
}
