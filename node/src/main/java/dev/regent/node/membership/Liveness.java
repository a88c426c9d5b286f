package dev.regent.node.membership;

import dev.regent.protocol.messages.Request;
import dev.regent.protocol.values.MemberId;
import java.time.Duration;
import java.util.Optional;
import java.util.function.Consumer;
import org.apache.pekko.actor.Cancellable;
import org.apache.pekko.actor.typed.ActorSystem;

/**
 * Informs the failure detectors of the gossip ring about a primary's heartbeats and its
 * resignation.
 */
public final class Liveness {
  private final RingMembers ringMembers;
  private final ActorSystem<?> node;
  private final boolean mayTakeOver;
  private volatile Optional<ActorSystem<?>> ring = Optional.empty();
  private Cancellable look = Cancellable.alreadyCancelled();

  /**
   * @param node the system that lives as long as the node, unlike that of a ring
   * @param mayTakeOver whether this member needs to know at once that a primary is silent
   */
  public Liveness(CurrentMembers currentMembers, ActorSystem<?> node, boolean mayTakeOver) {
    this.ringMembers = new RingMembers(currentMembers);
    this.node = node;
    this.mayTakeOver = mayTakeOver;
  }

  /** Reports to this ring system from now on. */
  public void in(ActorSystem<?> system) {
    ring = Optional.of(system);
  }

  /** Evaluates a request from a member. */
  public void heard(MemberId from, Request request) {
    if (request instanceof Request.Heartbeat heartbeat) {
      // An arbiter gets every second one only.
      long lease = mayTakeOver ? heartbeat.leaseNanos() : 2 * heartbeat.leaseNanos();
      detector(from, it -> it.heartbeat(lease, System.nanoTime()));
      if (mayTakeOver) {
        lookAfter(heartbeat.leaseNanos() / 4 * 3);
      }
    } else if (request instanceof Request.Resign) {
      detector(from, it -> it.resigned(System.nanoTime()));
    }
  }

  /** Has the ring notice at once that no further heartbeat has come. */
  private synchronized void lookAfter(long silenceNanos) {
    look.cancel();
    look =
        node.scheduler()
            .scheduleOnce(
                Duration.ofNanos(silenceNanos),
                () -> ring.ifPresent(RingScheduler::look),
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
