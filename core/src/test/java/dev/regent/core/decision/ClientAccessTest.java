package dev.regent.core.decision;

import static dev.regent.core.decision.Fixtures.ARBITER;
import static dev.regent.core.decision.Fixtures.MASTER;
import static dev.regent.core.decision.Fixtures.NOBODY;
import static dev.regent.core.decision.Fixtures.ONLY_SLAVE;
import static dev.regent.core.decision.Fixtures.SLAVES;
import static dev.regent.core.decision.Fixtures.THIRDS;
import static dev.regent.core.decision.Fixtures.clusterState;
import static dev.regent.core.decision.Fixtures.epoch;
import static dev.regent.core.decision.Fixtures.lsn;
import static dev.regent.core.decision.Fixtures.primarySees;
import static dev.regent.core.decision.Fixtures.streaming;
import static dev.regent.core.decision.PrimaryFixtures.ALONE;
import static dev.regent.core.decision.PrimaryFixtures.REDUNDANT;
import static dev.regent.core.decision.PrimaryFixtures.alone;
import static dev.regent.core.decision.PrimaryFixtures.redundant;
import static org.assertj.core.api.Assertions.assertThat;

import dev.regent.core.decision.state.Effect;
import dev.regent.core.decision.state.Event;
import dev.regent.core.decision.state.Moment;
import dev.regent.core.decision.state.Phase;
import dev.regent.core.decision.state.Phase.Primary;
import dev.regent.core.report.StatusBuilder;
import dev.regent.protocol.messages.MemberStatus;
import dev.regent.protocol.values.ClusterState;
import dev.regent.protocol.values.InSyncSet;
import dev.regent.protocol.values.Voters;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** When a primary accepts clients, and until when (S9, S10, S11). */
class ClientAccessTest {
  private static final Duration MOMENT = Duration.ofMillis(20);

  // S9

  @ParameterizedTest(name = "recovery ended at 0/2000000, list since {0}, confirmed {1} => {2}")
  @CsvSource({
    "0/3000000, 0/3000000, shown",
    "0/3000000, 0/2FFFFFF, hidden",
    "0/1000000, 0/1FFFFFF, hidden",
    "0/1000000, 0/2000000, shown",
  })
  void s9ClientsAreAdmittedOnlyAfterTheStandbyHasConfirmedTheWal(
      String listedAfter, String confirmed, String outcome) {
    TestNode node = TestNode.newPrimary(Fixtures.pair(MASTER), REDUNDANT);
    node.on(new Event.LeaseExtended(epoch(1), node.leaseFromNow()));
    node.on(primarySees("0/6000000", streaming(SLAVES, confirmed)));
    node.on(new Event.SyncStandbysSet(ONLY_SLAVE, lsn(listedAfter)));
    assertThat(node.effects(Effect.OpenClientAccess.class))
        .hasSize(outcome.equals("shown") ? 1 : 0);
  }

  @Test
  void s9ClientsAreBlockedUntilTheSyncStandbyListIsInForce() {
    TestNode node = TestNode.newPrimary(Fixtures.pair(MASTER), REDUNDANT);
    node.on(
        new Event.LeaseExtended(epoch(1), node.leaseFromNow()),
        primarySees("0/6000000", streaming(SLAVES, "0/6000000")),
        new Event.Ticked());
    assertThat(node.effects(Effect.OpenClientAccess.class)).isEmpty();
  }

  @Test
  void s9ClientsStayBlockedWithOneOfTwoRequiredConfirmations() {
    InSyncSet both = Fixtures.set(2, SLAVES, THIRDS);
    TestNode node = TestNode.newPrimary(Fixtures.trio(MASTER, 2), clusterState(1, 4, MASTER, both));
    node.on(
        new Event.LeaseExtended(epoch(1), node.leaseFromNow()),
        primarySees("0/6000000", streaming(SLAVES, "0/6000000"), streaming(THIRDS, "0/1000000")),
        new Event.SyncStandbysSet(both, lsn("0/3000000")));
    assertThat(node.effects(Effect.OpenClientAccess.class)).isEmpty();
  }

  @Test
  void s9ALonePrimaryAdmitsClientsAtOnce() {
    TestNode node = TestNode.newPrimary(Fixtures.pair(MASTER), ALONE).on(new Event.Ticked());
    assertThat(node.effects()).containsExactly(new Effect.OpenClientAccess(node.leaseFromNow()));
  }

  // S10

  @Test
  void s10ClientsAreAdmittedUntilTheLeaseEnds() {
    TestNode node = redundant().later(Duration.ofMillis(100));
    node.on(new Event.LeaseExtended(epoch(1), node.leaseFromNow()));
    assertThat(node.effects()).containsExactly(new Effect.OpenClientAccess(node.leaseFromNow()));
  }

  @Test
  void s10WithoutALeaseClientsAreNotAdmittedAgain() {
    TestNode node = redundant();
    node.passes(Duration.ofSeconds(3), primarySees("0/6000000", streaming(SLAVES, "0/6000000")));
    assertThat(node.effects(Effect.OpenClientAccess.class)).isEmpty();
  }

  @ParameterizedTest(name = "a lease of epoch {0} that ends {1} ms from now opens nothing")
  @CsvSource({"2, 5000", "1, -1", "1, 0"})
  void s10AnExpiredLeaseOrOneOfAnotherEpochAdmitsNoClients(long of, long ends) {
    TestNode node = redundant().later(Duration.ofSeconds(5));
    node.on(new Event.LeaseExtended(epoch(of), node.now().plus(Duration.ofMillis(ends))));
    assertThat(node.effects(Effect.OpenClientAccess.class)).isEmpty();
  }

  /**
   * The kernel blocks a frozen member's clients, and the node may report its status before it
   * learns of that.
   */
  @ParameterizedTest(name = "asked {0} ms after its lease began => accepts clients: {1}")
  @CsvSource({"999, true", "1000, false", "10000, false"})
  void s10APrimaryThatResumesAfterItsLeaseReportsThatClientsAreBlocked(
      long millis, boolean passes) {
    TestNode node = redundant().later(Duration.ofMillis(millis));
    MemberStatus status = StatusBuilder.of(node.rules(), node.state(), node.now());
    assertThat(status.fence().open()).isEqualTo(passes);
    assertThat(status.ready()).isEqualTo(passes);
  }

  // S11

  @Test
  void s11ALonePrimaryServesWithoutALeaseFromTheWitnesses() {
    TestNode node = alone().passes(Duration.ofSeconds(10));
    List<Effect.OpenClientAccess> orders = node.effects(Effect.OpenClientAccess.class);
    assertThat(orders).isNotEmpty();
    assertThat(orders.getLast().until().since(node.now())).isPositive();
    assertThat(node.effects()).hasSameSizeAs(orders);
  }

  @Test
  void s11ALonePrimaryNeedsALeaseOnceItSendsARevisionWithAStandby() {
    TestNode node = alone();
    node.on(primarySees("0/6000000", streaming(SLAVES, "0/6000000")));
    node.on(new Event.SyncStandbysSet(ONLY_SLAVE, lsn("0/6000000")));
    assertThat(node.asked()).hasSize(1);
    node.passes(Duration.ofSeconds(3), primarySees("0/6000000", streaming(SLAVES, "0/6000000")));
    assertThat(node.effects(Effect.OpenClientAccess.class)).isEmpty();
  }

  @Test
  void s11APrimaryServesWithoutALeaseOnlyOnceTheEmptyInSyncSetIsInForce() {
    TestNode node = redundant().passes(Duration.ofMillis(400), primarySees("0/6000100"));
    assertThat(node.phase(Primary.class).clusterState().inSync()).isEqualTo(NOBODY);

    node.recordedBy(MASTER).passes(Duration.ofSeconds(2), primarySees("0/6000100"));
    assertThat(node.effects(Effect.OpenClientAccess.class)).isEmpty();

    node.recordedBy(ARBITER).passes(MOMENT, primarySees("0/6000100"));
    assertThat(node.effects(Effect.OpenClientAccess.class)).isNotEmpty();
  }

  /** The lease was 10 s when the voters changed, and a reload has lowered it to 1 s since. */
  @ParameterizedTest(name = "the renewal is reported after the change: {0}")
  @ValueSource(booleans = {false, true})
  void s10TheVotersChangeAgainOnlyAfterTheLeaseOfThePreviousVoters(boolean late) {
    TestNode node = redundant().later(Duration.ofSeconds(1));
    Moment now = node.now();
    Moment end = now.plus(Duration.ofSeconds(10));
    Phase.Primary before = node.phase(Phase.Primary.class);
    ClusterState fewer = before.committed().withVoters(Voters.of(List.of(MASTER)));
    Phase.Primary after =
        late
            ? before.committed(fewer, now).leased(end, now)
            : before.leased(end, now).committed(fewer, now);
    Moment almost = now.plus(Duration.ofMillis(9999));
    after = after.leased(almost.plus(Duration.ofSeconds(1)), almost);

    assertThat(after.hasSettledVoters(Duration.ofSeconds(1), almost)).isFalse();
    assertThat(after.hasSettledVoters(Duration.ofSeconds(1), end)).isTrue();
  }
}
