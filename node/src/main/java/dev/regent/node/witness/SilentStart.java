package dev.regent.node.witness;

import dev.regent.node.messaging.Peers;
import dev.regent.node.runtime.EventLoop;
import dev.regent.protocol.messages.Answer;
import dev.regent.protocol.messages.Refusal;
import dev.regent.protocol.messages.Reply;
import dev.regent.protocol.messages.Request;
import dev.regent.protocol.values.Epoch;
import dev.regent.protocol.values.MemberId;
import java.time.Duration;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import org.apache.pekko.actor.typed.ActorRef;

/** S2: a witness without a record does not answer until enough other members have. */
final class SilentStart {
  /** Between two inquiries. */
  static final Duration AGAIN = Duration.ofMillis(150);

  private final WitnessIdentity identity;
  private final RecordStore store;
  private final Peers peers;
  private final Map<MemberId, Answer.Known> known = new HashMap<>();

  SilentStart(WitnessIdentity identity, RecordStore store, Peers peers) {
    this.identity = identity;
    this.store = store;
    this.peers = peers;
  }

  void inquire(ActorRef<Reply> replyTo) {
    peers.others().forEach(to -> peers.send(to, new Request.Inquire(), 0, replyTo));
  }

  /** The record that this answer completes, once it is on disk. Blocks. */
  Optional<WitnessRecord> recover(Reply reply) {
    if (!(peers.isOurs(reply) && reply.answer() instanceof Answer.Known answer)) {
      return Optional.empty();
    }
    known.put(reply.from(), answer);
    return RecordRecovery.recover(
            identity.cluster(), identity.me(), identity.holdsData(), peers.others(), known)
        .filter(record -> EventLoop.blocking(store.keep(record)::join));
  }

  /** What it says meanwhile, being in this gossip ring. */
  Answer answer(Request.ToWitness request, long ring) {
    return request instanceof Request.Inquire
        ? new Answer.Known(
            false,
            identity.holdsData(),
            Epoch.NONE,
            Optional.empty(),
            Optional.empty(),
            ring,
            0,
            identity.toAdopt(),
            identity.configured(),
            0)
        : new Answer.Refused(Epoch.NONE, Optional.empty(), Optional.empty(), Refusal.NO_RECORD);
  }
}
