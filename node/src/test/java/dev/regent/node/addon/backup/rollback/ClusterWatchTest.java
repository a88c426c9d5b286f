package dev.regent.node.addon.backup.rollback;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.regent.node.cli.FakeMember;
import dev.regent.node.observation.status.Statuses;
import dev.regent.protocol.messages.MemberStatus;
import dev.regent.protocol.messages.MemberStatusBuilder;
import dev.regent.protocol.values.InSyncSet;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.List;
import java.util.Optional;
import java.util.Queue;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.Test;

/** Follows the status of a fake node. A node that has stopped gets no time to restart. */
class ClusterWatchTest {
  private static final String REDUNDANT =
      Statuses.document(Statuses.primary(true), Statuses.standby(Statuses.COPY_OF_S)).toString();

  private static final Dialog SILENT =
      new Dialog() {
        @Override
        public void tell(String sentence) {}

        @Override
        public boolean confirm(String question) {
          return true;
        }
      };

  @Test
  void aNodeThatIsTooBusyToAnswerIsAwaited() throws Exception {
    AtomicInteger requests = new AtomicInteger();
    try (FakeMember node =
        FakeMember.start()
            .answers(
                "/regent/status",
                () -> requests.incrementAndGet() < 3 ? 503 : 200,
                question -> REDUNDANT)) {
      assertThat(watch(node).requireStatus().recordedPrimary()).isEqualTo("p");
    }
  }

  @Test
  void theErrorAboutAStoppedNodeNamesTheStateOfTheCluster() throws Exception {
    ClusterWatch watch;
    try (FakeMember node = FakeMember.telling(200, REDUNDANT)) {
      watch = watch(node);
      assertThat(watch.awaitStandby()).isTrue();
    }
    assertThatThrownBy(watch::requireStatus)
        .hasMessageContainingAll("does not answer", "has not changed the cluster");
    watch.reached("The cluster has switched");
    assertThatThrownBy(watch::requireStatus).hasMessageEndingWith("The cluster has switched");
  }

  @Test
  void aStandbyThatMissesOneAnswerIsAwaited() throws Exception {
    MemberStatus alone =
        MemberStatusBuilder.from(Statuses.primary(true))
            .clusterState(Optional.of(Statuses.CLUSTER_STATE.withInSync(InSyncSet.EMPTY)))
            .build();
    Queue<String> answers =
        new ArrayDeque<>(List.of(Statuses.document(alone).toString(), REDUNDANT));
    try (FakeMember node =
        FakeMember.start()
            .answers(
                "/regent/status",
                200,
                question -> answers.size() > 1 ? answers.remove() : answers.element())) {
      assertThat(watch(node).awaitStandby()).isTrue();
    }
  }

  private static ClusterWatch watch(FakeMember node) {
    return new ClusterWatch(Statuses.settings(node.port()), SILENT, Duration.ZERO);
  }
}
