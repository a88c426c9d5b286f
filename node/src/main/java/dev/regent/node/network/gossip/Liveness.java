package dev.regent.node.network.gossip;

import dev.regent.node.network.pekko.LivenessDetector;
import dev.regent.protocol.messages.Request;
import dev.regent.protocol.values.MemberId;
import java.time.Duration;
import java.util.Optional;
import java.util.function.Consumer;
import org.apache.pekko.actor.Cancellable;
import org.apache.pekko.actor.typed.ActorSystem;

/** Passes a primary's heartbeats and its resignation to the gossip ring's failure detectors. */
public final class Liveness {
  private final RingMembers ringMembers;
  private final ActorSystem<?> node;
  private final boolean mayTakeOver;
  private volatile Optional<ActorSystem<?>> ring = Optional.empty();
  private Cancellable check = Cancellable.alreadyCancelled();

  /**
   * Creates an instance that is not attached to a ring system yet.
   *
   * @param node the control system, which outlives every ring system
   * @param mayTakeOver whether this member can be promoted, and so must notice a silent primary
   *     immediately
   */
  public Liveness(CurrentMembers currentMembers, ActorSystem<?> node, boolean mayTakeOver) {
    this.ringMembers = new RingMembers(currentMembers);
    this.node = node;
    this.mayTakeOver = mayTakeOver;
  }

  /** Attaches this instance to a new ring system. */
  public void in(ActorSystem<?> system) {
    ring = Optional.of(system);
  }

  /** Updates the sender's failure detector if the request is a heartbeat or a resignation. */
  public void heard(MemberId from, Request request) {
    if (request instanceof Request.Heartbeat heartbeat) {
      // An arbiter receives only every second heartbeat, so it waits twice as long for the next.
      long lease = mayTakeOver ? heartbeat.leaseNanos() : 2 * heartbeat.leaseNanos();
      detector(from, it -> it.heartbeat(lease, System.nanoTime()));
      if (mayTakeOver) {
        scheduleCheck(heartbeat.leaseNanos() / 4 * 3);
      }
    } else if (request instanceof Request.Resign) {
      detector(from, it -> it.resigned(System.nanoTime()));
    }
  }

  /** Schedules a reachability check for the moment at which the next heartbeat is overdue. */
  private synchronized void scheduleCheck(long silenceNanos) {
    check.cancel();
    check =
        node.scheduler()
            .scheduleOnce(
                Duration.ofNanos(silenceNanos),
                () -> ring.ifPresent(RingScheduler::checkNow),
                node.executionContext());
  }

  private void detector(MemberId member, Consumer<LivenessDetector> action) {
    ring.filter(system -> !system.whenTerminated().isCompleted())
        .flatMap(
            system ->
                ringMembers
                    .addressOf(member)
                    .flatMap(address -> LivenessDetector.of(system, address)))
        .ifPresent(action);
  }
}
