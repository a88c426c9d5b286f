package dev.regent.core.simulation.member;

import dev.regent.core.decision.state.Effect;
import dev.regent.core.decision.state.Event;
import dev.regent.core.simulation.engine.Scheduler;
import dev.regent.protocol.messages.Answer;
import dev.regent.protocol.values.MemberId;
import java.util.SortedSet;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/** Repeats one request until every member has answered, like {@code RetryingRequest}. */
final class Questions {
  private static final long AGAIN = 60 * Scheduler.MILLI;

  private final Node node;
  private Effect.@Nullable Ask question;
  private SortedSet<MemberId> waiting = new TreeSet<>();
  private long timers;

  Questions(Node node) {
    this.node = node;
  }

  void put(Effect.Ask next) {
    question = next;
    waiting = new TreeSet<>(next.to());
    send(next, AGAIN, ++timers);
  }

  private void send(Effect.Ask asked, long again, long timer) {
    if (timer != timers || waiting.isEmpty()) {
      return;
    }
    for (MemberId to : waiting) {
      boolean isFirstRepetition = again == 2 * AGAIN;
      if (!isFirstRepetition || !node.arbiters().contains(to)) {
        node.environment().post(node, to, asked.request(), answer -> answered(asked, to, answer));
      }
    }
    node.later(again, () -> send(asked, Math.min(2 * again, 8 * AGAIN), timer));
  }

  private void answered(Effect.Ask asked, MemberId from, Answer answer) {
    if (!isOld(asked)) {
      waiting.remove(from);
    }
    if (!isOld(asked) || answer instanceof Answer.Known) {
      node.tell(new Event.Answered(asked.round(), from, answer));
    }
  }

  private boolean isOld(Effect.Ask asked) {
    return question == null || question.round() != asked.round();
  }
}
