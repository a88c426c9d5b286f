package dev.regent.node.consensus.witness;

import dev.regent.core.voter.RecordRecovery;
import dev.regent.core.voter.WitnessRecord;
import dev.regent.node.network.messaging.Peers;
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

/**
 * The startup of a witness that has no record. It refuses all requests except inquiries until it
 * has rebuilt its record from the other members' answers (S2).
 */
final class StartWithoutRecord {
  static final Duration INQUIRY_INTERVAL = Duration.ofMillis(150);

  private final WitnessIdentity identity;
  private final RecordStore store;
  private final Peers peers;
  private final Map<MemberId, Answer.Known> known = new HashMap<>();

  StartWithoutRecord(WitnessIdentity identity, RecordStore store, Peers peers) {
    this.identity = identity;
    this.store = store;
    this.peers = peers;
  }

  void inquire(ActorRef<Reply> replyTo) {
    peers.others().forEach(to -> peers.send(to, new Request.Inquire(), 0, replyTo));
  }

  /**
   * Adds an answer. If that allows the record to be rebuilt, writes the record to disk and returns
   * it. Blocks.
   */
  Optional<WitnessRecord> recover(Reply reply) {
    if (!(peers.recordAndCheckSender(reply) && reply.answer() instanceof Answer.Known answer)) {
      return Optional.empty();
    }
    known.put(reply.from(), answer);
    return RecordRecovery.recover(
            identity.cluster(), identity.me(), identity.holdsData(), peers.others(), known)
        .filter(record -> EventLoop.blocking(store.keep(record)::join));
  }

  /**
   * Answers a request while there is no record.
   *
   * @param ring the number of the gossip ring (the Pekko cluster) that this member is in
   */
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
            0,
            false,
            Optional.empty(),
            false)
        : new Answer.Refused(Epoch.NONE, Optional.empty(), Optional.empty(), Refusal.NO_RECORD);
  }
}
