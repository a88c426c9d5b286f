package dev.regent.protocol.values;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;

import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;

class ClusterStateTest {
  private static final MemberId A = new MemberId("pg-a");
  private static final MemberId B = new MemberId("pg-b");
  private static final Copy COPY_A = new Copy(A, "00000000000000aa");
  private static final Copy COPY_B = new Copy(B, "00000000000000bb");
  private static final Voters BOTH = Voters.of(List.of(A, B));

  @Test
  void aClusterStateIsNewerByEpochThenByRevision() {
    ClusterState founding = ClusterState.founding(A, BOTH);
    ClusterState second = founding.withSystemId("7");
    ClusterState elected = second.succeededBy(new Epoch(2), B, InSyncSet.EMPTY);
    assertThat(second.isNewerThan(founding)).isTrue();
    assertThat(founding.isNewerThan(founding)).isFalse();
    assertThat(elected.isNewerThan(second)).isTrue();
    assertThat(ClusterState.newest(Optional.of(second), Optional.of(elected))).contains(elected);
    assertThat(ClusterState.newest(Optional.empty(), Optional.of(second))).contains(second);
    assertThat(ClusterState.newest(Optional.empty(), Optional.empty())).isEmpty();
    assertThat(List.of(founding.version(), second.version(), elected.version()))
        .containsExactly("1.1", "1.2", "2.1");
  }

  @Test
  void s13TheHistoryGrowsWithEachPromotionAndIsHandedOn() {
    PromotionRecord first = new PromotionRecord(new Epoch(1), A, 2, new Lsn(16));
    PromotionRecord second = new PromotionRecord(new Epoch(2), B, 3, new Lsn(32));
    ClusterState clusterState =
        ClusterState.founding(A, BOTH)
            .withSystemId("7")
            .withPromotion(first, 200)
            .succeededBy(new Epoch(2), B, InSyncSet.EMPTY)
            .withPromotion(second, 200);
    assertThat(clusterState.history()).containsExactly(first, second);
    assertThat(clusterState.systemId()).contains("7");
    assertThat(clusterState.timeline()).isEqualTo(3);
    assertThat(ClusterState.founding(A, BOTH).timeline()).isZero();
    assertThat(clusterState)
        .hasToString("cluster state 2.2 {primary pg-b, in sync none, voters [pg-a, pg-b]}");
  }

  @Test
  void s13TheHistoryKeepsTheLastPromotionsOnly() {
    ClusterState clusterState = ClusterState.founding(A, BOTH);
    for (int epoch = 1; epoch <= 10_000; epoch++) {
      clusterState =
          clusterState.withPromotion(
              new PromotionRecord(new Epoch(epoch), A, epoch + 1, new Lsn(epoch)), 200);
    }
    assertThat(clusterState.history()).hasSize(200);
    assertThat(clusterState.history().getFirst().epoch()).isEqualTo(new Epoch(9_801));
    assertThat(clusterState.timeline()).isEqualTo(10_001);
  }

  @Test
  void eachRevisionChangesOneThing() {
    InSyncSet set = new InSyncSet(List.of(COPY_B), 1);
    ClusterState before = ClusterState.founding(A, BOTH);
    ClusterState after = before.withInSync(set);
    assertThat(after.revision()).isEqualTo(before.revision() + 1);
    assertThat(after.inSync()).isEqualTo(set);
    assertThat(after.epoch()).isEqualTo(before.epoch());
    assertThat(after.primary()).isEqualTo(before.primary());
  }

  @Test
  void s4TheRecordedCopyOfThePrimaryIsNotInheritedByAnotherMember() {
    ClusterState named = ClusterState.founding(A, BOTH).withSystemId("7").withPrimaryCopy(COPY_A);
    assertThat(named.version()).isEqualTo("1.2");
    assertThat(named.withInSync(new InSyncSet(List.of(COPY_B), 1)).primaryCopy()).contains(COPY_A);
    assertThat(named.succeededBy(new Epoch(2), B, InSyncSet.EMPTY).primaryCopy()).isEmpty();
    assertThat(named.succeededBy(new Epoch(2), A, InSyncSet.EMPTY).primaryCopy()).isEmpty();
    ClusterState upgrading = named.upgradingTo(18);
    assertThat(upgrading.succeededBy(new Epoch(2), A, InSyncSet.EMPTY).primaryCopy())
        .contains(COPY_A);
    assertThat(upgrading.succeededBy(new Epoch(2), B, InSyncSet.EMPTY).primaryCopy()).isEmpty();
    assertThat(named.forcedBy(new Epoch(1_000_001), B).primaryCopy()).isEmpty();
    assertThatIllegalArgumentException().isThrownBy(() -> named.withPrimaryCopy(COPY_B));
  }
}
