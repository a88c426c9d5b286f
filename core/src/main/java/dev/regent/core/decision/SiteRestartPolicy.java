package dev.regent.core.decision;

import dev.regent.core.decision.state.DecisionContext;
import dev.regent.core.decision.state.Delay;
import dev.regent.core.decision.state.Event;
import dev.regent.core.decision.state.Facts;
import dev.regent.core.decision.state.Moment;
import dev.regent.core.decision.state.Phase;
import dev.regent.core.decision.state.Rules;
import dev.regent.core.decision.state.SiteCheck;
import dev.regent.core.decision.state.State;
import dev.regent.protocol.messages.Answer;
import dev.regent.protocol.status.WaitReason;
import dev.regent.protocol.values.Epoch;
import dev.regent.protocol.values.Member;
import dev.regent.protocol.values.MemberId;
import java.util.List;
import java.util.Optional;

/**
 * Delays elections after an outage of the whole site (S17). The site elects no primary until the
 * data members of the other sites have answered, because one of them may have been promoted by
 * force during the outage. A member with {@code nofailover} is not awaited, because {@code regent
 * promote --site} never chooses it.
 *
 * <p>There is no delay if any member of this site has received a heartbeat from a primary since its
 * own start. Such a heartbeat shows that the site was not completely down.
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

  /**
   * Whether this member must wait for other sites before it becomes a candidate on its own
   * initiative.
   */
  static boolean isWaiting(DecisionContext context) {
    return !awaited(context.rules(), context.facts()).isEmpty();
  }

  static Optional<Delay> delay(Phase.Standby phase, DecisionContext context) {
    List<MemberId> awaited = awaited(context.rules(), context.facts());
    if (awaited.isEmpty()) {
      return Optional.empty();
    }
    String subject = "an answer from " + awaited.getFirst() + ", whose site may have been promoted";
    return Optional.of(Delay.of(WaitReason.OTHER_SITE, awaited.getFirst(), subject, phase.since()));
  }

  /**
   * The members of other sites that must still answer before this standby can become a candidate.
   * The list is empty unless the standby is otherwise ready to become one.
   */
  public static List<MemberId> awaited(Rules configured, State state, Moment now) {
    return state.phase() instanceof Phase.Standby standby
            && standby.isRunning()
            && !now.isBefore(standby.candidateAt())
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
    return rules.memberList().members().stream()
        .filter(Member::promotable)
        .map(Member::name)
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
