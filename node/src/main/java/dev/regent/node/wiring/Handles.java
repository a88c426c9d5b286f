package dev.regent.node.wiring;

import dev.regent.core.decision.state.Event;
import dev.regent.node.network.gossip.Membership;
import dev.regent.protocol.status.ClusterStatus;
import java.util.concurrent.CompletionStage;
import java.util.function.Supplier;
import org.apache.pekko.actor.typed.ActorRef;

/**
 * The parts of the running actor system that the rest of the node uses.
 *
 * @param status requests the cluster's status as this member sees it
 */
record Handles(
    ActorRef<Event> coordinator,
    ActorRef<Membership.Command> membership,
    Supplier<CompletionStage<ClusterStatus>> status) {}
