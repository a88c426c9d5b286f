package dev.regent.core.voter;

import static org.assertj.core.api.Assertions.assertThat;

import dev.regent.protocol.messages.Answer;
import dev.regent.protocol.messages.Refusal;
import dev.regent.protocol.messages.Request;
import dev.regent.protocol.values.ClusterState;
import dev.regent.protocol.values.Copy;
import dev.regent.protocol.values.Epoch;
import dev.regent.protocol.values.InSyncSet;
import dev.regent.protocol.values.Lsn;
import dev.regent.protocol.values.MemberId;
import dev.regent.protocol.values.Position;
import dev.regent.protocol.values.Resignation;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.Random;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

class VoterTest {
  private static final MemberId MASTER = new MemberId("pg-master");
  private static final MemberId SLAVE = new MemberId("pg-slave");
  private static final MemberId THIRD = new MemberId("pg-third");
  private static final Duration LEASE = Duration.ofSeconds(1);

  /** The lease plus 2% for clock drift. */
  private static final Duration HOLD = Duration.ofMillis(1020);

  /** A witness with a manual clock. */
  private static final class WitnessFixture {
    private WitnessRecord record = Records.empty();
    private long now = 1_000_000_000_000L;
    private Voter.Memory memory = Voter.Memory.begin(now);

    Answer asks(MemberId from, Request.ToWitness request) {
      Voter.Result result =
          Voter.answer(record, memory, from, request, now, LEASE.toNanos(), false);
      record = result.record();
      memory = result.memory();
      return result.answer();
    }

    WitnessFixture later(Duration by) {
      now += by.toNanos();
      return this;
    }

    /** A restart forgets what is not on disk. */
    WitnessFixture restarts() {
      memory = Voter.Memory.begin(now);
      return this;
    }

    WitnessFixture hasRecorded(ClusterState clusterState) {
      assertThat(asks(clusterState.primary(), new Request.RecordClusterState(clusterState)))
          .isEqualTo(recorded(clusterState));
      return this;
    }
  }

  /** Returns a witness that started long ago. */
  private static WitnessFixture witness() {
    return new WitnessFixture().later(HOLD);
  }

  private static Request.ToWitness vote(long epoch) {
    return new Request.RequestVote(new Epoch(epoch));
  }

  private static Request.ToWitness preVote(long epoch) {
    return new Request.PreVote(new Epoch(epoch));
  }

  private static Request.ToWitness heartbeat(long epoch) {
    return heartbeat(epoch, LEASE);
  }

  private static Request.ToWitness heartbeat(long epoch, Duration lease) {
    return new Request.Heartbeat(new Epoch(epoch), 1, 7, lease.toNanos());
  }

  private static Request.ToWitness write(ClusterState clusterState) {
    return new Request.RecordClusterState(clusterState);
  }

  private static ClusterState clusterState(long epoch, long revision, MemberId primary) {
    return new ClusterState(
        new Epoch(epoch),
        revision,
        primary,
        Optional.empty(),
        InSyncSet.EMPTY,
        Optional.of("1"),
        List.of(),
        false,
        Records.EVERYBODY,
        Optional.empty(),
        Optional.empty());
  }

  private static Answer recorded(ClusterState clusterState) {
    return new Answer.ClusterStateRecorded(clusterState.epoch(), clusterState.revision());
  }

  private static Request.ToWitness resign(long epoch, MemberId primary) {
    return new Request.Resign(
        new Resignation(
            new Epoch(epoch), primary, Optional.of(new Position(2, new Lsn(9))), Optional.empty()));
  }

  private static void assertRefused(Answer answer, Refusal reason) {
    assertThat(answer)
        .isInstanceOfSatisfying(
            Answer.Refused.class, refused -> assertThat(refused.reason()).isEqualTo(reason));
  }

  private static void assertGranted(Answer answer) {
    assertThat(answer).isInstanceOf(Answer.VoteGranted.class);
  }

  // Votes

  @ParameterizedTest(name = "a record of {0}.{1} and a heartbeat of 2.5 => restarted: {2}")
  @CsvSource({"2, 4, true", "2, 5, false", "2, 6, false", "1, 9, true"})
  void aHeartbeatConfirmsARestartedWitnessOnlyIfItsRecordIsUpToDate(
      long epoch, long revision, boolean restarted) {
    WitnessFixture witness =
        witness().hasRecorded(clusterState(epoch, revision, MASTER)).restarts();
    witness.asks(MASTER, new Request.Heartbeat(new Epoch(2), 5, 7, LEASE.toNanos()));

    assertThat(witness.later(HOLD).asks(SLAVE, vote(3)))
        .isInstanceOfSatisfying(
            Answer.VoteGranted.class, vote -> assertThat(vote.restarted()).isEqualTo(restarted));
  }

  @ParameterizedTest(name = "promised 3 to pg-slave; {0} asks for {1} => granted: {2}")
  @CsvSource({
    "pg-slave,  2, false",
    "pg-slave,  3, true",
    "pg-third,  3, false",
    "pg-master, 3, false",
    "pg-third,  4, true",
  })
  void s2AWitnessVotesOncePerEpoch(String candidate, long epoch, boolean granted) {
    WitnessFixture witness = witness();
    assertGranted(witness.asks(SLAVE, vote(3)));
    Answer answer = witness.asks(new MemberId(candidate), vote(epoch));
    if (granted) {
      assertGranted(answer);
      assertThat(witness.record.votedFor()).contains(new MemberId(candidate));
    } else {
      assertRefused(answer, Refusal.PROMISED);
      assertThat(witness.record.votedFor()).contains(SLAVE);
    }
  }

  @Test
  void s2APreVotePromisesNothing() {
    WitnessFixture witness = witness();
    WitnessRecord before = witness.record;
    assertGranted(witness.asks(SLAVE, preVote(3)));
    assertThat(witness.record).isEqualTo(before);
  }

  @Test
  void s2AVoteCarriesTheNewestClusterStateAndSoDoesARefusal() {
    ClusterState known = clusterState(1, 4, MASTER);
    WitnessFixture witness = witness().hasRecorded(known);
    assertThat(witness.asks(SLAVE, vote(2)))
        .isEqualTo(
            new Answer.VoteGranted(new Epoch(2), Optional.of(known), Optional.empty(), true));
    assertThat(witness.asks(THIRD, vote(2)))
        .isEqualTo(
            new Answer.Refused(
                new Epoch(2), Optional.of(known), Optional.empty(), Refusal.PROMISED));
  }

  @ParameterizedTest(name = "{0} ms after its start => {1}")
  @CsvSource({"0, JUST_STARTED", "1000, JUST_STARTED", "1019, JUST_STARTED", "1020, granted"})
  void s2AWitnessGrantsNoVoteForALeaseAfterItsStart(long millis, String outcome) {
    WitnessFixture witness = new WitnessFixture().later(Duration.ofMillis(millis));
    for (Request.ToWitness request : List.of(preVote(2), vote(2))) {
      if (outcome.equals("granted")) {
        assertGranted(witness.asks(SLAVE, request));
      } else {
        assertRefused(witness.asks(SLAVE, request), Refusal.JUST_STARTED);
      }
    }
  }

  /** This member's own lease is 1 s. */
  @ParameterizedTest(name = "the primary''s lease is {0} ms => no vote for {1} ms")
  @CsvSource({"3000, 3060", "300, 306"})
  void s10AWitnessWithholdsItsVoteForThePrimarysLeaseEvenAfterARestart(long lease, long held) {
    WitnessFixture witness = witness().hasRecorded(clusterState(1, 4, MASTER));
    for (boolean restarts : new boolean[] {false, true}) {
      witness.asks(MASTER, heartbeat(1, Duration.ofMillis(lease)));
      Refusal reason = restarts ? Refusal.JUST_STARTED : Refusal.REACHES_PRIMARY;
      WitnessFixture holding = restarts ? witness.restarts() : witness;
      assertRefused(holding.later(Duration.ofMillis(held - 1)).asks(SLAVE, preVote(2)), reason);
      assertGranted(holding.later(Duration.ofMillis(1)).asks(SLAVE, preVote(2)));
    }
  }

  @ParameterizedTest(name = "a shorter lease in epoch {0}; restart before: {1}, after: {2}")
  @CsvSource({"1, false, false", "2, false, false", "1, true, false", "1, false, true"})
  void s10AShorterLeaseDoesNotShortenOneThatWasGranted(long epoch, boolean before, boolean after) {
    WitnessFixture witness = witness();
    witness.asks(MASTER, heartbeat(1, Duration.ofSeconds(10)));
    (before ? witness.restarts() : witness).asks(MASTER, heartbeat(epoch, LEASE));
    (after ? witness.restarts() : witness).later(Duration.ofMillis(10_199));

    assertThat(witness.asks(SLAVE, preVote(3))).isInstanceOf(Answer.Refused.class);
    assertGranted(witness.later(Duration.ofMillis(1)).asks(SLAVE, preVote(3)));
  }

  @Test
  void s2TheRecordKeepsTheLongerLeaseUntilItHasExpired() {
    WitnessFixture witness = witness();
    witness.asks(MASTER, heartbeat(1, Duration.ofSeconds(10)));
    witness.later(Duration.ofSeconds(9)).asks(MASTER, heartbeat(1, Duration.ofSeconds(5)));
    witness.later(Duration.ofMillis(5099)).asks(MASTER, heartbeat(1, LEASE));
    assertThat(witness.record.leaseNanos()).isEqualTo(Duration.ofSeconds(10).toNanos());

    witness.later(Duration.ofMillis(1)).asks(MASTER, heartbeat(1, LEASE));
    assertThat(witness.record.leaseNanos()).isEqualTo(LEASE.toNanos());
    assertGranted(witness.later(HOLD).asks(SLAVE, preVote(2)));
  }

  @Test
  void s2ALeaseIsWrittenWithTheFirstHeartbeatOfAnEpochOnly() {
    WitnessFixture witness = witness();
    witness.asks(MASTER, heartbeat(1, Duration.ofSeconds(3)));
    WitnessRecord first = witness.record;
    witness.asks(MASTER, heartbeat(1, Duration.ofSeconds(3)));
    assertThat(witness.record).isEqualTo(first);
    witness.asks(SLAVE, heartbeat(2, Duration.ofMillis(500)));
    assertThat(witness.record.leaseNanos()).isEqualTo(Duration.ofMillis(500).toNanos());
  }

  @ParameterizedTest(name = "a lease of {0} ms => written again: {1}")
  @CsvSource({"1000, false", "3000, true"})
  void s10TheFirstHeartbeatOfARecordedEpochNeedsTheDiskOnlyForAnotherLease(
      long millis, boolean written) {
    WitnessFixture witness = witness();
    witness.asks(MASTER, heartbeat(1));
    WitnessRecord before = witness.hasRecorded(clusterState(2, 1, SLAVE)).record;
    assertThat(witness.asks(SLAVE, heartbeat(2, Duration.ofMillis(millis))))
        .isInstanceOf(Answer.HeartbeatAcked.class);
    assertThat(!witness.record.equals(before)).isEqualTo(written);
    assertThat(witness.record.leaseNanos()).isEqualTo(Duration.ofMillis(millis).toNanos());
  }

  @Test
  void s19AVoteIsNotRepeatedOnceItsEpochHasAPrimary() {
    WitnessFixture witness = witness();
    assertGranted(witness.asks(SLAVE, vote(2)));
    assertGranted(witness.asks(SLAVE, vote(2)));
    witness.hasRecorded(clusterState(2, 1, SLAVE));
    assertRefused(witness.asks(SLAVE, vote(2)), Refusal.PROMISED);
  }

  @Test
  void s2AResignationEndsTheWaitOfARestartedWitness() {
    WitnessFixture witness = witness().hasRecorded(clusterState(1, 4, MASTER));
    witness.asks(MASTER, heartbeat(1));
    witness.restarts();
    assertRefused(witness.asks(SLAVE, vote(2)), Refusal.JUST_STARTED);
    assertThat(witness.asks(MASTER, resign(1, MASTER)))
        .isEqualTo(new Answer.ResignationRecorded(new Epoch(1)));
    assertGranted(witness.asks(SLAVE, vote(2)));
  }

  @Test
  void s2AResignationOfAnOlderEpochThanWasAcknowledgedEndsNoWait() {
    WitnessFixture witness = witness().hasRecorded(clusterState(1, 4, MASTER));
    witness.asks(MASTER, resign(1, MASTER));
    // Other members elected it, and that cluster state has not arrived yet.
    witness.asks(SLAVE, heartbeat(2));
    assertRefused(witness.restarts().asks(THIRD, vote(3)), Refusal.JUST_STARTED);
  }

  @ParameterizedTest(name = "{0} ms after the heartbeat, {1} asks => {2}")
  @CsvSource({
    "0,    pg-slave,  REACHES_PRIMARY",
    "1000, pg-slave,  REACHES_PRIMARY",
    "1019, pg-slave,  REACHES_PRIMARY",
    "1020, pg-slave,  granted",
    "0,    pg-master, granted",
  })
  void s3AndS10AWitnessThatReachesThePrimaryVotesForNoOtherMember(
      long millis, String candidate, String outcome) {
    WitnessFixture witness = witness().hasRecorded(clusterState(1, 4, MASTER));
    assertThat(witness.asks(MASTER, heartbeat(1)))
        .isEqualTo(new Answer.HeartbeatAcked(new Epoch(1), 7, 4));
    witness.later(Duration.ofMillis(millis));
    for (Request.ToWitness request : List.of(preVote(2), vote(2))) {
      Answer answer = witness.asks(new MemberId(candidate), request);
      if (outcome.equals("granted")) {
        assertGranted(answer);
      } else {
        assertRefused(answer, Refusal.REACHES_PRIMARY);
      }
    }
  }

  @Test
  void s14AResignationEndsTheWaitForThePrimarysLease() {
    WitnessFixture witness = witness().hasRecorded(clusterState(1, 4, MASTER));
    witness.asks(MASTER, heartbeat(1));
    witness.asks(MASTER, resign(1, MASTER));
    assertGranted(witness.asks(SLAVE, vote(2)));
  }

  @Test
  void s10ARefusedHeartbeatDoesNotDelayAVote() {
    WitnessFixture witness = witness().hasRecorded(clusterState(1, 4, MASTER));
    assertGranted(witness.asks(SLAVE, vote(2)));
    assertRefused(witness.asks(MASTER, heartbeat(1)), Refusal.PROMISED);
    assertGranted(witness.asks(THIRD, vote(3)));
  }

  // Heartbeats

  @ParameterizedTest(name = "promised 3 to pg-slave; {0} sends a heartbeat of {1} => {2}")
  @CsvSource({
    "pg-slave,  3, acknowledged",
    "pg-slave,  4, acknowledged",
    "pg-master, 2, PROMISED",
    "pg-master, 3, acknowledged",
  })
  void s1AWitnessAcknowledgesAPrimaryThatItDidNotVoteFor(String from, long epoch, String outcome) {
    WitnessFixture witness = witness();
    witness.asks(SLAVE, vote(3));
    Answer answer = witness.asks(new MemberId(from), heartbeat(epoch));
    if (outcome.equals("acknowledged")) {
      assertThat(answer).isInstanceOf(Answer.HeartbeatAcked.class);
      assertThat(witness.record.promise()).isEqualTo(new Epoch(epoch));
      assertThat(witness.record.acknowledged()).isEqualTo(new Epoch(epoch));
    } else {
      assertRefused(answer, Refusal.valueOf(outcome));
    }
  }

  @Test
  void s1AHeartbeatIsAcknowledgedToTheRecordedPrimaryOfItsEpochOnly() {
    WitnessFixture witness = witness().hasRecorded(clusterState(3, 1, SLAVE));
    assertRefused(witness.asks(MASTER, heartbeat(3)), Refusal.PROMISED);
    assertThat(witness.asks(SLAVE, heartbeat(3))).isInstanceOf(Answer.HeartbeatAcked.class);
  }

  @Test
  void s14NoHeartbeatOfAResignedEpochIsAcknowledged() {
    WitnessFixture witness = witness().hasRecorded(clusterState(1, 4, MASTER));
    witness.asks(MASTER, resign(1, MASTER));
    assertRefused(witness.asks(MASTER, heartbeat(1)), Refusal.RESIGNED);
  }

  @Test
  void aHeartbeatTellsWhichRevisionTheWitnessHas() {
    WitnessFixture witness = witness().hasRecorded(clusterState(1, 4, MASTER));
    assertThat(witness.asks(SLAVE, heartbeat(2)))
        .as("none of that epoch")
        .isEqualTo(new Answer.HeartbeatAcked(new Epoch(2), 7, 0));
  }

  // Records

  @ParameterizedTest(name = "holds 2.3 of pg-slave; {0} sends {1}.{2} => {3}")
  @CsvSource({
    "pg-slave,  2, 4, recorded",
    "pg-slave,  2, 9, recorded",
    "pg-slave,  2, 2, OUTDATED",
    "pg-master, 1, 9, PROMISED",
    "pg-master, 2, 4, PROMISED",
    "pg-master, 3, 1, recorded",
  })
  void s2NothingBelowThePromiseAndNoOlderRevisionIsRecorded(
      String primary, long epoch, long revision, String outcome) {
    ClusterState held = clusterState(2, 3, SLAVE);
    WitnessFixture witness = witness().hasRecorded(held);
    MemberId from = new MemberId(primary);
    ClusterState sent = clusterState(epoch, revision, from);
    Answer answer = witness.asks(from, write(sent));
    if (outcome.equals("recorded")) {
      assertThat(answer).isEqualTo(recorded(sent));
      assertThat(witness.record.clusterState()).contains(sent);
      assertThat(witness.record.promise()).isEqualTo(sent.epoch());
    } else {
      assertRefused(answer, Refusal.valueOf(outcome));
      assertThat(witness.record.clusterState()).contains(held);
    }
  }

  @Test
  void s1OnlyTheElectedPrimaryWrites() {
    WitnessFixture witness = witness();
    witness.asks(SLAVE, vote(2));
    assertRefused(witness.asks(THIRD, write(clusterState(2, 1, SLAVE))), Refusal.PROMISED);
    assertThat(witness.record.clusterState()).isEmpty();
  }

  @Test
  void s1AWitnessThatVotedForTheLoserRecordsTheWinner() {
    WitnessFixture witness = witness();
    witness.asks(SLAVE, vote(2));
    ClusterState won = clusterState(2, 1, THIRD);
    assertThat(witness.asks(THIRD, write(won))).isEqualTo(recorded(won));
    assertRefused(witness.asks(THIRD, vote(2)), Refusal.PROMISED);
  }

  @Test
  void s2AnotherRecordOfTheSameRevisionIsRefused() {
    WitnessFixture witness = witness().hasRecorded(clusterState(2, 3, SLAVE));
    ClusterState other =
        clusterState(2, 2, SLAVE)
            .withInSync(new InSyncSet(List.of(new Copy(THIRD, "000000000000000c")), 1));
    assertRefused(witness.asks(SLAVE, write(other)), Refusal.OUTDATED);
  }

  @Test
  void s14AResignedPrimaryCannotRecordARevisionInItsEpoch() {
    WitnessFixture witness = witness().hasRecorded(clusterState(1, 4, MASTER));
    witness.asks(MASTER, resign(1, MASTER));
    assertRefused(witness.asks(MASTER, write(clusterState(1, 5, MASTER))), Refusal.RESIGNED);
  }

  @Test
  void everyRequestIsIdempotent() {
    ClusterState clusterState = clusterState(2, 1, SLAVE);
    WitnessFixture witness = witness();
    for (Request.ToWitness request :
        List.of(
            vote(2),
            heartbeat(2),
            write(clusterState),
            resign(2, SLAVE),
            new Request.ClaimRing(3))) {
      Answer first = witness.asks(SLAVE, request);
      WitnessRecord after = witness.record;
      if (!(request instanceof Request.Resign)) {
        assertThat(witness.asks(SLAVE, request)).as("%s", request).isEqualTo(first);
      }
      assertThat(witness.record).as("%s", request).isEqualTo(after);
    }
  }

  @Test
  void aRecordThatWasWrittenIsConfirmedAgainWhateverWasPromisedSince() {
    ClusterState clusterState = clusterState(2, 1, SLAVE);
    WitnessFixture witness = witness().hasRecorded(clusterState);
    witness.asks(THIRD, vote(3));
    assertThat(witness.asks(SLAVE, write(clusterState))).isEqualTo(recorded(clusterState));
  }

  // Resignations

  /** A message that was delayed must not undo a later one. */
  @Test
  void s14AnEarlyResignationIsReplacedByTheOneWithTheFinalLsn() {
    Resignation ahead = Resignation.ahead(new Epoch(1), MASTER, SLAVE);
    Resignation over =
        new Resignation(
            new Epoch(1), MASTER, Optional.of(new Position(2, Lsn.ZERO)), Optional.of(SLAVE));
    WitnessFixture witness = witness();
    for (Resignation next : List.of(ahead, over, ahead)) {
      witness.asks(MASTER, new Request.Resign(next));
    }
    assertThat(witness.record.resignation()).contains(over);
  }

  @ParameterizedTest(name = "holds 2.1 of pg-slave; {0} resigns {1} of {2} => {3}")
  @CsvSource({
    "pg-slave,  2, pg-slave,  recorded",
    "pg-master, 2, pg-slave,  OUTDATED",
    "pg-master, 1, pg-master, OUTDATED",
  })
  void s14AResignationIsAcceptedOnlyFromThePrimaryItself(
      String from, long epoch, String of, String outcome) {
    WitnessFixture witness = witness().hasRecorded(clusterState(2, 1, SLAVE));
    Answer answer = witness.asks(new MemberId(from), resign(epoch, new MemberId(of)));
    if (outcome.equals("recorded")) {
      assertThat(answer).isEqualTo(new Answer.ResignationRecorded(new Epoch(epoch)));
      assertThat(witness.record.hasResigned(new Epoch(epoch))).isTrue();
    } else {
      assertRefused(answer, Refusal.valueOf(outcome));
      assertThat(witness.record.resignation()).isEmpty();
    }
  }

  @Test
  void s14AResignationEndsOlderEpochsTooAndNoLaterOne() {
    WitnessFixture witness = witness();
    witness.asks(SLAVE, resign(2, SLAVE));
    assertThat(witness.record.hasResigned(new Epoch(1))).isTrue();
    assertThat(witness.record.hasResigned(new Epoch(3))).isFalse();
  }

  // Rings

  @ParameterizedTest(name = "granted 3 to pg-slave, is in ring {0}; {1} claims {2} => granted: {3}")
  @CsvSource({
    "0, pg-slave, 3, true",
    "0, pg-third, 3, false",
    "0, pg-third, 2, false",
    "0, pg-third, 4, true",
    "3, pg-third, 4, false",
    "3, pg-slave, 3, false",
  })
  void aGossipRingNumberIsGrantedOnceAndOnlyByAWitnessOutsideAnyRing(
      long in, String claimant, long number, boolean granted) {
    WitnessFixture witness = witness();
    assertThat(witness.asks(SLAVE, new Request.ClaimRing(3))).isEqualTo(new Answer.RingGranted(3));
    witness.memory = witness.memory.withRing(in);
    Answer answer = witness.asks(new MemberId(claimant), new Request.ClaimRing(number));
    if (granted) {
      assertThat(answer).isEqualTo(new Answer.RingGranted(number));
    } else {
      assertRefused(answer, Refusal.PROMISED);
      assertThat(witness.record.ring()).isEqualTo(3);
    }
  }

  // Inquiries

  @Test
  void anInquiryIsAnsweredWithAllThatIsKnown() {
    ClusterState clusterState = clusterState(2, 1, SLAVE);
    WitnessFixture witness = witness().hasRecorded(clusterState);
    assertThat(witness.asks(THIRD, new Request.Inquire()))
        .isEqualTo(
            new Answer.Known(
                true, false, new Epoch(2), Optional.of(clusterState), Optional.empty(), 0, 0));
  }

  /** Checks the invariants under random requests. A failure names its seed. */
  @ParameterizedTest(name = "seed {0}")
  @ValueSource(longs = {1, 2, 3, 4, 5, 6, 7, 8})
  void s2APromiseNeverFallsAndNoEpochHasTwoVotes(long seed) {
    Random random = new Random(seed);
    List<MemberId> members = List.of(MASTER, SLAVE, THIRD);
    WitnessFixture witness = witness();
    for (int step = 0; step < 3000; step++) {
      WitnessRecord before = witness.record;
      MemberId from = members.get(random.nextInt(3));
      long epoch = Math.max(1, before.promise().number() - 1 + random.nextInt(4));
      Request.ToWitness request =
          switch (random.nextInt(6)) {
            case 0 -> vote(epoch);
            case 1 -> preVote(epoch);
            case 2 -> heartbeat(epoch);
            case 3 -> write(clusterState(epoch, 1 + random.nextInt(4), from));
            case 4 -> resign(epoch, from);
            default -> new Request.Inquire();
          };
      Answer answer = witness.asks(from, request);
      WitnessRecord after = witness.record;
      String trace = "seed %d, step %d: %s to %s".formatted(seed, step, request, before);
      assertThat(after.promise()).as(trace).isGreaterThanOrEqualTo(before.promise());
      assertThat(after.acknowledged()).as(trace).isGreaterThanOrEqualTo(before.acknowledged());
      if (after.promise().equals(before.promise())) {
        assertThat(after.votedFor()).as(trace).isEqualTo(before.votedFor());
      }
      if (!after.clusterState().equals(before.clusterState())) {
        assertThat(
                before
                    .clusterState()
                    .filter(old -> !after.clusterState().orElseThrow().isNewerThan(old)))
            .as(trace)
            .isEmpty();
      }
      if (answer instanceof Answer.Refused refused) {
        assertThat(after).as(trace).isEqualTo(before);
        assertThat(refused.promise()).as(trace).isEqualTo(before.promise());
        assertThat(refused.clusterState()).as(trace).isEqualTo(before.clusterState());
      }
      witness.later(Duration.ofMillis(random.nextInt(700)));
    }
  }
}
