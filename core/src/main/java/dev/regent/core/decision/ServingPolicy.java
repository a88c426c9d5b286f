package dev.regent.core.decision;

import dev.regent.core.decision.primary.ClientAccessPolicy;
import dev.regent.core.decision.primary.ClusterStateChange;
import dev.regent.core.decision.primary.InSyncPolicy;
import dev.regent.core.decision.primary.MembershipPolicy;
import dev.regent.core.decision.primary.VoterPolicy;
import dev.regent.core.decision.state.ClusterStateUpdate;
import dev.regent.core.decision.state.DecisionContext;
import dev.regent.core.decision.state.Effect;
import dev.regent.core.decision.state.Event;
import dev.regent.core.decision.state.Moment;
import dev.regent.core.decision.state.Phase.Primary;
import dev.regent.core.decision.state.Rules;
import dev.regent.core.decision.state.Standbys;
import dev.regent.core.decision.state.SyncReplication;
import dev.regent.core.decision.state.VoteRound;
import dev.regent.core.values.ReplicationView;
import dev.regent.protocol.messages.Request;
import dev.regent.protocol.values.ClusterState;
import dev.regent.protocol.values.Copy;
import dev.regent.protocol.values.InSyncSet;
import dev.regent.protocol.values.Lsn;
import dev.regent.protocol.values.MemberId;
import dev.regent.protocol.values.MemberList;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;

/**
 * What a primary does while it serves clients, including while it prepares a handover. It maintains
 * its epoch, the voters, the in-sync set and client access.
 */
final class ServingPolicy {
  private ServingPolicy() {}

  private static final Duration RETRY_DELAY = Duration.ofMillis(200);

  /** Serves clients as usual while a handover is prepared. */
  static Primary keepServing(Primary before, Event event, DecisionContext context) {
    return maintain(resend(learn(before, event, context), context), event, context);
  }

  /** Updates epoch, voters, members, in-sync set and client access where necessary. */
  static Primary maintain(Primary phase, Event event, DecisionContext context) {
    return ClientAccessPolicy.update(
        advanceReplication(advanceRenewal(phase, context), context), event, context);
  }

  /**
   * Sends an unconfirmed revision again, unless a re-election is in progress. Also withdraws a
   * change of voters that no majority has recorded in time.
   */
  static Primary resend(Primary phase, DecisionContext context) {
    Primary asked =
        phase.renewal().isPresent() || phase.update().isEmpty()
            ? phase
            : phase.update(phase.update().get().resendIfDue(context));
    return VoterPolicy.withdrawStalledChange(asked, context);
  }

  /** Adds what the event reports to the primary's state. */
  static Primary learn(Primary phase, Event event, DecisionContext context) {
    SyncReplication replication = phase.replication();
    Standbys standbys = replication.standbys();
    return switch (event) {
      case Event.Answered answer -> answered(phase, answer, context);
      case Event.ReplicationSeen(ReplicationView view) when !view.inRecovery() -> {
        Set<MemberId> answering = context.facts().heard().answering();
        Primary seen =
            phase.withStandbys(standbys.seen(view, answering, context.rules(), context.now()));
        SnapshotPolicy.recordConfirmed(phase, seen, context);
        yield seen;
      }
      case Event.SyncStandbysSet(InSyncSet list, Lsn after)
          when replication.pending().equals(Optional.of(list)) ->
          phase
              .withReplication(replication.applied(list, after))
              .withStandbys(standbys.restartDeadlines(list.copies(), after, context.now()));
      case Event.Failed(Event.Operation operation, String reason)
          when operation == Event.Operation.SET_SYNC_STANDBYS -> {
        context.warn("setting synchronous_standby_names failed, trying again: %s", reason);
        yield phase.withReplication(replication.withRetryAt(context.now().plus(RETRY_DELAY)));
      }
      case Event.Failed(Event.Operation operation, String reason) -> {
        context.warn("%s failed: %s", operation.description(), reason);
        yield phase;
      }
      case Event.LeaveRequested(var member) -> {
        if (!standbys.leaving().containsKey(member)) {
          context.log("%s is about to stop, or its disk is full", member);
        }
        yield phase.withStandbys(standbys.leaving(member, context.now()));
      }
      case Event.LeaseExtended(var epoch, Moment until, Moment sentAt)
          when epoch.equals(phase.committed().epoch()) ->
          phase.leased(until, sentAt);
      case Event.ClientAccessChanged(boolean open) -> {
        if (open != phase.access().open()) {
          if (open) {
            context.log("accepting client connections");
          } else {
            context.warn("blocking client connections: the lease expired before it was renewed");
          }
        }
        yield phase.withAccess(phase.access().withOpen(open));
      }
      case Event.RenewalOverdue overdue -> {
        // S10: only a running node that knows of no successor arms the hold. The sessions of a
        // node that hangs are held only provisionally, until a successor is elected.
        context.emit(new Effect.HoldSessions(true));
        yield phase;
      }
      case Event.WitnessBehind(var witness, long revision) when !phase.isChanging() -> {
        context.ask(Set.of(witness), new Request.RecordClusterState(phase.committed()));
        yield phase;
      }
      case Event.Ticked due -> phase;
      case Event.FromMembers other -> phase;
      case Event.FromDatabase other -> phase;
      case Event.FromOperator other -> phase;
    };
  }

  private static Primary answered(Primary phase, Event.Answered answer, DecisionContext context) {
    Optional<ClusterStateUpdate> update =
        phase.update().flatMap(current -> current.answered(answer, context));
    if (update.isPresent()) {
      if (!update.get().isCommitted()) {
        return phase.update(update.get());
      }
      ClusterState clusterState = update.get().clusterState();
      ClusterStateChange.describe(phase.committed(), clusterState, context.rules())
          .forEach(context::log);
      context.emit(Effect.SendHeartbeats.under(clusterState));
      if (!phase.committed().inSync().copies().containsAll(clusterState.inSync().copies())) {
        // A standby has joined the in-sync set, usually the old primary. Remove the block on
        // connections to the old primary, which this member set before its promotion (S5).
        context.emit(new Effect.BlockUpstream(Optional.empty()));
      }
      return phase.committed(clusterState, context.now());
    }
    return phase.withRenewal(phase.renewal().map(voteRound -> voteRound.answered(answer, context)));
  }

  private static Primary advanceRenewal(Primary phase, DecisionContext context) {
    ClusterState own = phase.clusterState();
    Optional<VoteRound> votes = VoteRound.advanceRenewal(phase.renewal(), own, context);
    return votes
        .flatMap(it -> it.renewed(own, context))
        .map(next -> phase.propose(next, context))
        .orElseGet(() -> phase.withRenewal(votes));
  }

  /**
   * Takes the next step towards the wanted members, voters and in-sync set. S6 and S7: no step
   * begins while another one is unfinished.
   */
  private static Primary advanceReplication(Primary phase, DecisionContext context) {
    SyncReplication replication = phase.replication();
    if (replication.pending().isPresent()
        && replication.again().filter(then -> !context.now().isBefore(then)).isPresent()) {
      return setSyncStandbys(phase, replication.pending().get(), context);
    }
    boolean busy =
        phase.isChanging()
            || replication.pending().isPresent()
            // Nothing is known about the standbys while PostgreSQL does not answer.
            || context.facts().health().since().isPresent()
            || FailingLoginsPolicy.keepsInSyncSet(phase, context);
    if (busy) {
      return phase;
    }
    Optional<Primary> withNewVoters = VoterPolicy.change(phase, context);
    if (withNewVoters.isPresent()) {
      return withNewVoters.get();
    }
    Optional<MemberList> memberList = MembershipPolicy.next(phase, context);
    if (memberList.isPresent()) {
      return MembershipPolicy.change(phase, memberList.get(), context);
    }
    InSyncSet set = phase.committed().inSync();
    List<Copy> wanted = wanted(phase, context);
    boolean unproven =
        replication.effectiveAfter().isEmpty() && wanted.stream().anyMatch(set::contains);
    // After a promotion, it is unknown from which LSN on commits wait for the standbys in
    // synchronous_standby_names. Set the same list again, because the SyncStandbysSet event reports
    // that LSN.
    if (unproven) {
      return setSyncStandbys(phase, set, context);
    }
    int acks = context.rules().commits().acks();
    return switch (InSyncPolicy.next(set, replication.syncStandbys(), wanted, acks).orElse(null)) {
      case null -> phase;
      case InSyncPolicy.Step.SetSyncStandbys(InSyncSet list) ->
          setSyncStandbys(phase, list, context);
      case InSyncPolicy.Step.Write(InSyncSet next) -> record(phase, next, context);
    };
  }

  /**
   * The standbys that should be in sync. With {@code replication.strict}, the last in-sync standbys
   * stay in the set, even if they have failed, until another standby has joined.
   */
  private static List<Copy> wanted(Primary phase, DecisionContext context) {
    InSyncSet set = phase.committed().inSync();
    Standbys standbys = phase.replication().standbys();
    Lsn promoted = phase.promotion().switchLsn();
    // S18: an in-sync standby without the WAL up to the promotion counts as restored. Only the
    // first standby has to confirm later WAL before it is recorded.
    List<Copy> wanted =
        standbys.wanted(set, context.rules(), context.now()).stream()
            .filter(
                it ->
                    set.isEmpty() || set.contains(it) || !promoted.isAfter(standbys.confirmed(it)))
            .toList();
    Rules.Commits commits = context.rules().commits();
    // Strict mode does not apply to asynchronous commits. No commit waits for the standby, so a
    // standby that always stayed in the set could lag without limit.
    boolean strict = commits.strict() && !commits.asynchronous();
    return strict && wanted.stream().noneMatch(set::contains)
        ? Stream.concat(wanted.stream(), set.copies().stream()).toList()
        : wanted;
  }

  private static Primary setSyncStandbys(Primary phase, InSyncSet list, DecisionContext context) {
    context.emit(new Effect.SetSyncStandbys(list));
    return phase.withReplication(phase.replication().requesting(list));
  }

  private static Primary record(Primary phase, InSyncSet next, DecisionContext context) {
    Standbys standbys = phase.replication().standbys();
    Optional<Lsn> after = phase.replication().effectiveAfter();
    boolean leased =
        // A lone primary gets its first in-sync standby only while a majority grants it a lease. It
        // needs that lease to keep serving clients as soon as a standby is in sync (S10).
        !phase.isAlone() || phase.access().lease().isAfter(context.now());
    boolean confirmed =
        next.isEmpty()
            || (leased
                && after.isPresent()
                && InSyncPolicy.covers(phase.replication().syncStandbys(), next)
                && standbys.confirmedPast(next.copies(), after.get()) >= next.acks());
    if (!confirmed) { // S7: the standbys must confirm before they are recorded as in sync.
      return giveUpSlowStandby(phase, next, context);
    }
    Standbys marked = standbys;
    for (Copy copy : phase.committed().inSync().copies()) {
      Optional<String> fault = standbys.fault(copy, context.rules());
      if (!next.contains(copy)) {
        context.warn(
            "removing %s from the in-sync set: %s",
            copy.member(), fault.orElse("another standby replaces it"));
        marked = marked.dropped(copy, context.now());
      }
    }
    return ClientAccessPolicy.endLoneLease(phase, next, context)
        .withStandbys(marked)
        .propose(phase.committed().withInSync(next), context);
  }

  /**
   * Empties {@code synchronous_standby_names} again if the first standby to join the in-sync set
   * does not confirm commits. Otherwise every commit would hang.
   */
  private static Primary giveUpSlowStandby(Primary phase, InSyncSet next, DecisionContext context) {
    if (!phase.committed().inSync().isEmpty()) {
      return phase;
    }
    Standbys standbys = phase.replication().standbys();
    Optional<Copy> slow =
        next.copies().stream()
            .filter(copy -> standbys.fault(copy, context.rules()).isPresent())
            .findFirst();
    if (slow.isEmpty()) {
      return phase;
    }
    context.warn(
        "%s does not confirm commits in time: commits no longer wait for it", slow.get().member());
    Primary dropped = phase.withStandbys(standbys.dropped(slow.get(), context.now()));
    return setSyncStandbys(dropped, InSyncSet.EMPTY, context);
  }
}
