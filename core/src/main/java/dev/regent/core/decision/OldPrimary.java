package dev.regent.core.decision;

import dev.regent.core.decision.state.DecisionContext;
import dev.regent.core.decision.state.Durations;
import dev.regent.core.decision.state.Facts;
import dev.regent.core.decision.state.Moment;
import dev.regent.core.decision.state.Rules;
import dev.regent.protocol.values.ClusterState;
import dev.regent.protocol.values.Position;
import dev.regent.protocol.values.Resignation;
import java.time.Duration;
import java.util.Optional;

/**
 * What an elected candidate knows about the old primary: whether the old primary's PostgreSQL has
 * exited, and whether this member has all of its WAL.
 */
final class OldPrimary {
  private OldPrimary() {}

  /**
   * The time that a primary allows PostgreSQL for each stage of a shutdown. After an early
   * resignation, the successor waits at least this long for the final WAL position.
   */
  private static final Duration SHUTDOWN_STAGE = Duration.ofSeconds(2);

  /**
   * How long a candidate waits for a replication poll to show that it has received all of the old
   * primary's WAL. If a poll shows that, the candidate can skip the detach step, which takes
   * longer.
   */
  private static final Duration WAL_CHECK = Duration.ofMillis(100);

  /**
   * Whether the elected candidate keeps waiting for the old primary, which is shutting down or has
   * just stopped (S14). After an early resignation, the candidate waits for the final WAL position.
   * If that position never arrives, the wait ends and the standbys detach as in a failover. That
   * wait is long enough for the old primary's last lease to expire. After a clean shutdown, the
   * candidate waits briefly for the last WAL: see {@code WAL_CHECK}.
   */
  static boolean isAwaited(ClusterState newest, DecisionContext context) {
    Facts facts = context.facts();
    Optional<Resignation> resignation = facts.resignation(newest.epoch());
    Moment resignedAt = facts.witnesses().resignedAt();
    if (newest.primary().equals(context.me()) || resignation.isEmpty()) {
      return false;
    }
    if (resignation.get().isAhead()) {
      Duration lease = Durations.max(facts.witnesses().lease(), context.rules().lease());
      // The other witnesses may have granted a longer lease that this one has not heard of.
      return resignedAt.isNewerThan(
          Rules.withClockMargin(Durations.max(Rules.LONGEST_ADAPTED_LEASE, lease)), context.now());
    }
    return wasShutDown(newest, context)
        && isOnlyInSync(newest, context)
        && !hasEnded(newest, context)
        && resignedAt.isNewerThan(WAL_CHECK, context.now());
  }

  /**
   * Whether the successor may have stopped waiting for the old primary's shutdown. This method runs
   * on the old primary. A successor that has stopped waiting receives no more WAL, so the old
   * primary must not announce a final position that the successor can never reach.
   */
  static boolean mayBeGivenUp(DecisionContext context) {
    return !context.facts().witnesses().resignedAt().isNewerThan(SHUTDOWN_STAGE, context.now());
  }

  /** Whether the old primary was shut down cleanly. */
  static boolean wasShutDown(ClusterState newest, DecisionContext context) {
    return context.facts().finalPosition(newest.epoch()).isPresent();
  }

  /**
   * Whether the elected member can skip the step in which the standbys detach from the old primary
   * (S5). The step is unnecessary if the old primary's PostgreSQL has stopped, this member was the
   * only in-sync standby, and this member has every acknowledged commit.
   *
   * <p>After a clean shutdown, this member has every commit if its WAL reaches the final position
   * that the old primary reported. After a crash, it has every acknowledged commit if commits were
   * synchronous. A switchover to another site also skips the step: see {@code hasSentAllWal}.
   */
  static boolean hasEnded(ClusterState newest, DecisionContext context) {
    Resignation resignation = context.facts().resignation(newest.epoch()).orElse(null);
    if (resignation == null) {
      return false;
    }
    boolean hasEveryCommit =
        wasShutDown(newest, context)
            ? hasFinalPosition(resignation, context)
            : !context.rules().commits().asynchronous();
    return hasSentAllWal(newest, context)
        || (isOnlyInSync(newest, context) && !resignation.isAhead() && hasEveryCommit);
  }

  private static boolean hasFinalPosition(Resignation resignation, DecisionContext context) {
    Position mine = context.facts().data().position();
    return resignation
        .finalPosition()
        .filter(end -> end.timeline() == mine.timeline() && !end.isAfter(mine))
        .isPresent();
  }

  /**
   * Whether a switchover to this member in another site can complete (S14): the old primary was
   * shut down cleanly and named this member as its successor, and this member has all of its WAL.
   * This member then has every commit, although it was never in sync.
   */
  static boolean hasSentAllWal(ClusterState newest, DecisionContext context) {
    Optional<Resignation> resignation = context.facts().resignation(newest.epoch());
    return context.rules().isRemote(context.me())
        && resignation.flatMap(Resignation::target).equals(Optional.of(context.me()))
        && hasFinalPosition(resignation.orElseThrow(), context);
  }

  private static boolean isOnlyInSync(ClusterState newest, DecisionContext context) {
    return newest.inSync().copies().size() == 1 && context.facts().isNamedIn(newest);
  }
}
