package dev.regent.node.decision;

import dev.regent.node.decision.state.DecisionContext;
import dev.regent.node.decision.state.Event;
import dev.regent.node.decision.state.Facts;
import dev.regent.node.decision.state.Phase;
import dev.regent.node.decision.state.Rules;
import dev.regent.node.decision.state.SiteCheck;
import dev.regent.node.decision.state.State;
import dev.regent.protocol.messages.Answer;
import dev.regent.protocol.values.Epoch;
import dev.regent.protocol.values.MemberId;
import java.util.List;

/**
 * S16: a site that was down as a whole elects no primary until the data members of the other sites
 * have answered, because one of them may have been promoted by force meanwhile. The site was not
 * down as a whole if one of its members has heard a primary since that member started.
 */
public final class SiteRestartPolicy {
  private SiteRestartPolicy() {}

  /** Records what the event shows about the other sites, while this member waits for them. */
  static void learn(Phase phase, Event event, DecisionContext context) {
    boolean elected = phase instanceof Phase.Promoting;
    if (!(elected || event instanceof Event.Answered) || !isWaiting(context)) {
      return;
    }
    if (elected) {
      context.recordSiteCheck(SiteCheck.WAIVED);
    } else if (event instanceof Event.Answered(long r, MemberId from, Answer.Known known)) {
      boolean siteWasUp = known.heardPrimary() && !context.rules().isRemote(from);
      context.recordSiteCheck(
          siteWasUp ? SiteCheck.WAIVED : context.facts().siteCheck().answeredBy(from));
    }
  }

  /** Whether this member must not become a candidate by itself yet. */
  static boolean isWaiting(DecisionContext context) {
    return !awaited(context.rules(), context.facts()).isEmpty();
  }

  /** The members of other sites whose silence keeps this standby from becoming a candidate now. */
  public static List<MemberId> awaited(Rules configured, State state, long now) {
    return state.phase() instanceof Phase.Standby standby
            && standby.isRunning()
            && now >= standby.candidateAt()
        ? awaited(configured.of(state.facts().clusterState()), state.facts())
        : List.of();
  }

  private static List<MemberId> awaited(Rules rules, Facts facts) {
    SiteCheck check = facts.siteCheck();
    if (check.waived()
        || facts.witnesses().heardUnder().isAfter(Epoch.NONE)
        || rules.isRemote(rules.me())) {
      return List.of();
    }
    return rules.data().stream()
        .filter(member -> rules.isRemote(member) && !check.answered().contains(member))
        .toList();
  }

  /** Stops waiting, because an operator has confirmed that no other site was promoted. */
  static void waive(DecisionContext context) {
    context.warn(
        "no longer waiting for %s in another site, at an operator's request",
        awaited(context.rules(), context.facts()));
    context.recordSiteCheck(SiteCheck.WAIVED);
  }
}
