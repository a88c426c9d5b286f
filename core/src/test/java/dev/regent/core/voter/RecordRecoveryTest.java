package dev.regent.core.voter;

import static org.assertj.core.api.Assertions.assertThat;

import dev.regent.protocol.messages.Answer;
import dev.regent.protocol.messages.Request;
import dev.regent.protocol.values.ClusterState;
import dev.regent.protocol.values.Epoch;
import dev.regent.protocol.values.InSyncSet;
import dev.regent.protocol.values.MemberId;
import dev.regent.protocol.values.Resignation;
import dev.regent.protocol.values.Voters;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** S2: how a witness that lost its record may answer again. */
class RecordRecoveryTest {
  private static final Answer.Known NEW = known(true, false, 0);
  private static final Answer.Known NEW_AND_SILENT = known(false, false, 0);

  private static Answer.Known known(boolean recorded, boolean holdsData, long promise) {
    return new Answer.Known(
        recorded, holdsData, new Epoch(promise), Optional.empty(), Optional.empty(), 0, 0);
  }

  private static Answer.Known known(
      long promise,
      Optional<ClusterState> clusterState,
      Optional<Resignation> resignation,
      long ring) {
    return new Answer.Known(true, true, new Epoch(promise), clusterState, resignation, 0, ring);
  }

  private static Optional<WitnessRecord> recover(boolean holdsData, Answer.Known... others) {
    List<MemberId> names = List.of(Records.MASTER, Records.SLAVE);
    Map<MemberId, Answer.Known> answers = new HashMap<>();
    for (int i = 0; i < others.length; i++) {
      answers.put(names.get(i), others[i]);
    }
    return RecordRecovery.recover(
        Records.CLUSTER, Records.ARBITER, holdsData, Set.copyOf(names), answers);
  }

  @ParameterizedTest(name = "own data {0} | data {1}, recorded {2}, promise {3} => {4}")
  @CsvSource({
    "false, false, false, 0, empty record",
    "false, false, true,  0, empty record",
    "true,  false, true,  0, recovered",
    "true,  false, false, 0, mute",
    "false, true,  false, 0, mute",
    "false, true,  true,  0, recovered",
    "false, false, true,  2, recovered",
    "false, false, false, 2, mute",
  })
  void s2AWitnessRecoversOnlyIfEveryOtherHasARecordOrTheClusterIsNew(
      boolean own, boolean data, boolean recorded, long promise, String outcome) {
    Optional<WitnessRecord> record = recover(own, NEW, known(recorded, data, promise));
    switch (outcome) {
      case "mute" -> assertThat(record).isEmpty();
      case "empty record" -> assertThat(record).contains(Records.empty());
      default -> assertThat(record.orElseThrow().promise()).isEqualTo(new Epoch(promise));
    }
  }

  @Test
  void s2OneOtherWitnessWithoutARecordPreventsTheRecovery() {
    assertThat(recover(false, known(true, true, 5), NEW_AND_SILENT)).isEmpty();
  }

  /** The voters are pg-master, pg-slave and the arbiter. A fourth member has just been added. */
  @Test
  void s2ANewMemberThatAnswersWithoutARecordDoesNotPreventTheRecovery() {
    MemberId newcomer = new MemberId("newcomer");
    Answer.Known told = known(5, Optional.of(Records.clusterState()), Optional.empty(), 0);
    Map<MemberId, Answer.Known> answers = Map.of(Records.MASTER, told, Records.SLAVE, told);
    Set<MemberId> others = Set.of(Records.MASTER, Records.SLAVE, newcomer);
    assertThat(RecordRecovery.recover(Records.CLUSTER, Records.ARBITER, false, others, answers))
        .isEmpty();

    Map<MemberId, Answer.Known> all = new HashMap<>(answers);
    all.put(newcomer, NEW_AND_SILENT);
    assertThat(RecordRecovery.recover(Records.CLUSTER, Records.ARBITER, false, others, all))
        .isPresent();
  }

  /** The configuration still lists a removed member instead of pg-slave, which is a voter. */
  @Test
  void s2AVoterThatTheConfigurationLacksMustAnswerToo() {
    MemberId removed = new MemberId("removed");
    Answer.Known stale = known(5, Optional.of(Records.clusterState()), Optional.empty(), 0);
    Map<MemberId, Answer.Known> answers =
        new HashMap<>(Map.of(Records.MASTER, stale, removed, stale));
    Set<MemberId> configured = Set.copyOf(answers.keySet());
    assertThat(RecordRecovery.recover(Records.CLUSTER, Records.ARBITER, false, configured, answers))
        .isEmpty();

    answers.put(Records.SLAVE, known(6, Optional.of(Records.clusterState()), Optional.empty(), 0));
    assertThat(RecordRecovery.recover(Records.CLUSTER, Records.ARBITER, false, configured, answers))
        .map(WitnessRecord::promise)
        .contains(new Epoch(6));
  }

  @Test
  void s2ARecoveredRecordHasTheHighestValuesThatAnyOtherWitnessKnows() {
    ClusterState older = Records.clusterState();
    ClusterState newer = older.withInSync(older.inSync());
    Resignation resignation = Records.resignation();
    WitnessRecord record =
        recover(
                false,
                known(5, Optional.of(older), Optional.of(resignation), 2).withLeaseNanos(1_000),
                known(3, Optional.of(newer), Optional.empty(), 7).withLeaseNanos(3_000))
            .orElseThrow();
    assertThat(record.promise()).isEqualTo(new Epoch(5));
    assertThat(record.clusterState()).contains(newer);
    assertThat(record.resignation()).contains(resignation);
    assertThat(record.ring()).isEqualTo(7);
    assertThat(record.ringFounder()).isEmpty();
    assertThat(record.acknowledged()).as("it may have acknowledged that").isEqualTo(new Epoch(5));
    assertThat(record.leaseNanos()).as("it may have given that").isEqualTo(3_000);
    assertThat(record.detached()).as("it may have detached in that").isEqualTo(new Epoch(5));
    assertThat(record.cluster()).isEqualTo(Records.CLUSTER);
    assertThat(record.member()).isEqualTo(Records.ARBITER);
  }

  @Test
  void s2ARecoveredWitnessVotesOnlyAboveThePromisedEpoch() {
    WitnessRecord record =
        recover(false, known(5, Optional.of(Records.clusterState()), Optional.empty(), 0), NEW)
            .orElseThrow();
    assertThat(record.votedFor()).isEmpty();
    for (long epoch : new long[] {4, 5}) {
      assertThat(vote(record, epoch)).isInstanceOf(Answer.Refused.class);
    }
    assertThat(vote(record, 6)).isInstanceOf(Answer.VoteGranted.class);
  }

  private static Answer vote(WitnessRecord record, long epoch) {
    long lease = 1_000_000_000;
    return Voter.answer(
            record,
            Voter.Memory.begin(0),
            Records.MASTER,
            new Request.RequestVote(new Epoch(epoch)),
            2 * lease,
            lease,
            false)
        .answer();
  }

  @Test
  void s2AWitnessThatRegainedItsRecordKnowsThePrimary() {
    Answer.Known known =
        new Answer.Known(
            true, true, new Epoch(2), Optional.of(Records.clusterState()), Optional.empty(), 0, 0);
    WitnessRecord record = recover(false, known, known).orElseThrow();
    Answer answer =
        Voter.answer(
                record,
                Voter.Memory.begin(0),
                Records.SLAVE,
                new Request.Heartbeat(new Epoch(2), 3, 1, 1_000_000_000),
                1,
                1_000_000_000,
                false)
            .answer();
    assertThat(answer).isEqualTo(new Answer.HeartbeatAcked(new Epoch(2), 1, 3));
  }

  private static Answer.Known counting(MemberId... members) {
    ClusterState clusterState = Records.clusterState().withVoters(Voters.of(List.of(members)));
    return known(2, Optional.of(clusterState), Optional.empty(), 1);
  }

  /** The member was replaced while another member is still down. */
  @Test
  void s2ANonVoterRecoversItsRecordFromAMajorityOfTheVoters() {
    assertThat(recover(false, counting(Records.MASTER))).isPresent();
    assertThat(recover(false, counting(Records.MASTER), NEW_AND_SILENT)).isPresent();
    assertThat(recover(false, counting(Records.MASTER, Records.SLAVE))).isEmpty();
    assertThat(recover(false, counting(Records.SLAVE))).as("only voters matter").isEmpty();
    MemberId dead = new MemberId("dead");
    Answer.Known ofThree = counting(Records.MASTER, Records.SLAVE, dead);
    assertThat(recover(false, ofThree)).isEmpty();
    assertThat(recover(false, ofThree, NEW_AND_SILENT)).as("without a record").isEmpty();
    assertThat(recover(false, ofThree, NEW)).isPresent();
  }

  /** Every majority that included this member also includes a member that it asks now. */
  @Test
  void s2AMajorityOfTheVotersIntersectsEveryMajorityThatNeededTheLostVote() {
    for (int size = 1; size <= 6; size++) {
      List<MemberId> others =
          IntStream.range(0, size).mapToObj(i -> new MemberId("voter-" + i)).toList();
      Voters now = Voters.of(others);
      Voters then = now.with(Records.ARBITER);
      for (int asked = 0; asked < 1 << size; asked++) {
        for (int agreed = 0; agreed < 1 << size; agreed++) {
          List<MemberId> agreeing = new ArrayList<>(chosen(others, agreed));
          agreeing.add(Records.ARBITER);
          if (now.hasMajority(chosen(others, asked)) && then.hasMajority(agreeing)) {
            assertThat(asked & agreed).as("%s of %s", agreeing, then).isNotZero();
          }
        }
      }
    }
  }

  private static List<MemberId> chosen(List<MemberId> all, int bits) {
    return IntStream.range(0, all.size())
        .filter(i -> (bits >> i & 1) == 1)
        .mapToObj(all::get)
        .toList();
  }

  /** It may be the only member that knows what it recorded last. */
  @Test
  void s2AWitnessThatMayHaveDecidedAloneDoesNotRecoverItsRecord() {
    Answer.Known alone = counting(Records.ARBITER);
    assertThat(recover(true, alone, alone)).isEmpty();
    Answer.Known ofTwo = counting(Records.ARBITER, Records.SLAVE);
    assertThat(recover(true, ofTwo, ofTwo)).as("pg-slave, the primary, knows more").isPresent();
    ClusterState own =
        Records.clusterState()
            .withVoters(Voters.of(List.of(Records.ARBITER, Records.SLAVE)))
            .succeededBy(new Epoch(3), Records.ARBITER, InSyncSet.EMPTY);
    Answer.Known primary = known(3, Optional.of(own), Optional.empty(), 1);
    assertThat(recover(true, primary, primary)).isEmpty();
  }
}
