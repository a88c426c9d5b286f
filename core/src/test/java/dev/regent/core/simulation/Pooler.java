package dev.regent.core.simulation;

import dev.regent.core.decision.state.Effect;
import dev.regent.core.decision.state.Event;
import dev.regent.core.decision.state.Moment;
import dev.regent.core.decision.state.Phase.HandingOver;
import dev.regent.core.decision.state.Transition;
import dev.regent.core.simulation.engine.Scheduler;
import dev.regent.core.simulation.member.Member;
import dev.regent.core.simulation.member.Node;
import java.util.Optional;
import java.util.SplittableRandom;

/**
 * Simulates a connection pooler in one run out of three. During a handover it pauses early, late or
 * never.
 */
final class Pooler {
  private static final String NAME = "a pooler";

  /** A separate random source, so that the pooler does not change the rest of the run. */
  private final SplittableRandom dice;

  private final Scheduler scheduler;
  private final boolean present;
  private Optional<Moment> asked = Optional.empty();

  Pooler(long seed, Scheduler scheduler) {
    this.dice = new SplittableRandom(seed);
    this.scheduler = scheduler;
    this.present = dice.nextInt(3) == 0;
  }

  void decided(Member member, Transition transition) {
    if (!present) {
      return;
    }
    if (transition.effects().stream().anyMatch(Effect.Checkpoint.class::isInstance)) {
      tell(member, false, 0);
    }
    if (transition.next().phase() instanceof HandingOver handover
        && handover.asksPoolersToPause()
        && !handover.poolersAskedAt().equals(asked)) {
      asked = handover.poolersAskedAt();
      if (dice.nextInt(4) > 0) {
        tell(member, true, dice.nextLong(1500) * Scheduler.MILLI);
      }
    }
  }

  private void tell(Member member, boolean paused, long delay) {
    Node node = member.node();
    if (node != null) {
      scheduler.in(node.life(), delay, () -> node.tell(new Event.PoolerSeen(NAME, paused)));
    }
  }
}
