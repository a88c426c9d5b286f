package dev.regent.core.decision.primary;

import dev.regent.core.decision.state.DecisionContext;
import dev.regent.core.decision.state.Facts;
import dev.regent.protocol.values.ClusterState;
import dev.regent.protocol.values.Copy;
import dev.regent.protocol.values.DatabaseSystem;
import dev.regent.protocol.values.MemberId;
import java.util.Optional;

/**
 * Checks that the primary named in the cluster state still has the data directory that it had as
 * primary. Only that directory has every acknowledged commit (S4). Comparing the member's name is
 * not enough, because its data may have been restored from a backup.
 */
public final class PrimaryCopy {
  private PrimaryCopy() {}

  /**
   * Whether the cluster state names this member as the primary, and the local data directory as the
   * primary's data directory. Until the cluster's database has been created, the cluster state
   * names no directory, and only the member's name is compared.
   */
  public static boolean isHere(ClusterState clusterState, DecisionContext context) {
    return isHere(clusterState, context.facts(), context.me());
  }

  private static boolean isHere(ClusterState clusterState, Facts facts, MemberId me) {
    return clusterState.primary().equals(me)
        && (clusterState.primaryCopy().isEmpty()
            || clusterState.primaryCopy().equals(facts.copy())
            || isUpgraded(clusterState, facts));
  }

  /**
   * Whether the local data directory is the one that {@code pg_upgrade} created, and the upgraded
   * primary has not accepted clients yet.
   */
  public static boolean isUpgraded(ClusterState clusterState, Facts facts) {
    return clusterState
        .nextSystem()
        .flatMap(DatabaseSystem::primaryCopy)
        .filter(copy -> facts.copy().equals(Optional.of(copy)))
        .isPresent();
  }

  /**
   * Whether the local data directory belongs to a database system that the cluster has given up.
   */
  public static boolean isRolledBack(Facts facts) {
    return facts
        .clusterState()
        .filter(state -> !state.systemId().equals(facts.systemId()))
        .filter(
            state ->
                state.formerSystem().isEmpty()
                    && facts.systemId().filter(state::hasHad).isPresent())
        .isPresent();
  }

  /** Logs once that the primary's data directory is missing or was replaced, and what to do. */
  public static void logProblemOnce(Facts before, DecisionContext context) {
    Optional<String> trouble = problem(context.facts(), context.me());
    if (!trouble.equals(problem(before, context.me()))) {
      String lastResort =
          isRolledBack(context.facts())
              ? ""
              : ", or choose the new primary: regent promote --accept-data-loss";
      trouble.ifPresent(sentence -> context.warn("%s%s", sentence, lastResort));
    }
  }

  /**
   * Describes the problem and its fix if the cluster state names this member as the primary, but
   * the member no longer has the primary's data directory. Otherwise returns empty.
   */
  public static Optional<String> problem(Facts facts, MemberId me) {
    ClusterState state = facts.clusterState().orElse(null);
    // After a rollback, the in-sync set lists this member's old data directory, which is no
    // problem.
    if (state == null
        || facts.data().directory().isEmpty()
        || !state.primary().equals(me)
        || isHere(state, facts, me)
        || state.inSync().copyOf(me).isPresent()) {
      return Optional.empty();
    }
    if (isRolledBack(facts)) {
      return Optional.of(
          "the upgrade was rolled back, and only a standby has the data from before it");
    }
    String here = facts.copy().map(Copy::toString).orElse("none");
    return state
        .primaryCopy()
        .map(
            recorded ->
                ("the recorded primary had copy %s, and this member has %s: it cannot be elected. If no other"
                        + " member is elected, put the recorded copy back")
                    .formatted(recorded, here));
  }
}
