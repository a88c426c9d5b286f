package dev.regent.playground;

import static org.assertj.core.api.Assertions.assertThat;

import dev.regent.playground.cluster.Member;
import dev.regent.playground.cluster.Status;
import dev.regent.playground.load.Load;
import dev.regent.testing.Area;
import java.nio.file.Files;
import java.util.List;
import org.junit.jupiter.api.Test;

/**
 * With three data members, the standby that is not promoted follows the new primary. This uses the
 * embedded PostgreSQL, which has no pg_basebackup.
 */
@OnPlayground(standbys = 2, embedded = true)
@Area("administration")
final class TwoStandbysIT {
  /**
   * All members answer, so the election waits for none: the furthest WAL wins, then the higher
   * priority.
   */
  @Test
  void afterACrashThePreferredStandbyTakesOverUnlessItHasLessWal(TestCluster trial)
      throws Exception {
    for (int round = 0; round < 2; round++) {
      Status before = trial.redundant();
      Member old = trial.primary();
      Member preferred =
          trial.cluster().dataMembers().stream().filter(it -> it != old).findFirst().orElseThrow();
      old.crashPostgres();
      trial.await("another one was elected", now -> now.epoch() > before.epoch());

      Member winner = trial.primary();
      boolean less = Files.readString(preferred.log()).contains(winner.name() + " has more WAL");
      assertThat(winner == preferred || less)
          .as("%s was promoted instead of %s, with no more WAL", winner, preferred)
          .isTrue();
    }
  }

  /** A standby is cloned from a standby. */
  @Test
  void standbyWithoutItsDataIsClonedFromTheOtherOneAndFollowsThePrimary(TestCluster trial)
      throws Exception {
    List<String> standbys = trial.redundant().inSync().stream().sorted().toList();
    Member lost = trial.cluster().member(standbys.getFirst());
    try (Load load = trial.write()) {
      lost.stop();
      trial.await("it is out of the set", now -> !now.inSync().contains(lost.name()));
      new FormerServer(trial.cluster(), lost).remove();
      lost.start();
      Status after = trial.redundant();

      trial.nothingLost(load);
      assertThat(after.inSync()).hasSize(2).contains(lost.name());
      assertThat(Files.readString(lost.log()))
          .contains("cloning the data of %s, a standby".formatted(standbys.getLast()))
          .doesNotContain("cloning failed");
    }
  }
}
