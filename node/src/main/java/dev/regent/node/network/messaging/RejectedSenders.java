package dev.regent.node.network.messaging;

import dev.regent.node.runtime.OncePerMinute;
import dev.regent.protocol.messages.Envelope;
import dev.regent.protocol.values.MemberId;
import org.slf4j.Logger;

/** Logs which senders are rejected, and why. */
final class RejectedSenders {
  private final Peers peers;
  private final OncePerMinute<MemberId> logged = new OncePerMinute<>();

  RejectedSenders(Peers peers) {
    this.peers = peers;
  }

  void report(Logger log, Envelope envelope) {
    if (!logged.tryAcquire(envelope.from())) {
      return;
    }
    if (!envelope.cluster().equals(peers.cluster())) {
      log.warn(
          "rejected messages from {}: it belongs to another cluster ({})",
          envelope.from(),
          envelope.cluster());
    } else if (peers.exceedsRole(envelope)) {
      log.warn(
          "rejected messages from {}: an arbiter cannot be the primary ({})",
          envelope.from(),
          envelope.request());
    } else {
      log.warn(
          "rejected messages from {}: not a member according to this node; if regent status does not list it, run regent add {}",
          envelope.from(),
          envelope.from());
    }
  }
}
