package dev.regent.protocol.values;

import io.soabase.recordbuilder.core.RecordBuilder;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * The state of the cluster that a majority of the witnesses has stored on disk. It names the
 * primary, and the copies (data directories) that can be promoted without losing a commit. It is
 * one small record that is replaced as a whole, not a log.
 *
 * @param revision starts at 1 in each epoch and increases by one with each change
 * @param primaryCopy the primary's own data directory; the primary can be re-elected only if it
 *     still has this directory (S4). Empty until the cluster's database has been created
 * @param systemId PostgreSQL's system identifier; empty until the cluster's database has been
 *     created
 * @param history the latest promotions, newest last; the length is limited because the state is
 *     sent with every vote
 * @param paused whether an operator has paused the cluster, so that only the primary itself can be
 *     elected
 * @param voters the members whose votes count (S1)
 * @param memberList the members, if they were changed at run time; otherwise the configured members
 *     apply
 * @param upgrade the state of major version upgrades; empty until the first one begins
 */
@RecordBuilder
public record ClusterState(
    Epoch epoch,
    long revision,
    MemberId primary,
    Optional<Copy> primaryCopy,
    InSyncSet inSync,
    Optional<String> systemId,
    List<PromotionRecord> history,
    boolean paused,
    Voters voters,
    Optional<MemberList> memberList,
    Optional<Upgrade> upgrade)
    implements Comparable<ClusterState> {
  /** A copy id that matches no data directory. */
  private static final String NO_COPY = "0".repeat(16);

  /**
   * How many of the former system's promotions are kept. The former system is the database from
   * before an upgrade or a restore. A member that returns after a rollback compares its WAL with
   * these promotions to find out whether it has diverged.
   */
  private static final int FORMER_PROMOTIONS = 10;

  /**
   * Copies the history.
   *
   * @throws IllegalArgumentException if the primary's copy belongs to another member
   */
  public ClusterState {
    history = List.copyOf(history);
    if (primaryCopy.filter(copy -> !copy.member().equals(primary)).isPresent()) {
      throw new IllegalArgumentException(
          "%s cannot be primary with the copy %s".formatted(primary, primaryCopy.get()));
    }
  }

  /** The first cluster state of a new cluster without data. */
  public static ClusterState founding(MemberId primary, Voters voters) {
    return founding(new Epoch(1), primary, voters);
  }

  /**
   * The first cluster state of a new cluster that adopts an existing database.
   *
   * @param first the first epoch; it must be at least the database's timeline number, because the
   *     numbers of later timelines are derived from their epochs
   */
  public static ClusterState founding(Epoch first, MemberId primary, Voters voters) {
    return new ClusterState(
        first,
        1,
        primary,
        Optional.empty(),
        InSyncSet.EMPTY,
        Optional.empty(),
        List.of(),
        false,
        voters,
        Optional.empty(),
        Optional.empty());
  }

  /** Returns this state with {@code primaryCopy} set. The revision does not change. */
  public ClusterState withPrimaryCopy(Copy copy) {
    return ClusterStateBuilder.from(this).primaryCopy(Optional.of(copy)).build();
  }

  /** Returns the next revision, with a new in-sync set. */
  public ClusterState withInSync(InSyncSet next) {
    return revised().inSync(next).build();
  }

  /** The next revision, with the system identifier of the new database. */
  public ClusterState withSystemId(String id) {
    return revised().systemId(Optional.of(id)).build();
  }

  /**
   * Returns the next revision, with this promotion added to the history. The promotion replaces any
   * entry of the same epoch.
   *
   * @param kept how many promotions are kept; the oldest are dropped (S13)
   */
  public ClusterState withPromotion(PromotionRecord promotion, int kept) {
    List<PromotionRecord> before =
        history.stream().filter(older -> !older.epoch().equals(promotion.epoch())).toList();
    return revised()
        .history(
            Stream.concat(before.stream(), Stream.of(promotion))
                .skip(Math.max(0, before.size() + 1 - kept))
                .toList())
        .build();
  }

  /** Returns the next revision, with the pause flag set or cleared. */
  public ClusterState withPaused(boolean next) {
    return revised().paused(next).build();
  }

  /** Returns the next revision, with new voters. */
  public ClusterState withVoters(Voters next) {
    return revised().voters(next).build();
  }

  /** Returns this state with the same members at other addresses. The revision does not change. */
  public ClusterState readdressed(MemberList moved) {
    return ClusterStateBuilder.from(this).memberList(Optional.of(moved)).build();
  }

  /** Returns the next revision, with a new member list. */
  public ClusterState withMemberList(MemberList next) {
    return revised().memberList(Optional.of(next)).build();
  }

  /**
   * Returns the first revision of a later epoch. If the primary changes, a pause ends and an
   * upgrade is cancelled.
   *
   * <p>The field {@code primaryCopy} is cleared, and the elected primary sets it again. The
   * exception is a primary that is re-elected during its upgrade. The field is then kept, because
   * it identifies the data directory from which the upgrade started.
   */
  public ClusterState succeededBy(Epoch later, MemberId newPrimary, InSyncSet newInSync) {
    boolean same = newPrimary.equals(primary);
    return ClusterStateBuilder.from(this)
        .epoch(later)
        .revision(1)
        .primary(newPrimary)
        .primaryCopy(same && isUpgrading() ? primaryCopy : Optional.empty())
        .inSync(newInSync)
        .paused(paused && same)
        .upgrade(same ? upgrade : upgrade.map(Upgrade::cancelled))
        .build();
  }

  /**
   * The first revision after a forced promotion: the new primary is the only voter, and no standby
   * is in sync.
   */
  public ClusterState forcedBy(Epoch later, MemberId newPrimary) {
    return ClusterStateBuilder.from(this)
        .epoch(later)
        .revision(1)
        .primary(newPrimary)
        .primaryCopy(Optional.empty())
        .inSync(InSyncSet.EMPTY)
        .paused(false)
        .voters(Voters.of(List.of(newPrimary)))
        .upgrade(upgrade.map(Upgrade::cancelled))
        .build();
  }

  /** The next revision, in which the primary is upgrading to this major version. */
  public ClusterState upgradingTo(int version) {
    return revised().upgrade(Optional.of(upgradeOrNone().begun(version))).build();
  }

  /** Whether the primary is upgrading to another major version. */
  public boolean isUpgrading() {
    return upgrade.flatMap(Upgrade::to).isPresent();
  }

  /**
   * Whether the primary is switching to a restored database. During that switch, {@code
   * isUpgrading} is true as well.
   */
  public boolean isRestoring() {
    return upgrade.flatMap(Upgrade::to).equals(Optional.of(Upgrade.RESTORE));
  }

  /** Whether the data from before a restore is kept, so that the restore can be undone. */
  public boolean hasUnfinishedRestore() {
    return formerSystem().filter(DatabaseSystem::precedesRestore).isPresent();
  }

  /**
   * Returns this state with the new database system that {@code pg_upgrade} or a restore has
   * created. The primary may then run either the new system or the current system. The revision
   * does not change.
   */
  public ClusterState withNextSystem(DatabaseSystem next) {
    return ClusterStateBuilder.from(this).upgrade(Optional.of(upgradeOrNone().made(next))).build();
  }

  /** Returns this state with the upgrade cancelled. The revision does not change. */
  public ClusterState withoutNextSystem() {
    return ClusterStateBuilder.from(this).upgrade(upgrade.map(Upgrade::cancelled)).build();
  }

  /**
   * Returns the new database system of an upgrade or a restore in progress. Returns empty once that
   * system has become the current one, which happens before clients are admitted.
   */
  public Optional<DatabaseSystem> nextSystem() {
    return upgrade.flatMap(Upgrade::next);
  }

  /**
   * Returns the database system from before the last upgrade or restore, if it is kept for a
   * rollback.
   */
  public Optional<DatabaseSystem> formerSystem() {
    return upgrade.flatMap(Upgrade::former);
  }

  /**
   * Returns the next revision, in which the upgraded or restored database system has become the
   * current one. The history starts again with the given promotion. The state still lists the data
   * directories of the old system, so that a rollback is possible.
   */
  public ClusterState upgraded(PromotionRecord promotion) {
    DatabaseSystem next = nextSystem().orElseThrow();
    DatabaseSystem present =
        new DatabaseSystem(
            systemId.orElseThrow(),
            primaryCopy,
            inSync,
            history.subList(Math.max(0, history.size() - FORMER_PROMOTIONS), history.size()));
    // If the cluster is restored several times, the data from before the first restore is kept.
    DatabaseSystem wayBack =
        isRestoring() ? formerSystem().orElseGet(present::keptByPrimary) : present;
    return inSystem(next, List.of(promotion), Optional.of(wayBack));
  }

  /**
   * Returns the next revision, in which the database from before an upgrade or a restore is the
   * current one again.
   *
   * <p>After an upgrade, the primary's own data directory no longer exists in the old version. Only
   * a standby that was in sync before the upgrade can therefore be elected.
   *
   * <p>After a restore, the primary still has its old data directory. That directory is in the
   * in-sync set, so the primary can be elected like any other member of the set.
   */
  public ClusterState rolledBack() {
    DatabaseSystem former = formerSystem().orElseThrow();
    Optional<Copy> gone =
        former
            .primaryCopy()
            .map(copy -> new Copy(primary, former.precedesRestore() ? NO_COPY : copy.id()));
    return inSystem(
        new DatabaseSystem(former.id(), gone, former.inSync(), former.history()),
        former.history(),
        Optional.empty());
  }

  /** Whether a restore was undone, and no primary has been elected with the old data yet. */
  public boolean awaitsElectionAfterUndo() {
    return primaryCopy.filter(copy -> copy.id().equals(NO_COPY)).isPresent();
  }

  /**
   * Prepares a forced promotion: returns a state whose current database system is the one with the
   * system identifier {@code id}. If {@code id} identifies the database from before an upgrade or a
   * restore, the result is a rollback. If {@code id} identifies neither that database nor the
   * current one, nothing is known about its past, so the history and the in-sync set of the result
   * are empty.
   */
  public ClusterState withCurrentSystem(String id) {
    if (systemId.isEmpty() || systemId.get().equals(id)) {
      return this;
    }
    return formerSystem().filter(former -> former.id().equals(id)).isPresent()
        ? rolledBack()
        : inSystem(
            new DatabaseSystem(id, Optional.empty(), InSyncSet.EMPTY, List.of()),
            List.of(),
            formerSystem());
  }

  private ClusterState inSystem(
      DatabaseSystem system, List<PromotionRecord> past, Optional<DatabaseSystem> wayBack) {
    return revised()
        .systemId(Optional.of(system.id()))
        .primaryCopy(system.primaryCopy())
        .inSync(system.inSync())
        .history(past)
        .upgrade(Optional.of(upgradeOrNone().replaced(systemId.orElseThrow(), wayBack)))
        .build();
  }

  /** Returns the next revision, from which a rollback is no longer possible. */
  public ClusterState withoutFormerSystem() {
    return revised().upgrade(upgrade.map(it -> it.withFormer(Optional.empty()))).build();
  }

  private Upgrade upgradeOrNone() {
    return upgrade.orElse(Upgrade.NONE);
  }

  private ClusterStateBuilder revised() {
    return ClusterStateBuilder.from(this).revision(revision + 1);
  }

  /** The primary, followed by the members of the in-sync set. */
  public List<MemberId> primaryAndInSync() {
    return Stream.concat(Stream.of(primary), inSync.members().stream()).toList();
  }

  /** The newest promotion in the history; empty before the first one. */
  public Optional<PromotionRecord> lastPromotion() {
    return history.isEmpty() ? Optional.empty() : Optional.of(history.getLast());
  }

  /** The timeline on which the primary writes; 0 before the first promotion. */
  public int timeline() {
    return history.isEmpty() ? 0 : history.getLast().timeline();
  }

  /**
   * Whether a forced promotion has begun but is not in the history yet. A forced promotion starts a
   * new generation of epochs (see {@link Epoch}), so the last promotion in the history then belongs
   * to an earlier generation than the current epoch.
   */
  public boolean isForcedPromotionPending() {
    return !history.isEmpty() && history.getLast().epoch().generation() != epoch.generation();
  }

  /** Whether this cluster state supersedes the other. */
  public boolean isNewerThan(ClusterState other) {
    return compareTo(other) > 0;
  }

  /**
   * Whether the other state belongs to another cluster. That is the case if neither state knows the
   * other state's system identifier.
   */
  public boolean isForeignTo(ClusterState other) {
    return systemId.isPresent()
        && other.systemId.isPresent()
        && !hasHad(other.systemId.get())
        && !other.hasHad(systemId.get());
  }

  /** Whether the identifier belongs to a current, former or next system of this cluster. */
  public boolean hasHad(String system) {
    return systemId.equals(Optional.of(system))
        || upgrade.filter(it -> it.knows(system)).isPresent();
  }

  /**
   * Returns the newer of two states, which may be missing; the first if their versions are equal.
   */
  public static Optional<ClusterState> newest(Optional<ClusterState> a, Optional<ClusterState> b) {
    return Stream.concat(a.stream(), b.stream()).max(ClusterState::compareTo);
  }

  /**
   * Compares epoch and revision only. That is sufficient, because a single primary writes all
   * revisions of an epoch.
   */
  @Override
  public int compareTo(ClusterState other) {
    int byEpoch = epoch.compareTo(other.epoch);
    return byEpoch == 0 ? Long.compare(revision, other.revision) : byEpoch;
  }

  /** Epoch and revision, such as {@code 2.1}. */
  public String version() {
    return epoch + "." + revision;
  }

  @Override
  public String toString() {
    return "cluster state %s {primary %s, in sync %s, voters %s%s%s%s}"
        .formatted(
            version(),
            primary,
            inSync,
            voters,
            memberList.map(members -> ", members " + members).orElse(""),
            paused ? ", paused" : "",
            isRestoring()
                ? ", restoring"
                : upgrade
                    .flatMap(Upgrade::to)
                    .map(version -> ", upgrading to " + version)
                    .orElse(""));
  }
}
