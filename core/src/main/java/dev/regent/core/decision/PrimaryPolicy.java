package dev.regent.core.decision;

import dev.regent.core.decision.primary.ClientAccessPolicy;
import dev.regent.core.decision.primary.ClusterStateChange;
import dev.regent.core.decision.primary.VoterPolicy;
import dev.regent.core.decision.state.ClientAccess;
import dev.regent.core.decision.state.DecisionContext;
import dev.regent.core.decision.state.Event;
import dev.regent.core.decision.state.Phase;
import dev.regent.core.decision.state.Phase.DemotionReason;
import dev.regent.core.decision.state.Phase.Primary;
import dev.regent.core.decision.state.SyncReplication;
import dev.regent.protocol.values.ClusterState;
import dev.regent.protocol.values.PromotionRecord;
import java.time.Duration;
import java.util.Optional;

/** Decides whether the primary goes on serving clients, hands over, or is demoted. */
final class PrimaryPolicy {
  private PrimaryPolicy() {}

  /**
   * A lone primary (one without in-sync standbys) allows PostgreSQL this many times the normal
   * timeout to answer. No other member can be elected, so killing a slow PostgreSQL would only
   * prolong the outage.
   */
  private static final int ALONE_TIMEOUT_FACTOR = 3;

  static Phase begin(ClusterState committed, PromotionRecord promotion, DecisionContext context) {
    context.log(
        "now primary, epoch %s (each new primary has a higher one), timeline %d; %s",
        committed.epoch(),
        committed.timeline(),
        ClusterStateChange.standbys(committed, context.rules()));
    context.recordElections(context.facts().elections().withPromotionTimeouts(0));
    Primary phase =
        new Primary(
            promotion,
            committed,
            Optional.empty(),
            Optional.empty(),
            // Start from the synchronous_standby_names that PostgreSQL actually uses. After an
            // upgrade, that list still names standbys of the old version, which can no longer
            // confirm commits.
            SyncReplication.unknown(
                context.facts().data().syncStandbys().orElse(committed.inSync()),
                context.rules(),
                context.now()),
            ClientAccess.blocked(context.now()),
            context.now());
    // Clients are waiting, so a lone primary admits them now rather than at the next tick.
    return ClientAccessPolicy.update(phase, new Event.Ticked(), context);
  }

  static Phase primary(Primary before, Event event, DecisionContext context) {
    if (event instanceof Event.Exited) {
      context.warn("PostgreSQL exited: blocking clients and restarting it in recovery");
      return DemotionPolicy.crashed(before, context);
    }
    Primary phase = ServingPolicy.learn(before, event, context);
    Duration timeout = context.rules().timing().unresponsive();
    Duration limit = phase.isAlone() ? timeout.multipliedBy(ALONE_TIMEOUT_FACTOR) : timeout;
    if (context.facts().health().isFatalAfter(limit) && !phase.committed().paused()) {
      // S3: a node with a failed disk must not stay primary for ever.
      context.warn(
          "PostgreSQL does not respond, blocking clients and killing it: %s",
          context.facts().health().reason());
      return DemotionPolicy.crashed(phase, context);
    }
    if (context.facts().hasResigned(phase.clusterState().epoch())) {
      context.warn(
          "this member has resigned as primary of epoch %s: blocking clients and stopping PostgreSQL",
          phase.clusterState().epoch());
      return DemotionPolicy.demote(DemotionReason.REPLACED, phase.clusterState(), context);
    }
    Optional<Phase> repair = ServerFaultPolicy.primary(phase, event, context);
    if (repair.isPresent()) {
      return repair.get();
    }
    phase = ServingPolicy.resend(phase, context);
    if (context.facts().stopping() && !phase.isChanging()) {
      if (VoterPolicy.wanted(phase, context).isEmpty()) {
        return HandoverPolicy.begin(phase, context);
      }
      return ClientAccessPolicy.update(
          VoterPolicy.change(phase, context).orElse(phase), event, context);
    }
    if (context.facts().isLate(context.rules().timing().handover(), context.now())) {
      context.warn("no majority of the voters is reachable: stopping without a handover");
      return HandoverPolicy.stop(phase, context);
    }
    Optional<Phase> handover = FullDiskPolicy.primary(phase, event, context);
    return handover.isPresent() ? handover.get() : ServingPolicy.maintain(phase, event, context);
  }
}
