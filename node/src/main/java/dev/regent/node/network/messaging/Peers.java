package dev.regent.node.network.messaging;

import dev.regent.core.values.Marking;
import dev.regent.node.network.gossip.CurrentMembers;
import dev.regent.protocol.messages.Answer;
import dev.regent.protocol.messages.Envelope;
import dev.regent.protocol.messages.Reply;
import dev.regent.protocol.messages.Request;
import dev.regent.protocol.values.ClusterHash;
import dev.regent.protocol.values.Member;
import dev.regent.protocol.values.Member.Role;
import dev.regent.protocol.values.MemberId;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import org.apache.pekko.actor.typed.ActorRef;
import org.apache.pekko.actor.typed.ActorRefResolver;
import org.apache.pekko.actor.typed.ActorSystem;

/**
 * Sends requests and answers to other members. Messages are addressed by actor path, so they still
 * arrive after the recipient has restarted, and they do not depend on the gossip ring.
 */
public final class Peers {
  /** The path of the actor that receives requests, relative to {@code /user}. */
  public static final String REQUEST_ROUTER = "coordinator/request-router";

  private final ActorSystem<?> system;
  private final ClusterHash cluster;
  private final CurrentMembers currentMembers;
  private final boolean marksConnections;
  private final Map<String, ActorRef<Envelope>> addresses = new ConcurrentHashMap<>();

  /**
   * Creates a sender that always uses the current member list.
   *
   * @param marksConnections whether this member marks its connections to other PostgreSQL servers;
   *     every {@link Reply} reports this to the other members
   */
  public Peers(
      ActorSystem<?> system,
      ClusterHash cluster,
      CurrentMembers currentMembers,
      boolean marksConnections) {
    this.system = system;
    this.cluster = cluster;
    this.currentMembers = currentMembers;
    this.marksConnections = marksConnections;
  }

  /** Sends a request without waiting. Delivery is not guaranteed, so the caller must retry. */
  public void send(MemberId to, Request request, long nonce, ActorRef<Reply> replyTo) {
    if (isKnown(to)) {
      currentMembers
          .member(to)
          .ifPresent(
              member -> address(member).tell(new Envelope(cluster, me(), nonce, request, replyTo)));
    }
  }

  /** Sends the answer to a request. */
  void answer(Envelope envelope, Answer answer) {
    envelope.replyTo().tell(envelope.reply(me(), answer, marksConnections));
  }

  private ActorRef<Envelope> address(Member member) {
    return addresses.computeIfAbsent(
        member.hostInAddress() + ":" + member.port(),
        host ->
            ActorRefResolver.get(system)
                .resolveActorRef(
                    "pekko://%s@%s/user/%s".formatted(system.name(), host, REQUEST_ROUTER)));
  }

  /**
   * Whether the name belongs to a member or to this node. This node's own name always counts,
   * because a node that is not a member still sends requests to itself.
   */
  private boolean isKnown(MemberId member) {
    return member.equals(currentMembers.me()) || currentMembers.memberList().contains(member);
  }

  /** Whether the sender is a member of this cluster and its role allows this request (S1). */
  public boolean isOurs(Envelope envelope) {
    return envelope.cluster().equals(cluster) && isKnown(envelope.from()) && !exceedsRole(envelope);
  }

  /** Whether an arbiter sent a request that only a primary or a candidate may send. */
  boolean exceedsRole(Envelope envelope) {
    return envelope.request() instanceof Request.OfDataMember
        && currentMembers
            .member(envelope.from())
            .filter(member -> member.role() == Role.ARBITER)
            .isPresent();
  }

  /**
   * Whether the reply comes from a member of this cluster. If so, records how its sender marks
   * connections.
   */
  public boolean recordAndCheckSender(Reply reply) {
    boolean ours = reply.cluster().equals(cluster) && isKnown(reply.from());
    if (ours) {
      currentMembers.setMarking(reply.from(), new Marking(reply.reservedPorts(), !reply.anyPort()));
    }
    return ours;
  }

  ClusterHash cluster() {
    return cluster;
  }

  public MemberId me() {
    return currentMembers.me();
  }

  public Set<MemberId> members() {
    return currentMembers.members();
  }

  /** The members without a database. */
  public List<MemberId> arbiters() {
    return currentMembers.memberList().names(Role.ARBITER);
  }

  /** Returns all members except this one. */
  public Set<MemberId> others() {
    Set<MemberId> others = currentMembers.members();
    others.remove(currentMembers.me());
    return others;
  }
}
