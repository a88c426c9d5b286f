package dev.regent.node.consensus.coordinator;

import dev.regent.core.decision.SnapshotPolicy;
import dev.regent.core.decision.state.Event;
import dev.regent.core.decision.state.ForcedPromotion;
import dev.regent.core.decision.state.Moment;
import dev.regent.core.decision.state.Phase.HandingOver;
import dev.regent.core.decision.state.Phase.Promoting;
import dev.regent.core.decision.state.Phase.Starting;
import dev.regent.core.decision.state.Rules;
import dev.regent.core.decision.state.State;
import dev.regent.core.report.Observation;
import dev.regent.protocol.messages.Answer;
import dev.regent.protocol.values.ClusterState;
import java.util.Optional;

/** The coordinator's newest state, for health checks and metrics. Thread-safe and never blocks. */
public final class CurrentState implements Coordinator.Observer {
  private final Rules rules;
  private volatile State state = State.initial(new Moment(System.nanoTime()));
  private volatile boolean isFounding;

  public CurrentState(Rules rules) {
    this.rules = rules;
  }

  @Override
  public void decided(State before, Event event, State after, long now) {
    state = after;
    isFounding =
        after.phase() instanceof Promoting && (isFounding || before.phase() instanceof Starting);
  }

  /** Whether this member is creating the cluster, so that no other member can be the primary. */
  public boolean isFounding() {
    return isFounding;
  }

  /**
   * Whether poolers may send clients here: the member accepts clients and is not about to hand
   * over.
   */
  public boolean admitsPoolers() {
    boolean pause = state.phase() instanceof HandingOver handover && handover.asksPoolersToPause();
    return !pause && observe().serves();
  }

  /**
   * Adds this member's WAL position to the witness's answer if that answer is the reply to an
   * {@code Inquire} request (S18). Other answers are returned unchanged.
   */
  public Answer complete(Answer answer) {
    return answer instanceof Answer.Known known ? SnapshotPolicy.describe(known, state) : answer;
  }

  /** Whether the primary is upgrading PostgreSQL, as far as this member knows. */
  public boolean isUpgrading() {
    return state.facts().clusterState().filter(ClusterState::isUpgrading).isPresent();
  }

  /**
   * Returns the cluster state that this member's forced promotion replaces. Returns empty unless
   * that promotion is in progress.
   */
  public Optional<ClusterState> beforeForcedPromotion() {
    State now = state;
    return now.phase() instanceof Promoting phase && phase.clusterState().isForcedPromotionPending()
        ? now.facts()
            .forced()
            .filter(it -> it.epoch().generation() == phase.clusterState().epoch().generation())
            .map(ForcedPromotion::last)
        : Optional.empty();
  }

  /**
   * Describes the member's current state. An expired lease counts as expired even if the
   * coordinator has not processed that yet.
   */
  public Observation observe() {
    return Observation.of(rules, state, new Moment(System.nanoTime()));
  }
}
