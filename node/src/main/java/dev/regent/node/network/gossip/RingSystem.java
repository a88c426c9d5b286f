package dev.regent.node.network.gossip;

import com.typesafe.config.Config;
import dev.regent.node.network.pekko.ActorSystems;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.TimeUnit;
import org.apache.pekko.Done;
import org.apache.pekko.actor.Address;
import org.apache.pekko.actor.CoordinatedShutdown;
import org.apache.pekko.actor.typed.ActorRef;
import org.apache.pekko.actor.typed.ActorSystem;
import org.apache.pekko.actor.typed.Behavior;
import org.apache.pekko.actor.typed.javadsl.Behaviors;
import org.apache.pekko.cluster.typed.Cluster;
import org.apache.pekko.cluster.typed.Join;
import org.apache.pekko.cluster.typed.JoinSeedNodes;

/**
 * The actor system for gossip, called the ring system. Pekko lets an actor system join a ring (a
 * Pekko cluster) only once. A ring system that has left its ring must therefore be replaced.
 */
final class RingSystem {
  /** How long leaving the ring may take. */
  static final Duration LEAVE_TIMEOUT = Duration.ofSeconds(2);

  private enum ShutdownReason implements CoordinatedShutdown.Reason {
    LEAVING
  }

  private final ActorSystem<Void> system;

  private RingSystem(ActorSystem<Void> system) {
    this.system = system;
  }

  /** The settings that all ring systems of this node share. */
  record Blueprint(
      RingMembers ringMembers, Duration downAfter, ActorSystems systems, Config node) {}

  /** Starts a ring system. Blocks for up to a second, and throws if the port is in use. */
  static RingSystem start(
      Blueprint blueprint, long generation, ActorRef<GossipSensor.Report> reports) {
    return new RingSystem(
        blueprint
            .systems()
            .start(
                guardian(blueprint, generation, reports),
                RingMembers.SYSTEM,
                config(blueprint.systems(), blueprint.node())));
  }

  /** The root actor, which stops the system when the sensor or the ring cleaner stops. */
  private static Behavior<Void> guardian(
      Blueprint blueprint, long generation, ActorRef<GossipSensor.Report> reports) {
    return Behaviors.setup(
        context -> {
          RingMembers ringMembers = blueprint.ringMembers();
          var ringCleaner =
              context.spawn(RingCleaner.create(ringMembers, blueprint.downAfter()), "ring-cleaner");
          var sensor =
              context.spawn(
                  GossipSensor.create(generation, ringMembers, reports, ringCleaner), "sensor");
          context.watch(ringCleaner);
          context.watch(sensor);
          return Behaviors.empty();
        });
  }

  /** The node's configuration, overridden by {@code ring.conf} and the member's address. */
  static Config config(ActorSystems systems, Config node) {
    return systems.config("ring.conf", systems.me().ringPort(), node);
  }

  ActorSystem<?> system() {
    return system;
  }

  /** Forms a new ring. In Pekko's terms the node joins itself. */
  void form() {
    Cluster cluster = Cluster.get(system);
    cluster.manager().tell(Join.create(cluster.selfMember().address()));
  }

  /** Keeps trying to join the ring of these members. A later call replaces an earlier one. */
  void join(List<Address> others) {
    Cluster.get(system).manager().tell(new JoinSeedNodes(others));
  }

  /** Leaves the ring. The result completes within {@link #LEAVE_TIMEOUT}, even if leaving fails. */
  CompletionStage<Done> leave() {
    if (whenTerminated().toCompletableFuture().isDone()) {
      return whenTerminated();
    }
    return CoordinatedShutdown.get(system)
        .runAll(ShutdownReason.LEAVING)
        .toCompletableFuture()
        .completeOnTimeout(Done.done(), LEAVE_TIMEOUT.toMillis(), TimeUnit.MILLISECONDS)
        .exceptionally(failure -> Done.done());
  }

  /**
   * Stops the system immediately, without informing the other members. The result completes when
   * the port is free. Idempotent.
   */
  CompletionStage<Done> terminate() {
    return ActorSystems.terminate(system);
  }

  CompletionStage<Done> whenTerminated() {
    return system.getWhenTerminated();
  }
}
