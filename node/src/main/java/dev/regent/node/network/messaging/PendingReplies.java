package dev.regent.node.network.messaging;

import dev.regent.node.runtime.BoundedMap;
import dev.regent.protocol.messages.Answer;
import dev.regent.protocol.messages.Envelope;

/**
 * Holds the requests that the coordinator will answer later. At the limit the oldest request is
 * dropped, and its sender retries. Thread-safe.
 */
public final class PendingReplies {
  private static final int MAX_PENDING = 64;

  private final Peers peers;
  private final BoundedMap<Long, Envelope> open = new BoundedMap<>(MAX_PENDING);
  private long last;

  public PendingReplies(Peers peers) {
    this.peers = peers;
  }

  synchronized long open(Envelope envelope) {
    open.putLast(++last, envelope);
    return last;
  }

  /** Answers a request. Does nothing if it was answered before. */
  public synchronized void answer(long replyId, Answer answer) {
    Envelope envelope = open.remove(replyId);
    if (envelope != null) {
      peers.answer(envelope, answer);
    }
  }
}
