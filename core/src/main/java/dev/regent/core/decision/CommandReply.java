package dev.regent.core.decision;

import dev.regent.core.decision.state.DecisionContext;
import dev.regent.core.decision.state.Effect;
import dev.regent.core.decision.state.Phase;
import dev.regent.protocol.messages.Answer;

/**
 * Answers one command of an operator. Each answer returns the phase in which the command arrived,
 * because a command that is not carried out changes nothing.
 */
record CommandReply(Phase phase, long id, DecisionContext context) {
  /** Says that the command is being carried out, or has been. */
  Phase accept(String sentence, Object... values) {
    return send(new Answer.Accepted(sentence.formatted(values)));
  }

  /** Rejects the command for a reason that lasts. */
  Phase reject(String reason, Object... values) {
    return send(new Answer.Declined(reason.formatted(values), false));
  }

  /** Rejects the command for a temporary reason, so that the sender repeats it. */
  Phase defer(String reason, Object... values) {
    return send(new Answer.Declined(reason.formatted(values), true));
  }

  Phase rejectWhilePaused() {
    return reject("the cluster is paused: run regent resume first");
  }

  Phase send(Answer answer) {
    return context.emit(new Effect.Reply(id, answer)).to(phase);
  }
}
