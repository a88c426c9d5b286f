package dev.regent.node.observation.status;

import static dev.regent.node.observation.status.Situation.ALL;
import static dev.regent.node.observation.status.Situation.arbiter;
import static dev.regent.node.observation.status.Situation.primary;
import static dev.regent.node.observation.status.Situation.silent;
import static dev.regent.node.observation.status.Situation.standby;
import static dev.regent.node.observation.status.Situation.status;
import static org.assertj.core.api.Assertions.assertThat;

import dev.regent.protocol.status.ClusterStatus;
import dev.regent.protocol.status.ClusterStatusBuilder;
import dev.regent.protocol.status.Finding;
import dev.regent.protocol.status.MemberRow;
import dev.regent.protocol.status.MemberRowBuilder;
import dev.regent.protocol.status.ProblemCode;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class DiagnosisTest {
  @Test
  void eachSituationHasItsCode() {
    assertThat(ALL.stream().map(situation -> effect(situation).code().name()))
        .containsExactly(
            "ELECTION_IN_PROGRESS",
            "NO_PRIMARY",
            "NO_QUORUM",
            "PRIMARY_UNREACHABLE",
            "NO_QUORUM",
            "PRIMARY_BLOCKS_CLIENTS",
            "FAILOVER_PAUSED",
            "NO_ELIGIBLE_CANDIDATE",
            "POSTGRES_START_FAILED",
            "INITDB_FAILED",
            "CLUSTER_NOT_INITIALIZED",
            "PRIMARY_DEGRADED",
            "ASYNCHRONOUS_COMMIT",
            "FAILOVER_PAUSED",
            "NO_SYNC_STANDBY",
            "NO_STANDBY_IN_SITE",
            "REPLICATION_LAG",
            "TOO_FEW_SYNC_STANDBYS",
            "QUORUM_AT_RISK",
            "NO_SYNC_STANDBY",
            "NO_SYNC_STANDBY",
            "NO_SYNC_STANDBY",
            "NO_SYNC_STANDBY",
            "NO_SYNC_STANDBY");
  }

  @ParameterizedTest(
      name = "in sync {0}, each commit waits for {1}, they run: {2}, voters {3} => {5}")
  @CsvSource({
    "s,   1, s t a, p s a,   'safe, each waits for s',           's takes over in about 1 s; no commit is lost'",
    "s t, 1, s t a, p s t a a2, 'safe, each waits for 1 of s, t', 's or t, whichever has the most WAL, takes over in about 1 s; no commit is lost'",
    "s t, 1, s a,   p s a,   'safe, each waits for 1 of s, t',   'failover is not possible: too few in-sync standbys are ready (s: does it; t: no answer); start t'",
    "s t, 2, s a,   p s a,   'may wait: s, t must confirm them', 's takes over in about 1 s; no commit is lost'",
    "s,   1, s,     p s a,   'safe, each waits for s',           'failover is not possible: only 1 of 3 voters would be left, and 2 must agree; start t, a'",
    "s,   1, s a,   p,       'safe, each waits for s',           'failover is not possible: only p votes, because fewer than three members were left; start t'",
    "'',  0, a,     p s a,   'stored only on p: no standby is in sync', 'failover is not possible: no standby is in sync (s: no answer; t: no answer); start s, t'"
  })
  void theSummaryNamesTheStandbyThatWouldTakeOver(
      String inSync, int acks, String running, String voters, String commits, String successor) {
    List<MemberRow> rows = new ArrayList<>(List.of(primary("p")));
    for (String member : List.of("s", "t", "a")) {
      MemberRow runs = member.equals("a") ? arbiter("a") : standby(member, "does it");
      rows.add(words(running).contains(member) ? runs : silent(runs, 20));
    }
    ClusterStatus status =
        status("p", words(inSync), acks, words(voters), rows.toArray(MemberRow[]::new));

    assertThat(lines(status))
        .containsExactly(
            "Primary: p, accepts clients", "Commits: " + commits, "If it fails: " + successor);
  }

  @ParameterizedTest
  @CsvSource({"off", "local"})
  void asynchronousCommitsAreNotCalledSafe(String level) {
    MemberRow primary =
        MemberRowBuilder.from(primary("p")).synchronousCommit(Optional.of(level)).build();

    assertThat(
            lines(
                status(
                    "p",
                    List.of("s"),
                    1,
                    List.of("p", "s", "a"),
                    primary,
                    standby("s"),
                    arbiter("a"))))
        .contains(
            "Commits: the latest ones may be lost in a crash: synchronous_commit = " + level,
            "If it fails: s takes over in about 1 s; the last commits may be lost");
  }

  /** A member that is merely disconnected must not lead an operator to create a second primary. */
  @Test
  void aMemberWithoutAMajorityReportsThePrimaryAsUnknown() {
    ClusterStatus status =
        three("a", silent(primary("p"), 30), silent(standby("s"), 30), arbiter("a"));

    assertThat(lines(status))
        .contains(
            "Primary: not known here: a primary may still accept clients",
            "Commits: not known here");
    assertThat(new Diagnosis(status).findings()).noneMatch(it -> it.command().isPresent());
  }

  @Test
  void noElectionIsAnnouncedWhileTheLastPrimaryLacksItsData() {
    Finding missing =
        Finding.warning(ProblemCode.PRIMARY_DATA_MISSING, "its data is missing", "mount the disk");
    MemberRow empty =
        MemberRowBuilder.from(standby("p", "no data yet"))
            .role("none")
            .ready(false)
            .copy(Optional.empty())
            .findings(List.of(missing))
            .build();
    ClusterStatus status =
        status("p", List.of(), 0, List.of("p", "s", "a"), empty, waiting("s"), arbiter("a"));

    assertThat(lines(status))
        .contains(
            "What now: p is needed as the primary, but its data is missing; on p, mount the disk");
  }

  /** Each commit was confirmed by s or t, so s alone may lack the last one (S4). */
  @Test
  void noElectionIsAnnouncedWhileTooFewInSyncStandbysAnswer() {
    ClusterStatus status =
        status(
            "p",
            List.of("s", "t"),
            1,
            List.of("p", "s", "t", "a", "b"),
            silent(primary("p"), 2),
            waiting("s"),
            silent(standby("t"), 2),
            arbiter("a"),
            arbiter("b"));

    Finding why = effect(status);
    assertThat(why.code()).isEqualTo(ProblemCode.NO_ELIGIBLE_CANDIDATE);
    assertThat(why.remedy()).isEqualTo("start p, t");
  }

  @Test
  void aStandbyThatCannotWriteItsRecordIsNoSuccessor() {
    Finding failure = Finding.warning(ProblemCode.WITNESS_WRITE_FAILED, "cannot write", "");
    MemberRow standby = MemberRowBuilder.from(standby("s")).findings(List.of(failure)).build();
    ClusterStatus status =
        status(
            "p",
            List.of("s"),
            1,
            words("p s a b c"),
            primary("p"),
            standby,
            arbiter("a"),
            arbiter("b"),
            arbiter("c"));

    assertThat(lines(status))
        .contains(
            "If it fails: failover is not possible: no in-sync standby can record its own election");
  }

  /** The old primary is still rejoining after a switchover, so no standby is in sync. */
  @ParameterizedTest
  @CsvSource({"0, PRIMARY_UNREACHABLE, UNKNOWN", "10, NO_ELIGIBLE_CANDIDATE, BAD"})
  void oneMissedAnswerIsNoOutage(int seconds, ProblemCode code, ClusterStatus.Tone tone) {
    MemberRow rejoining = MemberRowBuilder.from(waiting("s")).inSync(false).build();
    ClusterStatus status =
        status(
            "p",
            List.of(),
            0,
            List.of("p", "s", "a"),
            silent(primary("p"), seconds),
            rejoining,
            arbiter("a"));

    Finding why = effect(status);
    assertThat(why.code()).isEqualTo(code);
    assertThat(why.tone()).isEqualTo(tone);
  }

  private static MemberRow waiting(String name) {
    return MemberRowBuilder.from(standby(name, "has no primary to follow")).ready(false).build();
  }

  /** Gossip between two members may fail while the third member reaches both. */
  @Test
  void aPrimaryWhoseWalArrivesMayServe() {
    assertThat(lines(three("a", silent(primary("p"), 2), standby("s"), arbiter("a"))))
        .contains(
            "Primary: not known here: a primary may still accept clients",
            "What now: p does not answer a, but s is receiving its WAL; run regent status on p");
  }

  /** This advice would be wrong for most restarts, and dangerous for some. */
  @Test
  void aForcedPromotionIsProposedOnlyAfterAMinuteOfSilence() {
    MemberRow alone =
        MemberRowBuilder.from(standby("s", "has no primary to follow")).ready(false).build();
    for (int seconds : List.of(0, 59)) {
      ClusterStatus status =
          three("s", silent(primary("p"), seconds), alone, silent(arbiter("a"), seconds));
      assertThat(new Diagnosis(status).findings())
          .as("after %d s", seconds)
          .noneMatch(finding -> finding.command().isPresent());
    }
    ClusterStatus gone = three("s", silent(primary("p"), 60), alone, silent(arbiter("a"), 60));
    assertThat(effect(gone).command()).contains("regent promote --accept-data-loss s");
  }

  @Test
  void aMemberIsToBeStartedOnceItHasBeenSilentForLong() {
    assertThat(remedyForSilent(9)).isEmpty();
    assertThat(remedyForSilent(10)).startsWith("start its node if it is stopped");
  }

  private static String remedyForSilent(int seconds) {
    return new Diagnosis(three("p", primary("p"), standby("s"), silent(arbiter("a"), seconds)))
        .findings().stream()
            .filter(finding -> finding.problem().equals("does not answer"))
            .findFirst()
            .orElseThrow()
            .remedy();
  }

  /** Screen readers would announce a changing number again and again. */
  @Test
  void theSummaryDoesNotChangeWithElapsedTimeOrLag() {
    for (ClusterStatus situation : ALL) {
      List<MemberRow> later =
          situation.members().stream()
              .map(
                  row ->
                      MemberRowBuilder.from(row)
                          .silentMillis(row.silentMillis().map(millis -> millis + 700))
                          .lagBytes(row.lagBytes().map(bytes -> bytes + 1))
                          .build())
              .toList();
      assertThat(
              new Diagnosis(ClusterStatusBuilder.from(situation).members(later).build()).summary())
          .isEqualTo(new Diagnosis(situation).summary());
    }
  }

  /** Returns the problem of the whole cluster, or else the first problem of a member. */
  private static Finding effect(ClusterStatus status) {
    List<Finding> all = new Diagnosis(status).findings();
    return all.stream().filter(it -> it.members().isEmpty()).findFirst().orElse(all.getFirst());
  }

  private static ClusterStatus three(String answeredBy, MemberRow... rows) {
    return ClusterStatusBuilder.from(status("p", List.of("s"), 1, List.of("p", "s", "a"), rows))
        .answeredBy(answeredBy)
        .build();
  }

  private static List<String> lines(ClusterStatus status) {
    return new Diagnosis(status)
        .summary().stream().map(line -> line.title() + ": " + line.text()).toList();
  }

  private static List<String> words(String text) {
    return text.isEmpty() ? List.of() : List.of(text.split(" "));
  }

  @Test
  void aClusterThatLacksAMemberIsToldToAddOne() {
    MemberRow never = MemberRowBuilder.from(standby("s")).nosync(true).build();
    List<String> all = words("p s a");

    assertThat(effect(status("p", List.of(), 0, all, primary("p"), never, arbiter("a"))).remedy())
        .contains("remove nofailover");
    assertThat(lines(status("p", List.of(), 0, words("p"), primary("p"), arbiter("a"))).getLast())
        .contains("no standby is in sync; add a standby");
    assertThat(effect(status("p", words("s"), 1, words("p"), primary("p"), standby("s"))).remedy())
        .startsWith("add an arbiter");
  }
}
