package dev.regent.node.http;

import dev.regent.node.observation.status.Answers;
import java.util.concurrent.CompletionStage;

/**
 * Supplies the members' statuses. Must not block, and must answer within a second under any
 * failure, because that is when operators need the status.
 */
public interface StatusSource {

  /**
   * Returns the status of every member, including this one. For a member that misses the short
   * deadline, returns how long it has been unreachable.
   */
  CompletionStage<Answers> all();
}
