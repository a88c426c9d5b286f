package dev.regent.core.decision;

import dev.regent.core.decision.primary.PrimaryCopy;
import dev.regent.core.decision.state.DecisionContext;
import dev.regent.core.decision.state.Facts;
import dev.regent.core.decision.state.ForcedPromotion;
import dev.regent.core.decision.state.Moment;
import dev.regent.core.decision.state.Phase;
import dev.regent.core.decision.state.Rules;
import dev.regent.core.decision.state.State;
import dev.regent.core.decision.state.WitnessKnowledge;
import dev.regent.protocol.values.ClusterState;
import dev.regent.protocol.values.Copy;
import dev.regent.protocol.values.Epoch;
import dev.regent.protocol.values.InSyncSet;
import dev.regent.protocol.values.Position;
import java.util.List;
import java.util.Locale;
import java.util.Optional;

/** Describes which commits a forced promotion may lose, without claiming more than is known. */
public final class PossibleLoss {
  private static final double NANOS_PER_SECOND = 1e9;

  private PossibleLoss() {}

  /**
   * Describes which commits would be lost if this standby were promoted by force now. Returns empty
   * while the primary's heartbeats arrive. After a forced promotion of this member, this method
   * returns the description that {@code conclude} stored, for as long as that epoch lasts.
   */
  public static Optional<String> of(Rules rules, State state, Moment now) {
    Facts facts = state.facts();
    if (state.phase() instanceof Phase.Writable writable) {
      Epoch epoch = writable.clusterState().epoch();
      return facts.forced().filter(it -> it.epoch().equals(epoch)).flatMap(ForcedPromotion::loss);
    }
    boolean isStandby =
        state.phase() instanceof Phase.Standby || state.phase() instanceof Phase.Candidate;
    return facts
        .clusterState()
        .filter(
            last -> isStandby && facts.copy().isPresent() && !facts.witnesses().hears(last, now))
        .filter(last -> !last.primary().equals(rules.me()) || last.primaryCopy().isPresent())
        .map(last -> beforeFetching(last, new DecisionContext(rules, facts, now)));
  }

  static String beforeFetching(ClusterState last, DecisionContext context) {
    return describe(last, ", unless the WAL archive or a running member has them", context)
        + rollback(last, context);
  }

  /** Warns if this member still has the database from before an upgrade or a restore. */
  private static String rollback(ClusterState last, DecisionContext context) {
    return HistoryPolicy.formerSystemHere(context.facts(), last)
        .map(
            former ->
                (". This promotion rolls back the %s: everything written since then is lost, the"
                        + " logical replication slots are dropped, and the subscriptions are disabled")
                    .formatted(former.precedesRestore() ? "restore" : "upgrade"))
        .orElse("");
  }

  /**
   * Logs and stores the final description of the loss, after this member has replayed all WAL that
   * it could fetch from the archive and from other members.
   *
   * @param failures why WAL may have been left behind
   */
  static void conclude(ClusterState state, List<String> failures, DecisionContext context) {
    Facts facts = context.facts();
    Optional<ForcedPromotion> forced =
        facts.forced().filter(it -> it.epoch().generation() == state.epoch().generation());
    String loss =
        "its WAL ends at %s; any later commits are lost".formatted(facts.data().position());
    if (forced.isPresent()) {
      Facts then = facts.withWitnesses(forced.get().witnesses());
      loss =
          describe(
              forced.get().last(), "", new DecisionContext(context.rules(), then, context.now()));
    }
    String complete =
        failures.isEmpty()
            ? loss
            : "%s. More WAL may exist, because %s: see the log of %s"
                .formatted(loss, String.join(" and ", failures), context.me());
    context.warn("this member has replayed the WAL that it could fetch: %s", complete);
    forced.ifPresent(it -> context.recordForcedPromotion(it.withLoss(Optional.of(complete))));
  }

  /** Describes which commits may be lost, as far as this member knows. */
  private static String describe(ClusterState last, String exception, DecisionContext context) {
    Facts.Data data = context.facts().data();
    InSyncSet set = last.inSync();
    Optional<Copy> mine = context.facts().copy().filter(set::contains);
    boolean wasPrimary =
        PrimaryCopy.isHere(last, context)
            && SnapshotPolicy.problem(context.rules(), context.facts()).isEmpty();
    boolean whole = wasPrimary || (set.votersNeeded() == 1 && mine.isPresent());
    String has = "its WAL ends at %s".formatted(data.position());
    // A snapshot keeps the copy id, so the id proves nothing after a restart (S18).
    boolean mayBeRestored = !context.facts().snapshotCheck().passed();
    if (whole && !context.rules().commits().asynchronous() && mayBeRestored) {
      return ("%s. This copy had every acknowledged commit, but has restarted since. If it was"
              + " restored from a snapshot, later commits are lost%s")
          .formatted(has, wasPrimary ? "" : missingTime(last, context));
    }
    if (whole && !context.rules().commits().asynchronous()) {
      // A member that was cut off before the others failed does not know their last cluster state.
      return ("%s, and lacks no acknowledged commit unless the other members continued without it"
              + " after cluster state %s. In that case, their later commits are lost%s")
          .formatted(has, last.version(), wasPrimary ? "" : missingTime(last, context));
    }
    if (wasPrimary) {
      return "%s, and is the primary's own WAL: commits that were not on its disk when it crashed are lost"
          .formatted(has);
    }
    if (last.primary().equals(context.me())) {
      return "%s; commits that %s acknowledged after that are lost (%s)"
          .formatted(has, last.primaryCopy().orElseThrow(), missingWal(last, context));
    }
    return ("%s; commits that %s acknowledged after that are lost (%s)%s. If"
            + " that member returns with more WAL, its data is set aside and it is cloned")
        .formatted(has, last.primary(), missingWal(last, context), exception);
  }

  /**
   * Describes how much WAL this standby lacks: an exact number if the end of the primary's WAL is
   * known, otherwise a minimum.
   */
  private static String missingWal(ClusterState last, DecisionContext context) {
    Facts facts = context.facts();
    Position mine = facts.data().position();
    Optional<Position> ended = facts.finalPosition(last.epoch());
    Optional<Position> seen = facts.source(last.epoch()).map(Facts.Source::end);
    Optional<Position> end = ended.or(() -> seen).filter(it -> it.timeline() == mine.timeline());
    // The amount is unknown in two cases. LSNs of different timelines cannot be compared. And if
    // this standby has all the WAL that the primary last reported, it cannot know how much the
    // primary wrote after that report.
    if (end.isEmpty() || (ended.isEmpty() && !end.get().isAfter(mine))) {
      return "the amount is unknown" + missingTime(last, context);
    }
    long bytes = Math.max(0, end.get().lsn().bytesAfter(mine.lsn()));
    return ended.isPresent()
        ? "its WAL ended at %s: %d bytes are missing".formatted(end.get(), bytes)
        : "its WAL had reached %s when this copy last streamed: at least %d bytes are missing%s"
            .formatted(end.get(), bytes, missingTime(last, context));
  }

  /**
   * Describes how long ago this standby was last known to be up to date, and when the last
   * heartbeat arrived. A WAL receiver is slow to notice a broken link, and makes the standby look
   * up to date in the meantime. The first of the two times is therefore capped at the time of the
   * last heartbeat.
   */
  private static String missingTime(ClusterState last, DecisionContext context) {
    WitnessKnowledge witnesses = context.facts().witnesses();
    if (!witnesses.heardUnder().equals(last.epoch())) {
      return "; this member has not heard from the primary since it started or learned of its election";
    }
    String upToDate =
        context
            .facts()
            .source(last.epoch())
            .flatMap(Facts.Source::completeAt)
            .map(at -> ago(at.isBefore(witnesses.heardAt()) ? at : witnesses.heardAt(), context))
            .map(age -> "this copy was last known to be up to date %s, and ".formatted(age))
            .orElse("");
    return "; %sthe last contact with the primary was %s"
        .formatted(upToDate, ago(witnesses.heardAt(), context));
  }

  private static String ago(Moment time, DecisionContext context) {
    return String.format(
        Locale.ROOT, "%.1f s ago", context.now().since(time).toNanos() / NANOS_PER_SECOND);
  }
}
