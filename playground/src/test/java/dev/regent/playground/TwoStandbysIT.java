package dev.regent.playground;

import static org.assertj.core.api.Assertions.assertThat;

import dev.regent.playground.cluster.Member;
import dev.regent.playground.cluster.Status;
import dev.regent.testing.Area;
import dev.regent.testing.cluster.RunningWriter;
import java.nio.file.Files;
import java.util.List;
import org.junit.jupiter.api.Test;

/**
 * With three data members, the standby that is not promoted follows the new primary. This uses the
 * embedded PostgreSQL, which has no pg_basebackup.
 */
@OnPlayground(standbys = 2, embedded = true)
@Area("reconfiguration")
final class TwoStandbysIT {
  /**
   * All members answer, so the election waits for none: the furthest WAL wins, then the higher
   * priority.
   */
  @Test
  void afterACrashThePreferredStandbyTakesOverUnlessItHasLessWal(ProcessCluster cluster)
      throws Exception {
    for (int round = 0; round < 2; round++) {
      Status before = cluster.awaitRedundant();
      Member old = cluster.primary();
      Member preferred =
          cluster.processes().dataMembers().stream()
              .filter(it -> it != old)
              .findFirst()
              .orElseThrow();
      old.crashPostgres();
      cluster.await("another one was elected", now -> now.epoch() > before.epoch());

      Member winner = cluster.primary();
      boolean less = Files.readString(preferred.log()).contains(winner.name() + " has more WAL");
      assertThat(winner == preferred || less)
          .as("%s was promoted instead of %s, with no more WAL", winner, preferred)
          .isTrue();
    }
  }

  /** A standby is cloned from a standby. */
  @Test
  void standbyWithoutItsDataIsClonedFromTheOtherOneAndFollowsThePrimary(ProcessCluster cluster)
      throws Exception {
    List<String> standbys = cluster.awaitRedundant().inSync().stream().sorted().toList();
    Member lost = cluster.member(standbys.getFirst());
    try (RunningWriter writer = cluster.write()) {
      lost.stop();
      cluster.await("it is out of the set", now -> !now.inSync().contains(lost.name()));
      new UnmanagedServer(cluster.processes(), lost).remove();
      lost.start();
      Status after = cluster.awaitRedundant();

      writer.finish().assertNothingLost();
      assertThat(after.inSync()).hasSize(2).contains(lost.name());
      assertThat(Files.readString(lost.log()))
          .contains("cloning the data of %s, a standby".formatted(standbys.getLast()))
          .doesNotContain("cloning failed");
    }
  }
}
