package dev.regent.node.network.messaging;

import dev.regent.protocol.messages.Answer;
import dev.regent.protocol.messages.Reply;
import dev.regent.protocol.messages.Request;
import dev.regent.protocol.values.MemberId;
import java.time.Duration;
import java.util.HashMap;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import org.apache.pekko.actor.typed.ActorRef;
import org.apache.pekko.actor.typed.Behavior;
import org.apache.pekko.actor.typed.javadsl.AbstractMatchingBehavior;
import org.apache.pekko.actor.typed.javadsl.ActorContext;
import org.apache.pekko.actor.typed.javadsl.Behaviors;
import org.apache.pekko.actor.typed.javadsl.TimerScheduler;

/**
 * Sends a request to several members once, and collects the answers that arrive within a deadline.
 */
public final class ScatterGather extends AbstractMatchingBehavior<ScatterGather.Command> {

  public sealed interface Command {}

  /**
   * Sends a request. The result completes when all members have answered or the deadline has
   * passed.
   */
  public record Send(
      Set<MemberId> members,
      Request request,
      Duration within,
      CompletableFuture<Map<MemberId, Answer>> answers)
      implements Command {}

  private record Replied(Reply reply) implements Command {}

  private record TimedOut(long nonce) implements Command {}

  private record Open(
      Set<MemberId> members,
      Map<MemberId, Answer> received,
      CompletableFuture<Map<MemberId, Answer>> answers) {}

  private final Peers peers;
  private final ActorRef<Reply> replyTo;
  private final TimerScheduler<Command> timers;
  private final Map<Long, Open> open = new HashMap<>();
  private long nonces;

  private ScatterGather(
      Peers peers, ActorContext<Command> context, TimerScheduler<Command> timers) {
    super(context);
    this.peers = peers;
    this.replyTo = context.messageAdapter(Reply.class, Replied::new);
    this.timers = timers;
  }

  public static Behavior<Command> create(Peers peers) {
    return Behaviors.setup(
        context -> Behaviors.withTimers(timers -> new ScatterGather(peers, context, timers)));
  }

  /** Sends a request through the actor. The result omits members that do not answer in time. */
  public static CompletionStage<Map<MemberId, Answer>> ask(
      ActorRef<Command> actor, Set<MemberId> members, Request request, Duration within) {
    CompletableFuture<Map<MemberId, Answer>> answers = new CompletableFuture<>();
    actor.tell(new Send(members, request, within, answers));
    return answers;
  }

  @Override
  public Behavior<Command> onMessage(Command command) {
    switch (command) {
      case Send send -> {
        long nonce = ++nonces;
        open.put(nonce, new Open(send.members(), new HashMap<>(), send.answers()));
        send.members().forEach(member -> peers.send(member, send.request(), nonce, replyTo));
        timers.startSingleTimer(nonce, new TimedOut(nonce), send.within());
        closeIfComplete(nonce);
      }
      case Replied(Reply reply) -> {
        Open request = open.get(reply.nonce());
        if (request != null && peers.recordAndCheckSender(reply)) {
          request.received().put(reply.from(), reply.answer());
          closeIfComplete(reply.nonce());
        }
      }
      case TimedOut(long nonce) -> close(nonce);
    }
    return this;
  }

  private void closeIfComplete(long nonce) {
    Open request = open.get(nonce);
    if (request != null && request.received().keySet().containsAll(request.members())) {
      timers.cancel(nonce);
      close(nonce);
    }
  }

  private void close(long nonce) {
    Open request = open.remove(nonce);
    if (request != null) {
      request.answers().complete(Map.copyOf(request.received()));
    }
  }
}
