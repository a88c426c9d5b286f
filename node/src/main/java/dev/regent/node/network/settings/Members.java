package dev.regent.node.network.settings;

import dev.regent.protocol.messages.Answer;
import dev.regent.protocol.messages.Request;
import dev.regent.protocol.values.MemberId;
import java.time.Duration;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletionStage;

/** Sends one request to several members, which may include this member. */
@FunctionalInterface
public interface Members {
  /** Must not block. The result omits the members that do not answer in time. */
  CompletionStage<Map<MemberId, Answer>> ask(
      Set<MemberId> members, Request request, Duration within);
}
