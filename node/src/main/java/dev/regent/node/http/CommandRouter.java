package dev.regent.node.http;

import dev.regent.protocol.messages.Answer;
import dev.regent.protocol.messages.OperatorCommand;
import java.util.concurrent.CompletionStage;

/** Forwards operators' commands. Must not block, and must answer within a few seconds. */
public interface CommandRouter {

  /**
   * Sends the command to the member that can execute it.
   *
   * @return {@link Answer.Accepted} or {@link Answer.Declined}
   */
  CompletionStage<Answer> submit(OperatorCommand command);
}
