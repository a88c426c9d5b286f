package dev.regent.node.addon.backup.catalog;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.regent.node.addon.backup.catalog.Catalog.Range;
import dev.regent.node.postgres.wal.WalSegment;
import dev.regent.protocol.values.ClusterState;
import dev.regent.protocol.values.Epoch;
import dev.regent.protocol.values.Lsn;
import dev.regent.protocol.values.MemberId;
import dev.regent.protocol.values.PromotionRecord;
import dev.regent.protocol.values.Voters;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Random;
import java.util.TreeMap;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Consumer;
import org.junit.jupiter.api.Test;

/** Chooses backups and timelines in a model of an archive. Times are in seconds. */
class CatalogTest {
  private static final int SIZE = 100;
  private static final ArchivedSystem OLD = new ArchivedSystem("1", 17);
  private static final ArchivedSystem NEW = new ArchivedSystem("2", 18);

  /** A time that no clock has reached yet. */
  private static final long FUTURE = Instant.parse("2200-01-01T00:00:00Z").getEpochSecond();

  private final Map<ArchivedSystem, WalFiles> files = new HashMap<>();
  private final Map<List<Object>, Timeline> timelines = new HashMap<>();
  private final List<Backup> backups = new ArrayList<>();
  private int archiveId = 1;
  private final AtomicInteger reads = new AtomicInteger();
  private long damaged = -1;
  private Optional<Instant> tablespaceCreated = Optional.empty();

  @Test
  void anElectionLeavesNoGapAndTheOutageRestoresTheOldTimelinesLastRecord() throws Exception {
    Timeline first = new Timeline(OLD, 2, 0).backup(110, 10).commit(150, 20).commit(220, 30);
    first.archive(0, 1).promote(3, 230, 40).commit(250, 50).archive(2, 2);

    assertThat(catalog().ranges()).containsExactly(range(11, 50));
    assertThat(plan(15).lastRecord()).isEmpty();
    assertThat(plan(25).lastRecord()).contains(new Lsn(150));
    assertThat(plan(35).timeline()).isEqualTo(2);
    assertThat(plan(35).history().timeline()).isEqualTo(3);
    assertThat(plan(35).lastRecord()).contains(new Lsn(220));
    assertThat(plan(45).timeline()).isEqualTo(3);
  }

  @Test
  void aTimelineWithoutSegmentsOfItsOwnIsReadFromItsSuccessor() throws Exception {
    Timeline first = new Timeline(OLD, 2, 0).backup(110, 10).archive(0, 1);
    first.promote(3, 210, 20).commit(220, 30).promote(5, 230, 40).commit(250, 50).archive(2, 2);

    assertThat(catalog().ranges()).containsExactly(range(11, 50));
    assertThat(plan(35).timeline()).isEqualTo(3);
    assertThat(plan(35).history().timeline()).isEqualTo(5);
  }

  @Test
  void aBackupThatEndsAfterAFailoverBeganIsNoBaseEvenBeforeTheArchiveShowsTheFailover()
      throws Exception {
    new Timeline(OLD, 2, 0).backup(110, 10).commit(150, 20).archive(0, 1);

    assertThat(catalog().newestBackupReachesPresent(promoted(OLD, 3, 109), Optional.empty()))
        .isFalse();
    assertThat(catalog().newestBackupReachesPresent(promoted(OLD, 3, 110), Optional.empty()))
        .isTrue();
    assertThat(catalog().newestBackupReachesPresent(promoted(OLD, 2, 1), Optional.empty()))
        .isTrue();
    assertThat(catalog().newestBackupReachesPresent(promoted(NEW, 3, 109), Optional.empty()))
        .isTrue();
  }

  private static Optional<ClusterState> promoted(ArchivedSystem system, int timeline, long lsn) {
    MemberId primary = new MemberId("p");
    return Optional.of(
        ClusterState.founding(primary, Voters.of(List.of(primary)))
            .withSystemId(system.id())
            .withPromotion(new PromotionRecord(new Epoch(1), primary, timeline, new Lsn(lsn)), 1));
  }

  @Test
  void aForcedPromotionKeepsTheLostCommitsRestorableAndLeavesAGap() throws Exception {
    Timeline lost = new Timeline(OLD, 2, 0).backup(110, 10).commit(210, 20);
    lost.commit(310, 30).backup(320, 32).commit(330, 35).archive(0, 3);
    lost.promote(55, 220, 60).commit(230, 70).archive(2, 2);

    assertThat(catalog().ranges()).containsExactly(range(11, 35), range(60, 70));
    assertThat(plan(31).history().timeline()).isEqualTo(2);
    assertThat(plan(65).backup()).isEqualTo(backups.getFirst());
    assertThat(catalog().newestBackupReachesPresent(Optional.empty(), Optional.empty())).isFalse();
    assertThatThrownBy(() -> plan(50)).hasMessageContainingAll("gap", "00:00:35+00", "00:01:00+00");
  }

  @Test
  void aTimeBeforeAnEarlierRestoreUsesTheAbandonedTimeline() throws Exception {
    Timeline abandoned = new Timeline(OLD, 2, 0).backup(110, 10).commit(120, 20).commit(210, 30);
    abandoned.commit(220, 40).archive(0, 2);
    abandoned.recover(3, 130).promote(4, 140, 100).commit(150, 110).archive(1, 1);

    assertThat(catalog().ranges()).containsExactly(range(11, 40), range(100, 110));
    assertThat(plan(35).history().timeline()).isEqualTo(2);
    assertThat(plan(105).history().timeline()).isEqualTo(4);
  }

  @Test
  void aMissingSegmentIsAGapUntilTheNextBackup() throws Exception {
    Timeline only = new Timeline(OLD, 2, 0).backup(110, 10).commit(150, 20).commit(250, 30);
    only.commit(350, 40).archive(0, 1).archive(3, 3);
    assertThat(catalog().ranges()).containsExactly(range(11, 20));
    assertThat(catalog().newestBackupReachesPresent(Optional.empty(), Optional.empty())).isFalse();
    assertThat(catalog().reachesEnd()).isFalse();
    assertThat(catalog().planLatest().time()).isEqualTo(Instant.ofEpochSecond(20));

    only.backup(410, 50).commit(450, 60).archive(4, 4);
    assertThat(catalog().ranges()).containsExactly(range(11, 20), range(51, 60));
    assertThat(catalog().newestBackupReachesPresent(Optional.empty(), Optional.empty())).isTrue();
  }

  @Test
  void theTimeOfARolledBackUpgradeIsNeverAnsweredWithTheOldVersion() throws Exception {
    Timeline old = new Timeline(OLD, 2, 0).backup(110, 10).commit(150, 20).archive(0, 1);
    new Timeline(NEW, 3, 30).commit(20, 35).backup(110, 40).commit(150, 50).archive(0, 1);
    archiveId = 3;
    old.promote(4, 210, 60).commit(220, 70).archive(2, 2);

    assertThat(catalog().ranges()).containsExactly(range(11, 20), range(41, 50), range(60, 70));
    assertThat(plan(45).backup().system()).isEqualTo(NEW);
    assertThat(plan(65).backup().system()).isEqualTo(OLD);
    assertThatThrownBy(() -> plan(36)).hasMessageContaining("gap");
  }

  @Test
  void theTimeOfAnUndoneRestoreThatLeftNoWalIsAGap() throws Exception {
    Timeline old = new Timeline(OLD, 2, 0).backup(110, 10).commit(150, 20).archive(0, 0);
    archiveId = 3;
    old.archive(1, 1); // The old timeline's last segment is archived only after the undo.
    old.promote(4, 210, 60)
        .commit(220, 70)
        .archive(2, 2)
        .promote(5, 310, 80)
        .commit(320, 90)
        .archive(3, 3);

    assertThat(catalog().ranges()).containsExactly(range(11, 20), range(60, 90));
    assertThatThrownBy(() -> plan(40)).hasMessageContaining("gap");
  }

  @Test
  void recoveryStopsAtTheLastCommitUpToTheTargetWhereverSegmentsLackCommits() throws Exception {
    for (int seed = 0; seed < 20; seed++) {
      backups.clear();
      Random random = new Random(seed);
      Timeline only = new Timeline(OLD, 2, 0).backup(110, 10).archive(0, 60);
      TreeMap<Long, Lsn> commits = new TreeMap<>();
      for (long lsn = 120, second = 12; lsn < 6000; lsn += 1 + random.nextInt(500), second += 2) {
        only.commit(lsn, second);
        commits.put(second, new Lsn(lsn));
      }
      for (long second = 12; second <= commits.lastKey(); second++) {
        RestorePlan plan = plan(second);
        assertThat(plan.lastRecord())
            .as("seed %d", seed)
            .contains(commits.get(commits.floorKey(second)));
        assertThat(plan.lastCommit()).contains(Instant.ofEpochSecond(commits.floorKey(second)));
      }
    }
  }

  @Test
  void aPlanReadsFewSegmentsBeforeItsTimeAndASearchFewAtAll() throws Exception {
    Timeline only = new Timeline(OLD, 2, 0).backup(110, 10).archive(0, 10_000);
    for (long segment = 2; segment <= 10_000; segment++) {
      only.commit(segment * SIZE, 10 + segment);
    }

    assertThat(plan(9010).segments()).isEqualTo(9000);
    assertThat(reads.getAndSet(0)).isLessThan(1040);
    assertThat(
            catalog()
                .currentHistory()
                .between(Instant.ofEpochSecond(3010), Optional.of(Instant.ofEpochSecond(3020))))
        .map(it -> List.of(it.from(), it.until()))
        .containsExactly(List.of(new Lsn(300_001), new Lsn(301_100)));
    assertThat(reads.get()).isLessThan(70);
  }

  @Test
  void oneCommitWithAnEarlierTimeIsFoundAnywhereInTheLaterWal() throws Exception {
    Timeline first = new Timeline(OLD, 2, 0).backup(110, 10).archive(0, 999);
    for (long segment = 2; segment < 1000; segment++) {
      first.commit(segment * SIZE, 10 + segment);
    }
    Timeline second = first.promote(3, 100_010, 2000).archive(1000, 1999);
    for (long segment = 1001; segment < 2000; segment++) {
      second.commit(segment * SIZE, 1000 + segment);
    }
    List<String> progress = new ArrayList<>();
    catalog().plan(Instant.ofEpochSecond(100), progress::add, progress::add);
    assertThat(progress.getLast()).contains("--lsn %s skips this check".formatted(new Lsn(9100)));

    second.commit(177_750, 90);
    assertThatThrownBy(() -> plan(100)).hasMessageContaining("at " + new Lsn(177_750));
    first.commit(77_750, 90);
    assertThatThrownBy(() -> plan(100)).hasMessageContaining("--lsn " + new Lsn(77_751));
  }

  @Test
  void aDamagedSegmentAfterTheTargetOnlyCausesAWarning() throws Exception {
    Timeline only = new Timeline(OLD, 2, 0).backup(110, 10).archive(0, 100);
    for (long segment = 2; segment <= 100; segment++) {
      only.commit(segment * SIZE, 10 + segment);
    }
    damaged = 60;
    List<String> warnings = new ArrayList<>();

    assertThat(catalog().plan(Instant.ofEpochSecond(30), line -> {}, warnings::add).lastRecord())
        .contains(new Lsn(2000));
    assertThat(warnings).singleElement().asString().contains("it is damaged");
    assertThatThrownBy(() -> plan(72)).hasMessageContaining("it is damaged");
  }

  @Test
  void noPositionIsOfferedForDataThatPositionsCannotRestore() throws Exception {
    Timeline old = new Timeline(OLD, 2, 0).backup(110, 10).commit(150, 40).commit(160, 20);
    old.commit(170, 50).archive(0, 1);
    archiveId = 2;
    new Timeline(NEW, 3, 60).backup(110, 70).commit(150, 80).archive(0, 1);

    assertThatThrownBy(() -> plan(30))
        .hasMessageContaining("a clock was wrong")
        .hasMessageNotContaining("--lsn");
  }

  @Test
  void theRangesOfFiveThousandBackupsAndAMillionSegmentsAreComputedOnce() throws Exception {
    Timeline only = new Timeline(OLD, 2, 0).archive(0, 1_000_000).commit(100_000_010, 9000);
    for (int backup = 1; backup <= 5000; backup++) {
      tablespaceCreated =
          backup == 1000 ? Optional.of(Instant.ofEpochSecond(1001)) : Optional.empty();
      only.backup(backup * 20_000L, backup);
    }

    Catalog catalog = catalog();

    assertThat(catalog.ranges())
        .containsExactly(range(2, 1000), range(1002, 9000))
        .isSameAs(catalog.ranges());
  }

  @Test
  void aMissingSegmentIsLostOnlyIfPostgresConsidersItArchived() throws Exception {
    Timeline only = new Timeline(OLD, 2, 0).backup(110, 10).commit(150, 20).archive(0, 1);
    assertThat(reachesPresent(200)).isTrue();
    assertThat(reachesPresent(300)).as("the last segment was discarded").isFalse();

    only.archive(3, 3);
    assertThat(reachesPresent(200)).as("a later upload finished first").isTrue();
    assertThat(reachesPresent(400)).isFalse();
  }

  private boolean reachesPresent(long archivedUntil) throws Exception {
    return catalog()
        .newestBackupReachesPresent(Optional.empty(), Optional.of(new Lsn(archivedUntil)));
  }

  @Test
  void theBackupOfADiscardedDatabaseDoesNotReplaceTheBackupThatTheWindowNeeds() throws Exception {
    Timeline old = new Timeline(OLD, 2, 0).backup(110, 10).commit(150, 20).archive(0, 1);
    new Timeline(NEW, 3, 30).backup(110, 40).commit(150, 50).archive(0, 1);
    archiveId = 3;
    old.promote(4, 210, 60).backup(310, 70).commit(320, 80).archive(2, 3);

    assertThat(catalog().needsExpiringBackup(Instant.ofEpochSecond(15))).isFalse();
    assertThat(catalog().needsExpiringBackup(Instant.ofEpochSecond(45))).isTrue();
    assertThat(catalog().needsExpiringBackup(Instant.ofEpochSecond(75))).isFalse();
  }

  @Test
  void aTimeOutsideAllRangesNamesTheNearestOne() {
    new Timeline(OLD, 2, 0).backup(110, 10).commit(150, 20).archive(0, 1);

    assertThatThrownBy(() -> plan(10))
        .hasMessageContaining("earliest time that can be restored is");
    assertThatThrownBy(() -> plan(21)).hasMessageContaining("latest time that can be restored is");
  }

  @Test
  void commitsAndABackupWithTimesInTheFutureHideNoLaterCommit() throws Exception {
    Timeline only = new Timeline(OLD, 2, 0).backup(110, 10).commit(150, 20).commit(160, FUTURE);
    only.backup(210, FUTURE + 5).commit(220, FUTURE + 9).commit(230, 90).commit(240, 100);
    only.archive(0, 2);

    assertThat(catalog().ranges()).containsExactly(range(11, 100));
    assertThat(plan(95).lastRecord()).contains(new Lsn(230));
    assertThat(catalog().planLatest().lastRecord()).contains(new Lsn(240));
    assertThat(catalog().planLatest().time()).isEqualTo(Instant.ofEpochSecond(100));
    assertThat(catalog().canRestore(backups.getLast())).isTrue();
    assertThatThrownBy(() -> plan(50)).hasMessageContainingAll("in the future", "--lsn 0/A0");
  }

  @Test
  void anArchiveThatEndsInTheFutureProvesNoTimeAfterItsLastCommit() {
    Timeline first = new Timeline(OLD, 2, 0).backup(110, 10).commit(150, 20).archive(0, 1);
    first.promote(3, 210, FUTURE).archive(2, 2);

    assertThatThrownBy(() -> plan(30)).hasMessageContaining("the archive ends with the time");
  }

  @Test
  void aPromotionWithATimeInTheFutureHidesNoLaterTimeline() throws Exception {
    Timeline first = new Timeline(OLD, 2, 0).backup(110, 10).commit(150, 20).archive(0, 1);
    Timeline second = first.promote(3, 210, FUTURE).commit(220, 40).commit(230, 50).archive(2, 2);
    second.promote(4, 310, 60).commit(320, 70).archive(3, 3);

    assertThat(catalog().ranges()).containsExactly(range(11, 70));
    assertThat(plan(15).lastRecord()).isEmpty();
    assertThat(plan(45).lastRecord()).contains(new Lsn(220));
    assertThat(catalog().planLatest().lastRecord()).contains(new Lsn(320));
    assertThat(catalog().reachesEnd()).isTrue();
  }

  @Test
  void aClockThatIsStillBehindLeavesTheLatestStateAndPositionsRestorable() throws Exception {
    new Timeline(OLD, 2, 0).backup(110, 1000).commit(150, 1020).commit(160, 5).archive(0, 1);

    assertThat(catalog().planLatest().lastRecord()).contains(new Lsn(160));
    assertThat(catalog().currentHistory().plan(new Lsn(160)).lastRecord()).contains(new Lsn(150));
    assertThatThrownBy(() -> plan(1010)).hasMessageContainingAll("A clock was wrong", "--lsn");
  }

  @Test
  void aTimeThatTheClockPassedTwiceIsRejectedWithBothPositions() throws Exception {
    Timeline only = new Timeline(OLD, 2, 0).backup(110, 10).archive(0, 10_001);
    for (long segment = 2; segment <= 10_000; segment++) {
      only.commit(segment * SIZE, 10 + segment - (segment < 6000 ? 0 : 500));
    }

    assertThatThrownBy(() -> plan(5520))
        .hasMessageContainingAll("--lsn " + new Lsn(551_100), "--lsn " + new Lsn(601_001));
    assertThat(plan(5000).lastRecord()).contains(new Lsn(499_000));
  }

  @Test
  void noClockMakesARestoreOmitACommitUpToItsTime() throws Exception {
    int restored = 0;
    for (int seed = 0; seed < 300; seed++) {
      backups.clear();
      files.clear();
      Random random = new Random(seed);
      Timeline current = new Timeline(OLD, 2, 0).backup(110, 10);
      TreeMap<Long, Long> commits = new TreeMap<>();
      long error = 0;
      long first = 0;
      for (long lsn = 120, second = 5000;
          lsn < 3000;
          lsn += 1 + random.nextInt(150), second += 10) {
        if (random.nextInt(8) == 0) {
          error = List.of(0L, 0L, 0L, 50L, -50L, 3000L, -3000L, FUTURE).get(random.nextInt(8));
        }
        if (random.nextInt(15) == 0) {
          current.archive(first, lsn / SIZE - 1);
          current = current.promote(current.number + 1, lsn, second + error);
          first = lsn / SIZE;
        } else if (random.nextInt(15) == 0) {
          current.backup(lsn, second + error);
        } else {
          current.commit(lsn, second + error);
          commits.put(lsn, second + error);
        }
      }
      current.archive(first, 30);

      RestorePlan latest = catalog().planLatest();
      assertThat(end(latest)).as("seed %d", seed).isGreaterThanOrEqualTo(commits.lastKey());
      for (long second = 5001; second < 5400; second += 20) {
        try {
          long time = second;
          assertThat(commits.tailMap(end(plan(time)), false).values())
              .as("seed %d, time %d", seed, time)
              .allMatch(omitted -> omitted > time);
          restored++;
        } catch (BackupException e) {
          assertThat(e).hasMessageContaining("cannot be restored");
        }
      }
    }
    assertThat(restored).isGreaterThan(1000);
  }

  private static long end(RestorePlan plan) {
    return plan.lastRecord().orElse(plan.backup().stopLsn()).value();
  }

  @Test
  void aPositionIsRestoredOnTheCurrentHistoryFromABackupThatEndsBeforeIt() throws Exception {
    Timeline lost = new Timeline(OLD, 2, 0).backup(110, 10).commit(210, 20).commit(240, 30);
    lost.archive(0, 2);
    lost.promote(55, 220, 60).commit(230, 70).backup(310, 80).commit(320, 90).archive(2, 3);
    CurrentHistory history = catalog().currentHistory();

    assertThat(history.plan(new Lsn(230)).lastRecord()).contains(new Lsn(210));
    assertThat(history.plan(new Lsn(300)).lastRecord()).contains(new Lsn(230));
    assertThat(history.plan(new Lsn(300)).time()).isEqualTo(Instant.ofEpochSecond(70));
    assertThat(history.plan(new Lsn(309)).backup()).isEqualTo(backups.getFirst());
    assertThat(history.plan(new Lsn(320)).backup()).isEqualTo(backups.getLast());
    assertThat(history.plan(new Lsn(320)).lastRecord()).isEmpty();
    assertThatThrownBy(() -> history.plan(new Lsn(109))).hasMessageContaining("0/6E to 0/190");
    assertThatThrownBy(() -> history.plan(new Lsn(401))).hasMessageContaining("0/6E to 0/190");
  }

  @Test
  void aHistoryOmitsTimelinesThatItsRecoveryDidNotReach() {
    TimelineHistory history = TimelineHistory.parse(9, "1\t0/10\tx\n2\t0/500\tx\n3\t0/400\tx\n");

    assertThat(history.starts()).containsOnlyKeys(1, 2, 9);
    assertThat(history.end(2)).contains(Lsn.parse("0/400"));
  }

  private RestorePlan plan(long second) throws Exception {
    return catalog().plan(Instant.ofEpochSecond(second));
  }

  private static Range range(long from, long until) {
    return new Range(Instant.ofEpochSecond(from), Instant.ofEpochSecond(until));
  }

  private Catalog catalog() throws Exception {
    return new Catalog(
        new Stanza(new TreeMap<>(Map.of(1, OLD)), backups, SIZE), files, new Model());
  }

  /** A record; a promotion to the given timeline, or a commit if that is 0. */
  private record Entry(Instant time, int promotion) {}

  private final class Timeline {
    final ArchivedSystem system;
    final int number;
    final TreeMap<Long, Entry> records = new TreeMap<>();
    String history = "";

    Timeline(ArchivedSystem system, int number) {
      this.system = system;
      this.number = number;
      timelines.put(List.of(system, number), this);
    }

    Timeline(ArchivedSystem system, int number, long promotedAt) {
      this(system, number);
      records.put(1L, new Entry(Instant.ofEpochSecond(promotedAt), number));
    }

    Timeline commit(long lsn, long second) {
      records.put(lsn, new Entry(Instant.ofEpochSecond(second), 0));
      return this;
    }

    Timeline backup(long lsn, long second) {
      Instant time = Instant.ofEpochSecond(second);
      Lsn at = new Lsn(lsn);
      backups.add(
          new Backup(
              "b" + second,
              "full",
              system,
              archiveId,
              time,
              time.plusSeconds(1),
              number,
              at,
              at,
              0,
              0,
              false,
              Optional.empty(),
              tablespaceCreated));
      return this;
    }

    /** Starts a timeline without a promotion record, as the end of a recovery does. */
    Timeline recover(int next, long lsn) {
      Timeline child = new Timeline(system, next);
      child.records.putAll(records.headMap(lsn));
      child.history = history + "%d\t%s\tx\n".formatted(number, new Lsn(lsn));
      return child;
    }

    Timeline promote(int next, long lsn, long second) {
      Timeline child = recover(next, lsn);
      child.records.put(lsn, new Entry(Instant.ofEpochSecond(second), next));
      return child;
    }

    Timeline archive(long first, long last) {
      WalFiles own = files.computeIfAbsent(system, it -> new WalFiles());
      own.addHistory(number);
      own.addArchive(number, archiveId);
      for (long segment = last; segment >= first; segment--) {
        own.addSegment(number, segment);
      }
      return this;
    }
  }

  private final class Model implements WalArchive {
    @Override
    public String history(ArchivedSystem system, int timeline) {
      return Objects.requireNonNull(timelines.get(List.of(system, timeline))).history;
    }

    @Override
    public SegmentSummary read(
        ArchivedSystem system, WalSegment segment, Lsn before, Consumer<Stamp> stamps)
        throws BackupException {
      reads.incrementAndGet();
      if (segment.number() == damaged) {
        throw new BackupException("it is damaged");
      }
      assertThat(
              Objects.requireNonNull(files.get(system)).has(segment.timeline(), segment.number()))
          .as("%s is archived", segment)
          .isTrue();
      long start = segment.start().value();
      Map<Integer, Instant> promotions = new HashMap<>();
      Optional<Instant> commit = Optional.empty();
      Optional<Instant> time = Optional.empty();
      Optional<Stamp> end = Optional.empty();
      for (Map.Entry<Long, Entry> each :
          Objects.requireNonNull(timelines.get(List.of(system, segment.timeline())))
              .records
              .subMap(start, Math.min(start + SIZE, before.value()))
              .entrySet()) {
        time = Optional.of(each.getValue().time());
        boolean commits = each.getValue().promotion() == 0;
        Stamp stamp =
            new Stamp(
                new Lsn(each.getKey()), time.get(), commits ? Stamp.Kind.COMMIT : Stamp.Kind.OTHER);
        stamps.accept(stamp);
        if (commits) {
          commit = time;
          end = Optional.of(stamp);
        } else {
          promotions.put(each.getValue().promotion(), time.get());
        }
      }
      return new SegmentSummary(promotions, commit, time, end, "", Optional.empty());
    }
  }
}
