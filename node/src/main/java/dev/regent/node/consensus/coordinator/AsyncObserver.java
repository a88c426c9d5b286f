package dev.regent.node.consensus.coordinator;

import dev.regent.core.decision.state.Event;
import dev.regent.core.decision.state.Moment;
import dev.regent.core.decision.state.Pace;
import dev.regent.core.decision.state.State;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.Executor;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.atomic.AtomicBoolean;

/**
 * Passes all decisions to another observer in order, but later and on another thread, so that a
 * slow observer cannot delay a takeover.
 */
public final class AsyncObserver implements Coordinator.Observer {
  /** The queue holds several minutes of decisions. When it is full, new ones are dropped. */
  private static final int MAX_QUEUED = 10_000;

  private final Coordinator.Observer observer;
  private final Executor soon;
  private final Executor late;
  private final BlockingQueue<Decision> waiting = new LinkedBlockingQueue<>(MAX_QUEUED);
  private final AtomicBoolean dueSoon = new AtomicBoolean();
  private final AtomicBoolean dueLate = new AtomicBoolean();

  private record Decision(State before, Event event, State after, long now) {}

  /**
   * Wraps an observer that may be slow.
   *
   * @param soon an executor that runs tasks one at a time after a short delay
   * @param late an executor that runs tasks on the same thread as {@code soon}, after a longer
   *     delay. It is used for routine decisions, which an idle member makes several times a second
   */
  public AsyncObserver(Coordinator.Observer observer, Executor soon, Executor late) {
    this.observer = observer;
    this.soon = soon;
    this.late = late;
  }

  @Override
  public void decided(State before, Event event, State after, long now) {
    waiting.offer(new Decision(before, event, after, now));
    boolean routine =
        (isRoutine(event) || isRenewal(event, after, now))
            && before.phase().getClass() == after.phase().getClass()
            && before.facts().health().since().equals(after.facts().health().since());
    if (routine && dueLate.compareAndSet(false, true)) {
      late.execute(this::deliverDeferred);
    } else if (!routine && dueSoon.compareAndSet(false, true)) {
      soon.execute(this::tell);
    }
  }

  private static boolean isRoutine(Event event) {
    return event instanceof Event.Ticked
        || event instanceof Event.HeartbeatHeard
        || event instanceof Event.LeaseExtended
        || event instanceof Event.Probed
        || event instanceof Event.ReplicationSeen;
  }

  /** Whether the fence has only renewed the lease, after the history has recorded the promotion. */
  private static boolean isRenewal(Event event, State after, long now) {
    return event instanceof Event.ClientAccessChanged(boolean open)
        && open
        && after
            .facts()
            .fence()
            .since()
            .isOlderThan(Pace.FIRST_WRITE_PERIOD.multipliedBy(2), new Moment(now));
  }

  private void deliverDeferred() {
    dueLate.set(false);
    tell();
  }

  /** Delivers the queued decisions. Must be called on the executors' thread. */
  public void tell() {
    dueSoon.set(false);
    for (Decision next = waiting.poll(); next != null; next = waiting.poll()) {
      observer.decided(next.before(), next.event(), next.after(), next.now());
    }
  }
}
