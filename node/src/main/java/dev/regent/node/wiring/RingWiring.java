package dev.regent.node.wiring;

import dev.regent.core.decision.state.Event;
import dev.regent.node.consensus.witness.Witness;
import dev.regent.node.http.RingRoutes;
import dev.regent.node.network.gossip.Liveness;
import dev.regent.node.network.gossip.Membership;
import dev.regent.node.network.gossip.RingListener;
import dev.regent.node.network.messaging.AllMembers;
import dev.regent.node.observation.status.LastAnswers;
import dev.regent.protocol.messages.Request;
import dev.regent.protocol.values.MemberId;
import java.time.Duration;
import java.util.Set;
import java.util.stream.Collectors;
import org.apache.pekko.actor.typed.ActorRef;
import org.apache.pekko.actor.typed.ActorSystem;
import org.apache.pekko.actor.typed.Behavior;
import org.apache.pekko.cluster.Cluster;
import org.apache.pekko.management.cluster.javadsl.ClusterHttpManagementRoutes;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Connects the gossip ring to the witnesses, the coordinator and the HTTP routes. The gossip ring
 * is the Pekko cluster of this site's members, and is used only for failure detection.
 */
final class RingWiring implements RingListener {
  private static final Logger LOG = LoggerFactory.getLogger(RingWiring.class);

  /**
   * Gossip starts this long after the node, so that the witness and PostgreSQL get the CPU first.
   * No decision waits for gossip.
   */
  private static final Duration GOSSIP_DELAY = Duration.ofSeconds(5);

  private final AllMembers members;
  private final ActorRef<Witness.Command> witness;
  private final ActorRef<Event> coordinator;
  private final RingRoutes pages;
  private final Liveness liveness;
  private final LastAnswers answers;
  private long ring;

  RingWiring(
      AllMembers members,
      ActorRef<Witness.Command> witness,
      ActorRef<Event> coordinator,
      LastAnswers answers,
      RingRoutes pages,
      Liveness liveness) {
    this.members = members;
    this.witness = witness;
    this.coordinator = coordinator;
    this.answers = answers;
    this.pages = pages;
    this.liveness = liveness;
  }

  /** The actor that keeps this node in the ring. */
  Behavior<Membership.Command> membership(NodeContext node) {
    return Membership.create(
        node.systems(),
        GOSSIP_DELAY,
        node.settings().timing().downAfter(),
        members.current(),
        members,
        this);
  }

  @Override
  public void lost(Set<MemberId> now) {
    if (!now.isEmpty()) {
      LOG.info(
          "unreachable (gossip): {}",
          now.stream().sorted().map(MemberId::name).collect(Collectors.joining(", ")));
    } else if (answers.isAnyLost() && ring != 0) {
      // The set is also empty when this node has left the gossip ring (ring == 0). In that case
      // nothing is known about the other members, so nothing is logged.
      LOG.info("all members are reachable again (gossip)");
    }
    answers.lost(now);
    coordinator.tell(new Event.GossipObserved(now));
  }

  @Override
  public void ring(long number) {
    ring = number;
    witness.tell(new Witness.JoinedRing(number));
  }

  /** Passes a member's request to the ring's failure detectors as a sign of life. */
  void heard(MemberId from, Request request) {
    liveness.heard(from, request);
    answers.heard(from);
  }

  @Override
  public void started(ActorSystem<?> system) {
    liveness.in(system);
    pages.mount(ClusterHttpManagementRoutes.readOnly(Cluster.get(system)));
  }

  @Override
  public void stopping() {
    pages.unmount();
  }
}
