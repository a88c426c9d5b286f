package dev.regent.node.network.messaging;

import dev.regent.core.decision.state.Effect;
import dev.regent.core.decision.state.Event;
import dev.regent.protocol.messages.Answer;
import dev.regent.protocol.messages.Reply;
import dev.regent.protocol.values.MemberId;
import java.time.Duration;
import java.util.HashSet;
import java.util.Optional;
import java.util.Set;
import org.apache.pekko.actor.typed.ActorRef;
import org.apache.pekko.actor.typed.Behavior;
import org.apache.pekko.actor.typed.javadsl.Behaviors;
import org.apache.pekko.actor.typed.javadsl.TimerScheduler;

/**
 * Repeats the coordinator's request until every member has answered. A new request replaces the old
 * one, and late answers to the old request are dropped.
 *
 * <p>A late answer to an inquiry is still delivered. The coordinator repeats its inquiries several
 * times a second, so it would otherwise never learn the WAL position of a slow member (S18).
 */
public final class RetryingRequest {
  private RetryingRequest() {}

  /**
   * The delay before the first retry. It doubles with each retry, because the recipients may be
   * overloaded.
   */
  static final Duration FIRST_DELAY = Duration.ofMillis(60);

  private static final Duration MAX_DELAY = FIRST_DELAY.multipliedBy(8);

  public sealed interface Command {}

  /** Sends this request instead of the previous one. */
  public record Send(Effect.Ask question) implements Command {}

  private record Replied(Reply reply) implements Command {}

  private record Again(Duration after) implements Command {}

  public static Behavior<Command> create(Peers peers, ActorRef<Event> coordinator) {
    return Behaviors.setup(
        context ->
            Behaviors.withTimers(
                timers -> {
                  ActorRef<Reply> replyTo = context.messageAdapter(Reply.class, Replied::new);
                  return in(Optional.empty(), Set.of(), peers, replyTo, timers, coordinator);
                }));
  }

  private static Behavior<Command> in(
      Optional<Effect.Ask> question,
      Set<MemberId> waiting,
      Peers peers,
      ActorRef<Reply> replyTo,
      TimerScheduler<Command> timers,
      ActorRef<Event> coordinator) {
    return Behaviors.receiveMessage(
        command ->
            switch (command) {
              case Send(Effect.Ask next) -> {
                send(next, next.to(), peers, replyTo);
                askAgain(FIRST_DELAY, timers);
                yield in(Optional.of(next), next.to(), peers, replyTo, timers, coordinator);
              }
              case Again late when waiting.isEmpty() -> Behaviors.same();
              case Again(Duration after) -> {
                Set<MemberId> due = new HashSet<>(waiting);
                // Leave arbiters out of the first retry. A shared arbiter answers slowly when many
                // clusters ask at once, and an early retry would only add to its load.
                if (after.equals(FIRST_DELAY)) {
                  peers.arbiters().forEach(due::remove);
                }
                question.ifPresent(asked -> send(asked, due, peers, replyTo));
                askAgain(after.equals(MAX_DELAY) ? MAX_DELAY : after.multipliedBy(2), timers);
                yield Behaviors.same();
              }
              case Replied(Reply reply)
                  when peers.recordAndCheckSender(reply)
                      && question.filter(q -> q.round() == reply.nonce()).isPresent() -> {
                Set<MemberId> left = new HashSet<>(waiting);
                left.remove(reply.from());
                if (left.isEmpty()) {
                  timers.cancel(Again.class);
                }
                coordinator.tell(new Event.Answered(reply.nonce(), reply.from(), reply.answer()));
                yield in(question, left, peers, replyTo, timers, coordinator);
              }
              case Replied(Reply late)
                  when late.answer() instanceof Answer.Known
                      && peers.recordAndCheckSender(late) -> {
                coordinator.tell(new Event.Answered(late.nonce(), late.from(), late.answer()));
                yield Behaviors.same();
              }
              case Replied late -> Behaviors.same();
            });
  }

  private static void askAgain(Duration after, TimerScheduler<Command> timers) {
    timers.startSingleTimer(Again.class, new Again(after), after);
  }

  private static void send(
      Effect.Ask question, Set<MemberId> to, Peers peers, ActorRef<Reply> replyTo) {
    to.forEach(member -> peers.send(member, question.request(), question.round(), replyTo));
  }
}
