package dev.regent.node.decision;

import dev.regent.node.decision.state.DecisionContext;
import dev.regent.node.decision.state.Facts;
import dev.regent.protocol.messages.Request;
import dev.regent.protocol.values.ClusterState;
import dev.regent.protocol.values.Position;
import dev.regent.protocol.values.Resignation;
import java.time.Duration;
import java.util.Optional;

/**
 * What a candidate that was elected knows about the old primary: whether its PostgreSQL has ended,
 * and whether this copy has all of its WAL.
 */
final class OldPrimary {
  private OldPrimary() {}

  /** The time that a primary grants PostgreSQL for each stage of a shutdown. */
  private static final Duration SHUTDOWN_STAGE = Duration.ofSeconds(2);

  /**
   * How long a candidate waits for the next poll of its own WAL position, which is faster than
   * detaching.
   */
  private static final Duration WAL_CHECK = Duration.ofMillis(100);

  /**
   * S14: whether the candidate waits for the old primary, which is shutting down or has just
   * stopped. If the old primary never reports the end of its WAL, the standbys detach from it, but
   * only after the lease that it may have held at its resignation has expired.
   */
  static boolean isAwaited(ClusterState newest, DecisionContext context) {
    Facts facts = context.facts();
    Optional<Resignation> resignation = facts.resignation(newest.epoch());
    long since = context.now() - facts.witnesses().resignedAt();
    if (newest.primary().equals(context.me()) || resignation.isEmpty()) {
      return false;
    }
    if (resignation.get().isAhead()) {
      long lease = Math.max(facts.witnesses().lease(), context.rules().lease());
      return since < Request.Heartbeat.hold(Math.max(SHUTDOWN_STAGE.toNanos(), lease));
    }
    return wasShutDown(newest, context)
        && isOnlyInSync(newest, context)
        && !hasEnded(newest, context)
        && since < WAL_CHECK.toNanos();
  }

  /**
   * Tells the old primary whether its successor may have stopped waiting for it. Such a successor
   * receives no more WAL, so it must not be told a final position that it can never reach.
   */
  static boolean mayBeGivenUp(DecisionContext context) {
    return context.now() - context.facts().witnesses().resignedAt() >= SHUTDOWN_STAGE.toNanos();
  }

  /** Whether the old primary was shut down cleanly. */
  static boolean wasShutDown(ClusterState newest, DecisionContext context) {
    return context
        .facts()
        .resignation(newest.epoch())
        .flatMap(Resignation::finalPosition)
        .isPresent();
  }

  /**
   * S5: whether no standby has to detach: the old primary's PostgreSQL has ended, and this copy was
   * the only one in sync. If the end of the old primary's WAL is known, this copy must have reached
   * it. After a crash this copy has every commit that waited for it.
   */
  static boolean hasEnded(ClusterState newest, DecisionContext context) {
    if (hasLeftAllToThis(newest, context)) {
      return true;
    }
    Position mine = context.facts().data().position();
    boolean waited = !context.rules().commits().asynchronous();
    return isOnlyInSync(newest, context)
        && context
            .facts()
            .resignation(newest.epoch())
            .filter(resignation -> !resignation.isAhead())
            .filter(
                resigned ->
                    resigned
                        .finalPosition()
                        .map(end -> end.timeline() == mine.timeline() && !end.isAfter(mine))
                        .orElse(waited))
            .isPresent();
  }

  /**
   * S14: whether the old primary was shut down, named this member in another site as its successor,
   * and this copy has all of its WAL. Then it has every commit, although it was never in sync.
   */
  static boolean hasLeftAllToThis(ClusterState newest, DecisionContext context) {
    Position mine = context.facts().data().position();
    return context.rules().isRemote(context.me())
        && context
            .facts()
            .resignation(newest.epoch())
            .filter(resigned -> resigned.target().filter(context.me()::equals).isPresent())
            .flatMap(Resignation::finalPosition)
            .filter(end -> end.timeline() == mine.timeline() && !end.isAfter(mine))
            .isPresent();
  }

  private static boolean isOnlyInSync(ClusterState newest, DecisionContext context) {
    return newest.inSync().copies().size() == 1 && context.facts().isNamedIn(newest);
  }
}
