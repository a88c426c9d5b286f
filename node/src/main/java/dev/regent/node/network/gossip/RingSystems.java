package dev.regent.node.network.gossip;

import dev.regent.node.network.gossip.RingSystem.Blueprint;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import org.apache.pekko.Done;
import org.apache.pekko.actor.typed.ActorRef;

/**
 * Starts and replaces this node's ring system. Successive systems use the same port, so each one
 * starts only after its predecessor has terminated. Not thread-safe; results complete on other
 * threads.
 */
final class RingSystems {
  private final Blueprint blueprint;
  private final RingListener listener;
  private final ActorRef<GossipSensor.Report> reports;
  private final Executor blocking;

  private long generation;
  private CompletionStage<RingSystem> newest = new CompletableFuture<>();
  private Optional<RingSystem> ready = Optional.empty();

  RingSystems(
      Blueprint blueprint,
      RingListener listener,
      ActorRef<GossipSensor.Report> reports,
      Executor blocking) {
    this.blueprint = blueprint;
    this.listener = listener;
    this.reports = reports;
    this.blocking = blocking;
  }

  /** Returns the sequence number of the current ring system, which identifies its reports. */
  long generation() {
    return generation;
  }

  /** The running ring system; empty while there is none. */
  Optional<RingSystem> ready() {
    return ready;
  }

  /** Starts a ring system as soon as its port is free. */
  CompletionStage<RingSystem> start(CompletionStage<Done> portIsFree) {
    long next = generation;
    newest =
        portIsFree.thenApplyAsync(done -> RingSystem.start(blueprint, next, reports), blocking);
    return newest;
  }

  void started(RingSystem system) {
    ready = Optional.of(system);
    listener.started(system.system());
  }

  /** Makes the current ring system leave its ring, and starts the next one. */
  CompletionStage<RingSystem> renew() {
    generation++;
    ready = Optional.empty();
    return start(newest.thenCompose(this::leaveRing).thenCompose(RingSystem::terminate));
  }

  /** Leaves the ring before the node stops. The caller must call {@link #terminate} afterwards. */
  CompletionStage<Done> leave() {
    newest = newest.thenCompose(this::leaveRing);
    return newest
        .handle((system, failure) -> Done.done())
        .toCompletableFuture()
        .completeOnTimeout(Done.done(), RingSystem.LEAVE_TIMEOUT.toMillis(), TimeUnit.MILLISECONDS);
  }

  void terminate() {
    newest.thenAccept(RingSystem::terminate);
  }

  private CompletionStage<RingSystem> leaveRing(RingSystem system) {
    listener.stopping();
    return system.leave().thenApply(left -> system);
  }
}
