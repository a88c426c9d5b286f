package dev.regent.node.network.gossip;

import dev.regent.protocol.values.MemberId;
import java.util.Set;
import org.apache.pekko.actor.typed.ActorSystem;

/**
 * Receives the reports of {@link Membership}, one call at a time. The methods run in that actor, so
 * they must not block or throw.
 */
public interface RingListener {

  /**
   * Called whenever the set of members that the failure detector considers unreachable changes. The
   * set is empty while this node is not in a ring.
   */
  void lost(Set<MemberId> members);

  /**
   * Called with the number of the gossip ring that this node has joined, or with 0 when the node
   * has left its ring. This member's witness includes the number in its answers, so that other
   * members can find the ring.
   */
  void ring(long number);

  /** Called when a ring system has started, before it joins a ring. */
  void started(ActorSystem<?> ring);

  /** Called when the ring system is about to stop. */
  void stopping();
}
