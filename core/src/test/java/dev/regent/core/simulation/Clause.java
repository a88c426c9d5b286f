package dev.regent.core.simulation;

import static dev.regent.core.simulation.Break.ballot;
import static dev.regent.core.simulation.Break.core;
import static dev.regent.core.simulation.Break.shell;
import static dev.regent.core.simulation.Cores.disobeying;
import static dev.regent.core.simulation.Cores.forging;
import static dev.regent.core.simulation.Cores.lying;

import dev.regent.core.decision.MutatedVoters;
import dev.regent.core.simulation.member.ShellClause;
import dev.regent.core.simulation.scenario.Scenario;
import dev.regent.core.voter.MutatedVoter;
import java.util.Map;
import java.util.Optional;

/** A clause of a safety rule, the scenario that needs it, and the rules without it. */
enum Clause {
  S1_A_MAJORITY_VOTES(core(forging(ForgedEvents::aSecondVote)), Scenario.LINK_CUT),
  S1_A_MAJORITY_RECORDS(core(forging(ForgedEvents::aSecondRecord)), Scenario.PRIMARY_ISOLATED),
  S1_ONE_AT_A_TIME(core(Cores.takingOutAllAtOnce()), Scenario.CHANGED_AND_CUT),
  S1_THE_NEWEST_LIST_COUNTS(
      core(lying(MutatedVoters::everybodyCounts)), Scenario.REMAINDER_ISOLATED),
  S1_STRANGERS_ARE_REFUSED(shell(ShellClause.S1_STRANGERS_ARE_REFUSED), Scenario.FOREIGN_MESSAGES),
  S2_ONE_VOTE_PER_EPOCH(ballot(MutatedVoter.votingTwice()), Scenario.DUEL),
  S2_NOTHING_BELOW_THE_PROMISE(ballot(MutatedVoter.deafToItsPromise()), Scenario.PRIMARY_ISOLATED),
  S2_NO_OLDER_REVISION(ballot(MutatedVoter.recordingAnyRevision())),
  S2_ON_DISK_BEFORE_SPOKEN(
      shell(ShellClause.S2_ON_DISK_BEFORE_SPOKEN), Scenario.ANSWER_BEFORE_DISK),
  S2_ON_ITSELF_FIRST(shell(ShellClause.S2_ON_ITSELF_FIRST), Scenario.CANDIDATE_AGAIN),
  S2_SILENT_WITHOUT_A_RECORD(shell(ShellClause.S2_SILENT_WITHOUT_A_RECORD), Scenario.RECORD_LOST),
  S2_EVERY_OTHER_ANSWERS(shell(ShellClause.S2_EVERY_OTHER_ANSWERS), Scenario.RECORD_LOST),
  S2_HOLDS_ITS_VOTE_AFTER_A_START(ballot(MutatedVoter.votingAtOnce()), Scenario.WITNESS_RESTARTS),
  S2_HOLDS_IT_FOR_THE_LEASE_THAT_IT_GAVE(
      ballot(MutatedVoter.forgettingTheLease()), Scenario.WITNESS_RESTARTS_WITH_ANOTHER_LEASE),
  S2_REFUSALS_TELL(ballot(MutatedVoter.refusingWithoutState())),
  S2_FOLLOWS_THE_ELECTED(ballot(MutatedVoter.refusing()), Scenario.DUEL),
  S3_REFUSES_WHILE_IT_REACHES(ballot(MutatedVoter.forgettingWhomItReaches()), Scenario.LINK_CUT),
  S3_AN_UNHEALTHY_PRIMARY_IS_DEMOTED(core(lying(AlteredEvents::alwaysWell)), Scenario.DISK_DEAD),
  S3_SLOW_IS_NOT_DEAD(core(lying(AlteredEvents::stoppedWhenSlow)), Scenario.DISK_SLOW),
  S3_ASKED_BEFORE_IT_IS_VOTED(core(forging(ForgedEvents::everybodyWould)), Scenario.LINK_CUT),
  S3_ONLY_WHO_SUSPECTS_IS_A_CANDIDATE(core(forging(ForgedEvents::everybodyIsLost)), Scenario.CALM),
  S4_ENOUGH_HAVE_TOLD(core(forging(ForgedEvents::aSecondTold)), Scenario.LAGGARD),
  S4_THE_GREATEST_WINS(core(lying(AlteredEvents::othersHaveLittle)), Scenario.LAGGARD),
  S4_ONLY_EQUALS_STAY_IN_THE_SET(core(lying(AlteredEvents::othersHaveAsMuch)), Scenario.LAGGARD),
  S4_THE_NEWEST_VOTE_BINDS(
      core(lying(AlteredEvents::votesWithoutClusterStates)), Scenario.OLDER_RECORD),
  S4_A_CLONE_IS_A_NEW_COPY(shell(ShellClause.S4_A_CLONE_IS_A_NEW_COPY), Scenario.BROKEN_CLONE),
  S4_WHAT_LOSES_ITS_TAIL_IS_ANOTHER_COPY(
      shell(ShellClause.S4_WHAT_LOSES_ITS_TAIL_IS_ANOTHER_COPY), Scenario.BLACKOUT),
  S4_THE_PRIMARY_SHOWS_ITS_COPY(core(lying(AlteredEvents::unnamedCopies)), Scenario.RESTORED),
  S4_A_PRIMARY_IS_ITSELF_AFTER_ANY_BOOT(
      shell(ShellClause.S4_A_PRIMARY_IS_ITSELF_AFTER_ANY_BOOT), Scenario.PRIMARY_POWER_CUT),
  S4_A_SUBSCRIPTION_EXCLUDES_THE_PREDECESSOR(
      core(lying(AlteredEvents::noSubscriptions)), Scenario.BACKLOG),
  S4_A_REELECTED_SUBSCRIBER_BEGINS_ALONE(
      core(lying(AlteredEvents::noSubscriptions)), Scenario.SUBSCRIBER_REELECTED),
  S4_A_SUBSCRIBER_BEGINS_ALONE_UNLESS_COMMITS_WAIT(
      core(lying(AlteredEvents::commitsAlwaysWait)), Scenario.SUBSCRIBER_WITH_BUSY_CHECKPOINTER),
  S4_NOTED_BEFORE_RELIED_ON(
      shell(ShellClause.S4_NOTED_BEFORE_RELIED_ON), Scenario.COMMITS_FROM_MEMORY),
  S4_ASKED_BEFORE_STREAMING(
      shell(ShellClause.S4_ASKED_BEFORE_STREAMING), Scenario.COMMITS_FROM_MEMORY),
  S5_DETACH_BEFORE_TELLING(
      shell(ShellClause.S5_DETACH_BEFORE_TELLING, ShellClause.S5_BLOCKED_BEFORE_TELLING),
      Scenario.SUPERVISOR_HANGS_UNFENCED),
  S5_DETACHED_IS_ON_DISK(shell(ShellClause.S5_DETACHED_IS_ON_DISK), Scenario.DETACHED_STARTS_ANEW),
  S5_EMPTIED_FOR_GOOD(shell(ShellClause.S5_EMPTIED_FOR_GOOD), Scenario.DETACHED_STARTS_ANEW),
  S5_STARTS_STREAMING_FROM_NOBODY(
      shell(ShellClause.S5_STARTS_STREAMING_FROM_NOBODY), Scenario.DETACHED_STARTS_ANEW),
  S5_WITHOUT_A_LOGIN(shell(ShellClause.S5_WITHOUT_A_LOGIN), Scenario.CATALOGS_LOCKED),
  S5_ONLY_WHO_HAS_ALL_NEED_NOT_DETACH(
      core(lying(AlteredEvents::standbysHaveAll)), Scenario.STOPPED_AHEAD),
  S6_RECORDED_ALONE_BEFORE_THE_LIST_IS_EMPTIED(core(disobeying(AlteredOrders::emptyingTooEarly))),
  S6_RECORDED_BEFORE_LISTED(core(disobeying(AlteredOrders::listedTooEarly))),
  S7_CONFIRM_BEFORE_RECORDING(core(lying(AlteredEvents::allIsConfirmed)), Scenario.LISTED_AND_CUT),
  S7_READ_BY_THE_CHECKPOINTER(shell(ShellClause.S7_READ_BY_THE_CHECKPOINTER)),
  S7_IN_FORCE_BEFORE_REPORTED(shell(ShellClause.S7_IN_FORCE_BEFORE_REPORTED)),
  S7_SAMPLED_AFTER_IN_FORCE(shell(ShellClause.S7_SAMPLED_AFTER_IN_FORCE), Scenario.LISTED_AND_CUT),
  S8_START_IN_RECOVERY(shell(ShellClause.S8_START_IN_RECOVERY), Scenario.CANDIDATE_AGAIN),
  S8_MARKED_BEFORE_PROMOTED(
      shell(ShellClause.S8_MARKED_BEFORE_PROMOTED), Scenario.UNRECORDED_PROMOTION),
  S9_CONFIRMED_BEFORE_SHOWN(
      core(disobeying(AlteredOrders::showingAtOnce)), Scenario.UNCONFIRMED_PAST),
  S9_READERS_ARE_SHUT_OUT(shell(ShellClause.S9_READERS_ARE_SHUT_OUT)),
  S10_NO_LEASE_NO_CLIENTS(
      core(disobeying(AlteredOrders::servingWithoutLease)), Scenario.PRIMARY_ISOLATED),
  S10_LEASE_FROM_SENDING(shell(ShellClause.S10_LEASE_FROM_SENDING), Scenario.ANSWERS_HELD_BACK),
  S10_A_LATE_BATCH_OPENS_NOTHING(
      shell(ShellClause.S10_A_LATE_BATCH_OPENS_NOTHING), Scenario.FROZEN_WHILE_OPENING),
  S10_A_MAJORITY_ACKNOWLEDGES(
      shell(ShellClause.S10_A_MAJORITY_ACKNOWLEDGES), Scenario.PRIMARY_ISOLATED),
  S10_THE_KERNEL_HOLDS_THE_LEASE(
      shell(ShellClause.S10_THE_KERNEL_HOLDS_THE_LEASE), Scenario.SUPERVISOR_HANGS),
  S10_ORPHANED_SOCKETS_ARE_RESET(
      shell(ShellClause.S10_ORPHANED_SOCKETS_ARE_RESET), Scenario.PRIMARY_ISOLATED),
  S10_HELD_FOR_A_WHOLE_LEASE(ballot(MutatedVoter.holdingTooShort()), Scenario.PRIMARY_ISOLATED),
  S10_HELD_FOR_THE_PRIMARYS_LEASE(
      ballot(MutatedVoter.holdingForItsOwnLease()), Scenario.ISOLATED_WITH_ANOTHER_LEASE),
  S10_THE_LEASE_END_NEVER_MOVES_BACK(
      shell(ShellClause.S10_THE_LEASE_END_NEVER_MOVES_BACK), Scenario.LEASE_LOWERED),
  S10_A_GRANTED_LEASE_IS_NOT_SHORTENED(
      ballot(MutatedVoter.shorteningTheLease()), Scenario.LEASE_LOWERED),
  S11_ALONE_IT_SERVES(core(disobeying(AlteredOrders::leasedThoughAlone))),
  S11_OVER_AT_THE_SENDING(
      core(disobeying(AlteredOrders::aloneUntilRecorded)), Scenario.FIRST_STANDBY),
  S12_A_SUCCESSOR_ENDS_AN_EPOCH(core(lying(AlteredEvents::noSuccessor)), Scenario.PRIMARY_ISOLATED),
  S12_FENCED_AND_STOPPED(core(disobeying(AlteredOrders::lettingItRun)), Scenario.PRIMARY_ISOLATED),
  S12_A_PROMISE_IS_RENEWED_ABOVE(core(lying(AlteredEvents::noPromise)), Scenario.PROMISED_IN_VAIN),
  S12_ONLY_THE_NEWEST_RENEWS(
      core(lying(AlteredEvents::renewalWithoutClusterStates)), Scenario.OVERTAKEN),
  S12_KEEPS_R_AND_K(core(Cores.renewingWithEveryAck()), Scenario.PROMISED_IN_VAIN),
  S13_AN_UNKNOWN_PROMOTION_IS_CLONED(
      core(lying(AlteredEvents::noMarker)), Scenario.UNRECORDED_PROMOTION),
  S13_A_TIMELINE_NAMES_ITS_EPOCH(
      shell(ShellClause.S13_A_TIMELINE_NAMES_ITS_EPOCH), Scenario.SHORT_TERM),
  S14_THE_FINAL_POSITION_BINDS(core(lying(AlteredEvents::noFinalPosition)), Scenario.STOPPED_AHEAD),
  S14_ENDED_BEFORE_RESIGNED(
      core(disobeying(AlteredOrders::resigningTooEarly)), Scenario.STOPPED_AND_CUT),
  S14_PROMOTED_WHEN_IT_HAS_ENDED(core(lying(AlteredEvents::overWhenAhead))),
  S14_ANOTHER_SITE_HAS_ALL(core(lying(AlteredEvents::standbysHaveAll)), Scenario.SITE_MOVED),
  S14_A_RESIGNED_EPOCH_IS_OVER(
      ballot(MutatedVoter.deafToResignations()), Scenario.STOPPED_AND_LATE),
  S15_SUBSCRIPTIONS_DRAINED(
      shell(ShellClause.S15_SUBSCRIPTIONS_DRAINED), Scenario.SUBSCRIBER_UPGRADED),
  S16_A_REELECTION_PROVES_NOTHING(
      core(disobeying(AlteredOrders::settingNothingAside)), Scenario.SNAPSHOT),
  S16_A_FORCED_PROMOTION_PROVES_NOTHING(
      core(disobeying(AlteredOrders::settingNothingAside)), Scenario.SITE_LOST_WITH_COMMITS),
  S18_A_RESTARTED_PRIMARY_COMPARES(
      core(lying(AlteredSnapshotChecks::primaryDoesNotCompare)), Scenario.SNAPSHOT_AMONG_REACHABLE),
  S18_A_RESTARTED_STANDBY_COMPARES(
      core(lying(AlteredSnapshotChecks::standbyDoesNotCompare)), Scenario.SNAPSHOT_AMONG_REACHABLE),
  S18_A_RESTORED_MEMBER_WAITS_FOR_SILENT_ONES(
      core(forging(AlteredSnapshotChecks::silentMembersHaveNoWal)),
      Scenario.SNAPSHOT_OF_EARLIER_EPOCH),
  S18_A_RESTARTED_STANDBY_FETCHES(
      core(AlteredSnapshotChecks.standbyNeverFetching()), Scenario.SNAPSHOT_OF_ONE_STANDBY),
  S18_A_RESTARTED_STANDBY_PROVES_NOTHING(
      core(AlteredSnapshotChecks.trustingAfterAStart()), Scenario.SNAPSHOT_OF_STANDBY),
  S18_A_RESTARTED_VOTER_PROVES_NOTHING(
      core(lying(AlteredSnapshotChecks::noVoterRestarted)), Scenario.SNAPSHOT_OF_VOTER),
  S18_THE_CONFIRMED_POSITION_BINDS(
      core(lying(AlteredSnapshotChecks::nothingConfirmed)), Scenario.SNAPSHOT_OF_STANDBY),
  S16_THE_LEVEL_OF_THE_WAL_COUNTS(
      shell(ShellClause.S16_THE_LEVEL_OF_THE_WAL_COUNTS), Scenario.LEVEL_RAISED),
  S16_A_SECOND_PRIMARY_KEEPS_ITS_DATA(
      core(disobeying(AlteredOrders::settingNothingAside)), Scenario.DECLARED_OFF),
  S16_THE_FINISHED_CLONE_DECIDES(
      shell(ShellClause.S16_THE_FINISHED_CLONE_DECIDES), Scenario.SOURCE_DAMAGED),
  S16_ONLY_A_DAMAGED_COPY_IS_DELETED_FOR_SPACE(
      shell(ShellClause.S16_ONLY_A_DAMAGED_COPY_IS_DELETED_FOR_SPACE), Scenario.SOURCE_DAMAGED),
  S20_THE_SUCCESSOR_EXAMINES_ITS_COPY(
      core(lying(AlteredEvents::everyCopyIsIntact)), Scenario.FILES_DAMAGED),
  S20_ONE_SWITCHOVER_PER_HOUR(
      core(lying(AlteredEvents::noExaminationIsRequested)), Scenario.FILES_DAMAGED),
  S20_A_MEMBER_THAT_HAS_LOST_ROWS_IS_NOT_PROMOTED(
      core(lying(AlteredEvents::noRowsAreLost)), Scenario.ROWS_LOST),
  S20_A_MEMBER_WHOSE_LOGINS_FAIL_LEAVES_OTHERS_ELECTABLE(
      core(lying(AlteredEvents::loginsFailOnlyOnceItServes)), Scenario.LOGINS_FAIL),

  S17_A_RESTARTED_SITE_WAITS(
      core(lying(AlteredEvents::everybodyHeardAPrimary)), Scenario.SITE_LOST_WITH_COMMITS);

  private static final Map<Clause, Clause> FIRST_LINES =
      Map.of(
          S3_ONLY_WHO_SUSPECTS_IS_A_CANDIDATE,
          S3_REFUSES_WHILE_IT_REACHES,
          S5_EMPTIED_FOR_GOOD,
          S5_STARTS_STREAMING_FROM_NOBODY,
          S5_STARTS_STREAMING_FROM_NOBODY,
          S5_EMPTIED_FOR_GOOD,
          S8_MARKED_BEFORE_PROMOTED,
          S13_A_TIMELINE_NAMES_ITS_EPOCH,
          S10_THE_LEASE_END_NEVER_MOVES_BACK,
          S10_A_GRANTED_LEASE_IS_NOT_SHORTENED,
          S10_A_GRANTED_LEASE_IS_NOT_SHORTENED,
          S10_THE_LEASE_END_NEVER_MOVES_BACK,
          S13_AN_UNKNOWN_PROMOTION_IS_CLONED,
          S13_A_TIMELINE_NAMES_ITS_EPOCH,
          S14_A_RESIGNED_EPOCH_IS_OVER,
          S14_ENDED_BEFORE_RESIGNED);

  @SuppressWarnings("ImmutableEnumChecker") // The fields are pure functions.
  private final Break broken;

  private final Scenario scenario;

  Clause(Break broken) {
    this(broken, Scenario.CHANGEABLE);
  }

  Clause(Break broken, Scenario scenario) {
    this.broken = broken;
    this.scenario = scenario;
  }

  Scenario scenario() {
    return scenario;
  }

  /** The rules with this clause broken. */
  Mutation without() {
    return broken.mutation();
  }

  /** The rules with this clause and the other one broken. */
  Mutation without(Clause other) {
    return broken.and(other.broken).mutation();
  }

  /** Returns the clause that makes this one redundant. A run fails only if both are broken. */
  Optional<Clause> firstLine() {
    return Optional.ofNullable(FIRST_LINES.get(this));
  }
}
