package dev.regent.node.http;

import dev.regent.protocol.messages.Answer;
import dev.regent.protocol.messages.Order;
import java.util.concurrent.CompletionStage;

/** Forwards operators' commands. Must not block, and must answer within a few seconds. */
public interface OrderRouter {

  /**
   * Sends the command to the member that can execute it.
   *
   * @return {@link Answer.Accepted} or {@link Answer.Declined}
   */
  CompletionStage<Answer> give(Order order);
}
