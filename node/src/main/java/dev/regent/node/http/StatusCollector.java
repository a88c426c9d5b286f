package dev.regent.node.http;

import dev.regent.node.network.messaging.AllMembers;
import dev.regent.node.observation.status.Answers;
import dev.regent.node.observation.status.LastAnswers;
import dev.regent.node.observation.status.PortProbes;
import dev.regent.protocol.messages.Answer;
import dev.regent.protocol.messages.MemberStatus;
import dev.regent.protocol.messages.Request;
import dev.regent.protocol.values.MemberId;
import java.time.Duration;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletionStage;
import java.util.stream.Stream;

/** Asks all members for their status. */
public record StatusCollector(AllMembers members, LastAnswers answers, PortProbes probes)
    implements StatusSource {
  private static final Duration STATUS_TIMEOUT = Duration.ofMillis(500);

  /**
   * The timeout for status requests to members that gossip reports as unreachable. They are still
   * asked, because they may have just returned.
   */
  private static final Duration LOST_STATUS_TIMEOUT = Duration.ofMillis(100);

  @Override
  public CompletionStage<Answers> all() {
    Set<MemberId> missed = answers.presumedDown();
    Set<MemberId> all = members.includingSelf();
    Set<MemberId> others = new HashSet<>(all);
    others.removeAll(missed);
    return statusOf(others, STATUS_TIMEOUT)
        .thenCombine(
            statusOf(missed, LOST_STATUS_TIMEOUT),
            (here, back) ->
                answers.merge(Stream.concat(here.stream(), back.stream()).toList(), all))
        .thenCompose(probes::addTo);
  }

  private CompletionStage<List<MemberStatus>> statusOf(Set<MemberId> recipients, Duration within) {
    return members
        .ask(recipients, new Request.ReportStatus(), within)
        .thenApply(
            answers ->
                answers.values().stream()
                    .filter(Answer.StatusReported.class::isInstance)
                    .map(answer -> ((Answer.StatusReported) answer).status())
                    .toList());
  }
}
