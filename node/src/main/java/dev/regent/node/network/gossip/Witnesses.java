package dev.regent.node.network.gossip;

import dev.regent.protocol.messages.Answer;
import dev.regent.protocol.values.MemberId;
import java.time.Duration;
import java.util.Map;
import java.util.concurrent.CompletionStage;

/**
 * Sends requests to the witnesses of all members in this site, including this node's own.
 *
 * <p>Actors call these methods, so the methods never block. Each result completes by the deadline
 * with the answers that have arrived. Callers treat a failed result as having no answers.
 */
public interface Witnesses {

  /** Asks all witnesses for their current state. */
  CompletionStage<Map<MemberId, Answer.Known>> inquire(Duration deadline);

  /** Asks all witnesses for permission to form a gossip ring with this number. */
  CompletionStage<Map<MemberId, Answer>> claim(long number, Duration deadline);
}
