package dev.regent.protocol.messages;

import dev.regent.protocol.values.ClusterHash;
import dev.regent.protocol.values.MemberId;
import org.apache.pekko.actor.typed.ActorRef;

/**
 * A request as it is sent to a member. Requests are idempotent, because they may be lost,
 * duplicated or delayed.
 *
 * @param cluster the sender's cluster; requests of another cluster are refused (S1)
 * @param nonce identifies the request; the reply repeats it
 */
public record Envelope(
    ClusterHash cluster, MemberId from, long nonce, Request request, ActorRef<Reply> replyTo)
    implements Wire {

  /** Creates the reply to this request. */
  public Reply reply(MemberId me, Answer answer, boolean marksConnections) {
    return new Reply(cluster, me, nonce, answer, marksConnections, true);
  }
}
