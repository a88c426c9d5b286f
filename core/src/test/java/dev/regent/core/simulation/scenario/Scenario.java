package dev.regent.core.simulation.scenario;

import dev.regent.core.simulation.engine.Pace;
import dev.regent.core.simulation.engine.Scheduler;
import dev.regent.core.simulation.model.Level;
import java.time.Duration;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * The faults of a run: either random ones, or one repeated sequence that needs a certain clause of
 * the rules.
 */
public enum Scenario {
  CHANGEABLE(null, null),
  CALM(ScenarioSettings.small(), (cluster, roles) -> {}),
  LINK_CUT(ScenarioSettings.small(), PartitionScenarios::theLinkToTheStandby),
  PRIMARY_ISOLATED(ScenarioSettings.small(), PartitionScenarios::isolatedPrimary),
  ISOLATED_AHEAD(
      ScenarioSettings.small().at(Level.OFF, Level.LOCAL), PartitionScenarios::isolatedPrimary),
  ISOLATED_WITH_ANOTHER_LEASE(
      ScenarioSettings.small().withDifferentLeases(), PartitionScenarios::isolatedPrimary),
  SUPERVISOR_HANGS(ScenarioSettings.small(), PartitionScenarios::hangingSupervisor),
  SUPERVISOR_HANGS_UNFENCED(
      ScenarioSettings.large().withoutFence(), PartitionScenarios::hangingSupervisor),
  FROZEN_WHILE_OPENING(ScenarioSettings.large(), PartitionScenarios::frozenWhileOpening),
  ANSWERS_HELD_BACK(ScenarioSettings.small().lease(1200), PartitionScenarios::answersHeldBack),
  SITE_CUT_OFF(
      ScenarioSettings.of(3, 1, 1).witnessGone(Duration.ofMillis(1500)), SiteScenarios::cutOff),
  SITE_LOST(ScenarioSettings.of(3, 1, 1), SiteScenarios::lost),
  SITE_MOVED(ScenarioSettings.of(3, 1, 1), SiteScenarios::moved),
  SITE_LOST_WITH_COMMITS(ScenarioSettings.of(3, 1, 1), SiteScenarios::lostWithCommits),
  SNAPSHOT(ScenarioSettings.small(), DiskScenarios::reverted),
  SNAPSHOT_AMONG_REACHABLE(ScenarioSettings.small(), SnapshotScenarios::amongReachable),
  SNAPSHOT_OF_STANDBY(ScenarioSettings.small(), SnapshotScenarios::standbyElected),
  SNAPSHOT_OF_VOTER(ScenarioSettings.small(), SnapshotScenarios::voterForgets),
  SNAPSHOT_OF_EARLIER_EPOCH(ScenarioSettings.small(), SnapshotScenarios::ofAnEarlierEpoch),
  SNAPSHOT_OF_ONE_STANDBY(ScenarioSettings.of(3, 2, 2), SnapshotScenarios::ofOneStandby),
  ANY_SNAPSHOTS(ScenarioSettings.small(), SnapshotScenarios::anything),
  ANY_SNAPSHOTS_AMONG_MANY(ScenarioSettings.large(), SnapshotScenarios::anything),
  DECLARED_OFF(ScenarioSettings.small(), SnapshotScenarios::declaredOffComeBack),
  DAMAGED(ScenarioSettings.small(), RejoinScenarios::damaged),
  FILES_DAMAGED(ScenarioSettings.small(), RepairScenarios::filesDamaged),
  FILES_DAMAGED_AMONG_MANY(ScenarioSettings.large(), RepairScenarios::filesDamaged),
  SOURCE_DAMAGED(ScenarioSettings.small(), RepairScenarios::sourceDamaged),
  ROWS_LOST(ScenarioSettings.small(), RepairScenarios::rowsLost),
  LOGINS_FAIL(ScenarioSettings.small(), RepairScenarios::loginsFail),
  LOGINS_FAIL_AMONG_MANY(ScenarioSettings.large(), RepairScenarios::loginsFail),
  SURPLUS_RECYCLED(
      ScenarioSettings.small().at(Level.LOCAL, Level.ON), RejoinScenarios::surplusRecycled),
  LEVEL_RAISED(ScenarioSettings.small().at(Level.LOCAL), RejoinScenarios::levelRaised),
  DISK_SLOW(ScenarioSettings.small(), DiskScenarios::slow),
  DISK_FULL(ScenarioSettings.small().at(Level.values()), DiskScenarios::full),
  STANDBYS_DISK_FULL(ScenarioSettings.large(), DiskScenarios::fullOfAStandby),
  DISK_DEAD(ScenarioSettings.small(), DiskScenarios::dead),
  FIRST_STANDBY(ScenarioSettings.small(), PartitionScenarios::firstStandby),
  LISTED_AND_CUT(ScenarioSettings.small(), PartitionScenarios::listedAndCut),
  WITNESS_RESTARTS(ScenarioSettings.small().lease(500), WitnessScenarios::restartedWithinALease),
  WITNESS_RESTARTS_WITH_ANOTHER_LEASE(
      ScenarioSettings.small().lease(500).withDifferentLeases(),
      WitnessScenarios::restartedWithinALease),
  LEASE_LOWERED(ScenarioSettings.small(), WitnessScenarios::leaseLowered),
  RECORD_LOST(ScenarioSettings.small(), WitnessScenarios::recordLost),
  ANSWER_BEFORE_DISK(
      ScenarioSettings.small().pace(new Pace(1, 60, 200, 150)),
      WitnessScenarios::crashedAfterItsAnswer),
  OLDER_RECORD(ScenarioSettings.small(), WitnessScenarios::olderRecord),
  FOREIGN_MESSAGES(ScenarioSettings.small(), WitnessScenarios::foreignMessages),
  OVERTAKEN(ScenarioSettings.large(), WitnessScenarios::overtaken),
  PROMISED_IN_VAIN(ScenarioSettings.large(), SuccessionScenarios::promisedInVain),
  DUEL(ScenarioSettings.of(3, 2, 2), SuccessionScenarios::duel),
  CATALOGS_LOCKED(ScenarioSettings.small(), SuccessionScenarios::catalogsLocked),
  WOKEN_TOO_LATE(
      ScenarioSettings.small().pace(new Pace(5, 20, 200, 150)), SuccessionScenarios::wokenTooLate),
  LAGGARD(ScenarioSettings.large(), SuccessionScenarios::laggard),
  BACKLOG(ScenarioSettings.small(), BacklogScenarios::successorFails),
  BACKLOG_AMONG_MANY(ScenarioSettings.large(), BacklogScenarios::successorFails),
  SUBSCRIBER_REELECTED(ScenarioSettings.small(), SubscriptionScenarios::reelected),
  SUBSCRIBER_WITH_BUSY_CHECKPOINTER(
      ScenarioSettings.large(), SubscriptionScenarios::busyCheckpointer),
  SUBSCRIBER_UPGRADED(ScenarioSettings.small(), SubscriptionScenarios::upgraded),
  UNRECORDED_PROMOTION(ScenarioSettings.of(4, 1, 1), SuccessionScenarios::unrecordedPromotion),
  SHORT_TERM(ScenarioSettings.of(4, 1, 1), SuccessionScenarios::shortTerm),
  CANDIDATE_AGAIN(ScenarioSettings.small(), SuccessionScenarios::candidateAgain),
  DETACHED_STARTS_ANEW(
      ScenarioSettings.large().withoutFence(), SuccessionScenarios::detachedStartsAnew),
  UNCONFIRMED_PAST(ScenarioSettings.small(), SuccessionScenarios::unconfirmedPast),
  BLACKOUT(
      ScenarioSettings.small().at(Level.REMOTE_WRITE).pace(new Pace(200, 1, 200, 150)),
      SuccessionScenarios::blackout),
  PRIMARY_POWER_CUT(
      ScenarioSettings.small().at(Level.REMOTE_WRITE), SuccessionScenarios::primaryPowerCut),
  BROKEN_CLONE(
      ScenarioSettings.large().pace(new Pace(1, 1, 200, 1500)), SuccessionScenarios::brokenClone),
  RESTORED(ScenarioSettings.small(), SuccessionScenarios::restored),
  ONE_AFTER_ANOTHER(departing(), DepartureScenarios::oneAfterAnother),
  CHANGED_AND_CUT(departing(), DepartureScenarios::changedAndCut),
  REMAINDER_ISOLATED(departing(), DepartureScenarios::remainderIsolated),
  CUT_WHILE_GROWING(departing(), DepartureScenarios::cutWhileGrowing),
  BACK_WITHOUT_ITS_RECORD(
      ScenarioSettings.large().witnessGone(Duration.ofMillis(1500)),
      DepartureScenarios::backWithoutItsRecord),
  FORCED(ScenarioSettings.small(), DepartureScenarios::majorityGone),
  COMMITS_CHANGED(ScenarioSettings.large().at(Level.values()), CommitScenarios::changedAndDown),
  COMMITS_FROM_MEMORY(
      ScenarioSettings.small().at(Level.ON).pace(new Pace(200, 1, 200, 150)),
      CommitScenarios::fromMemoryAndBlackout),
  STOPPED_AND_CUT(
      ScenarioSettings.small().pace(new Pace(1, 1, 600, 150)), StopScenarios::cutWhileHandingOver),
  STOPPED_AND_LATE(
      ScenarioSettings.small().pace(new Pace(1, 1, 2500, 150)), StopScenarios::cutAndLate),
  STOPPED_AHEAD(
      ScenarioSettings.small().at(Level.OFF, Level.LOCAL), StopScenarios::aheadOfItsStandby);

  @SuppressWarnings("ImmutableEnumChecker") // The field is an immutable record.
  private final @Nullable ScenarioSettings settings;

  @SuppressWarnings("ImmutableEnumChecker") // The field is a pure function.
  private final @Nullable ScenarioStep step;

  Scenario(@Nullable ScenarioSettings settings, @Nullable ScenarioStep step) {
    this.settings = settings;
    this.step = step;
  }

  private static ScenarioSettings departing() {
    return ScenarioSettings.small().witnessGone(Duration.ofMillis(1500));
  }

  /** Returns the clusters for this scenario; empty if it runs in any cluster. */
  public Optional<ScenarioSettings> settings() {
    return Optional.ofNullable(settings);
  }

  /** Whether the primary is healthy and a majority reaches it all the time (S3). */
  public boolean sparesThePrimary() {
    return this == CALM || this == LINK_CUT || this == DISK_SLOW || this == SITE_CUT_OFF;
  }

  /** Whether the last data member is in another site than all others. */
  public boolean hasRemoteMember() {
    return this == SITE_CUT_OFF
        || this == SITE_LOST
        || this == SITE_LOST_WITH_COMMITS
        || this == SITE_MOVED;
  }

  /** Whether a member may be left with commits that the primary lacks, and keeps its data (S16). */
  public boolean leavesCommitsBehind() {
    return this == FORCED
        || this == SITE_LOST
        || this == SITE_LOST_WITH_COMMITS
        || this == SNAPSHOT
        || this == SNAPSHOT_OF_STANDBY
        || this == SNAPSHOT_OF_VOTER
        || this == ANY_SNAPSHOTS
        || this == ANY_SNAPSHOTS_AMONG_MANY
        || this == DECLARED_OFF;
  }

  /** Whether disks go back in time without a change of their copy id (S18). */
  public boolean revertsDisks() {
    return name().contains("SNAPSHOT");
  }

  /**
   * Plays the scenario once, if the cluster is fully redundant.
   *
   * @return the delay until the next attempt
   */
  public long strike(ScenarioCluster cluster) {
    Optional<Roles> roles = Roles.of(cluster);
    if (step == null || roles.isEmpty()) {
      return 100 * Scheduler.MILLI;
    }
    step.run(cluster, roles.get());
    return cluster.millis(9_000, 14_000);
  }
}
