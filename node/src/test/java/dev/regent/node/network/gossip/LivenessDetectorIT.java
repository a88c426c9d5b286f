package dev.regent.node.network.gossip;

import static dev.regent.node.network.gossip.Members.A;
import static org.assertj.core.api.Assertions.assertThat;

import com.typesafe.config.ConfigFactory;
import dev.regent.node.network.pekko.ActorSystems;
import dev.regent.node.network.pekko.LivenessDetector;
import dev.regent.protocol.FreePorts;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import org.apache.pekko.actor.Address;
import org.apache.pekko.actor.typed.ActorSystem;
import org.apache.pekko.actor.typed.javadsl.Adapter;
import org.apache.pekko.actor.typed.javadsl.Behaviors;
import org.apache.pekko.cluster.Cluster;
import org.junit.jupiter.api.Test;

/** If Pekko kept its detectors elsewhere, the only symptom would be slower failure detection. */
class LivenessDetectorIT {
  @Test
  void aMissedLeaseHeartbeatReachesTheDetectorThatPekkoAsks() {
    ActorSystems systems =
        new ActorSystems(Members.member(A, FreePorts.choose()), Optional.empty());
    ActorSystem<Void> ring =
        systems.start(
            Behaviors.empty(),
            RingMembers.SYSTEM,
            RingSystem.config(systems, ConfigFactory.load()));
    try {
      Address primary = new Address("pekko", RingMembers.SYSTEM, "primary", 7356);
      var detectors = Cluster.get(Adapter.toClassic(ring)).failureDetector();
      detectors.heartbeat(primary);
      LivenessDetector detector = LivenessDetector.of(ring, primary).orElseThrow();
      long second = TimeUnit.SECONDS.toNanos(1);
      long secondAgo = System.nanoTime() - second;

      detector.answered(secondAgo);
      detector.heartbeat(second, secondAgo);

      assertThat(detectors.isAvailable(primary)).isFalse();
    } finally {
      assertThat(ActorSystems.terminate(ring)).succeedsWithin(1, TimeUnit.MINUTES);
    }
  }
}
