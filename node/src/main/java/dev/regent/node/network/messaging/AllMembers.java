package dev.regent.node.network.messaging;

import dev.regent.node.network.gossip.CurrentMembers;
import dev.regent.node.network.gossip.Witnesses;
import dev.regent.protocol.messages.Answer;
import dev.regent.protocol.messages.Request;
import dev.regent.protocol.values.MemberId;
import java.time.Duration;
import java.util.HashSet;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletionStage;
import java.util.stream.Collectors;
import org.apache.pekko.actor.typed.ActorRef;

/** Asks several members at once, and collects the answers that arrive in time. Never blocks. */
public record AllMembers(CurrentMembers current, ActorRef<ScatterGather.Command> scatterGather)
    implements Witnesses {
  public CompletionStage<Map<MemberId, Answer>> ask(
      Set<MemberId> recipients, Request request, Duration within) {
    return ScatterGather.ask(scatterGather, recipients, request, within);
  }

  /** Includes this node even if it is not a member, so that it can report its own status. */
  public Set<MemberId> includingSelf() {
    Set<MemberId> all = current.members();
    all.add(current.me());
    return all;
  }

  @Override
  public CompletionStage<Map<MemberId, Answer.Known>> inquire(Duration deadline) {
    return ask(site(), new Request.Inquire(), deadline)
        .thenApply(
            answers ->
                answers.entrySet().stream()
                    .filter(entry -> entry.getValue() instanceof Answer.Known)
                    .collect(
                        Collectors.toMap(
                            Map.Entry::getKey, entry -> (Answer.Known) entry.getValue())));
  }

  @Override
  public CompletionStage<Map<MemberId, Answer>> claim(long number, Duration deadline) {
    return ask(site(), new Request.ClaimRing(number), deadline);
  }

  /**
   * Returns the members of this site, including this node. Each site has its own gossip ring, so
   * only these members are asked for permission to form a new ring.
   */
  private Set<MemberId> site() {
    Set<MemberId> site = new HashSet<>(current.inMySite().names());
    site.add(current.me());
    return site;
  }
}
