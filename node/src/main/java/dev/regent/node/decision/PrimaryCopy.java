package dev.regent.node.decision;

import dev.regent.node.decision.state.DecisionContext;
import dev.regent.node.decision.state.Facts;
import dev.regent.protocol.values.ClusterState;
import dev.regent.protocol.values.Copy;
import dev.regent.protocol.values.DatabaseSystem;
import dev.regent.protocol.values.MemberId;
import java.util.Optional;

/**
 * Checks that the recorded primary still has the copy that it had as primary, because only that
 * copy has every acknowledged commit (S4). The member's name is not enough: its data may have been
 * replaced by a backup.
 */
public final class PrimaryCopy {
  private PrimaryCopy() {}

  /**
   * Whether this member is the recorded primary, and still has the recorded copy. No copy is
   * recorded until the first bootstrap is complete.
   */
  static boolean isHere(ClusterState clusterState, DecisionContext context) {
    return isHere(clusterState, context.facts(), context.me());
  }

  private static boolean isHere(ClusterState clusterState, Facts facts, MemberId me) {
    return clusterState.primary().equals(me)
        && (clusterState.primaryCopy().isEmpty()
            || clusterState.primaryCopy().equals(facts.copy())
            || isUpgraded(clusterState, facts));
  }

  /**
   * Whether this member has the upgraded copy that {@code pg_upgrade} made, which has not accepted
   * clients yet.
   */
  static boolean isUpgraded(ClusterState clusterState, Facts facts) {
    return clusterState
        .nextSystem()
        .flatMap(DatabaseSystem::primaryCopy)
        .filter(copy -> facts.copy().equals(Optional.of(copy)))
        .isPresent();
  }

  /** Logs once that the recorded copy is missing, and what to do. */
  static void logTroubleOnce(Facts before, DecisionContext context) {
    Optional<String> trouble = trouble(context.facts(), context.me());
    if (!trouble.equals(trouble(before, context.me()))) {
      trouble.ifPresent(sentence -> context.warn("%s", sentence));
    }
  }

  /**
   * What is wrong with this member's data and what to do, if this member is the recorded primary.
   */
  public static Optional<String> trouble(Facts facts, MemberId me) {
    return facts
        .clusterState()
        .filter(
            clusterState -> clusterState.primary().equals(me) && !isHere(clusterState, facts, me))
        // After the rollback of an upgrade, this member may have another copy that is in sync.
        .filter(clusterState -> clusterState.inSync().copyOf(me).isEmpty())
        // Nothing can be reported before the data directory has been inspected.
        .filter(clusterState -> facts.data().directory().isPresent())
        .flatMap(ClusterState::primaryCopy)
        .map(
            recorded ->
                ("the recorded primary had copy %s, and this member has %s: it cannot be"
                        + " elected. If no other member is elected, put the recorded copy back, or"
                        + " choose the new primary: regent promote --accept-data-loss")
                    .formatted(recorded, facts.copy().map(Copy::toString).orElse("none")));
  }
}
